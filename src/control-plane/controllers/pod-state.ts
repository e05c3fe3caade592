/**
 * Predicates about the state of a pod (active, ready, available) that several controllers share. Models kubernetes
 * pkg/controller/controller_utils.go and pkg/api/v1/pod/util.go.
 */

import type { WallMs } from '../../base/brand.ts';
import { parseTimestamp } from '../../base/time.ts';
import { isBeingDeleted } from '../../kubernetes/api/object-meta.ts';
import { findCondition } from '../../kubernetes/kinds/condition.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';

export function isFinished({ status }: Pod): boolean {
  return isTerminalPhase(status?.phase);
}

/** Tells whether the pod counts as one of its owner's replicas: it has not finished and is not being deleted. */
export function isActive(pod: Pod): boolean {
  return !isFinished(pod) && !isBeingDeleted(pod);
}

export function isTerminating(pod: Pod): boolean {
  return !isFinished(pod) && isBeingDeleted(pod);
}

/** Tells whether the pod was deleted and none of its containers runs any more, while its object still exists. */
export function isStopped(pod: Pod): boolean {
  return isFinished(pod) && isBeingDeleted(pod);
}

export function isReady({ status }: Pod): boolean {
  return findCondition(status?.conditions, 'Ready')?.status === 'True';
}

/** Returns when the pod became ready; undefined while it is not ready. */
export function readySince(pod: Pod): WallMs | undefined {
  const condition = findCondition(pod.status?.conditions, 'Ready');
  return condition?.status === 'True' ? parseTimestamp(condition.lastTransitionTime ?? '') : undefined;
}

/** Returns the milliseconds until the pod is available: 0 if it is, infinity while it is not ready. */
export function availableInMs(pod: Pod, minReadySeconds: number, nowMs: WallMs): number {
  if (!isReady(pod)) return Number.POSITIVE_INFINITY;
  if (minReadySeconds === 0) return 0;
  const sinceMs = readySince(pod);
  return sinceMs === undefined ? Number.POSITIVE_INFINITY : Math.max(0, sinceMs + minReadySeconds * 1000 - nowMs);
}

/** Returns the milliseconds until the next ready pod becomes available; infinity if there is none. */
export function nextAvailableInMs(pods: readonly Pod[], minReadySeconds: number, nowMs: WallMs): number {
  if (minReadySeconds === 0) return Number.POSITIVE_INFINITY;
  const waits = pods.map((pod) => availableInMs(pod, minReadySeconds, nowMs)).filter((waitMs) => waitMs > 0);
  return Math.min(Number.POSITIVE_INFINITY, ...waits);
}
