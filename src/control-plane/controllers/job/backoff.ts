/**
 * Computes the back-off of a Job: 10 s after the first failure, doubled after each further one, at most ten minutes.
 * Failures are read from the pods themselves, so a new leader continues where the last one stopped.
 * Models kubernetes pkg/controller/job/backoff_utils.go.
 */

import { backoffMs } from '../../../base/backoff.ts';
import type { WallMs } from '../../../base/brand.ts';
import { isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { jobBackoffMaxMs } from '../limits.ts';
import { finishedAt, hasFailed, hasSucceeded, indexFailuresOf, isTracked } from './pods.ts';

/**
 * Returns the milliseconds until new pods may be created. A success cancels all failures before it. `settled` returns
 * further pods that have succeeded, and is called only while the failures would cause a wait.
 */
export function backoffInMs(
  job: Job,
  pods: readonly Pod[],
  settled: () => readonly Pod[],
  minMs: number,
  nowMs: WallMs,
): number {
  const endOf = (pod: Pod): number => finishedAt(pod) ?? 0;
  // A pod that was deleted before it finished was not needed any more, so it is no failure.
  const failures = pods.filter((pod) => hasFailed(job, pod) && (isTracked(pod) || !isBeingDeleted(pod))).map(endOf);
  const lastMs = Math.max(0, ...failures);
  if (failures.length === 0 || leftMs(lastMs, failures.length, minMs, nowMs) === 0) return 0;
  const successes = [...settled(), ...pods.filter(hasSucceeded)];
  // The latest ones are usually at the end, so this rarely reads the times of all.
  if (successes.findLast((pod) => endOf(pod) >= lastMs) !== undefined) return 0;
  const forgivenMs = Math.max(0, ...successes.map(endOf));
  const counted = failures.filter((timeMs) => timeMs > forgivenMs).length;
  return counted === 0 ? 0 : leftMs(lastMs, counted, minMs, nowMs);
}

/** Returns the milliseconds until the index of `pod`, its last pod, may have another one. */
export function indexBackoffInMs(pod: Pod, minMs: number, nowMs: WallMs): number {
  const { counted, ignored } = indexFailuresOf(pod);
  return leftMs(finishedAt(pod) ?? 0, counted + ignored + 1, minMs, nowMs);
}

function leftMs(lastMs: number, failures: number, minMs: number, nowMs: WallMs): number {
  const delayMs = backoffMs(failures - 1, minMs, jobBackoffMaxMs);
  return Math.max(0, lastMs + delayMs - nowMs);
}
