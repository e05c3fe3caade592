/**
 * The kubelet's final deletion of a pod object, shortly after the pod's containers have ended. The delay helps clients
 * that wait for a deletion: kubectl gets the pod, lists, and checks the result up to 100 ms later. If a replacement
 * with the same name existed by then, kubectl would wait for that pod to be deleted instead. The upstream kubelet needs
 * no such delay, because its cleanup takes longer.
 */

import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { isBeingDeleted, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { WriteCause } from '../../../kubernetes/protocol/apiserver.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import { endedPodVisibleMs } from '../limits.ts';

const pods: GroupVersionResource = { group: '', version: 'v1', resource: 'pods' };

/**
 * Waits while clients can see that the pod is being deleted. Returns at once if the pod was not deleted by a client.
 */
export function* stayVisible(pod: Pod): Flow<void> {
  if (isBeingDeleted(pod)) yield* sleep(endedPodVisibleMs);
}

/** Returns the request that deletes the pod at once, unless another pod has its name by now. */
export function removalOf(pod: Pod): RequestSubject {
  const preconditions = { uid: uidOf(pod) };
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', gracePeriodSeconds: 0, preconditions };
  return {
    resource: pods,
    namespace: namespaceOf(pod),
    name: nameOf(pod),
    verb: 'delete',
    body,
    because: causeIn(pod),
  };
}

/** Returns the cause of a kubelet's write: the version of the pod that the kubelet has seen. */
export function causeIn(pod: Pod): WriteCause {
  return { revisions: [Number(pod.metadata.resourceVersion) || 0] };
}
