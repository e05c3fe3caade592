/**
 * Creates the system Services. `kubernetes` leads to the balancer, whose address stays the same when a master dies.
 * `kube-dns` leads to the name server, which writes the endpoints itself. Models kubernetes
 * pkg/controlplane/controller/kubernetesservice and pkg/controlplane/reconcilers.
 */

import { must } from '../../../../base/assert.ts';
import { defaultServiceNetwork, nameServerAddress } from '../../../../base/service-network.ts';
import { equalJson, type Json } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { isAlreadyExists, isInvalid } from '../../../../kubernetes/api/status-errors.ts';
import { ownEndpoints } from '../../../../kubernetes/kinds/endpoints/own-endpoints.ts';
import { ask, type Flow, sleep } from '../../../../runtime/actor/flow.ts';
import { type Original, replace } from '../../objects/storage/ensure.ts';
import { addressInRange, configuredRanges } from '../../objects/storage/service-ranges.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';
import { createObject } from '../../requests/handlers/create.ts';

const balancerTimeoutMs = 5_000;
const balancerRetryMs = 500;
const apiServer = { name: 'kubernetes', namespace: 'default' };
const nameServer = { name: 'kube-dns', namespace: 'kube-system' };

export function* ensureServices(environment: RequestEnvironment): Flow<void> {
  const { address, serviceNetwork = defaultServiceNetwork } = environment.settings;
  const port = Number(address.split(':')[1]) || 6443;
  yield* ensureService(environment, {
    metadata: { ...apiServer, labels: { component: 'apiserver', provider: 'kubernetes' } },
    clusterIP: addressInRange(must(configuredRanges(environment.settings)[0], 'a primary range'), 1),
    ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: port }],
  });
  if (environment.settings.flags?.isAlone === true) return;
  yield* ensureService(environment, {
    metadata: {
      ...nameServer,
      labels: { 'k8s-app': 'kube-dns', 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'CoreDNS' },
    },
    clusterIP: nameServerAddress(serviceNetwork),
    ports: [
      { name: 'dns', port: 53, protocol: 'UDP', targetPort: 53 },
      { name: 'dns-tcp', port: 53, protocol: 'TCP', targetPort: 53 },
    ],
  });
}

interface SystemService {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly labels: object };
  readonly clusterIP: string;
  readonly ports: readonly object[];
}

function* ensureService(environment: RequestEnvironment, { metadata, clusterIP, ports }: SystemService): Flow<void> {
  const { name, namespace } = metadata;
  const served = environment.catalog.mustServe({ group: '', version: 'v1', resource: 'services' });
  if (environment.cache.get(served.stored, namespace, name) !== undefined) return;
  const spec = { clusterIP, clusterIPs: [clusterIP], ports };
  const object = { kind: 'Service', apiVersion: 'v1', metadata, spec, status: { loadBalancer: {} } };
  try {
    yield* createObject(environment, {
      served,
      object: object as AnyObject,
      namespace,
      fence: null,
      isDryRun: false,
      ownership: { type: 'update', manager: 'kube-apiserver', subresource: '', isReset: false },
    });
  } catch (error: unknown) {
    // Another API server has created the Service. Then either its name or its address is taken.
    if (!isAlreadyExists(error) && !isInvalid(error)) throw error;
  }
}

/**
 * Writes the address of the API to the endpoints of `kubernetes`, when the balancer has reported it. The port may
 * change when a cluster is restarted.
 */
export function* publishAddress(environment: RequestEnvironment): Flow<void> {
  const { address, balancer, flags } = environment.settings;
  if (flags?.omitsEndpoints === true) return;
  if (balancer === undefined) {
    const [host = '', port = ''] = address.split(':');
    return yield* ensureEndpoints(environment, host, Number(port));
  }
  const outcome = yield* ask(balancer, 'address', null, balancerTimeoutMs);
  if (outcome.type === 'reply' && !('failure' in outcome.reply)) {
    const { host, port } = outcome.reply;
    return yield* ensureEndpoints(environment, host, port);
  }
  yield* sleep(balancerRetryMs);
  return yield* publishAddress(environment);
}

function* ensureEndpoints(environment: RequestEnvironment, host: string, port: number): Flow<void> {
  const own = ownEndpoints(apiServer, environment.settings.flags?.advertiseAddress ?? host, [
    { name: 'https', port, protocol: 'TCP' },
  ]);
  const endpoints: Original = { group: '', resource: 'endpoints', object: own.endpoints };
  const slice: Original = { group: 'discovery.k8s.io', resource: 'endpointslices', object: own.slice };
  if (!isCurrent(environment, slice, 'ports') || !isCurrent(environment, endpoints, 'subsets')) {
    yield* replace(environment, [endpoints, slice]);
  }
}

function isCurrent(environment: RequestEnvironment, { group, resource, object }: Original, field: string): boolean {
  const { stored } = environment.catalog.mustServe({ group, version: 'v1', resource });
  const found = environment.cache.get(stored, apiServer.namespace, apiServer.name)?.object;
  const valueOf = (holder: object | undefined): Json => (holder as Record<string, Json> | undefined)?.[field] ?? null;
  return found !== undefined && equalJson(valueOf(found), valueOf(object));
}
