/**
 * The result of one run of `compare`, which measures one design (a named set of cluster options) with one seed, and the
 * pure functions that compute parts of it.
 */

import type { InjectedFault } from '../../../cluster/faults/core/report.ts';
import { clientsIn } from '../../../cluster/faults/core/site-clients.ts';
import type { Regions } from './regions.ts';

/** A successful client operation. */
export interface Operation {
  /** The number of its client. */
  readonly client: number;
  /** When it began, in milliseconds since the start of the load. */
  readonly atMs: number;
  readonly ms: number;
}

/** An operation that failed. If it is indeterminate, it may have had an effect. */
export interface FailedOperation extends Operation {
  readonly isUnclear: boolean;
  /** The region of its client. */
  readonly region: string;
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
export interface DesignFault extends Pick<InjectedFault, 'targets' | 'fromMs' | 'untilMs'> {
  /** Its kind, such as `kill`. */
  readonly fault: string;
  /** The words of its step, such as `kill leader` or `isolate site eu`. */
  readonly name: string;
  /** Set if its step hits each master or each site in turn. */
  readonly isTurn?: true;
}

export interface DesignRun {
  readonly design: string;
  readonly seed: number;
  /** The timing profile of the cluster. */
  readonly profile?: string;
  /** The length of the load, in milliseconds. */
  readonly lastedMs: number;
  /**
   * When the last client stopped. After `lastedMs`, each client goes on until one more of its operations has
   * succeeded, for up to a minute.
   */
  readonly untilMs?: number;
  /** The successful operations by client region, in order of completion. */
  readonly operations: Readonly<Record<string, readonly Operation[]>>;
  /** The number of operations that failed. */
  readonly failed: number;
  readonly failures?: readonly FailedOperation[];
  /** The number of spurious elections: those during the load that no fault explains. */
  readonly needlessElections?: number;
  /** How often the controllers or the scheduler of a running master lost their Lease. */
  readonly lostLeases?: number;
  /** The number of nodes that became NotReady. Absent if the design has no nodes. */
  readonly notReadyNodes?: number;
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
  /** The first leader of the store and each later one, with its region if there are regions. */
  readonly leaders?: readonly { readonly atMs: number; readonly master: string; readonly region?: string }[];
  /** The faults that were not injected or had no effect, each as its kind and the reason. */
  readonly prevented?: readonly string[];
}

/** A fault explains the first leadership that ends during it, or shortly after it. */
const aftermathMs = 1_000;
const harmlessFaults: ReadonlySet<string> = new Set(['compact', 'deletePods', 'refuseWrites', 'delayWatches']);
const withReplica = /^(cluster|etcd|masters-\d+|master-\d+(\/(store|server))?)$/;

function canDeposeLeader({ fault, targets }: DesignFault): boolean {
  return !harmlessFaults.has(fault) && (targets.length === 0 || targets.some((name) => withReplica.test(name)));
}

/**
 * `deposedMs` has a time for each election: when the former leader was known to lead no more. The election itself can
 * end any time later.
 */
export function needlessElections(deposedMs: readonly number[], faults: readonly DesignFault[]): number {
  const left = deposedMs.slice();
  for (const { fromMs, untilMs } of faults.filter(canDeposeLeader)) {
    const index = left.findIndex((atMs) => atMs >= fromMs && atMs <= untilMs + aftermathMs);
    if (index !== -1) left.splice(index, 1);
  }
  return left.length;
}

/** Returns whether an operation was due while its client was killed or paused with its site. */
export function wasUnsent({ atMs, region }: FailedOperation, faults: readonly DesignFault[]): boolean {
  const stops = faults.filter(
    ({ fault, targets }) => /^(kill|pause)$/.test(fault) && targets.includes(clientsIn(region)),
  );
  return stops.some(({ fromMs, untilMs }) => atMs >= fromMs && atMs < untilMs);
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
    const isElsewhere = (master: string): boolean => !members.includes(master);
    const left = voters.filter(isElsewhere).length;
    const mayFail = left > voters.length / 2 && (apiServers.length === 0 || apiServers.some(isElsewhere));
    return count === 0 ? [] : [{ name, masters: count, mayFail }];
  });
}

/** Returns the operations that were due while a client waited for this one, and that it could not begin in time. */
export function missedOperations(
  { client, atMs, ms }: Operation,
  hasSucceeded: boolean,
  { rate, timeoutMs }: { readonly rate: number; readonly timeoutMs: number },
): readonly Operation[] {
  if (rate === Infinity || (hasSucceeded && ms <= timeoutMs)) return [];
  const everyMs = 1_000 / rate;
  const length = Math.floor(ms / everyMs) - 1;
  return Array.from({ length }, (_, index) => ({ client, atMs: atMs + (index + 1) * everyMs, ms: 0 }));
}
