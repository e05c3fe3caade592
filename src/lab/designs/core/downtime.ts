/**
 * Finds the times without service in a run of `compare`: for all clients, for those of one region, and for one fault.
 */
import type { DesignFault, DesignRun } from './run.ts';

/** The time between two successes. */
export interface Gap {
  readonly fromMs: number;
  readonly untilMs: number;
  /** True if the clients gave up before the second success. */
  readonly isOpen: boolean;
}

export interface RunDowntime {
  readonly ms: number;
  /** True if the service had not returned when the clients gave up. */
  readonly isAtLeast: boolean;
}

type Operations = Pick<DesignRun, 'operations' | 'lastedMs' | 'untilMs'>;

/** Returns the gaps of the clients of one region, or of all clients. */
export function gapsOf({ operations, lastedMs, untilMs = lastedMs }: Operations, region?: string): readonly Gap[] {
  const all = region === undefined ? Object.values(operations).flat() : (operations[region] ?? []);
  // The clients of a region stop after their first success in the overtime, so what follows is no outage.
  const overtime = all.filter(({ atMs }) => atMs >= lastedMs);
  const endMs = overtime.reduce((least, { atMs, ms }) => Math.min(least, atMs + ms), untilMs);
  const ends = all.map(({ atMs, ms }) => atMs + ms).filter((atMs) => atMs < endMs);
  // No operation can succeed before the shortest latency has passed, so that time is no outage.
  const firstMs = all.length === 0 ? 0 : all.reduce((least, { ms }) => Math.min(least, ms), endMs);
  const moments = [firstMs, ...ends.toSorted((one, other) => one - other), endMs];
  const isUnserved = untilMs > lastedMs && overtime.length === 0;
  return moments.slice(1).map((moment, index) => {
    return { fromMs: moments[index] ?? 0, untilMs: moment, isOpen: isUnserved && index === moments.length - 2 };
  });
}

export function longestOf(gaps: readonly Gap[]): RunDowntime {
  const ms = gaps.reduce((most, { fromMs, untilMs }) => Math.max(most, untilMs - fromMs), 0);
  return { ms, isAtLeast: gaps.some(({ isOpen }) => isOpen) };
}

/** Returns when the next fault begins after this one has ended. What happens until then is a result of this one. */
export function aftermathEndMs({ untilMs }: DesignFault, faults: readonly DesignFault[]): number {
  return faults.reduce((least, { fromMs }) => (fromMs > untilMs ? Math.min(least, fromMs) : least), Infinity);
}

/** Returns the gaps that overlap a fault, and those that are over before the next fault begins. */
export function gapsAround(fault: DesignFault, faults: readonly DesignFault[], gaps: readonly Gap[]): readonly Gap[] {
  const endMs = aftermathEndMs(fault, faults);
  return gaps.filter(({ fromMs, untilMs }) => untilMs > fault.fromMs && (fromMs <= fault.untilMs || untilMs <= endMs));
}
