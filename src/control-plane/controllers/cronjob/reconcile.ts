/**
 * Creates a Job for each time that a CronJob is due, including the latest missed one, and deletes finished Jobs beyond
 * the history limits. The name of a Job contains its scheduled minute, so a second creation fails instead of creating a
 * duplicate. The times that already had their Job are read from the Jobs as well as from the status.
 * Models kubernetes pkg/controller/cronjob/cronjob_controllerv2.go and utils.go.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp, timestampSeconds } from '../../../base/time.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  annotationsOf,
  controllerReference,
  isBeingDeleted,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { type TimeZone, timeZoneNamed, utc } from '../../../kubernetes/kinds/cronjob/time-zone.ts';
import type { ActiveJob, CronJob, CronJobStatus } from '../../../kubernetes/kinds/cronjob/types.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { ReconcileContext } from '../controller.ts';
import { isJobFinished } from '../job/job-target.ts';
import { missedTimesMax } from '../limits.ts';
import { type ApiCall, create, type EventRecord, type Plan, plan, remove, update } from '../plan.ts';
import { cronJobResource, jobResource } from '../resources.ts';
import { type Calendar, calendarOf, passedTimes, zonedTimestamp } from './schedule.ts';

export interface CronJobObserved {
  readonly cronJob: CronJob;
  readonly jobs: readonly Job[];
}

const scheduledAnnotation = 'batch.kubernetes.io/cronjob-scheduled-timestamp';
/** Delay after the scheduled time, so that the next reconcile does not come too early. */
const scheduleSlackMs = 100;

/** The decisions of one reconcile so far. */
interface Draft {
  readonly cronJob: CronJob;
  status: CronJobStatus;
  readonly deletions: ApiCall[];
  readonly events: EventRecord[];
}

export function reconcileCronJob({ cronJob, jobs }: CronJobObserved, context: ReconcileContext): Plan {
  const { wallMs } = context;
  const draft: Draft = { cronJob, status: statusOf(cronJob, jobs), deletions: [], events: jobEvents(cronJob, jobs) };
  removeHistory(draft, jobs);
  const { spec } = cronJob;
  if (isBeingDeleted(cronJob) || spec.suspend === true) return finish(draft, [], undefined);
  // A zone that was accepted can be unknown to another version of Node.js.
  const zone = spec.timeZone === undefined ? utc : timeZoneNamed(spec.timeZone);
  if (zone === undefined) {
    tell(
      draft,
      'Warning',
      'UnknownTimeZone',
      `invalid timeZone: "${spec.timeZone}": unknown time zone ${spec.timeZone}`,
    );
    return finish(draft, [], undefined);
  }
  const calendar = calendarOf(spec.schedule, zone);
  if (typeof calendar === 'string') {
    tell(draft, 'Warning', 'UnparseableSchedule', `unparseable schedule: ${spec.schedule} : ${calendar}`);
    return finish(draft, [], undefined);
  }
  const { dueMs, nextMs } = dueTimes(draft, calendar, wallMs);
  const waitMs = nextMs === undefined ? undefined : nextMs - wallMs + scheduleSlackMs;
  if (dueMs === undefined || !mayStart(draft, dueMs, wallMs)) return finish(draft, [], waitMs);
  // The name can belong to an orphaned Job, or to an earlier Job of the same minute. Do not retry the creation, because
  // its failure would also block the status write.
  if (context.failure?.status.reason === 'AlreadyExists') return finish(draft, [], waitMs);
  if (spec.concurrencyPolicy === 'Replace') replaceActive(draft, jobs);
  const job = jobFor(cronJob, dueMs, zone);
  if (context.failure?.write.verb === 'create') {
    const message = `Error creating job: ${context.failure.status.message ?? ''}`;
    draft.events.push({ object: cronJob, type: 'Warning', reason: 'FailedCreate', message, isOfFailure: true });
  }
  draft.events.push(jobEvent(cronJob, 'create', job));
  draft.status = { ...draft.status, lastScheduleTime: timestampSeconds(dueMs) };
  return finish(draft, [create(jobResource, job)], waitMs);
}

/** Returns the active Jobs and the last scheduled time, from the status and from the Jobs themselves. */
function statusOf({ status = {} }: CronJob, jobs: readonly Job[]): CronJobStatus {
  const known = new Set((status.active ?? []).map(({ uid }) => uid));
  const active = jobs.filter((job) => !isJobFinished(job) && (known.has(uidOf(job)) || isScheduled(job)));
  const times = jobs.map((job) => scheduledAt(job)).filter((time) => time !== undefined);
  const lastMs = Math.max(parseTimestamp(status.lastScheduleTime ?? '') ?? Number.NEGATIVE_INFINITY, ...times);
  const ends = jobs.filter(isComplete).map(({ status: ended }) => parseTimestamp(ended?.completionTime ?? '') ?? 0);
  const successMs = Math.max(parseTimestamp(status.lastSuccessfulTime ?? '') ?? 0, ...ends);
  return {
    ...(active.length === 0 ? {} : { active: active.map(referenceTo) }),
    ...(Number.isFinite(lastMs) ? { lastScheduleTime: timestampSeconds(lastMs as WallMs) } : {}),
    ...(successMs === 0 ? {} : { lastSuccessfulTime: timestampSeconds(successMs as WallMs) }),
  };
}

function referenceTo(job: Job): ActiveJob {
  const { apiVersion, kind } = job;
  return { kind, namespace: namespaceOf(job), name: nameOf(job), uid: uidOf(job), apiVersion };
}

/** Returns events for Jobs that the status lists as active, and that have finished or are missing. */
function jobEvents(cronJob: CronJob, jobs: readonly Job[]): EventRecord[] {
  const byUid = new Map(jobs.map((job) => [uidOf(job), job]));
  return (cronJob.status?.active ?? []).flatMap(({ uid = '', name = '' }): EventRecord[] => {
    const job = byUid.get(uid);
    const object = cronJob;
    if (job === undefined) {
      return [{ object, type: 'Normal', reason: 'MissingJob', message: `Active job went missing: ${name}` }];
    }
    if (!isJobFinished(job)) return [];
    const message = `Saw completed job: ${name}, condition: ${isComplete(job) ? 'Complete' : 'Failed'}`;
    return [{ object, type: 'Normal', reason: 'SawCompletedJob', message }];
  });
}

function removeHistory(draft: Draft, jobs: readonly Job[]): void {
  const { successfulJobsHistoryLimit = 3, failedJobsHistoryLimit = 1 } = draft.cronJob.spec;
  const finished = jobs.filter((job) => isJobFinished(job) && !isBeingDeleted(job)).sort(byStart);
  for (const [group, limit] of [
    [finished.filter(isComplete), successfulJobsHistoryLimit],
    [finished.filter((job) => !isComplete(job)), failedJobsHistoryLimit],
  ] as const) {
    for (const job of group.slice(0, Math.max(0, group.length - limit))) removeJob(draft, job);
  }
}

function removeJob(draft: Draft, job: Job): void {
  draft.deletions.push(remove(jobResource, job, { propagationPolicy: 'Background' }));
  draft.events.push(jobEvent(draft.cronJob, 'delete', job));
}

function jobEvent(cronJob: CronJob, verb: 'create' | 'delete', job: Job): EventRecord {
  const name = nameOf(job);
  const reason = verb === 'create' ? 'SuccessfulCreate' : 'SuccessfulDelete';
  const message = `${verb === 'create' ? 'Created' : 'Deleted'} job ${name}`;
  return { object: cronJob, type: 'Normal', reason, message, write: { verb, name } };
}

interface DueTimes {
  /** The latest due time that has had no Job. */
  readonly dueMs: WallMs | undefined;
  /** The first due time in the future. */
  readonly nextMs: WallMs | undefined;
}

function dueTimes(draft: Draft, calendar: Calendar, nowMs: WallMs): DueTimes {
  const { cronJob, status } = draft;
  const { startingDeadlineSeconds, schedule } = cronJob.spec;
  const sinceMs = parseTimestamp(status.lastScheduleTime ?? cronJob.metadata.creationTimestamp ?? '') ?? nowMs;
  const deadlineMs = startingDeadlineSeconds === undefined ? sinceMs : nowMs - startingDeadlineSeconds * 1000;
  const fromMs = Math.max(sinceMs, deadlineMs) as WallMs;
  const passed = passedTimes(calendar, fromMs, nowMs);
  if (passed === null) {
    const message = `invalid schedule: ${schedule} : time difference between two schedules is less than 1 second`;
    tell(draft, 'Warning', 'InvalidSchedule', message);
    return { dueMs: undefined, nextMs: undefined };
  }
  const { latestMs: dueMs, count } = passed;
  const isDue = dueMs === undefined || (dueMs > fromMs && dueMs <= nowMs);
  assert(isDue, 'a job is created once for each time that is due', { fromMs, dueMs, nowMs });
  if (dueMs !== undefined && count > missedTimesMax) {
    const message = 'too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew';
    tell(draft, 'Warning', 'TooManyMissedTimes', message);
  }
  // The period of `@every` counts from the last due time, not from this reconcile.
  const nextMs = calendar.next(dueMs ?? sinceMs);
  return { dueMs, nextMs: nextMs !== undefined && nextMs > nowMs ? nextMs : calendar.next(nowMs) };
}

function mayStart(draft: Draft, dueMs: WallMs, nowMs: WallMs): boolean {
  const { startingDeadlineSeconds, concurrencyPolicy } = draft.cronJob.spec;
  if (startingDeadlineSeconds !== undefined && dueMs + startingDeadlineSeconds * 1000 < nowMs) {
    tell(draft, 'Warning', 'MissSchedule', `Missed scheduled time to start a job: ${timestampSeconds(dueMs)}`);
    return false;
  }
  if (concurrencyPolicy === 'Forbid' && (draft.status.active ?? []).length > 0) {
    const message = 'Not starting job because prior execution is running and concurrency policy is Forbid';
    tell(draft, 'Normal', 'JobAlreadyActive', message);
    return false;
  }
  return true;
}

function replaceActive(draft: Draft, jobs: readonly Job[]): void {
  const active = new Set((draft.status.active ?? []).map(({ uid }) => uid));
  for (const job of jobs) if (active.has(uidOf(job))) removeJob(draft, job);
}

function jobFor(cronJob: CronJob, dueMs: WallMs, zone: TimeZone): Job {
  const { jobTemplate } = cronJob.spec;
  const { labels, annotations } = jobTemplate.metadata ?? {};
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name: `${nameOf(cronJob)}-${Math.floor(dueMs / 60_000)}`,
      namespace: namespaceOf(cronJob),
      ...(labels === undefined ? {} : { labels }),
      annotations: { ...annotations, [scheduledAnnotation]: zonedTimestamp(dueMs, zone) },
      ownerReferences: [controllerReference(cronJob)],
    },
    spec: jobTemplate.spec,
  };
}

/** Creates the job before the status records its time. If that write is lost, the time is read from the job. */
function finish(draft: Draft, creations: readonly ApiCall[], waitMs: number | undefined): Plan {
  const { cronJob, status, deletions, events } = draft;
  const isSame = equalSemantic(withoutVersions(cronJob.status), status);
  const statusWrites = isSame ? [] : [update(cronJobResource, { ...cronJob, status } as CronJob, 'status')];
  return plan([deletions, creations, statusWrites], {
    events,
    ...(waitMs === undefined ? {} : { requeueAfterMs: waitMs }),
  });
}

/** References to jobs may hold a resourceVersion, which must not count as a change. */
function withoutVersions(status: CronJobStatus = {}): CronJobStatus {
  if (status.active === undefined) return status;
  const active = status.active.map(({ kind = '', namespace = '', name = '', uid = '', apiVersion = '' }) => ({
    kind,
    namespace,
    name,
    uid,
    apiVersion,
  }));
  return { ...status, active };
}

function tell({ cronJob, events }: Draft, type: EventRecord['type'], reason: string, message: string): void {
  events.push({ object: cronJob, type, reason, message });
}

function isScheduled(job: Job): boolean {
  return scheduledAt(job) !== undefined;
}

function scheduledAt(job: Job): WallMs | undefined {
  return parseTimestamp(annotationsOf(job)[scheduledAnnotation] ?? '');
}

function isComplete({ status }: Job): boolean {
  return isConditionTrue(status?.conditions, 'Complete');
}

function byStart(left: Job, right: Job): number {
  const leftTime = left.status?.startTime ?? '';
  const rightTime = right.status?.startTime ?? '';
  if (leftTime !== rightTime) return leftTime < rightTime ? -1 : 1;
  return nameOf(left) < nameOf(right) ? -1 : 1;
}
