/** A short notation of Services and slices for the tests of src/node/network. */
import type { EndpointSlice } from '../../../src/kubernetes/kinds/endpointslice/types.ts';
import type { Service, ServiceSpec } from '../../../src/kubernetes/kinds/service/types.ts';
import type { ServiceState } from '../../../src/node/network/service-table.ts';

export interface EndpointSketch {
  readonly ip: string;
  readonly node?: string;
  readonly ready?: boolean;
  readonly draining?: boolean;
  readonly forNode?: string;
  readonly forZone?: string;
  readonly isPod?: boolean;
}

export function service(spec: Partial<ServiceSpec> = {}, name = 'web', ingress: readonly string[] = []): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'default', name, uid: `uid-${name}` },
    spec: { type: 'ClusterIP', clusterIP: '127.200.0.9', ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: { ingress: ingress.map((ip) => ({ ip })) } },
  };
}

export function slice(endpoints: readonly EndpointSketch[], name = 'web-1', owner = 'web'): EndpointSlice {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { namespace: 'default', name, labels: { 'kubernetes.io/service-name': owner } },
    addressType: 'IPv4',
    ports: [{ name: '', port: 8_080, protocol: 'TCP' }],
    endpoints: endpoints.map(({ ip, node, ready = true, draining = false, forNode, forZone, isPod = true }) => ({
      addresses: [ip],
      conditions: { ready: ready && !draining, serving: ready, terminating: draining },
      ...(node === undefined ? {} : { nodeName: node }),
      ...(isPod ? { targetRef: { kind: 'Pod', namespace: 'default', name: `pod-${ip}`, uid: ip } } : {}),
      hints: {
        ...(forZone === undefined ? {} : { forZones: [{ name: forZone }] }),
        ...(forNode === undefined ? {} : { forNodes: [{ name: forNode }] }),
      },
    })),
  };
}

export function state(of: Service, ...slices: readonly EndpointSlice[]): ServiceState {
  return { key: `default/${of.metadata.name}`, service: of, slices };
}
