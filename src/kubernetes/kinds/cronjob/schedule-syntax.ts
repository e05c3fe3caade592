/**
 * Parses cron schedules: five fields, or a descriptor such as `@daily`. Validation and the controller both use this
 * parser, so the controller understands every schedule that the API server accepts. The syntax and the error messages
 * are those of the standard parser of robfig/cron v3, which Kubernetes uses.
 */
import { goDurationProblem, parseGoDuration } from '../../../base/go-duration.ts';
import { timeZoneNamed } from './time-zone.ts';

/** The values of the local time that a schedule matches. */
export interface CronFields {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly daysOfMonth: ReadonlySet<number>;
  /** January is 1. */
  readonly months: ReadonlySet<number>;
  /** Sunday is 0. */
  readonly daysOfWeek: ReadonlySet<number>;
  /** If neither day field has a wildcard, a day has to match only one of them. */
  readonly matchesEitherDay: boolean;
}

type Schedule =
  /** `timeZone` is from a prefix `TZ=` or `CRON_TZ=`. */
  | { readonly type: 'fields'; readonly fields: CronFields; readonly timeZone?: string }
  | { readonly type: 'every'; readonly seconds: number };

export type ScheduleOutcome =
  { readonly type: 'parsed'; readonly schedule: Schedule } | { readonly type: 'malformed'; readonly message: string };

interface Bounds {
  readonly min: number;
  readonly max: number;
  /** The names of the values, from `min` on. */
  readonly names: readonly string[];
}

interface Field {
  readonly values: ReadonlySet<number>;
  /** It contains `*` or `?` without a step above 1. */
  readonly hasWildcard: boolean;
}

const fieldBounds: readonly Bounds[] = [
  { min: 0, max: 59, names: [] },
  { min: 0, max: 23, names: [] },
  { min: 1, max: 31, names: [] },
  { min: 1, max: 12, names: ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'] },
  { min: 0, max: 6, names: ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] },
];

const descriptors: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

const everyPrefix = '@every ';

export function parseSchedule(text: string): ScheduleOutcome {
  if (text === '') return malformed('empty spec string');
  const [, timeZone, rest = text] = /^(?:CRON_)?TZ=([^ ]*)(.*)$/s.exec(text) ?? [];
  if (timeZone === undefined) return parseWithoutZone(text);
  // Go reads an empty name as UTC, and that is also the local time of a control plane.
  const name = timeZone === '' || timeZone === 'Local' ? 'UTC' : timeZone;
  if (timeZoneNamed(name) === undefined) return malformed(`provided bad location ${name}: unknown time zone ${name}`);
  const outcome = parseWithoutZone(rest.trim());
  if (outcome.type === 'malformed' || outcome.schedule.type === 'every') return outcome;
  return { type: 'parsed', schedule: { timeZone: name, ...outcome.schedule } };
}

function parseWithoutZone(text: string): ScheduleOutcome {
  if (!text.startsWith('@')) return parseFields(text);
  if (text.startsWith(everyPrefix)) return parseEvery(text);
  const fields = descriptors[text];
  return fields === undefined ? malformed(`unrecognized descriptor: ${text}`) : parseFields(fields);
}

/** The period is rounded down to whole seconds, and is at least one second. */
function parseEvery(text: string): ScheduleOutcome {
  const duration = text.slice(everyPrefix.length);
  const problem = goDurationProblem(duration);
  if (problem !== null) return malformed(`failed to parse duration ${text}: ${problem}`);
  const periodMs = parseGoDuration(duration) ?? 0;
  return { type: 'parsed', schedule: { type: 'every', seconds: Math.max(1, Math.floor(periodMs / 1_000)) } };
}

function parseFields(text: string): ScheduleOutcome {
  const words = text.match(/\P{White_Space}+/gu) ?? [];
  if (words.length !== fieldBounds.length) {
    return malformed(`expected exactly 5 fields, found ${words.length}: [${words.join(' ')}]`);
  }
  const parsed = fieldBounds.map((bounds, index) => parseField(words[index] ?? '', bounds));
  const problem = parsed.find((field) => typeof field === 'string');
  if (problem !== undefined) return malformed(problem);
  const [minute, hour, dayOfMonth, month, dayOfWeek] = parsed as [Field, Field, Field, Field, Field];
  const fields = {
    minutes: minute.values,
    hours: hour.values,
    daysOfMonth: dayOfMonth.values,
    months: month.values,
    daysOfWeek: dayOfWeek.values,
    matchesEitherDay: !dayOfMonth.hasWildcard && !dayOfWeek.hasWildcard,
  };
  return { type: 'parsed', schedule: { type: 'fields', fields } };
}

/** Parses a list of ranges, or returns an error message. Empty items are skipped, so `,` matches nothing. */
function parseField(text: string, bounds: Bounds): Field | string {
  const values = new Set<number>();
  let hasWildcard = false;
  for (const item of text.match(/[^,]+/g) ?? []) {
    const range = parseRange(item, bounds);
    if (typeof range === 'string') return range;
    const { first, last, step } = range;
    if (first < bounds.min) return `beginning of range (${first}) below minimum (${bounds.min}): ${item}`;
    if (last > bounds.max) return `end of range (${last}) above maximum (${bounds.max}): ${item}`;
    if (first > last) return `beginning of range (${first}) beyond end of range (${last}): ${item}`;
    if (step === 0n) return `step of range should be a positive number: ${item}`;
    for (let value = first; value <= last; value += step) values.add(Number(value));
    hasWildcard ||= range.isWildcard && step === 1n;
  }
  return { values, hasWildcard };
}

/** The numbers have 64 bits, and error messages show them exactly. */
interface Range {
  readonly first: bigint;
  readonly last: bigint;
  readonly step: bigint;
  readonly isWildcard: boolean;
}

/** Parses `*`, `3` or `3-9` with an optional step, or returns an error message. `3/5` runs from 3 to the maximum. */
function parseRange(item: string, bounds: Bounds): Range | string {
  const [span = '', ...steps] = item.split('/');
  const [from = '', ...ends] = span.split('-');
  const isWildcard = from === '*' || from === '?';
  const first = isWildcard ? BigInt(bounds.min) : parseValue(from, bounds);
  if (typeof first === 'string') return first;
  if (!isWildcard && ends.length > 1) return `too many hyphens: ${item}`;
  const isOpen = isWildcard || (ends.length === 0 && steps.length > 0);
  const last = isOpen ? BigInt(bounds.max) : parseValue(ends[0] ?? from, bounds);
  if (typeof last === 'string') return last;
  if (steps.length > 1) return `too many slashes: ${item}`;
  const step = parseNumber(steps[0] ?? '1');
  return typeof step === 'string' ? step : { first, last, step, isWildcard };
}

function parseValue(text: string, { min, names }: Bounds): bigint | string {
  const index = names.indexOf(text.toLowerCase());
  return index === -1 ? parseNumber(text) : BigInt(min + index);
}

function parseNumber(text: string): bigint | string {
  const failure = `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}`;
  if (!/^[+-]?\d+$/.test(text)) return `${failure}: invalid syntax`;
  const value = BigInt(text);
  if (value !== BigInt.asIntN(64, value)) return `${failure}: value out of range`;
  return value < 0n ? `negative number (${value}) not allowed: ${text}` : value;
}

function malformed(message: string): ScheduleOutcome {
  return { type: 'malformed', message };
}
