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

/** Returns the milliseconds until new pods may be created. A success cancels all failures before it. */
export function backoffInMs(job: Job, pods: readonly Pod[], minMs: number, nowMs: WallMs): number {
  const successes = pods.filter(hasSucceeded).map((pod) => finishedAt(pod) ?? 0);
  const forgivenMs = Math.max(0, ...successes);
  // A pod that was deleted before it finished was not needed any more, so it is no failure.
  const failed = pods.filter((pod) => hasFailed(job, pod) && (isTracked(pod) || !isBeingDeleted(pod)));
  const failures = failed.map((pod) => finishedAt(pod) ?? 0);
  const counted = failures.filter((timeMs) => timeMs > forgivenMs);
  return counted.length === 0 ? 0 : leftMs(Math.max(...counted), counted.length, minMs, nowMs);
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
