/**
 * CronJobs that are compared with Kubernetes, and Threemaster's reply for one. Each has an old
 * `status.lastScheduleTime`, so the controller creates a Job at once, and that Job shows how the schedule was read.
 */
import type { WallMs } from '../../../src/base/brand.ts';
import { timestampSeconds } from '../../../src/base/time.ts';
import { reconcileCronJob } from '../../../src/control-plane/controllers/cronjob/reconcile.ts';
import { timeZoneNamed } from '../../../src/kubernetes/kinds/cronjob/time-zone.ts';
import type { CronJob } from '../../../src/kubernetes/kinds/cronjob/types.ts';
import { validateCronJob } from '../../../src/kubernetes/kinds/cronjob/validate.ts';
import type { Job } from '../../../src/kubernetes/kinds/job/types.ts';
import { context } from '../../control-plane/controllers/builders.ts';

export interface CronCase {
  readonly schedule: string;
  readonly timeZone?: string;
  readonly lastScheduleTime: string;
}

export const recordedAnswersFile = 'test/support/fixtures/cron-answers.json';
export const noJob = 'no Job';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

const schedules = `
  0/5 * * * *|7/20 3/6 * * *|*/90 * * * *|5 */30 * * *|0 0 */40 * *|0 0 1 2/3 *|0 0 * * 1/2|59/1 23/1 * * *|10-40/25 * * * *
  ? ? ? ? ?|?/7 4 * * *|*-5 4 * * *|*-1-2 4 * * *|+5 007 * * *|1,,2, 4 * * *|, * * * *|0 0 , * 3|*/9223372036854775807 * * * *
  0 0 * JAN-mar Mon-FRI|0 0 1 feb/5 *|0 0 * * sun,sat|0 0 * * tue/3|0\t0  *\u00a0* *| 0 0 * * * 
  0 0 13 * 5|0 0 */2 * 5|0 0 */1 * 5|0 0 1-31 * 5|0 0 *,13 * 5|0 0 13 * */2|0 0 13 * ?|0 0 13 * 0-6|0 0 ?/2 * 5
  0 0 31 2 *|0 0 30,31 2 1|0 0 29 2 *|0 0 31 * *|0,1 0 1 * *|30 6-16/4 * * 1-5
  @yearly|@annually|@monthly|@weekly|@daily|@midnight|@hourly|@Daily|@daily | @daily|@reboot|@every|@every  1h
  @every 90m|@every 7h1.15m|@every .5h|@every +36h|@every 2562047h|@every 2562048h|@every 1d|@every 90|@every h
  * * * *|* * * * * *| |60 * * * *|* 24 * * *|* * 0 * *|* * * 13 *|* * * * 7|5-2 * * * *|* * * * fri-sun|*/0 * * * *
  */-1 * * * *|1/2/3 * * * *|x/2/3 * * * *|1-2-3 * * * *|-5 * * * *|5- * * * *|/5 * * * *|*/ * * * *|1-* * * * *|* * L * *
  * * * * 1#2|jan * * * *|9223372036854775807 * * * *|9223372036854775808 * * * *
  TZ=UTC 0 0 * * *|CRON_TZ=Asia/Tokyo @daily|TZ=Mars/Base 0 0 * * *|TZ=UTC 60 0 * * *|0 0 * * TZ`;

const zones = 'UTC Etc/GMT+5 EST5EDT Asia/Kathmandu Asia/Calcutta Factory PST Pst asia/tokyo +01:00 Local a/../b Asia/';
/** Clocks change by an hour at night, by half an hour, and at midnight in both directions. */
const shiftingZones = 'America/New_York Australia/Lord_Howe America/Santiago America/Havana';

export function cronCases(nowMs: number): readonly CronCase[] {
  const daysAgo = (days: number): string => timestampSeconds((nowMs - days * dayMs) as WallMs);
  const all = schedules.split(/\||\n {2}/).slice(1);
  return [
    ...all.map((schedule) => ({ schedule, lastScheduleTime: daysAgo(1_500.3) })),
    ...all
      .filter((schedule) => /^0 0 .* [^*]+$/.test(schedule))
      .map((schedule) => ({ schedule, lastScheduleTime: daysAgo(9) })),
    ...zones.split(' ').map((timeZone) => ({ schedule: '15 3 * * *', timeZone, lastScheduleTime: daysAgo(3) })),
    ...shiftingZones.split(' ').flatMap((zone) => aroundClockChanges(zone, nowMs)),
    { schedule: '@daily', lastScheduleTime: '1970-01-01T00:00:00Z' },
    { schedule: '@daily', lastScheduleTime: '9999-12-31T23:59:59Z' },
  ];
}

/** Returns yearly schedules for the local times around each clock change of the last year. */
function aroundClockChanges(timeZone: string, nowMs: number): readonly CronCase[] {
  const offsetMs = (wallMs: number): number => timeZoneNamed(timeZone)?.offsetMs(wallMs as WallMs) ?? 0;
  const cases: CronCase[] = [];
  for (let atMs = Math.floor(nowMs / hourMs) * hourMs - 360 * dayMs; atMs < nowMs; atMs += hourMs) {
    if (offsetMs(atMs) === offsetMs(atMs + hourMs)) continue;
    for (const minutes of [30, 60, 90, 120]) {
      const local = new Date(atMs + offsetMs(atMs) + minutes * 60_000);
      const schedule = `${local.getUTCMinutes()} ${local.getUTCHours()} ${local.getUTCDate()} ${local.getUTCMonth() + 1} *`;
      cases.push({ schedule, timeZone, lastScheduleTime: timestampSeconds((atMs - 3 * dayMs) as WallMs) });
    }
  }
  return cases;
}

export function cronJobOf({ lastScheduleTime, ...spec }: CronCase, name: string): CronJob {
  const containers = [{ name: 'a', image: 'a', imagePullPolicy: 'Always', terminationMessagePolicy: 'File' }];
  const template = {
    spec: { restartPolicy: 'Never', dnsPolicy: 'Default', terminationGracePeriodSeconds: 1, containers },
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name },
    spec: { ...spec, concurrencyPolicy: 'Forbid', jobTemplate: { spec: { template } } },
    status: { lastScheduleTime },
  } as CronJob;
}

/** Returns the minute in the name of a Job, and its scheduled time. */
export function answerOfJob({ metadata }: Job): string {
  const scheduled = metadata.annotations?.['batch.kubernetes.io/cronjob-scheduled-timestamp'];
  return `${metadata.name?.split('-').at(-1)} ${scheduled}`;
}

/** Returns the errors of validation, or else the Job that the controller creates at `nowMs`. */
export function ourAnswer(cronCase: CronCase, nowMs: number): string {
  const cronJob = cronJobOf(cronCase, 'a');
  const errors = validateCronJob(cronJob);
  if (errors.length > 0) return errors.map(({ body }) => body).join('; ');
  const { groups } = reconcileCronJob({ cronJob, jobs: [] }, { ...context(), wallMs: nowMs as WallMs });
  const creation = groups.flat().find(({ verb }) => verb === 'create');
  return creation === undefined ? noJob : answerOfJob(creation.body as Job);
}
