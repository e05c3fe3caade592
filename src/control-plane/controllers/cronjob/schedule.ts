/**
 * Computes when a CronJob is due. Results depend on the schedule, the time zone and the given times, never on the clock
 * or the time zone of the host. The default time zone is UTC.
 * Models kubernetes pkg/controller/cronjob/utils.go mostRecentScheduleTime.
 */
import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { parseSchedule } from '../../../kubernetes/kinds/cronjob/schedule-syntax.ts';
import { type TimeZone, timeZoneNamed } from '../../../kubernetes/kinds/cronjob/time-zone.ts';
import { missedTimesMax } from '../limits.ts';
import { nextTime } from './next-time.ts';

export interface Calendar {
  /** Returns the first due time after `afterMs`; undefined if there is none. */
  next(afterMs: WallMs): WallMs | undefined;
}

/** Returns the calendar of a schedule, or an error message. A `TZ=` in the schedule overrides `zone`. */
export function calendarOf(text: string, zone: TimeZone): Calendar | string {
  const outcome = parseSchedule(text);
  if (outcome.type === 'malformed') return outcome.message;
  const { schedule } = outcome;
  if (schedule.type === 'every') {
    return { next: (afterMs) => ((Math.floor(afterMs / 1_000) + schedule.seconds) * 1_000) as WallMs };
  }
  const own = schedule.timeZone === undefined ? undefined : timeZoneNamed(schedule.timeZone);
  return { next: (afterMs) => nextTime(schedule.fields, own ?? zone, afterMs) };
}

/** The due times of a period that have passed. */
export interface PassedTimes {
  /** The one that gets a Job. */
  readonly latestMs: WallMs | undefined;
  /** An estimate of their number. */
  readonly count: number;
}

/**
 * Looks at the due times after `fromMs` and up to `nowMs`. Like Kubernetes, it takes the gap between the first two as
 * the schedule's period, and searches only the last two periods. So an irregular schedule can have no `latestMs`
 * although it has missed several times. Returns null if the schedule is never due.
 */
export function passedTimes(calendar: Calendar, fromMs: WallMs, nowMs: WallMs): PassedTimes | null {
  const firstMs = calendar.next(fromMs);
  if (firstMs === undefined) return null;
  if (firstMs > nowMs) return { latestMs: undefined, count: 0 };
  const secondMs = calendar.next(firstMs);
  if (secondMs === undefined || secondMs > nowMs) return { latestMs: firstMs, count: 1 };
  const periodMs = secondMs - firstMs;
  const count = Math.floor((nowMs - firstMs) / periodMs) + 1;
  return { latestMs: latestTime(calendar, (firstMs + (count - 2) * periodMs) as WallMs, nowMs), count };
}

/** Steps through the due times after `fromMs`. If there are many, it bisects the rest. */
function latestTime(calendar: Calendar, fromMs: WallMs, nowMs: WallMs): WallMs | undefined {
  const isPassed = (timeMs: WallMs | undefined): timeMs is WallMs => timeMs !== undefined && timeMs <= nowMs;
  let latestMs: WallMs | undefined;
  let endMs = nowMs;
  for (let steps = 0, timeMs = calendar.next(fromMs); isPassed(timeMs); steps += 1) {
    latestMs = timeMs;
    if (steps > missedTimesMax && timeMs < endMs) {
      const middleMs = ((timeMs + endMs) / 2) as WallMs;
      const laterMs = calendar.next(middleMs);
      if (isPassed(laterMs)) latestMs = laterMs;
      else endMs = middleMs;
    }
    timeMs = calendar.next(latestMs);
  }
  return latestMs;
}

/** Formats an instant as RFC 3339 with the offset of a time zone. */
export function zonedTimestamp(wallMs: WallMs, zone: TimeZone): string {
  const minutes = Math.trunc(zone.offsetMs(wallMs) / 60_000);
  if (minutes === 0) return timestampSeconds(wallMs);
  const hoursAndMinutes = timestampSeconds((Math.abs(minutes) * 60_000) as WallMs).slice(11, 16);
  const offset = `${minutes < 0 ? '-' : '+'}${hoursAndMinutes}`;
  return timestampSeconds((wallMs + minutes * 60_000) as WallMs).replace('Z', offset);
}
