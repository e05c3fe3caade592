/** A short builder of the name server's data about a cluster. */

import { Random } from '../../../../src/base/random.ts';
import type { KubeObject } from '../../../../src/kubernetes/api/object-meta.ts';
import { Indexer } from '../../../../src/kubernetes/informers/indexer.ts';
import type { Endpoint, EndpointSlice } from '../../../../src/kubernetes/kinds/endpointslice/types.ts';
import type { Service, ServiceSpec } from '../../../../src/kubernetes/kinds/service/types.ts';
import type { Question } from '../../../../src/kubernetes/ports/name-server-port.ts';
import { answerQuestion, type NameDecision } from '../../../../src/node/network/dns/answer-question.ts';
import { Directory, directoryIndexes } from '../../../../src/node/network/dns/directory.ts';

export interface Known {
  readonly namespaces?: readonly string[];
  readonly services?: readonly Service[];
  readonly slices?: readonly EndpointSlice[];
}

export function service(key: string, spec: Partial<ServiceSpec>): Service {
  const [namespace = '', name = ''] = key.split('/');
  const ports = [{ name: 'http', port: 80, protocol: 'TCP' as const }];
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name }, spec: { ports, ...spec } };
}

/** `key` is that of the slice's Service. */
export function slice(key: string, endpoints: readonly Endpoint[], rest: Partial<EndpointSlice> = {}): EndpointSlice {
  const [namespace = '', name = ''] = key.split('/');
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      namespace,
      name: `${name}-${endpoints[0]?.addresses[0]}`,
      labels: { 'kubernetes.io/service-name': name },
    },
    addressType: 'IPv4',
    endpoints,
    ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
    ...rest,
  };
}

export function directoryOf({ namespaces = ['default', 'shop'], services = [], slices = [] }: Known): Directory {
  const caches = {
    namespaces: new Indexer<KubeObject>(),
    services: new Indexer<Service>(directoryIndexes.services),
    slices: new Indexer<EndpointSlice>(directoryIndexes.slices),
  };
  for (const name of namespaces) caches.namespaces.set({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  for (const each of services) caches.services.set(each);
  for (const each of slices) caches.slices.set(each);
  return new Directory(caches);
}

export function ask(directory: Directory, { name, type }: Question, seed = 1): NameDecision {
  const random = new Random(seed);
  return answerQuestion({ name, type }, { directory, random, serial: 7, serverAddress: '10.96.0.10' });
}
