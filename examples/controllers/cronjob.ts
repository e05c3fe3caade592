/** Does what the CronJob of kubebuilder's tutorial does: starts Jobs on a schedule, and removes the old ones. */
import { defineController, type Job, type KubernetesObject } from 'threemaster';
import { parseSchedule } from './schedule.ts';

export interface CronJob extends KubernetesObject {
  spec: {
    schedule: string;
    jobTemplate: { metadata?: { labels?: Record<string, string> }; spec: Job['spec'] };
    startingDeadlineSeconds?: number;
    concurrencyPolicy?: 'Allow' | 'Forbid' | 'Replace';
    suspend?: boolean;
    successfulJobsHistoryLimit?: number;
    failedJobsHistoryLimit?: number;
  };
  status?: { active: string[]; lastScheduleTime?: string };
}

export const scheduledAt = 'example.com/scheduled-at';
const missedMax = 100;

function outcomeOf({ status }: Job): string {
  const isEnd = (type: string) => type === 'Complete' || type === 'Failed';
  return status?.conditions?.find((each) => isEnd(each.type) && each.status === 'True')?.type ?? 'Active';
}

/** Returns the latest time that is due and has not been started, if any, and the next one. */
function timesOf({ metadata, spec, status }: CronJob, nowMs: number): { dueMs: number | null; nextMs: number } {
  const after = parseSchedule(spec.schedule);
  const lastMs = Date.parse(status?.lastScheduleTime ?? metadata.creationTimestamp ?? '');
  let nextMs = after(Math.max(lastMs, nowMs - (spec.startingDeadlineSeconds ?? Infinity) * 1_000));
  let dueMs = null;
  for (let missed = 0; nextMs <= nowMs; missed += 1) {
    if (missed === missedMax) throw new Error('too many runs were missed: set or lower startingDeadlineSeconds');
    dueMs = nextMs;
    nextMs = after(nextMs);
  }
  return { dueMs, nextMs };
}

function jobFor({ metadata, spec: { jobTemplate } }: CronJob, dueMs: number) {
  const annotations = { [scheduledAt]: new Date(dueMs).toISOString() };
  // The name depends only on the time, so the same run cannot be created twice.
  const identity = { name: `${metadata.name}-${dueMs / 1_000}` };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...jobTemplate.metadata, ...identity, annotations },
    spec: jobTemplate.spec,
  };
}

export default defineController<{ 'cronjobs.example.com': CronJob; jobs: Job }>(import.meta.url, {
  name: 'cron-controller',
  kind: 'cronjobs.example.com',
  owns: ['jobs'],
  async reconcile(observed, { api, cache, nowMs }) {
    const { spec } = observed;
    const timeOf = (job: Job) => job.metadata.annotations?.[scheduledAt] ?? '';
    const jobs = cache.owned('jobs').sort((left, right) => timeOf(right).localeCompare(timeOf(left)));
    const jobsThatAre = (outcome: string) => jobs.filter((job) => outcomeOf(job) === outcome);
    const active = jobsThatAre('Active');

    // The status is written first, because it must remember the last run when its Job has been removed.
    const last = [observed.status?.lastScheduleTime ?? '', ...jobs.map(timeOf)].sort().at(-1);
    const status = { active: active.map((job) => job.metadata.name ?? ''), ...(last && { lastScheduleTime: last }) };
    const cronJob = await api.updateStatus(observed, status);

    const old = [
      ...jobsThatAre('Complete').slice(spec.successfulJobsHistoryLimit ?? Infinity),
      ...jobsThatAre('Failed').slice(spec.failedJobsHistoryLimit ?? Infinity),
    ];
    for (const job of old) await api.delete(job);
    if (spec.suspend) return;

    const { dueMs, nextMs } = timesOf(cronJob, nowMs());
    const isBlocked = spec.concurrencyPolicy === 'Forbid' && active.length > 0;
    if (dueMs !== null && !isBlocked) {
      if (spec.concurrencyPolicy === 'Replace') for (const job of active) await api.delete(job);
      await api.create(jobFor(cronJob, dueMs));
    }
    return { requeueAfterMs: nextMs - nowMs() };
  },
});
