/**
 * Lets the node lifecycle controller confirm with a live read of a node's Lease that the node is really silent, before
 * it marks the node as unreachable. Its cache can be outdated: if the API server that it watches is paused or cut off,
 * kubelets keep renewing their Leases at another one.
 */
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { Lease } from '../../../kubernetes/kinds/lease/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { leaseResource } from '../resources.ts';

export const leaseNamespace = 'kube-node-lease';

export function leaseRequest(node: Node): RequestSubject {
  return { verb: 'get', resource: leaseResource, namespace: leaseNamespace, name: nameOf(node) };
}

/** Tells whether the API shows no later renewal than the cache; false if it does not respond. */
export function confirmsSilence(response: ApiOutcome | undefined, cached: Lease | undefined): boolean {
  if (response === undefined || response.type === 'unanswered') return false;
  // Any other error says nothing about the node.
  if (response.type === 'refused') return response.status.code === 404;
  return (response.object as Lease).spec?.renewTime === cached?.spec?.renewTime;
}
