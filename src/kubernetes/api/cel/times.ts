/**
 * CEL timestamps and durations, with a precision of nanoseconds.
 * Models google/cel-go common/types timestamp.go and duration.go.
 */
import type { WallMs } from '../../../base/brand.ts';
import { dateOf, parseTimestamp } from '../../../base/time.ts';
import type { FunctionTable, Run } from './function-table.ts';
import { Duration, EvaluationError, nanosPerSecond, Timestamp } from './values.ts';

const nanosPerMs = 1_000_000n;
const digitsMax = 20;
const units: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1_000n,
  µs: 1_000n,
  μs: 1_000n,
  ms: nanosPerMs,
  s: nanosPerSecond,
  m: 60n * nanosPerSecond,
  h: 3_600n * nanosPerSecond,
  d: 86_400n * nanosPerSecond,
  w: 604_800n * nanosPerSecond,
};
/** The names of units in a loose duration, in any case. A long name can have any ending. */
const looseUnits: readonly (readonly [RegExp, string])[] = [
  [/^(ns$|nano)/i, 'ns'],
  [/^([u\u00b5]s$|micro)/i, 'us'],
  [/^(ms$|milli)/i, 'ms'],
  [/^(s$|sec)/i, 's'],
  [/^(m$|min)/i, 'm'],
  [/^(hr?$|hour)/i, 'h'],
  [/^(d$|day)/i, 'd'],
  [/^(wk?$|week)/i, 'w'],
];

/**
 * Parses the format `duration` of OpenAPI: a duration of Go, or else any text with whole numbers before units, such as
 * `in 2 days`. Returns undefined for an invalid text.
 */
export function parseLooseDuration(text: string): Duration | undefined {
  const parts = [...text.matchAll(/(?<!\d)(\d{1,18})\s*([a-z\u00b5]+)/gi)].flatMap(([, amount = '', name = '']) => {
    const factor = units[looseUnits.find(([pattern]) => pattern.test(name))?.[1] ?? ''];
    return factor === undefined ? [] : [BigInt(amount) * factor];
  });
  const nanos = parts.reduce((sum, part) => sum + part, 0n);
  const loose = parts.length === 0 ? undefined : new Duration(BigInt.asIntN(64, nanos));
  try {
    return parseDuration(text) ?? loose;
  } catch (error: unknown) {
    if (error instanceof EvaluationError) return loose;
    throw error;
  }
}

/** Parses `1h30m` and `-1.5s`. Returns undefined for an invalid text. */
export function parseDuration(text: string): Duration | undefined {
  const [, sign = '', rest = ''] = /^([+-]?)(.*)$/s.exec(text) ?? [];
  if (rest === '0') return new Duration(0n);
  const part = /(\d+(?:\.\d*)?|\.\d+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h)/gy;
  let nanos = 0n;
  let end = 0;
  for (const [whole, amount = '', unit = ''] of rest.matchAll(part)) {
    const factor = units[unit];
    if (factor === undefined) return undefined;
    const [before = '', behind = ''] = amount.split('.');
    // More digits are below a nanosecond, or the duration exceeds 64 bits.
    const fraction = behind.slice(0, digitsMax);
    if (before.length > digitsMax) return undefined;
    nanos += BigInt(before || '0') * factor + (BigInt(fraction || '0') * factor) / 10n ** BigInt(fraction.length);
    end += whole.length;
  }
  if (end === 0 || end < rest.length) return undefined;
  return new Duration(sign === '-' ? -nanos : nanos);
}

/** Parses a time in RFC 3339. Returns undefined for an invalid text. */
export function parseTime(text: string): Timestamp | undefined {
  const wallMs = parseTimestamp(text);
  if (wallMs === undefined) return undefined;
  const fraction = /\.(\d+)/.exec(text)?.[1] ?? '';
  const [, sign = '', hours = '0', minutes = '0'] = /([+-])(\d\d):(\d\d)$/.exec(text) ?? [];
  const offsetMinutes = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes));
  const seconds = BigInt(Math.floor(wallMs / 1000));
  return new Timestamp(seconds * nanosPerSecond + BigInt(fraction.padEnd(9, '0').slice(0, 9)), offsetMinutes);
}

/** Formats a time in the time zone in which it was written. */
export function formatTimestamp({ nanos, offsetMinutes }: Timestamp): string {
  const rest = ((nanos % nanosPerSecond) + nanosPerSecond) % nanosPerSecond;
  const shownMs = Number((nanos - rest) / nanosPerMs) + offsetMinutes * 60_000;
  const text = dateOf(shownMs as WallMs)
    .toISOString()
    .slice(0, 19);
  return `${text}${fractionOf(rest)}${zoneOf(offsetMinutes)}`;
}

function zoneOf(offsetMinutes: number): string {
  if (offsetMinutes === 0) return 'Z';
  const size = Math.abs(offsetMinutes);
  const parts = [Math.floor(size / 60), size % 60].map((part) => String(part).padStart(2, '0'));
  return `${offsetMinutes < 0 ? '-' : '+'}${parts.join(':')}`;
}

/** Formats a duration in seconds, such as `5400s`. */
export function formatDuration({ nanos }: Duration): string {
  const size = nanos < 0n ? -nanos : nanos;
  return `${nanos < 0n ? '-' : ''}${size / nanosPerSecond}${fractionOf(size % nanosPerSecond)}s`;
}

function fractionOf(nanos: bigint): string {
  return nanos === 0n ? '' : `.${String(nanos).padStart(9, '0').replace(/0+$/, '')}`;
}

function must<T>(value: T | undefined, type: string, source = 'string'): T {
  if (value === undefined) throw new EvaluationError(`type conversion error from '${source}' to '${type}'`);
  return value;
}

/**
 * Returns the local date and time in a time zone, as if they were UTC. Zones are `UTC`, `+02:00` and `2:00`, or names
 * like `Europe/Paris`. `Local` is UTC, as in the container of kube-apiserver.
 */
function dateIn({ nanos }: Timestamp, zone: string): Date {
  const wallMs = Number(nanos / nanosPerMs) as WallMs;
  const [, sign, hours, minutes] = /^([+-]?)(\d\d?):(\d\d?)$/.exec(zone) ?? [];
  if (hours !== undefined) {
    const offsetMs = (Number(hours) * 60 + Number(minutes)) * 60_000;
    return dateOf((wallMs + (sign === '-' ? -offsetMs : offsetMs)) as WallMs);
  }
  if (zone === '' || zone === 'UTC' || zone === 'Local') return dateOf(wallMs);
  try {
    // The Swedish format is the same as ISO 8601.
    const shown = dateOf(wallMs).toLocaleString('sv-SE', { timeZone: zone });
    return dateOf(((parseTimestamp(`${shown.replace(' ', 'T')}Z`) ?? wallMs) + (wallMs % 1000)) as WallMs);
  } catch {
    throw new EvaluationError(`unknown time zone ${zone}`);
  }
}

function field(read: (date: Date) => number): readonly (readonly [string, Run])[] {
  return [
    ['google.protobuf.Timestamp.() int', (time: Timestamp) => BigInt(read(dateIn(time, '')))],
    ['google.protobuf.Timestamp.(string) int', (time: Timestamp, zone: string) => BigInt(read(dateIn(time, zone)))],
  ];
}

/** Returns a function that converts a whole duration to one unit. */
function span(nanos: bigint): readonly [string, Run] {
  return ['google.protobuf.Duration.() int', (duration: Duration) => duration.nanos / nanos];
}

function dayOfYear(date: Date): number {
  const start = parseTimestamp(`${date.toISOString().slice(0, 4)}-01-01T00:00:00Z`) ?? 0;
  return Math.floor((date.getTime() - start) / 86_400_000);
}

export const timeFunctions: FunctionTable = {
  timestamp: [
    ['(google.protobuf.Timestamp) google.protobuf.Timestamp', (time: Timestamp) => time],
    ['(string) google.protobuf.Timestamp', (text: string) => must(parseTime(text), 'google.protobuf.Timestamp')],
    ['(int) google.protobuf.Timestamp', (seconds: bigint) => new Timestamp(seconds * nanosPerSecond)],
  ],
  duration: [
    ['(google.protobuf.Duration) google.protobuf.Duration', (duration: Duration) => duration],
    ['(string) google.protobuf.Duration', (text: string) => must(parseDuration(text), 'google.protobuf.Duration')],
    // Kubernetes compiles this conversion, but cannot evaluate it.
    ['(int) google.protobuf.Duration', () => must<Duration>(undefined, 'google.protobuf.Duration', 'int')],
  ],
  getFullYear: field((date) => date.getUTCFullYear()),
  getMonth: field((date) => date.getUTCMonth()),
  getDayOfYear: field(dayOfYear),
  getDayOfMonth: field((date) => date.getUTCDate() - 1),
  getDate: field((date) => date.getUTCDate()),
  getDayOfWeek: field((date) => date.getUTCDay()),
  getHours: [...field((date) => date.getUTCHours()), span(3_600n * nanosPerSecond)],
  getMinutes: [...field((date) => date.getUTCMinutes()), span(60n * nanosPerSecond)],
  getSeconds: [...field((date) => date.getUTCSeconds()), span(nanosPerSecond)],
  getMilliseconds: [...field((date) => date.getUTCMilliseconds()), span(nanosPerMs)],
};
