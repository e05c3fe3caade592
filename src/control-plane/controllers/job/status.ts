/**
 * Computes the status of a job. Models kubernetes pkg/controller/job/job_controller.go syncJob and enactJobFinished.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { type Condition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { formatIndexes } from '../../../kubernetes/kinds/job/indexes.ts';
import type { Job, JobStatus } from '../../../kubernetes/kinds/job/types.ts';
import { isReady } from '../pod-state.ts';
import { type JobTarget } from './interim-condition.ts';
import { isJobFinished, withJobCondition } from './job-target.ts';
import type { PodView } from './manage.ts';
import { isIndexed, isTracked } from './pods.ts';
import type { Tally } from './tally.ts';

export interface JobFacts {
  readonly view: PodView;
  readonly tally: Tally;
  readonly conditions: readonly Condition[];
  readonly target: JobTarget | null;
  readonly wallMs: WallMs;
}

export function jobStatus(job: Job, { view, tally, conditions, target, wallMs }: JobFacts): JobStatus {
  const now = timestampSeconds(wallMs);
  const ends = target !== null && isOver(view, tally);
  assert(!ends || !isJobFinished(job), 'a job ends once', { type: target?.type });
  const all = ends ? withJobCondition(conditions, terminal(target), 'True', now) : conditions;
  const startTime = startTimeOf(job, target, now);
  const { uncounted, completedIndexes, failedIndexes } = tally;
  return {
    ...(all.length === 0 ? {} : { conditions: all }),
    ...(startTime === undefined ? {} : { startTime }),
    ...(ends && target.type === 'SuccessCriteriaMet' ? { completionTime: now } : {}),
    active: view.active.length,
    ready: view.active.filter(isReady).length,
    terminating: view.terminating.length,
    succeeded: tally.succeeded,
    failed: tally.failed,
    ...(completedIndexes.length === 0 ? {} : { completedIndexes: formatIndexes(completedIndexes) }),
    ...(isIndexed(job) && job.spec.backoffLimitPerIndex !== undefined
      ? { failedIndexes: formatIndexes(failedIndexes) }
      : {}),
    uncountedTerminatedPods: {
      ...(uncounted.succeeded.length === 0 ? {} : { succeeded: uncounted.succeeded }),
      ...(uncounted.failed.length === 0 ? {} : { failed: uncounted.failed }),
    },
  };
}

/** Tells whether no pod runs any more and all finished pods are counted. */
function isOver({ pods, active, terminating }: PodView, { uncounted }: Tally): boolean {
  const isCounted = uncounted.succeeded.length + uncounted.failed.length === 0;
  return isCounted && active.length + terminating.length === 0 && !pods.some(isTracked);
}

function terminal({ type, reason, message }: JobTarget): {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
} {
  return { type: type === 'FailureTarget' ? 'Failed' : 'Complete', reason, message };
}

/**
 * Returns the start time of a Job. A suspended Job has none, because its deadline begins again when it is resumed. A
 * Job that finishes must have one, even if it is suspended, unless it never had anything to do.
 */
function startTimeOf({ spec, status }: Job, target: JobTarget | null, now: string): string | undefined {
  if (spec.suspend === true && target === null) return undefined;
  if (spec.suspend === true && spec.completions === 0) return status?.startTime;
  const isResumed = target === null && isConditionTrue(status?.conditions, 'Suspended');
  return isResumed ? now : (status?.startTime ?? now);
}

/** Tells whether both statuses are equal; an absent number is zero. */
export function isSameStatus(left: JobStatus | undefined, right: JobStatus): boolean {
  return equalSemantic(withZeros(left), withZeros(right));
}

function withZeros(status: JobStatus | undefined): object {
  const none = { active: 0, ready: 0, terminating: 0, succeeded: 0, failed: 0 };
  return { ...none, completedIndexes: '', failedIndexes: '', uncountedTerminatedPods: {}, ...status };
}
