/** The measurements of one design with one seed. */
import type { InjectedFault } from '../../../cluster/faults/core/report.ts';
import type { Regions } from './regions.ts';

/** A successful client operation. */
export interface Operation {
  /** When it began, in milliseconds since the start of the load. */
  readonly atMs: number;
  readonly ms: number;
}

/** An operation that failed. If it is indeterminate, it may have had an effect. */
export interface FailedOperation extends Operation {
  readonly isUnclear: boolean;
}

/** A region with masters. */
export interface MasterSite {
  readonly name: string;
  readonly masters: number;
  /**
   * True if the cluster survives the loss of this site: the other sites have a majority of the voters and an API
   * server.
   */
  readonly mayFail: boolean;
}

/** A fault during the load. The times count from the start of the load. */
export type DesignFault = Pick<InjectedFault, 'targets' | 'fromMs' | 'untilMs'> & { readonly fault: string };

export interface DesignRun {
  readonly design: string;
  readonly seed: number;
  /** The timing profile of the cluster. */
  readonly profile?: string;
  /** The length of the load, in milliseconds. */
  readonly lastedMs: number;
  /** The successful operations by client region, in order of completion. */
  readonly operations: Readonly<Record<string, readonly Operation[]>>;
  /** The number of operations that failed. */
  readonly failed: number;
  readonly failures?: readonly FailedOperation[];
  /** The number of spurious elections: those during the load that no fault explains. */
  readonly needlessElections?: number;
  /** True if no write succeeded at the end, although all masters were running. */
  readonly isUnusable?: boolean;
  readonly sites?: readonly MasterSite[];
  /** The downtime: the longest period in which no operation of any client succeeded, in milliseconds. */
  readonly withoutServiceMs: number;
  /** The number of messages between store replicas per write. */
  readonly messagesPerWrite: number;
  /** The number of masters that could be killed, one after another, while writes still succeeded. */
  readonly survives: number;
  readonly faults: readonly DesignFault[];
}

/** A fault explains the first election during it, or shortly after it. */
const aftermathMs = 1_000;

/** `electedMs` has the time of each election. */
export function needlessElections(electedMs: readonly number[], faults: readonly DesignFault[]): number {
  const left = electedMs.slice();
  for (const { fromMs, untilMs } of faults) {
    const index = left.findIndex((atMs) => atMs >= fromMs && atMs <= untilMs + aftermathMs);
    if (index !== -1) left.splice(index, 1);
  }
  return left.length;
}

/** Returns the number of masters in each site that has some, and whether the others have a majority without it. */
export function masterSites(
  regions: Regions,
  masters: readonly string[],
  voters: readonly string[],
  apiServers = masters,
): MasterSite[] {
  return Object.entries(regions.members).flatMap(([name, members]) => {
    const count = masters.filter((master) => members.includes(master)).length;
    const left = voters.filter((voter) => !members.includes(voter)).length;
    const mayFail = left > voters.length / 2 && apiServers.some((master) => !members.includes(master));
    return count === 0 ? [] : [{ name, masters: count, mayFail }];
  });
}

/** Returns the times between the successes of all clients. */
export function gapsOf({ operations, lastedMs }: Pick<DesignRun, 'operations' | 'lastedMs'>): [number, number][] {
  const ends = Object.values(operations).flatMap((own) => own.map(({ atMs, ms }) => Math.min(atMs + ms, lastedMs)));
  const moments = [0, ...ends.toSorted((one, other) => one - other), lastedMs];
  return moments.slice(1).map((untilMs, index) => [moments[index] ?? 0, untilMs]);
}

/** Returns the operations that were due while a client waited for this one, and that it could not begin in time. */
export function missedOperations(
  { atMs, ms }: Operation,
  hasSucceeded: boolean,
  { rate, timeoutMs, lastedMs }: { readonly rate: number; readonly timeoutMs: number; readonly lastedMs: number },
): readonly FailedOperation[] {
  if (rate === Infinity || (hasSucceeded && ms <= timeoutMs)) return [];
  const everyMs = 1_000 / rate;
  const length = Math.floor(Math.min(ms, lastedMs - atMs) / everyMs) - 1;
  return Array.from({ length }, (_, index) => ({ atMs: atMs + (index + 1) * everyMs, ms: 0, isUnclear: false }));
}
