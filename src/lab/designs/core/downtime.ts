/** Finds the times without service in a run of `compare`: for all clients together, for each one, and for one fault. */
import { quantile } from '../../reports/core/statistics.ts';
import type { DesignFault, DesignRun, Operation } from './run.ts';

/** The time between two successes. */
export interface Gap {
  readonly fromMs: number;
  /** When the second success was overdue, or else when it came. The fault that began last before that has caused it. */
  readonly overdueMs: number;
  readonly untilMs: number;
  /** True if the clients gave up before the second success. */
  readonly isOpen: boolean;
}

export interface RunDowntime {
  readonly ms: number;
  /** True if the service had not returned when the clients gave up. */
  readonly isAtLeast: boolean;
}

type Load = Pick<DesignRun, 'operations' | 'failures' | 'lastedMs' | 'untilMs'>;

/**
 * A success is overdue after twice the usual time between two operations of a client, and after this time at the
 * latest.
 */
const patienceMaxMs = 1_000;
/** Faults that begin within this time share their effects. */
const simultaneousMs = 50;

/** Returns the gaps in which no client had a success. */
export function gapsOf(load: Load): readonly Gap[] {
  return gapsBetween(Object.values(load.operations).flat(), load);
}

/** Returns the gaps of each client of a region. One with a healthy master must not hide the outage of another one. */
export function gapsIn(region: string, load: Load): readonly Gap[] {
  const successes = Map.groupBy(load.operations[region] ?? [], ({ client }) => client);
  const failed = (load.failures ?? []).flatMap((failure) => (failure.region === region ? failure.client : []));
  const clients = [...new Set([...successes.keys(), ...failed])];
  if (clients.length === 0) return gapsBetween([], load);
  return clients.flatMap((client) => gapsBetween(successes.get(client) ?? [], load));
}

function gapsBetween(successes: readonly Operation[], { lastedMs, untilMs = lastedMs }: Load): readonly Gap[] {
  const patienceMs = Math.min(2 * usualPauseMs(successes), patienceMaxMs);
  // A client stops after its first success in the overtime, so what follows is no outage.
  const overtime = successes.filter(({ atMs }) => atMs >= lastedMs);
  const endMs = overtime.reduce((least, { atMs, ms }) => Math.min(least, atMs + ms), untilMs);
  const ends = successes.map(({ atMs, ms }) => atMs + ms).filter((atMs) => atMs < endMs);
  // No operation can succeed before the shortest latency has passed, so that time is no outage.
  const firstMs = successes.length === 0 ? 0 : successes.reduce((least, { ms }) => Math.min(least, ms), endMs);
  const moments = [firstMs, ...ends.toSorted((one, other) => one - other), endMs];
  const spans = moments.slice(1).map((moment, index) => ({ fromMs: moments[index] ?? 0, untilMs: moment }));
  const isUnserved = untilMs > lastedMs && overtime.length === 0;
  return spans.map((span, index) => ({
    overdueMs: Math.min(span.fromMs + patienceMs, span.untilMs),
    isOpen: isUnserved && index === spans.length - 1,
    ...span,
  }));
}

function usualPauseMs(successes: readonly Operation[]): number {
  const pauses = [...Map.groupBy(successes, ({ client }) => client).values()].flatMap((own) =>
    own.slice(1).map(({ atMs }, index) => Math.abs(atMs - (own[index]?.atMs ?? 0))),
  );
  return pauses.length === 0 ? 0 : quantile(pauses, 0.5);
}

export function longestOf(gaps: readonly Gap[]): RunDowntime {
  const ms = gaps.reduce((most, { fromMs, untilMs }) => Math.max(most, untilMs - fromMs), 0);
  return { ms, isAtLeast: gaps.some(({ isOpen }) => isOpen) };
}

/** Returns when the next fault begins. What happens until then is a result of this one. */
export function aftermathEndMs(fault: DesignFault, faults: readonly DesignFault[]): number {
  const later = faults.filter(({ fromMs }) => fromMs > fault.fromMs + simultaneousMs);
  return later.reduce((least, { fromMs }) => Math.min(least, fromMs), Infinity);
}

/** Returns the gaps that a fault can have caused. */
export function gapsAround(fault: DesignFault, faults: readonly DesignFault[], gaps: readonly Gap[]): readonly Gap[] {
  const endMs = aftermathEndMs(fault, faults);
  return gaps.filter(({ overdueMs, untilMs }) => untilMs > fault.fromMs && overdueMs <= endMs);
}
