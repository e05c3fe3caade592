/** Reads cron schedules such as `0,30 9-17 * * 1-5`, with numbers, ranges, lists and steps. Times are in UTC. */

const minuteMs = 60_000;
/** The 29th of February can be eight years away. */
const searchedMs = 8 * 366 * 24 * 60 * minuteMs;

function parseField(field: string, min: number, max: number): Set<number> {
  const values = new Set<number>();
  for (const part of field.split(',')) {
    const [match, from, to, step] = /^(?:\*|(\d+)(?:-(\d+))?)(?:\/([1-9]\d*))?$/.exec(part) ?? [];
    const first = Number(from ?? min);
    const last = Number(to ?? (step === undefined ? from : undefined) ?? max);
    if (match === undefined || first < min || last > max) throw new RangeError(`"${part}" is not in ${min}-${max}`);
    for (let value = first; value <= last; value += Number(step ?? 1)) values.add(value);
  }
  return values;
}

/** Returns a function that finds the first scheduled time after a given one. Both throw a RangeError. */
export function parseSchedule(schedule: string): (afterMs: number) => number {
  const [minute = '', hour = '', day = '', month = '', weekday = ''] = schedule.trim().split(/\s+/);
  const minutes = parseField(minute, 0, 59);
  const hours = parseField(hour, 0, 23);
  const days = parseField(day, 1, 31);
  const months = parseField(month, 1, 12);
  const weekdays = parseField(weekday, 0, 6);
  const isDay = (date: Date): boolean => {
    const matches = [days.has(date.getUTCDate()), weekdays.has(date.getUTCDay())];
    // If both kinds of days are restricted, cron accepts either.
    return day === '*' || weekday === '*' ? matches.every(Boolean) : matches.some(Boolean);
  };
  return (afterMs) => {
    const date = new Date((Math.floor(afterMs / minuteMs) + 1) * minuteMs);
    while (date.getTime() < afterMs + searchedMs) {
      if (!months.has(date.getUTCMonth() + 1) || !isDay(date)) date.setUTCHours(24, 0);
      else if (!hours.has(date.getUTCHours())) date.setUTCMinutes(60);
      else if (!minutes.has(date.getUTCMinutes())) date.setUTCSeconds(60);
      else return date.getTime();
    }
    throw new RangeError(`"${schedule}" is never due`);
  };
}
