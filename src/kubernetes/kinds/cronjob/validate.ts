/**
 * Validates CronJobs. Models kubernetes pkg/apis/batch/validation/validation.go ValidateCronJobCreate and
 * validateCronJobSpec.
 */
import { type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { nameOf } from '../../api/object-meta.ts';
import { checkedChoice, checkedNonNegative } from '../field-checks.ts';
import { validateJobSpec } from '../job/validate.ts';
import { parseSchedule } from './schedule-syntax.ts';
import { timeZoneNamed } from './time-zone.ts';
import type { CronJob, CronJobSpec } from './types.ts';

/**
 * The maximum length of a CronJob's name. The names of its Jobs are longer, because the scheduled minute is appended.
 */
const nameBytesMax = 52;

export function validateCronJob(cronJob: CronJob): FieldError[] {
  const { spec } = cronJob;
  const errors = [
    ...validateSchedule(spec),
    ...validateTimeZone(spec.timeZone),
    ...checkedChoice('spec.concurrencyPolicy', spec.concurrencyPolicy, ['Allow', 'Forbid', 'Replace']),
    ...checkedNonNegative('spec.startingDeadlineSeconds', spec.startingDeadlineSeconds),
    ...checkedNonNegative('spec.successfulJobsHistoryLimit', spec.successfulJobsHistoryLimit),
    ...checkedNonNegative('spec.failedJobsHistoryLimit', spec.failedJobsHistoryLimit),
    ...(spec.jobTemplate?.spec?.template === undefined
      ? [required('spec.jobTemplate.spec.template')]
      : validateJobSpec(spec.jobTemplate.spec, 'spec.jobTemplate.spec')),
  ];
  const { selector, manualSelector } = spec.jobTemplate?.spec ?? {};
  if (selector !== undefined)
    errors.push(invalid('spec.jobTemplate.spec.selector', selector, '`selector` will be auto-generated'));
  if (manualSelector === true)
    errors.push(notSupported('spec.jobTemplate.spec.manualSelector', true, ['nil', 'false']));
  if (nameOf(cronJob).length <= nameBytesMax) return errors;
  return [invalid('metadata.name', nameOf(cronJob), `must be no more than ${nameBytesMax} characters`), ...errors];
}

function validateSchedule({ schedule = '' }: CronJobSpec): FieldError[] {
  const path = 'spec.schedule';
  if (schedule === '') return [required(path)];
  const outcome = parseSchedule(schedule);
  const errors = outcome.type === 'parsed' ? [] : [invalid(path, schedule, outcome.message)];
  if (!schedule.includes('TZ')) return errors;
  return [...errors, invalid(path, schedule, 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead')];
}

function validateTimeZone(timeZone: string | undefined): FieldError[] {
  const path = 'spec.timeZone';
  if (timeZone === undefined) return [];
  if (timeZone === '') return [invalid(path, timeZone, 'timeZone must be nil or non-empty string')];
  if (timeZone.toLowerCase() === 'local') {
    const detail = 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones';
    return [invalid(path, timeZone, detail)];
  }
  return timeZoneNamed(timeZone) === undefined ? [invalid(path, timeZone, `unknown time zone ${timeZone}`)] : [];
}
