/** Gives a container the time zone of its variable TZ, or UTC. V8 has only one zone for all threads of a process. */
import { type Restore, replace } from '../../../platform/nodejs/patch.ts';

/** Returns the variables of the calling container, or undefined for other code. */
type EnvironmentOf = () => NodeJS.ProcessEnv | undefined;
type Method = (this: Date, ...args: unknown[]) => unknown;

const { UTC: utc, parse } = Date;
const RealDate = Date;
const { DateTimeFormat } = Intl;
const methods = Date.prototype as unknown as Record<string, Method>;
const fields = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const dayMs = 86_400_000;
const isoDate = /^[+-]?\d{4,6}(?:-\d\d){0,2}$/;
const namesZone = /\dZ|\b(?:Z|GMT|UTC?|[ECMP][SD]T)\b|:\d\d(?:\.\d+)?\s*(?:[ap]m\s*)?[+-]\d/i;
const zones = new Map<string, Zone>();

class Zone {
  readonly name: string;
  readonly #offsets: Intl.DateTimeFormat;

  /** Throws a RangeError for an unknown name. */
  constructor(timeZone: string) {
    this.name = timeZone;
    this.#offsets = new DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  }

  offsetMs(ms: number): number {
    if (Number.isNaN(new RealDate(ms).getTime())) return Number.NaN;
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /([+-])(\d+):(\d+)(?::(\d+))?$/.exec(this.#offsets.format(ms)) ?? [];
    return (sign === '-' ? -1_000 : 1_000) * (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds));
  }

  /** Returns a date whose fields in UTC are the local ones. */
  local(date: Date): Date {
    return new RealDate(date.getTime() + this.offsetMs(date.getTime()));
  }

  /** ECMA-262 reads a skipped or repeated local time with the offset from before the transition. */
  instantOf(localMs: number): number {
    const [before = 0, after = 0] = [-dayMs, dayMs].map((shift) => this.offsetMs(localMs + shift));
    const fits = (offset: number): boolean => this.offsetMs(localMs - offset) === offset;
    return localMs - (fits(before) || !fits(after) ? before : after);
  }

  parse(text: string): number {
    if (isoDate.test(text) || namesZone.test(text)) return parse(text);
    return this.instantOf(parse(/\dT\d/.test(text) ? `${text}Z` : `${text} UTC`));
  }

  /** Returns the results of `toDateString` and `toTimeString`. */
  texts(date: Date): readonly string[] {
    const [day = '', dayOfMonth, month, year, time] = this.local(date).toUTCString().split(' ');
    const minutes = Math.trunc(this.offsetMs(date.getTime()) / 60_000);
    const digits = String(Math.trunc(Math.abs(minutes) / 60) * 100 + (Math.abs(minutes) % 60)).padStart(4, '0');
    const parts = new DateTimeFormat('en-US', { timeZone: this.name, timeZoneName: 'long' }).formatToParts(date);
    const offset = `GMT${minutes < 0 ? '-' : '+'}${digits} (${parts.at(-1)?.value})`;
    return [`${day.slice(0, 3)} ${month} ${dayOfMonth} ${year}`, `${time} ${offset}`];
  }
}

type InZone = (zone: Zone, date: Date, args: unknown[], real: Method) => unknown;

export class TimeZones {
  readonly #environmentOf: EnvironmentOf;
  readonly #isMachineInUtc = [0, 6].every((month) => new RealDate(2025, month).getTimezoneOffset() === 0);

  constructor(environmentOf: EnvironmentOf) {
    this.#environmentOf = environmentOf;
  }

  /** Patches all but the constructor of `Date`, for which there is `dateClass`. */
  install(): readonly Restore[] {
    const formats = new Proxy(DateTimeFormat, {
      apply: (real, self, args) => Reflect.apply(real, self, withZone(this.#current(), args)),
      construct: (real, args, type) => Reflect.construct(real, withZone(this.#current(), args), type),
    });
    const patched = localMethods().map(([name, inZone]) => {
      const apply = (real: Method, date: Date, args: unknown[]): unknown => {
        const zone = this.#current();
        return zone === null ? real.apply(date, args) : inZone(zone, date, args, real);
      };
      return replace(methods, name, new Proxy(methods[name] as Method, { apply }));
    });
    return [
      ...patched,
      replace(Intl, 'DateTimeFormat', formats),
      replace(RealDate, 'parse', (text) => this.#current()?.parse(String(text)) ?? parse(text)),
    ];
  }

  dateClass(base: DateConstructor): DateConstructor {
    return new Proxy(base, {
      apply: () => new base().toString(),
      construct: (_, args, type) => {
        const zone = args.length > 1 || typeof args[0] === 'string' ? this.#current() : null;
        if (zone === null) return Reflect.construct(base, args, type);
        const ms = args.length > 1 ? zone.instantOf(Reflect.apply(utc, null, args)) : zone.parse(args[0]);
        return Reflect.construct(base, [ms], type);
      },
    });
  }

  /** Returns null if the zone of the machine will do. */
  #current(): Zone | null {
    const env = this.#environmentOf();
    const name = env?.['TZ']?.replace(/^:/, '') || 'UTC';
    return env === undefined || (name === 'UTC' && this.#isMachineInUtc) ? null : zoneNamed(name);
  }
}

/** Gives the thread of a container the time zone of its own environment. */
export function keepOwnTimeZone(): void {
  const timeZones = new TimeZones(() => process.env);
  timeZones.install();
  replace(globalThis, 'Date', timeZones.dateClass(RealDate));
  replace(RealDate.prototype as { constructor: unknown }, 'constructor', Date);
}

/** As in Node.js, an unknown name means UTC. */
function zoneNamed(name: string): Zone {
  try {
    const zone = zones.get(name) ?? new Zone(name);
    zones.set(name, zone);
    return zone;
  } catch {
    return zoneNamed('UTC');
  }
}

function withZone(zone: Zone | null, args: unknown[]): unknown[] {
  const [locales, options] = args as [unknown, Intl.DateTimeFormatOptions | undefined];
  return zone === null || options?.timeZone !== undefined ? args : [locales, { ...options, timeZone: zone.name }];
}

function localMethods(): readonly (readonly [string, InZone])[] {
  const getter =
    (field: string): InZone =>
    (zone, date) =>
      methods[`getUTC${field}`]?.call(zone.local(date));
  const setter =
    (field: string): InZone =>
    (zone, date, args) =>
      date.setTime(zone.instantOf(methods[`setUTC${field}`]?.apply(zone.local(date), args) as number));
  const text =
    (from: number, to: number): InZone =>
    (zone, date) =>
      Number.isNaN(date.getTime()) ? 'Invalid Date' : zone.texts(date).slice(from, to).join(' ');
  const localized: InZone = (zone, date, args, real) => real.apply(date, withZone(zone, args));
  return [
    ...[...fields, 'Day'].map((field) => [`get${field}`, getter(field)] as const),
    ...fields.map((field) => [`set${field}`, setter(field)] as const),
    ...['', 'Date', 'Time'].map((part) => [`toLocale${part}String`, localized] as const),
    ['getTimezoneOffset', (zone, date) => 0 - Math.trunc(zone.offsetMs(date.getTime()) / 60_000)],
    ['toString', text(0, 2)],
    ['toDateString', text(0, 1)],
    ['toTimeString', text(1, 2)],
  ];
}
