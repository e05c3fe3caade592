/**
 * Builds the EndpointSlice and Endpoints of the Service `kube-dns`. The cluster's DNS server is not a pod, so it
 * publishes its own address with these objects.
 */
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { ownEndpoints } from '../../../kubernetes/kinds/endpoints/own-endpoints.ts';

export interface Publication {
  readonly resource: GroupVersionResource;
  readonly object: KubeObject;
}

const service = { name: 'kube-dns', namespace: 'kube-system' };

/** Returns the objects to write when the name server listens at this address. */
export function publicationOf(address: string, port: number): readonly Publication[] {
  const { slice, endpoints } = ownEndpoints(
    service,
    [address],
    [
      { name: 'dns', port, protocol: 'UDP' },
      { name: 'dns-tcp', port, protocol: 'TCP' },
    ],
  );
  return [
    { resource: { group: 'discovery.k8s.io', version: 'v1', resource: 'endpointslices' }, object: slice },
    { resource: { group: '', version: 'v1', resource: 'endpoints' }, object: endpoints },
  ];
}
