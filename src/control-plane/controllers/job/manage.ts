/**
 * Decides which pods a Job creates and deletes now.
 * Models kubernetes pkg/controller/job/job_controller.go manageJob and indexed_job_utils.go firstPendingIndexes.
 */
import type { WallMs } from '../../../base/brand.ts';
import { indexesOutside } from '../../../kubernetes/kinds/job/indexes.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { jobBurst } from '../limits.ts';
import { inDeletionOrder, podsToDelete } from '../replicaset/deletion-order.ts';
import { backoffInMs, indexBackoffInMs } from './backoff.ts';
import { indexOf, isIndexed } from './pods.ts';
import type { Tally } from './tally.ts';

export interface PodChange {
  readonly deletions: readonly Pod[];
  /** The indexes whose pods are created. Without indexes, one null for each pod. */
  readonly creations: readonly (number | null)[];
  /** The milliseconds until a delayed creation is due; infinite if there is none. */
  readonly waitMs: number;
}

export interface PodView {
  /** The pods of the Job, except for those that `settled` returns. */
  readonly pods: readonly Pod[];
  /** Returns the other pods, which have succeeded and have been counted. They can be many. */
  readonly settled: () => readonly Pod[];
  readonly active: readonly Pod[];
  /** Pods that are being deleted and have not finished. */
  readonly terminating: readonly Pod[];
}

const nothing: PodChange = { deletions: [], creations: [], waitMs: Number.POSITIVE_INFINITY };

export function podChange(job: Job, view: PodView, tally: Tally, backoffMs: number, nowMs: WallMs): PodChange {
  const { active, terminating } = view;
  const wanted = wantedPods(job, active.length, tally);
  const deletions = surplus(job, active, active.length - wanted, nowMs);
  if (deletions.length > 0) return { ...nothing, deletions: deletions.slice(0, jobBurst) };
  const onlyReplacesFailed = job.spec.podReplacementPolicy === 'Failed';
  const missing = wanted - active.length - (onlyReplacesFailed ? terminating.length : 0);
  if (missing <= 0) return nothing;
  const count = Math.min(missing, jobBurst);
  if (!isIndexed(job)) {
    const waitMs = backoffInMs(job, view.pods, view.settled, backoffMs, nowMs);
    return waitMs > 0 ? { ...nothing, waitMs } : { ...nothing, creations: new Array<null>(count).fill(null) };
  }
  const busy = new Set([...active, ...(onlyReplacesFailed ? terminating : [])].map(indexOf));
  if (job.spec.backoffLimitPerIndex !== undefined) return independentIndexes(job, tally, busy, count, backoffMs, nowMs);
  const waitMs = backoffInMs(job, view.pods, view.settled, backoffMs, nowMs);
  if (waitMs > 0) return { ...nothing, waitMs };
  const creations: number[] = [];
  // A Job can have 2^31 completions, so only the needed indexes are generated.
  for (const index of pendingIndexes(job, tally, busy)) if (creations.push(index) === count) break;
  return { ...nothing, creations };
}

/** Returns how many pods should be active. */
function wantedPods({ spec }: Job, active: number, { succeededTotal }: Tally): number {
  const { parallelism = 1, completions, suspend } = spec;
  if (suspend === true) return 0;
  // In a Job with a work queue, a pod succeeds when the queue is empty. Then no more pods are created, and the others
  // finish by themselves.
  if (completions === undefined) return succeededTotal > 0 ? Math.min(active, parallelism) : parallelism;
  return Math.max(0, Math.min(completions - succeededTotal, parallelism));
}

/**
 * Returns the pods to delete. First come pods without a valid index and duplicates of an index, which are deleted even
 * if there are not too many pods.
 */
function surplus(job: Job, active: readonly Pod[], excess: number, nowMs: WallMs): readonly Pod[] {
  if (!isIndexed(job)) return excess > 0 ? podsToDelete(active, active, excess, nowMs) : [];
  const { completions = 0 } = job.spec;
  const taken = new Set<number>();
  const useless: Pod[] = [];
  const useful: Pod[] = [];
  for (const pod of [...inDeletionOrder(active, active, nowMs)].reverse()) {
    const index = indexOf(pod);
    if (index === undefined || index >= completions || taken.has(index)) useless.push(pod);
    else {
      taken.add(index);
      useful.push(pod);
    }
  }
  const more = excess - useless.length;
  return more > 0 ? [...useless, ...podsToDelete(useful, useful, more, nowMs)] : useless;
}

function* pendingIndexes({ spec }: Job, tally: Tally, busy: ReadonlySet<number | undefined>): Generator<number> {
  for (const index of indexesOutside([...tally.completedIndexes, ...tally.failedIndexes], spec.completions ?? 0)) {
    if (!busy.has(index)) yield index;
  }
}

/** Chooses the indexes for new pods if each index has its own back-off. */
function independentIndexes(
  job: Job,
  tally: Tally,
  busy: ReadonlySet<number | undefined>,
  count: number,
  backoffMs: number,
  nowMs: WallMs,
): PodChange {
  const creations: number[] = [];
  let waitMs = Number.POSITIVE_INFINITY;
  for (const index of pendingIndexes(job, tally, busy)) {
    if (creations.length === count) break;
    const former = tally.carriers.get(index);
    const leftMs = former === undefined ? 0 : indexBackoffInMs(former, backoffMs, nowMs);
    if (leftMs > 0) waitMs = Math.min(waitMs, leftMs);
    else creations.push(index);
  }
  return { deletions: [], creations, waitMs };
}
