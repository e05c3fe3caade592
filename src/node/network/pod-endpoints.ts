/** Finds the pod behind an address among the endpoints of Services, so that no proxy has to watch pods. */
import type { EndpointSlice } from '../../kubernetes/kinds/endpointslice/types.ts';
import type { SocketAddress } from '../../kubernetes/ports/routes.ts';

export interface PlacedPod {
  readonly uid: string;
  readonly nodeName: string;
}

/** Returns null if no Service selects a pod with this address. The pod need not be ready. */
export function podAt({ host, port }: SocketAddress, slices: Iterable<EndpointSlice>): PlacedPod | null {
  let found: PlacedPod | null = null;
  for (const { endpoints, ports } of slices) {
    const { targetRef, nodeName } = endpoints?.find(({ addresses }) => addresses[0] === host) ?? {};
    if (targetRef?.uid === undefined || nodeName === undefined) continue;
    found = { uid: targetRef.uid, nodeName };
    // Pods with `hostNetwork` share the address of their node, and differ only in their ports.
    if (ports?.some((each) => each.port === port)) break;
  }
  return found;
}
