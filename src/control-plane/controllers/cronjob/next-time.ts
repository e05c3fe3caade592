/**
 * Finds the next time that matches the fields of a cron schedule, with the results of robfig/cron v3. The search moves
 * through real time, so a local time that daylight saving skips never matches, and one that it repeats matches twice.
 * The size of its steps decides the result if a zone shifts by half an hour or at midnight, so they are robfig's too.
 */
import type { WallMs } from '../../../base/brand.ts';
import { dateOf } from '../../../base/time.ts';
import type { CronFields } from '../../../kubernetes/kinds/cronjob/schedule-syntax.ts';
import type { TimeZone } from '../../../kubernetes/kinds/cronjob/time-zone.ts';

const secondMs = 1_000;
const minuteMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 86_400_000;
/** A schedule without a match in this many further calendar years is never due. */
const searchedYears = 5;

/** An instant in a time zone. */
class ZonedTime {
  readonly wallMs: WallMs;
  /** Its UTC fields are the local date and time. */
  readonly local: Date;
  readonly #zone: TimeZone;

  constructor(wallMs: number, zone: TimeZone) {
    this.wallMs = wallMs as WallMs;
    this.local = dateOf((wallMs + zone.offsetMs(this.wallMs)) as WallMs);
    this.#zone = zone;
  }

  plus(ms: number): ZonedTime {
    return new ZonedTime(this.wallMs + ms, this.#zone);
  }

  /** Changes the local date or time. One that is skipped or repeated gets the instant that it has in Go. */
  with(change: (local: Date) => number): ZonedTime {
    const localMs = change(dateOf(this.local.getTime() as WallMs)) as WallMs;
    const guessMs = (localMs - this.#zone.offsetMs(localMs)) as WallMs;
    return new ZonedTime(localMs - this.#zone.offsetMs(guessMs), this.#zone);
  }
}

/** How the search handles one field. */
interface Unit {
  matches(local: Date, fields: CronFields): boolean;
  /** Returns the beginning of the month, day, hour or minute. */
  start(time: ZonedTime): ZonedTime;
  next(time: ZonedTime): ZonedTime;
  /** Whether the field has its first value, which means that the larger units have changed. */
  isFirst(local: Date): boolean;
}

const units: readonly Unit[] = [
  {
    matches: (local, { months }) => months.has(local.getUTCMonth() + 1),
    start: (time) => time.with((local) => local.setUTCHours(0, 0, 0) - (local.getUTCDate() - 1) * dayMs),
    next: (time) => time.with((local) => local.setUTCMonth(local.getUTCMonth() + 1)),
    isFirst: (local) => local.getUTCMonth() === 0,
  },
  {
    matches: matchesDay,
    start: (time) => time.with((local) => local.setUTCHours(0, 0, 0)),
    next: nextDay,
    isFirst: (local) => local.getUTCDate() === 1,
  },
  {
    matches: (local, { hours }) => hours.has(local.getUTCHours()),
    start: (time) => time.with((local) => local.setUTCMinutes(0, 0)),
    next: (time) => time.plus(hourMs),
    isFirst: (local) => local.getUTCHours() === 0,
  },
  {
    matches: (local, { minutes }) => minutes.has(local.getUTCMinutes()),
    start: (time) => time.plus(-time.local.getUTCSeconds() * secondMs),
    next: (time) => time.plus(minuteMs),
    isFirst: (local) => local.getUTCMinutes() === 0,
  },
  {
    matches: (local) => local.getUTCSeconds() === 0,
    start: (time) => time,
    next: (time) => time.plus(minuteMs - time.local.getUTCSeconds() * secondMs),
    isFirst: () => true,
  },
];

/** Returns the first matching time after `afterMs`; undefined if there is none. */
export function nextTime(fields: CronFields, zone: TimeZone, afterMs: WallMs): WallMs | undefined {
  if (fields.minutes.size === 0 || fields.hours.size === 0) return undefined;
  const first = new ZonedTime((Math.floor(afterMs / secondMs) + 1) * secondMs, zone);
  const lastYear = first.local.getUTCFullYear() + searchedYears;
  let time = first;
  let index = 0;
  for (let unit = units[index]; unit !== undefined; unit = units[index]) {
    if (time.local.getUTCFullYear() > lastYear) return undefined;
    // The start of a repeated hour can lie before `afterMs`. robfig/cron then returns a time that has passed.
    const hasPassed = index === units.length - 1 && time.wallMs <= afterMs;
    if (unit.matches(time.local, fields) && !hasPassed) {
      index += 1;
      continue;
    }
    time = unit.next(time === first ? unit.start(time) : time);
    if (unit.isFirst(time.local)) index = 0;
  }
  return time.wallMs;
}

function matchesDay(local: Date, { daysOfMonth, daysOfWeek, matchesEitherDay }: CronFields): boolean {
  const byMonth = daysOfMonth.has(local.getUTCDate());
  const byWeek = daysOfWeek.has(local.getUTCDay());
  return matchesEitherDay ? byMonth || byWeek : byMonth && byWeek;
}

function nextDay(time: ZonedTime): ZonedTime {
  const sameHour = time.with((local) => local.getTime() + dayMs);
  const hour = sameHour.local.getUTCHours();
  const midnight = hour === 0 ? sameHour : sameHour.plus((hour > 12 ? 24 - hour : -hour) * hourMs);
  // A zone that crosses the date line skips a whole day, and the search must not stand still there.
  return midnight.wallMs > time.wallMs ? midnight : time.plus(dayMs);
}
