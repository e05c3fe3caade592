/**
 * Builds the EndpointSlice and the equivalent Endpoints object for a server that is not a pod and publishes its own
 * address for a Service, such as the cluster's DNS server.
 */

import { serviceNameLabel, skipMirrorLabel } from '../endpointslice/labels.ts';
import type { EndpointPort, EndpointSlice } from '../endpointslice/types.ts';
import type { Endpoints } from './types.ts';

export interface OwnEndpoints {
  readonly slice: EndpointSlice;
  readonly endpoints: Endpoints;
}

/** `service` must have no selector. The addresses are IPv4 addresses. */
export function ownEndpoints(
  service: { readonly name: string; readonly namespace: string },
  addresses: readonly string[],
  ports: readonly EndpointPort[],
): OwnEndpoints {
  return {
    slice: {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...service, labels: { [serviceNameLabel]: service.name } },
      addressType: 'IPv4',
      endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
      ports,
    },
    endpoints: {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { ...service, labels: { [skipMirrorLabel]: 'true' } },
      ...(addresses.length > 0 && { subsets: [{ addresses: addresses.map((ip) => ({ ip })), ports }] }),
    },
  };
}
