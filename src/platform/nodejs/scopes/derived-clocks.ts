/**
 * Gives simulated code virtual time in the APIs that read the clock natively, without going through `Date` or
 * `performance.now`: `Intl.DateTimeFormat`, `Temporal.Now`, `os.uptime`, performance marks, and the timestamps of
 * events and files.
 */
import os from 'node:os';
import { type PerformanceEntry, performance } from 'node:perf_hooks';
import { original } from '../../../waiting/real-timers.ts';
import { type Restore, redefine } from '../patch.ts';
import { currentSimulation, type Simulated, unscoped } from './scope.ts';
import { patch, route, type Simulate, simulating } from './scoped-patch.ts';
import { newEntry } from './simulated-process.ts';

interface MeasureOptions {
  readonly start?: unknown;
  readonly end?: unknown;
  readonly duration?: number;
}

type ZonedDateTime = Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => unknown>;

interface Instant {
  toZonedDateTimeISO(zone: unknown): ZonedDateTime;
}

interface TemporalApi {
  readonly Now: object;
  readonly Instant: { fromEpochMilliseconds(ms: number): Instant };
}

/** The marks and measures of each process or test, which Node.js would keep for the whole thread. */
const timelines = new WeakMap<object, PerformanceEntry[]>();
const eventTimes = new WeakMap<object, number>();

const withDate: Simulate = ({ now }, args, real) => {
  if (args[0] === undefined) args[0] = Math.floor(now().wallMs);
  return real();
};

export function simulateDerivedClocks(): readonly Restore[] {
  const intl = original(globalThis, 'Intl');
  const dates = intl.DateTimeFormat.prototype;
  return [
    route(globalThis, 'Intl', () => intl),
    patchGetter(dates, 'format', (_, _args, real) => simulating(real() as object, withDate)),
    patch(dates, 'formatToParts', withDate),
    // An event takes its time when that is first read, which is normally in a listener.
    patchGetter(Event.prototype, 'timeStamp', ({ now }, _, _real, event) => {
      if (!eventTimes.has(event)) eventTimes.set(event, now().monotonicMs);
      return eventTimes.get(event);
    }),
    withDefaultOption('File', 2, ({ now }) => ({ lastModified: Math.floor(now().wallMs) })),
    withDefaultOption('PerformanceMark', 1, ({ now }) => ({ startTime: now().monotonicMs })),
    ...simulateTemporal(),
    patch(os, 'uptime', ({ now, uptimeAtOriginMs = 0 }) => (uptimeAtOriginMs + now().monotonicMs) / 1_000),
    patch(performance, 'mark', mark),
    patch(performance, 'measure', measure),
    patch(performance, 'getEntries', (simulated) => entries(simulated)),
    patch(performance, 'getEntriesByName', (simulated, [name, type]) => entries(simulated, type, name)),
    patch(performance, 'getEntriesByType', (simulated, [type]) => entries(simulated, type)),
    patch(performance, 'clearMarks', (simulated, [name]) => clear(simulated, 'mark', name)),
    patch(performance, 'clearMeasures', (simulated, [name]) => clear(simulated, 'measure', name)),
  ];
}

function simulateTemporal(): readonly Restore[] {
  const { Temporal } = globalThis as { readonly Temporal?: TemporalApi };
  // Node.js can be built without it.
  if (Temporal === undefined) return [];
  const instant = (): Instant => Temporal.Instant.fromEpochMilliseconds(Date.now());
  const timeZoneId = (): string => Intl.DateTimeFormat().resolvedOptions().timeZone;
  const zoned = (zone: unknown = timeZoneId()): ZonedDateTime => instant().toZonedDateTimeISO(zone);
  const calls: Record<string, (zone: unknown) => unknown> = {
    instant,
    timeZoneId,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
  return Object.entries(calls).map(([name, call]) => patch(Temporal.Now, name, (_, [zone]) => call(zone)));
}

function patchGetter(holder: object, name: string, simulate: Simulate): Restore {
  const get = Object.getOwnPropertyDescriptor(holder, name)?.get;
  // A test environment such as happy-dom has its own classes, which read the clocks in JavaScript.
  return get === undefined ? () => {} : redefine(holder, name, { get: simulating(get, simulate) });
}

/** Adds defaults to the options of a global class, which are its argument with this index. */
function withDefaultOption(name: string, index: number, defaults: (simulated: Simulated) => object): Restore {
  const patched = new Proxy(Reflect.get(globalThis, name) as new () => object, {
    construct(real, args, type) {
      const simulated = currentSimulation();
      if (simulated !== undefined && args.length >= index) args[index] = { ...defaults(simulated), ...args[index] };
      return Reflect.construct(real, args, type);
    },
  });
  return route(globalThis, name, () => patched);
}

function mark(simulated: Simulated, args: unknown[], real: () => unknown): unknown {
  if (args.length > 0) args[1] = { startTime: simulated.now().monotonicMs, ...(args[1] as object) };
  return record(simulated, real() as PerformanceEntry, 'clearMarks');
}

function measure(simulated: Simulated, args: unknown[], real: () => unknown): unknown {
  const [name, from, to] = args;
  const given: MeasureOptions = typeof from === 'object' ? { end: to, ...from } : { start: from, end: to };
  // Node.js throws its own error for the name of an unknown mark.
  const timeOf = (point: unknown): unknown =>
    typeof point === 'string' ? (entries(simulated, 'mark', point).at(-1)?.startTime ?? point) : point;
  const end = timeOf(given.end) ?? (given.duration === undefined ? simulated.now().monotonicMs : undefined);
  args.splice(0, 3, name, { ...given, start: timeOf(given.start), end });
  return record(simulated, real() as PerformanceEntry, 'clearMeasures');
}

function record(simulated: Simulated, entry: PerformanceEntry, remove: 'clearMarks' | 'clearMeasures'): unknown {
  unscoped(() => performance[remove](entry.name));
  timelineOf(simulated).push(entry);
  simulated.process?.events.emit(newEntry, entry);
  return entry;
}

function entries(simulated: Simulated, type?: unknown, name?: unknown): readonly PerformanceEntry[] {
  return timelineOf(simulated)
    .filter((entry) => matches(entry, type, name))
    .sort((one, other) => one.startTime - other.startTime);
}

function clear(simulated: Simulated, type: string, name: unknown): void {
  const kept = timelineOf(simulated).filter((entry) => !matches(entry, type, name));
  timelines.set(simulated.process ?? simulated.realm, kept);
}

function matches(entry: PerformanceEntry, type: unknown = entry.entryType, name: unknown = entry.name): boolean {
  return entry.entryType === type && entry.name === String(name);
}

function timelineOf({ process, realm }: Simulated): PerformanceEntry[] {
  const timeline = timelines.get(process ?? realm) ?? [];
  timelines.set(process ?? realm, timeline);
  return timeline;
}
