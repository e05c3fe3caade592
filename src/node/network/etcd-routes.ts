/**
 * Builds a synthetic Service and EndpointSlices for the etcd API that the masters can serve, so that node proxies route
 * pods to it like to any other Service. These objects are never stored: the API server rejects loopback endpoints, and
 * a stored Service would remain in the data directory after the etcd API was switched off.
 */
import { etcdHostname, etcdPort } from '../../base/etcd-service.ts';
import { ownEndpoints } from '../../kubernetes/kinds/endpoints/own-endpoints.ts';
import type { EndpointSlice } from '../../kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../kubernetes/kinds/service/types.ts';
import type { SocketAddress } from '../../kubernetes/ports/routes.ts';

export interface EtcdRoute {
  /** The address that pods connect to. */
  readonly address: string;
  /** One for each master whose replica has a vote. */
  readonly endpoints: readonly SocketAddress[];
}

/** This name contains dots, so it cannot collide with the name of a stored Service. */
const metadata = { name: etcdHostname, namespace: 'kube-system' };

export function etcdService({ address }: EtcdRoute): Service {
  const ports = [{ name: '', port: etcdPort, protocol: 'TCP', targetPort: etcdPort }] as const;
  return { apiVersion: 'v1', kind: 'Service', metadata, spec: { clusterIP: address, ports } };
}

/** Returns a slice for each endpoint, because their ports can differ. */
export function etcdSlices({ endpoints }: EtcdRoute): readonly EndpointSlice[] {
  return endpoints.map(({ host, port }) => {
    const { slice } = ownEndpoints(metadata, [host], [{ name: '', port, protocol: 'TCP' }]);
    return { ...slice, metadata: { ...slice.metadata, name: `${host}:${port}` } };
  });
}
