/**
 * The endpoints of one port of a Service, from its EndpointSlices, and the choice of those that get connections.
 * Models kubernetes pkg/proxy/endpointslicecache.go and topology.go CategorizeEndpoints.
 */

import { hostBehind } from '../../kubernetes/kinds/endpoints/server-addresses.ts';
import type { Endpoint, EndpointSlice } from '../../kubernetes/kinds/endpointslice/types.ts';
import type { ServicePort } from '../../kubernetes/kinds/service/types.ts';
import type { RouteProtocol, SocketAddress } from '../../kubernetes/ports/routes.ts';

/** Node.js does not support SCTP, so no route has it. */
export type PortProtocol = RouteProtocol | 'sctp';

export interface ServiceEndpoint extends SocketAddress {
  readonly isReady: boolean;
  /** It still responds, but its pod is terminating. */
  readonly isDraining: boolean;
  /** Empty if it is on no node of the cluster. */
  readonly nodeName: string;
  /** Nodes and zones that should use this endpoint; empty for all. */
  readonly forNodes: readonly string[];
  readonly forZones: readonly string[];
  /** Null if the endpoint is not a pod. */
  readonly pod: { readonly namespace: string; readonly name: string; readonly uid: string } | null;
}

/** Where connections come from. */
export interface Origin {
  /** Empty for the machine. All nodes run on it, so the endpoints of all nodes count as local. */
  readonly nodeName: string;
  /** The node's zone; empty if it has none. */
  readonly zone: string;
}

/** A client that is on no node. */
export const anywhere: Origin = { nodeName: '', zone: '' };

export function protocolOf({ protocol = 'TCP' }: Pick<ServicePort, 'protocol'>): PortProtocol {
  return protocol.toLowerCase() as PortProtocol;
}

/** Returns the endpoints that have a port of this name, each address once. */
export function endpointsOf(
  slices: readonly EndpointSlice[],
  portName: string,
  protocol: PortProtocol,
): readonly ServiceEndpoint[] {
  const found = new Map<string, ServiceEndpoint>();
  for (const { metadata, addressType, endpoints, ports = [] } of slices) {
    if (addressType === 'FQDN') continue;
    const port = ports.find(
      (each) => (each.name ?? '') === portName && (each.protocol ?? 'TCP').toLowerCase() === protocol,
    );
    if (port?.port === undefined) continue;
    for (const endpoint of endpoints ?? []) {
      const host = hostBehind(metadata, endpoint.addresses[0] ?? '');
      const key = `${host}:${port.port}`;
      // While a pod moves from one slice to another, both can contain it. Then a ready endpoint takes precedence.
      if (found.get(key)?.isReady !== true) found.set(key, endpointAt(endpoint, host, port.port));
    }
  }
  return [...found.values()];
}

function endpointAt({ conditions, nodeName, hints, targetRef }: Endpoint, host: string, port: number): ServiceEndpoint {
  const isReady = conditions?.ready !== false;
  const isPod = targetRef?.kind === 'Pod';
  return {
    host,
    port,
    isReady,
    isDraining: !isReady && conditions?.serving === true && conditions.terminating === true,
    nodeName: nodeName ?? '',
    forNodes: (hints?.forNodes ?? []).map(({ name }) => name),
    forZones: (hints?.forZones ?? []).map(({ name }) => name),
    pod: isPod ? { namespace: targetRef.namespace ?? '', name: targetRef.name ?? '', uid: targetRef.uid ?? '' } : null,
  };
}

/**
 * Returns the endpoints for connections to any node: the ready ones, only those nearby if there are hints, or else
 * those that are draining.
 */
export function clusterEndpoints(endpoints: readonly ServiceEndpoint[], origin: Origin): readonly ServiceEndpoint[] {
  const ready = endpoints.filter(({ isReady }) => isReady);
  return ready.length > 0 ? nearest(ready, origin) : endpoints.filter(({ isDraining }) => isDraining);
}

/** Returns the endpoints on the node itself: the ready ones, or else those that are draining. */
export function localEndpoints(endpoints: readonly ServiceEndpoint[], origin: Origin): readonly ServiceEndpoint[] {
  const local = origin.nodeName === '' ? endpoints : endpoints.filter(({ nodeName }) => nodeName === origin.nodeName);
  const ready = local.filter(({ isReady }) => isReady);
  return ready.length > 0 ? ready : local.filter(({ isDraining }) => isDraining);
}

/** Returns the nearest endpoints. Hints count only if every endpoint has them, and at least one is for this place. */
function nearest(ready: readonly ServiceEndpoint[], { nodeName, zone }: Origin): readonly ServiceEndpoint[] {
  if (ready.every(({ forNodes }) => forNodes.length > 0)) {
    const own = ready.filter(({ forNodes }) => forNodes.includes(nodeName));
    if (own.length > 0) return own;
  }
  if (ready.every(({ forZones }) => forZones.length > 0)) {
    const near = ready.filter(({ forZones }) => forZones.includes(zone));
    if (near.length > 0) return near;
  }
  return ready;
}
