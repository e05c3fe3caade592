/**
 * The reconcile of the pod garbage collector. It deletes the oldest terminated pods beyond a limit, terminating pods
 * that were never scheduled, and pods whose node is gone. It uses no grace period, because there is no kubelet to wait
 * for.
 */
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReconcileContext } from '../controller.ts';
import { type ApiCall, mustBeAbsent, nothingToDo, type Plan, plan, remove } from '../plan.ts';
import { conditionPatch } from '../pod-patch.ts';
import { isFinished } from '../pod-state.ts';
import { nodeResource, podResource } from '../resources.ts';

export interface PodGcTiming {
  /** How long a node must have been missing before its pods are deleted. */
  readonly quarantineMs: number;
}

/** Missing nodes that pods name, and since when they have been missing. */
export type MissingNodes = Map<string, MonotonicMs>;

export type PodGcObserved =
  | { readonly type: 'finished'; readonly pods: readonly Pod[]; readonly excess: number }
  | { readonly type: 'unscheduled'; readonly pods: readonly Pod[] }
  | { readonly type: 'orphaned'; readonly node: string; readonly isPresent: boolean; readonly pods: readonly Pod[] };

export function reconcilePodGc(
  observed: PodGcObserved,
  context: ReconcileContext<MissingNodes>,
  { quarantineMs }: PodGcTiming,
): Plan {
  if (observed.type === 'orphaned') return collectOrphaned(observed, context, quarantineMs);
  if (observed.type === 'unscheduled') return plan([observed.pods.map(forceDelete)]);
  const oldest = [...observed.pods].sort((left, right) => (createdAt(left) < createdAt(right) ? -1 : 1));
  return plan([oldest.slice(0, observed.excess).map(forceDelete)]);
}

/**
 * Deletes the pods of a missing node. The node may just not be in the cache yet, so it has to be missing for a while,
 * and then the API is asked.
 */
function collectOrphaned(
  { node, isPresent, pods }: Extract<PodGcObserved, { type: 'orphaned' }>,
  { memory, monotonicMs, wallMs }: ReconcileContext<MissingNodes>,
  quarantineMs: number,
): Plan {
  if (isPresent || pods.length === 0) {
    memory.delete(node);
    return nothingToDo;
  }
  const sinceMs = memory.get(node) ?? monotonicMs;
  memory.set(node, sinceMs);
  const leftMs = sinceMs + quarantineMs - monotonicMs;
  if (leftMs > 0) return plan([], { requeueAfterMs: leftMs });
  const running = pods.filter((pod) => !isFinished(pod));
  return plan([
    [mustBeAbsent(nodeResource, '', node, '')],
    running.map((pod) => failedMark(pod, wallMs)),
    pods.map(forceDelete),
  ]);
}

/** Sets the phase to Failed before the pod is deleted, for clients that wait for its end. */
function failedMark(pod: Pod, wallMs: WallMs): ApiCall {
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'DeletionByPodGC',
    message: 'PodGC: node no longer exists',
    lastTransitionTime: timestampSeconds(wallMs),
  } as const;
  return conditionPatch(pod, condition, 'Failed');
}

function forceDelete(pod: Pod): ApiCall {
  return remove(podResource, pod, { gracePeriodSeconds: 0 });
}

function createdAt(pod: Pod): string {
  return pod.metadata.creationTimestamp ?? '';
}
