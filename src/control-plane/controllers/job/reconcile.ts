/**
 * Runs the pods of a Job to completion: within its parallelism, again after failures up to its limits, each counted
 * once. One plan records the finished pods, removes their finalizers, deletes pods, and creates new ones, in this
 * order.
 * Models kubernetes pkg/controller/job/job_controller.go syncJob.
 */

import { assert } from '../../../base/assert.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { controllerOf, isBeingDeleted, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { type Condition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReconcileContext } from '../controller.ts';
import { freeNames, type NameSource } from '../generated-name.ts';
import { type Claim, claimWrites } from '../ownership.ts';
import {
  type ApiCall,
  create,
  type EventRecord,
  mustBeAbsent,
  nothingToDo,
  type Plan,
  plan,
  remove,
  update,
} from '../plan.ts';
import { createdEvent, deletedEvent, podFailure, podFailureEvent, slowlyStarted } from '../pod-control.ts';
import { isActive, isTerminating } from '../pod-state.ts';
import { jobResource, podResource } from '../resources.ts';
import { type JobTarget } from './interim-condition.ts';
import { completionsReached, deadlineInMs, isJobFinished, targetOf, withJobCondition } from './job-target.ts';
import { type PodChange, type PodView, podChange } from './manage.ts';
import {
  hasFailed,
  indexedPod,
  isTracked,
  noFailures,
  plainPod,
  trackingFinalizer,
  untrack,
  untrackUnchanged,
} from './pods.ts';
import { isSameStatus, jobStatus } from './status.ts';
import { failuresWith, type Tally, tallyOf } from './tally.ts';

export interface JobPods extends Pick<PodView, 'settled'> {
  /** Lacks the pods that `settled` returns. */
  readonly claim: Claim<Pod>;
  readonly isNameTaken: (name: string) => boolean;
}

export type JobObserved =
  | ({ readonly type: 'job'; readonly job: Job } & JobPods)
  /** A pod with the tracking finalizer whose Job is gone. */
  | { readonly type: 'leftOver'; readonly pod: Pod };

export interface JobTiming {
  /** The back-off after the first failure. */
  readonly backoffMs: number;
}

/** The `managedBy` of Jobs that this controller manages. */
const ownManager = 'kubernetes.io/job-controller';

export function reconcileJobKey(observed: JobObserved, context: ReconcileContext, timing: JobTiming): Plan {
  if (observed.type === 'job') return reconcileJob(observed.job, observed, context, timing);
  const { pod } = observed;
  const { name = '', uid = '' } = controllerOf(pod) ?? {};
  // A Job may be adopting the orphan.
  if (uid === '') return plan([[isBeingDeleted(pod) ? untrack(pod) : untrackUnchanged(pod)]]);
  return plan([[mustBeAbsent(jobResource, namespaceOf(pod), name, uid)], [untrack(pod)]]);
}

function reconcileJob(
  job: Job,
  { claim: claimed, isNameTaken, settled }: JobPods,
  context: ReconcileContext,
  timing: JobTiming,
): Plan {
  const { managedBy = ownManager } = job.spec;
  if (managedBy !== ownManager) return nothingToDo;
  const pods = [...claimed.owned, ...claimed.adopted];
  if (isJobFinished(job)) return plan([pods.filter(isTracked).map(untrack)]);
  const view: PodView = { pods, settled, active: pods.filter(isActive), terminating: pods.filter(isTerminating) };
  const { wallMs } = context;
  const counted = tallyOf(job, pods, view.active, null);
  const given = targetOf(job, pods, view.active, counted, wallMs);
  const change = changeOf(job, view, counted, given, context, timing);
  const activeNext = view.active.length - change.deletions.length + change.creations.length;
  const target = given ?? (isComplete(job, counted, activeNext) ? completionsReached : null);
  const tally = target === null ? counted : tallyOf(job, pods, view.active, target);
  const conditions = conditionsOf(job, target, context);
  const status = jobStatus(job, { view, tally, conditions, target, wallMs });
  const isSame = isSameStatus(job.status, status);
  const nameFrom = freeNames(isNameTaken, context.random);
  const made = change.creations.map((index) => podOf(job, index, counted, nameFrom));
  const claims = claimWrites(job, podResource, claimed, [trackingFinalizer]);
  const groups: readonly (readonly ApiCall[])[] = [
    [...claims, ...(isSame ? [] : [update(jobResource, { ...job, status } as Job, 'status')])],
    tally.released.map(untrack),
    uncountedPods(job, view, change, target).filter(isTracked).map(untrackUnchanged),
    change.deletions.map((pod) => remove(podResource, pod)),
    ...slowlyStarted(made.map((pod) => create(podResource, pod))),
  ];
  const waitMs = Math.min(change.waitMs, deadlineInMs({ ...job, status } as Job, wallMs));
  return plan(groups, {
    events: eventsOf(job, status.conditions ?? [], change, made, context),
    ...(target !== null || waitMs === Number.POSITIVE_INFINITY ? {} : { requeueAfterMs: waitMs }),
  });
}

/** Returns the pods that go without counting as failed: those of a Job that continues, or that has succeeded. */
function uncountedPods(
  job: Job,
  { active, terminating }: PodView,
  { deletions }: PodChange,
  target: JobTarget | null,
): readonly Pod[] {
  if (target === null) return deletions;
  return target.type === 'SuccessCriteriaMet' ? [...active, ...terminating.filter((pod) => !hasFailed(job, pod))] : [];
}

function changeOf(
  job: Job,
  view: PodView,
  tally: Tally,
  target: JobTarget | null,
  { wallMs }: ReconcileContext,
  { backoffMs }: JobTiming,
): PodChange {
  if (target !== null) return { deletions: view.active, creations: [], waitMs: Number.POSITIVE_INFINITY };
  if (isBeingDeleted(job)) return { deletions: [], creations: [], waitMs: Number.POSITIVE_INFINITY };
  const change = podChange(job, view, tally, backoffMs, wallMs);
  const { parallelism = 1 } = job.spec;
  const active = view.active.length + change.creations.length;
  assert(change.creations.length === 0 || active <= parallelism, 'a job creates no more pods than its parallelism', {
    active,
    parallelism,
  });
  assert(
    change.creations.length === 0 || change.deletions.length === 0,
    'a job creates pods or deletes some, not both',
  );
  return change;
}

/** Tells whether enough pods have succeeded. A work queue is empty as soon as one has, even if the Job is suspended. */
function isComplete({ spec }: Job, { succeededTotal }: Tally, active: number): boolean {
  return active === 0 && succeededTotal >= (spec.completions ?? 1);
}

function podOf(job: Job, index: number | null, { carriers }: Tally, nameFrom: NameSource): Pod {
  if (index === null) return plainPod(job, nameFrom);
  if (job.spec.backoffLimitPerIndex === undefined) return indexedPod(job, index, null, nameFrom);
  const former = carriers.get(index);
  return indexedPod(job, index, former === undefined ? noFailures : failuresWith(job, former), nameFrom);
}

function conditionsOf(job: Job, target: JobTarget | null, { wallMs }: ReconcileContext): readonly Condition[] {
  const conditions = job.status?.conditions ?? [];
  const now = timestampSeconds(wallMs);
  if (target !== null) return withJobCondition(conditions, target, 'True', now);
  if (isBeingDeleted(job)) return conditions;
  const suspended = { type: 'Suspended', reason: 'JobSuspended', message: 'Job suspended' };
  if (job.spec.suspend === true) return withJobCondition(conditions, suspended, 'True', now);
  const resumed = { type: 'Suspended', reason: 'JobResumed', message: 'Job resumed' };
  return withJobCondition(conditions, resumed, 'False', now);
}

function eventsOf(
  job: Job,
  conditions: readonly Condition[],
  { deletions }: PodChange,
  made: readonly Pod[],
  context: ReconcileContext,
): readonly EventRecord[] {
  const failure = podFailure(context);
  return [
    ...(failure === null ? [] : [podFailureEvent(job, failure)]),
    ...made.map((pod) => createdEvent(job, pod)),
    ...deletions.map((pod) => deletedEvent(job, pod)),
    ...conditions.flatMap((condition) => conditionEvent(job, condition)),
  ];
}

/** Returns the events for a changed condition. */
function conditionEvent(job: Job, { type, status, reason = '', message = '' }: Condition): readonly EventRecord[] {
  const isTrue = status === 'True';
  if (isConditionTrue(job.status?.conditions, type) === isTrue) return [];
  const tell = (kind: EventRecord['type'], why: string, what: string): readonly EventRecord[] => [
    { object: job, type: kind, reason: why, message: what },
  ];
  if (type === 'Complete') return tell('Normal', 'Completed', 'Job completed');
  if (type === 'Failed') return tell('Warning', reason, message);
  if (type === 'Suspended') return isTrue ? tell('Normal', 'Suspended', message) : tell('Normal', 'Resumed', message);
  return [];
}
