/** Parses and formats dates for `date`, `touch` and `stat`. The time zone is always UTC. */
import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp, timestampMicros } from '../../../base/time.ts';
import { UnsupportedError } from './tool.ts';

const dayMs = 86_400_000;
const months = 'January February March April May June July August September October November December'.split(' ');
const days = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const unitMs: Readonly<Record<string, number>> = {
  sec: 1_000,
  second: 1_000,
  min: 60_000,
  minute: 60_000,
  hour: 3_600_000,
  day: dayMs,
  week: 7 * dayMs,
  fortnight: 14 * dayMs,
};

interface DateParts {
  readonly year: number;
  /** From 1 to 12. */
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
}

function partsOf(ms: number): DateParts {
  const [year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0] = (
    timestampMicros(ms as WallMs).match(/\d+/g) ?? []
  ).map(Number);
  return { year, month, day, hour, minute, second };
}

/** Months and days outside of their range change the year or month. */
function instantOf({ year, month, day, hour, minute, second }: DateParts): number {
  const years = year + Math.floor((month - 1) / 12);
  const monthOfYear = ((((month - 1) % 12) + 12) % 12) + 1;
  const first = parseTimestamp(
    `${String(years).padStart(4, '0')}-${String(monthOfYear).padStart(2, '0')}-01T00:00:00Z`,
  );
  return (first ?? Number.NaN) + (day - 1) * dayMs + hour * 3_600_000 + minute * 60_000 + second * 1_000;
}

/** Readers for the parts of a date. Each changes the time that the previous ones have returned. */
const readers: readonly (readonly [
  form: RegExp,
  read: (found: readonly string[], ms: number, nowMs: number) => number,
])[] = [
  [/^@(-?\d+(?:\.\d+)?)/, ([, seconds]) => Number(seconds) * 1_000],
  [
    /^(\d{4})[-/]?(\d\d?)[-/]?(\d\d?)(?!\d)(?:[T ]+(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?)?/,
    ([, year, month, day, hour = 0, minute = 0, second = 0]) =>
      instantOf({
        year: Number(year),
        month: Number(month),
        day: Number(day),
        hour: Number(hour),
        minute: Number(minute),
        second: Number(second),
      }),
  ],
  [
    /^(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?/,
    ([, hour, minute, second = 0], ms) =>
      Math.floor(ms / dayMs) * dayMs + Number(hour) * 3_600_000 + Number(minute) * 60_000 + Number(second) * 1_000,
  ],
  [
    /^([+-])(\d\d):?(\d\d)(?!\d)/,
    ([, sign, hours, minutes], ms) => ms - Number(`${sign}1`) * (Number(hours) * 3_600_000 + Number(minutes) * 60_000),
  ],
  [/^(?:UTC|GMT|Z)\b/i, (_found, ms) => ms],
  [/^(?:now|today)\b/i, (_found, ms) => ms],
  [/^yesterday\b/i, (_found, ms) => ms - dayMs],
  [/^tomorrow\b/i, (_found, ms) => ms + dayMs],
  [
    /^([+-]?\s*\d+|next|last|an?)\s*(year|month|sec|second|min|minute|hour|day|week|fortnight)s?\b(\s+ago\b)?/i,
    ([, amount = '', unit = '', ago], ms) => {
      const count = /next|an?/i.test(amount) ? 1 : /last/i.test(amount) ? -1 : Number(amount.replaceAll(/\s/g, ''));
      return moved(ms, ago === undefined ? count : -count, unit.toLowerCase());
    },
  ],
  [
    /^([A-Z][a-z]{2})[a-z]*\s+(\d\d?),?\s+(\d{4})/,
    ([, month = '', day, year]) =>
      instantOf({ ...partsOf(0), year: Number(year), month: monthOf(month), day: Number(day) }),
  ],
  [
    /^(?:[A-Z][a-z]{2},?\s+)?(\d\d?)\s+([A-Z][a-z]{2})[a-z]*\s+(\d{4})/,
    ([, day, month = '', year]) =>
      instantOf({ ...partsOf(0), year: Number(year), month: monthOf(month), day: Number(day) }),
  ],
];

function monthOf(name: string): number {
  return months.findIndex((month) => month.startsWith(name)) + 1;
}

function moved(ms: number, count: number, unit: string): number {
  const length = unitMs[unit];
  if (length !== undefined) return ms + count * length;
  const parts = partsOf(ms);
  const months = count * (unit === 'year' ? 12 : 1);
  return instantOf({ ...parts, month: parts.month + months }) + (ms % 1_000);
}

/** Parses `2026-01-31 12:00`, `@123`, `2 hours ago` or `2026-01-31 +1 day`. Throws UnsupportedError. */
export function parseDate(text: string, nowMs: number): number {
  let ms = nowMs;
  for (let rest = text.trim(); rest !== '';) {
    const [reader, found] =
      readers.map(([form, read]) => [read, form.exec(rest)] as const).find(([, match]) => match !== null) ?? [];
    if (reader === undefined || found === undefined || found === null)
      throw new UnsupportedError(`invalid date '${text}'`);
    ms = reader(found, ms, nowMs);
    rest = rest.slice(found[0].length).trim();
  }
  if (!Number.isFinite(ms)) throw new UnsupportedError(`invalid date '${text}'`);
  return ms;
}

/** Formats a time like `date +FORMAT`. */
export function formatDate(format: string, ms: number): string {
  return format.replaceAll(
    /%([-_0^]?)(\d*)(:{0,2}[A-Za-z%])/g,
    (found, flag: string, width: string, letter: string) => {
      const text = fieldOf(letter, ms);
      if (text === undefined) return found;
      if (letter === 'N') return text.slice(0, width === '' ? 9 : Number(width));
      if (flag === '-') return text.replace(/^[0 ]+(?=.)/, '');
      if (flag === '_') return text.replace(/^0+(?=.)/, (zeros) => ' '.repeat(zeros.length));
      return flag === '^' ? text.toUpperCase() : text;
    },
  );
}

const composed: Readonly<Record<string, string>> = {
  F: '%Y-%m-%d',
  T: '%H:%M:%S',
  D: '%m/%d/%y',
  x: '%m/%d/%y',
  X: '%H:%M:%S',
  R: '%H:%M',
  r: '%I:%M:%S %p',
  c: '%a %b %e %H:%M:%S %Y',
};

function fieldOf(letter: string, ms: number): string | undefined {
  const whole = composed[letter];
  if (whole !== undefined) return formatDate(whole, ms);
  const { year, month, day, hour, minute, second } = partsOf(ms);
  const two = (value: number): string => String(value).padStart(2, '0');
  const weekday = (((Math.floor(ms / dayMs) + 4) % 7) + 7) % 7;
  const dayName = days[weekday] ?? '';
  const monthName = months[month - 1] ?? '';
  const twelve = hour % 12 === 0 ? 12 : hour % 12;
  const fields: Readonly<Record<string, string>> = {
    Y: String(year),
    C: two(Math.floor(year / 100)),
    y: two(year % 100),
    m: two(month),
    d: two(day),
    e: String(day).padStart(2),
    H: two(hour),
    k: String(hour).padStart(2),
    I: two(twelve),
    l: String(twelve).padStart(2),
    M: two(minute),
    S: two(second),
    s: String(Math.floor(ms / 1_000)),
    N: `${timestampMicros(ms as WallMs).slice(20, 26)}000`,
    j: String(
      Math.round(
        (instantOf({ year, month, day, hour: 0, minute: 0, second: 0 }) -
          instantOf({ year, month: 1, day: 1, hour: 0, minute: 0, second: 0 })) /
          dayMs,
      ) + 1,
    ).padStart(3, '0'),
    a: dayName.slice(0, 3),
    A: dayName,
    b: monthName.slice(0, 3),
    h: monthName.slice(0, 3),
    B: monthName,
    u: String(weekday === 0 ? 7 : weekday),
    w: String(weekday),
    p: hour < 12 ? 'AM' : 'PM',
    P: hour < 12 ? 'am' : 'pm',
    Z: 'UTC',
    z: '+0000',
    ':z': '+00:00',
    n: '\n',
    t: '\t',
    '%': '%',
  };
  return fields[letter];
}
