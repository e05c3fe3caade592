/**
 * Decides whether a Job finishes, and why. It first gets an interim condition (FailureTarget, SuccessCriteriaMet), and
 * finishes when its last pod has finished.
 * Models kubernetes pkg/controller/job/{job_controller,success_policy}.go.
 */
import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp } from '../../../base/time.ts';
import { type Condition, findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { countCommon, countIndexes, parseIndexes } from '../../../kubernetes/kinds/job/indexes.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { judgeFailure } from './failure-policy.ts';
import type { JobTarget } from './interim-condition.ts';
import { hasFailed, isIndexed } from './pods.ts';
import type { Tally } from './tally.ts';

export const completionsReached: JobTarget = {
  type: 'SuccessCriteriaMet',
  reason: 'CompletionsReached',
  message: 'Reached expected number of succeeded pods',
};

export function isJobFinished({ status }: Job): boolean {
  return isConditionTrue(status?.conditions, 'Complete') || isConditionTrue(status?.conditions, 'Failed');
}

/** Returns the interim condition that the Job has or that follows from its pods; null while the Job continues. */
export function targetOf(
  job: Job,
  pods: readonly Pod[],
  active: readonly Pod[],
  tally: Tally,
  nowMs: WallMs,
): JobTarget | null {
  return (
    knownTarget(job) ??
    failedByPolicy(job, pods) ??
    exceededLimit(job, active, tally, nowMs) ??
    failedIndexes(job, tally) ??
    successByPolicy(job, tally)
  );
}

function knownTarget({ status }: Job): JobTarget | null {
  for (const type of ['FailureTarget', 'SuccessCriteriaMet'] as const) {
    const known = findCondition(status?.conditions, type);
    if (known?.status === 'True') return { type, reason: known.reason ?? '', message: known.message ?? '' };
  }
  return null;
}

function failure(reason: string, message: string): JobTarget {
  return { type: 'FailureTarget', reason, message };
}

function failedByPolicy(job: Job, pods: readonly Pod[]): JobTarget | null {
  if (job.spec.podFailurePolicy === undefined) return null;
  for (const pod of pods) {
    if (!hasFailed(job, pod)) continue;
    const { action, message } = judgeFailure(job, pod);
    if (action === 'FailJob') return failure('PodFailurePolicy', message);
  }
  return null;
}

function exceededLimit(job: Job, active: readonly Pod[], { failedTotal }: Tally, nowMs: WallMs): JobTarget | null {
  const { backoffLimit = 6 } = job.spec;
  if (failedTotal > backoffLimit || restartsExceed(job, active, backoffLimit)) {
    return failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit');
  }
  const leftMs = deadlineInMs(job, nowMs);
  return leftMs <= 0 ? failure('DeadlineExceeded', 'Job was active longer than specified deadline') : null;
}

/** Counts restarts of containers as failures, for the restart policy OnFailure. */
function restartsExceed({ spec }: Job, active: readonly Pod[], backoffLimit: number): boolean {
  if (spec.template.spec.restartPolicy !== 'OnFailure') return false;
  let restarts = 0;
  for (const { status } of active) {
    if (status?.phase !== 'Running' && status?.phase !== 'Pending') continue;
    const { initContainerStatuses = [], containerStatuses = [] } = status;
    for (const { restartCount } of [...initContainerStatuses, ...containerStatuses]) restarts += restartCount;
  }
  return backoffLimit === 0 ? restarts > 0 : restarts >= backoffLimit;
}

/** Returns how long the Job may still be active; infinity without a deadline, or while it is suspended. */
export function deadlineInMs({ spec, status }: Job, nowMs: WallMs): number {
  const startedMs = parseTimestamp(status?.startTime ?? '');
  if (spec.activeDeadlineSeconds === undefined || startedMs === undefined || spec.suspend === true) {
    return Number.POSITIVE_INFINITY;
  }
  // The Job has just been resumed, so the deadline starts now, even if its status still has an older startTime.
  const sinceMs = isConditionTrue(status?.conditions, 'Suspended') ? nowMs : startedMs;
  return sinceMs + spec.activeDeadlineSeconds * 1000 - nowMs;
}

function failedIndexes(job: Job, tally: Tally): JobTarget | null {
  const { backoffLimitPerIndex, maxFailedIndexes, completions = 0 } = job.spec;
  if (!isIndexed(job) || backoffLimitPerIndex === undefined) return null;
  const failed = countIndexes(tally.failedIndexes);
  if (maxFailedIndexes !== undefined && failed > maxFailedIndexes) {
    return failure('MaxFailedIndexesExceeded', 'Job has exceeded the specified maximal number of failed indexes');
  }
  const isOver = failed > 0 && failed + tally.succeededTotal >= completions;
  return isOver ? failure('FailedIndexes', 'Job has failed indexes') : null;
}

function successByPolicy(job: Job, tally: Tally): JobTarget | null {
  const { successPolicy, completions = 0 } = job.spec;
  if (successPolicy === undefined || !isIndexed(job)) return null;
  for (const [index, { succeededIndexes, succeededCount }] of (successPolicy.rules ?? []).entries()) {
    const wanted = succeededIndexes === undefined ? null : parseIndexes(succeededIndexes, completions);
    const reached =
      wanted === null ? countIndexes(tally.completedIndexes) : countCommon(wanted, tally.completedIndexes);
    const needed = succeededCount ?? (wanted === null ? Number.POSITIVE_INFINITY : countIndexes(wanted));
    if (reached >= needed) {
      return { type: 'SuccessCriteriaMet', reason: 'SuccessPolicy', message: `Matched rules at index ${index}` };
    }
  }
  return null;
}

/** Sets a condition; conditions stay in the order in which they were added. */
export function withJobCondition(
  conditions: readonly Condition[],
  { type, reason, message }: { readonly type: string; readonly reason: string; readonly message: string },
  status: 'True' | 'False',
  time: string,
): readonly Condition[] {
  const next = { type, status, lastProbeTime: time, lastTransitionTime: time, reason, message } as const;
  const former = findCondition(conditions, type);
  if (former === undefined) return status === 'True' ? [...conditions, next] : conditions;
  if (former.status === status) return conditions;
  return conditions.map((condition) => (condition === former ? next : condition));
}
