/**
 * The kubelet's record of one pod: the worker that runs its containers, the resources allocated to it, and its
 * admission state. `Kubelet` (../kubelet.ts) keeps one for each pod that is bound to its node.
 */

import type { CancelTimer } from '../../../base/timer-queue.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { PodAllocation } from '../allocation/pod-allocation.ts';
import type { NodeFacts } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { PodWorker } from '../pod/pod-worker.ts';

export interface ManagedPod {
  readonly worker: PodWorker;
  readonly allocation: PodAllocation;
  /** True until the kubelet has admitted or rejected the pod. */
  isNew: boolean;
  /** True once the worker knows which of the pod's containers exist in the runtime. Until then, it is not synced. */
  isObserved: boolean;
  /** True until the pod's IP address and its share of the node's resources are released. */
  holdsResources: boolean;
  /** Uids of pods that were preempted for this one: it starts when they have ended. */
  victims: readonly string[];
  /** Cancels the next sync that its worker has asked for. */
  cancelTimer: CancelTimer;
}

/** `isListed`: the runtime has listed its containers, so a pod that never ran has none. */
export function newManagedPod(pod: Pod, facts: NodeFacts, isListed: boolean, pass: SyncPass): ManagedPod {
  const { status } = pod;
  const allocation = new PodAllocation(pod);
  return {
    worker: new PodWorker(allocation.allocated, facts, pass),
    allocation,
    isNew: status?.startTime === undefined && !isTerminalPhase(status?.phase),
    isObserved: isListed && !hasHistory(pod),
    holdsResources: true,
    victims: [],
    cancelTimer: () => {},
  };
}

/** Tells whether containers of the pod have run, or may have. */
export function hasHistory({ status }: Pod): boolean {
  return (status?.containerStatuses ?? []).length > 0;
}
