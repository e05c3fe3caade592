/**
 * Counts the finished pods of a Job, each once, even if the controller restarts in between. A pod keeps a finalizer
 * until it is recorded. First its uid, or its index, is written into the Job's status; then the finalizer is removed;
 * then the uid becomes part of the count. Each step needs proof from the cache, and the status is written with its
 * resourceVersion. So no pod is counted twice, and a deleted pod stays until it is counted.
 * Models kubernetes pkg/controller/job/job_controller.go trackJobStatusAndRemoveFinalizers.
 */

import { assert } from '../../../base/assert.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import {
  countIndexes,
  hasIndex,
  type IndexSet,
  parseIndexes,
  withIndexes,
} from '../../../kubernetes/kinds/job/indexes.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { uncountedPodsMax } from '../limits.ts';
import { judgeFailure } from './failure-policy.ts';
import type { JobTarget } from './interim-condition.ts';
import {
  hasFailed,
  hasSucceeded,
  hasValidIndex,
  type IndexFailures,
  indexFailuresOf,
  indexOf,
  isIndexed,
  isTracked,
} from './pods.ts';

export interface Tally {
  /** The counts in the next status. */
  readonly succeeded: number;
  readonly failed: number;
  readonly uncounted: { readonly succeeded: readonly string[]; readonly failed: readonly string[] };
  /** Completed and failed indexes; empty without indexes. */
  readonly completedIndexes: IndexSet;
  readonly failedIndexes: IndexSet;
  /** Pods whose finalizer is removed when this is written. */
  readonly released: readonly Pod[];
  /** The counts on which decisions are based: all finished pods, recorded or not. */
  readonly succeededTotal: number;
  readonly failedTotal: number;
  /**
   * The last failed pod of each index that waits for another one. It carries the number of failures of its index, so it
   * is kept until the next pod exists.
   */
  readonly carriers: ReadonlyMap<number, Pod>;
}

/**
 * While a Job has no `target`, failed pods that carry the failures of their index are kept. When it fails, all pods
 * that have not succeeded count as failed.
 */
export function tallyOf(job: Job, pods: readonly Pod[], active: readonly Pod[], target: JobTarget | null): Tally {
  const { status = {}, spec } = job;
  const end = isIndexed(job) ? (spec.completions ?? 0) : 0;
  const before = parseIndexes(status.completedIndexes ?? '', end);
  const given = new Set(status.uncountedTerminatedPods?.failed ?? []);
  // A pod that was recorded as failed when it was deleted stays failed, even if it succeeded afterwards.
  const isDone = (pod: Pod): boolean =>
    hasSucceeded(pod) && isTracked(pod) && hasValidIndex(job, pod) && !given.has(uidOf(pod));
  const done = isIndexed(job) ? withIndexes(before, indexesOf(pods.filter(isDone))) : before;
  assert(countIndexes(done) <= end, 'a job completes no more indexes than it has', { done: countIndexes(done), end });
  const failedIndexes = failedIndexesOf(job, pods, done, end);
  const carriers = target === null ? carriersOf(job, pods, active, done, failedIndexes) : new Map<number, Pod>();
  const counted = countReleased(job, pods);
  const noted = note(job, pods, before, new Set([...carriers.values()].map(uidOf)), target?.type === 'FailureTarget');
  const completedIndexes = withIndexes(before, noted.indexes);
  const succeeded = isIndexed(job) ? countIndexes(completedIndexes) : (status.succeeded ?? 0) + counted.succeeded;
  const failed = (status.failed ?? 0) + counted.failed;
  const uncounted = {
    succeeded: [...counted.uncounted.succeeded, ...noted.succeeded],
    failed: [...counted.uncounted.failed, ...noted.failed],
  };
  return {
    succeeded,
    failed,
    uncounted,
    completedIndexes,
    failedIndexes,
    released: noted.released,
    succeededTotal: isIndexed(job) ? countIndexes(done) : succeeded + uncounted.succeeded.length + noted.left.succeeded,
    failedTotal: failed + uncounted.failed.length + noted.left.failed,
    carriers,
  };
}

interface Counted {
  readonly succeeded: number;
  readonly failed: number;
  readonly uncounted: { readonly succeeded: readonly string[]; readonly failed: readonly string[] };
}

/** Counts the recorded pods whose finalizer is gone, and returns the uids of the others. */
function countReleased({ status = {} }: Job, pods: readonly Pod[]): Counted {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const held = new Set(pods.filter(isTracked).map(uidOf));
  const uncounted = {
    succeeded: succeeded.filter((uid) => held.has(uid)),
    failed: failed.filter((uid) => held.has(uid)),
  };
  return {
    succeeded: succeeded.length - uncounted.succeeded.length,
    failed: failed.length - uncounted.failed.length,
    uncounted,
  };
}

interface Noted {
  readonly succeeded: readonly string[];
  readonly failed: readonly string[];
  readonly indexes: readonly number[];
  readonly released: readonly Pod[];
  /** Finished pods that the status has no room to record. */
  readonly left: { readonly succeeded: number; readonly failed: number };
}

/** Records finished pods, as many as a status may list. */
function note(job: Job, pods: readonly Pod[], before: IndexSet, carriers: ReadonlySet<string>, isLost: boolean): Noted {
  const { succeeded: knownSucceeded = [], failed: knownFailed = [] } = job.status?.uncountedTerminatedPods ?? {};
  const known = new Set([...knownSucceeded, ...knownFailed]);
  const succeeded: string[] = [];
  const failed: string[] = [];
  const indexes: number[] = [];
  const released: Pod[] = [];
  const left = { succeeded: 0, failed: 0 };
  const room = uncountedPodsMax - known.size;
  for (const pod of pods) {
    if (!isTracked(pod)) continue;
    const isDone = hasSucceeded(pod);
    const isFailure = !isDone && (isLost || hasFailed(job, pod));
    if (!isDone && !isFailure) continue;
    const uid = uidOf(pod);
    const isCounted = hasValidIndex(job, pod) && (isDone || judgeFailure(job, pod).action !== 'Ignore');
    const needsRoom = isCounted && !known.has(uid);
    if (carriers.has(uid) || (needsRoom && indexes.length + succeeded.length + failed.length >= room)) {
      if (needsRoom) left[isDone ? 'succeeded' : 'failed'] += 1;
      continue;
    }
    released.push(pod);
    if (!needsRoom) continue;
    const index = indexOf(pod);
    if (isFailure) failed.push(uid);
    else if (!isIndexed(job)) succeeded.push(uid);
    else if (index !== undefined && !hasIndex(before, index)) indexes.push(index);
  }
  const noted = succeeded.length + failed.length + indexes.length;
  assert(noted <= Math.max(0, room), 'a status notes no more ended pods than it has room for', { noted, room });
  return { succeeded, failed, indexes, released, left };
}

/** Returns the failures of an index including that of `pod`. */
export function failuresWith(job: Job, pod: Pod): IndexFailures {
  const { counted, ignored } = indexFailuresOf(pod);
  const isIgnored = judgeFailure(job, pod).action === 'Ignore';
  return isIgnored ? { counted, ignored: ignored + 1 } : { counted: counted + 1, ignored };
}

function failedIndexesOf(job: Job, pods: readonly Pod[], done: IndexSet, end: number): IndexSet {
  const limit = job.spec.backoffLimitPerIndex;
  if (limit === undefined) return [];
  const given = pods.filter((pod) => {
    const index = indexOf(pod);
    if (!hasValidIndex(job, pod) || !hasFailed(job, pod) || index === undefined || hasIndex(done, index)) return false;
    return judgeFailure(job, pod).action === 'FailIndex' || failuresWith(job, pod).counted > limit;
  });
  return withIndexes(parseIndexes(job.status?.failedIndexes ?? '', end), indexesOf(given));
}

function carriersOf(
  job: Job,
  pods: readonly Pod[],
  active: readonly Pod[],
  done: IndexSet,
  failedIndexes: IndexSet,
): ReadonlyMap<number, Pod> {
  const carriers = new Map<number, Pod>();
  if (job.spec.backoffLimitPerIndex === undefined) return carriers;
  const busy = new Set(indexesOf(active));
  for (const pod of pods) {
    const index = indexOf(pod);
    if (index === undefined || !isTracked(pod) || !hasFailed(job, pod) || !hasValidIndex(job, pod)) continue;
    if (busy.has(index) || hasIndex(done, index) || hasIndex(failedIndexes, index)) continue;
    const other = carriers.get(index);
    if (other === undefined || failureTotal(other) <= failureTotal(pod)) carriers.set(index, pod);
  }
  return carriers;
}

function failureTotal(pod: Pod): number {
  const { counted, ignored } = indexFailuresOf(pod);
  return counted + ignored;
}

function indexesOf(pods: readonly Pod[]): readonly number[] {
  return pods.flatMap((pod) => indexOf(pod) ?? []);
}
