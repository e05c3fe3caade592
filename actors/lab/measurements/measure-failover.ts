/** Experiments that measure what happens in clusters when the leading master fails. */

import type { Check } from '../../../src/base/argument-checks.ts';
import { callback, exactFields, listOf, oneOf, options, text, wholeNumber } from '../../../src/base/argument-checks.ts';
import type { FaultRule } from '../../../src/runtime/host/faults.ts';
import type { SiteLayout } from '../../../src/tools/lab/designs/places.ts';
import { type Regions, regionLinks } from '../../../src/tools/lab/failover/regions.ts';
import { FailoverReport } from '../../../src/tools/lab/failover/report.ts';
import type { FailoverSetup } from '../../../src/tools/lab/failover/results.ts';
import type { FailoverFault, FailoverRound } from '../../../src/tools/lab/failover/round.ts';
import type { Recording } from '../../../src/tools/lab/picture/recording.ts';
import { clusterOptions } from '../../../src/tools/options/table.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import { type ClusterOptions, ClusterOptionsError, checkAgainstTable } from '../../cluster/options/options.ts';
import { timingOf } from '../../cluster/options/timing.ts';
import type { Fields } from '../lab-calls.ts';
import { checkArguments, clusterFields, clusterOf, links, members, roundTripMs } from '../lab-calls.ts';
import { measureRound } from './measure-round.ts';
import { memberNames, picturesOf, placeMembers, runMeasurement } from './run-measurement.ts';
import { openService } from './traffic.ts';

export interface FailoverProgress {
  readonly done: number;
  readonly rounds: number;
  /** The last completed round. */
  readonly last: FailoverRound;
}

export interface ComparisonOptions {
  /** Default: all three. */
  readonly faults?: readonly FailoverFault[];
  /** The number of rounds for each set-up and fault. Default: 10. */
  readonly rounds?: number;
  readonly onProgress?: (progress: FailoverProgress) => void;
  /** Ends the experiment after the current round. The report has all completed rounds. */
  readonly signal?: AbortSignal;
}

export interface FailoverOptions extends ComparisonOptions {
  /** The numbers of masters. Each number is measured with its own cluster. Default: 1, 3 and 5. */
  readonly masters?: readonly number[];
  /**
   * Options for all clusters, such as `{ simulated: { seed: 1 } }` or `{ profile: 'kubernetes' }`. There must be at
   * least one node. Default: two nodes.
   */
  readonly cluster?: ClusterOptions;
}

/** One side of a comparison. */
export interface Setup {
  readonly name: string;
  readonly cluster: ClusterOptions;
  /** Links that are delayed or lossy all the time. */
  readonly links?: readonly FaultRule[];
  /** The regions of masters and nodes, and the delays between them. */
  readonly regions?: Regions;
}

const usualNodes = 2;

const comparisonFields: Fields<ComparisonOptions> = {
  faults: listOf(oneOf('kill', 'pause', 'partition')),
  rounds: wholeNumber(1, 10_000),
  onProgress: callback,
  signal,
};
const comparisonOptions: Check = options(comparisonFields);
const failoverOptions: Check = options({
  masters: listOf(clusterOptions.masters.check),
  cluster: clusterOf,
  ...comparisonFields,
});
const validSetup: Check = exactFields(
  { name: text(), cluster: exactFields({}, clusterFields) },
  { links, regions: exactFields({ members, roundTripMs }) },
);

/**
 * Makes the leading master fail repeatedly, in clusters with different numbers of masters. Resolves with the times of
 * each phase.
 * @example console.log((await measureFailover({ masters: [3, 5], faults: ['kill'] })).toText());
 */
export async function measureFailover(given: FailoverOptions = {}): Promise<FailoverReport> {
  checkArguments({ options: [given, failoverOptions] });
  const { masters = [1, 3, 5], cluster = {}, ...options } = given;
  const setups = masters.map((count) => ({
    name: count === 1 ? '1 master' : `${count} masters`,
    cluster: { ...cluster, masters: count },
  }));
  return measure(setups, options);
}

/** Makes the leading master fail in two set-ups. Simulated set-ups with the same seed get the same random numbers. */
export async function compareFailovers(
  one: Setup,
  other: Setup,
  options: ComparisonOptions = {},
): Promise<FailoverReport> {
  checkArguments({ one: [one, validSetup], other: [other, validSetup], options: [options, comparisonOptions] });
  if (one.name === other.name)
    throw new ClusterOptionsError(`two set-ups need different names; both are called ${one.name}`);
  return measure([one, other], options);
}

async function measure(setups: readonly Setup[], options: ComparisonOptions): Promise<FailoverReport> {
  const { faults = ['kill', 'pause', 'partition'], rounds = 10, onProgress, signal } = options;
  if (setups.some(({ cluster }) => cluster.nodes === 0))
    throw new ClusterOptionsError('at least one node is needed, for the Service that is measured');
  const measured: FailoverRound[] = [];
  const total = setups.length * faults.length * rounds;
  // Checks all set-ups before the first one is measured.
  for (const { cluster } of setups) checkAgainstTable(cluster);
  const planned = setups.map((setup) => ({ ...setup, places: placesOf(setup) }));
  const recordings = new Map<string, Recording>();
  for (const { name, cluster: wanted, places } of planned) {
    await runMeasurement({ nodes: usualNodes, ...wanted }, async (cluster) => {
      await placeMembers(cluster, places);
      await openService(cluster);
      for (const fault of faults) {
        for (let round = 1; round <= rounds; round += 1) {
          if (signal?.aborted === true) return;
          const { recording, ...times } = await measureRound(cluster, fault, round);
          if (recording !== null) recordings.set(`${fault} ${name}`, recording);
          const last = { setup: name, ...times };
          measured.push(last);
          onProgress?.({ done: measured.length, rounds: total, last });
        }
      }
    });
  }
  return new FailoverReport(setups.map(describe), measured, picturesOf(recordings));
}

function placesOf({ links = [], regions, cluster }: Setup): Pick<SiteLayout, 'sites' | 'links'> {
  const members = memberNames(cluster.masters ?? 1, cluster.nodes ?? usualNodes).flat();
  const between = regions === undefined ? [] : regionLinks(regions, members);
  if (typeof between === 'string') throw new ClusterOptionsError(between);
  return { sites: new Map(Object.entries(regions?.members ?? {})), links: [...links, ...between] };
}

function describe({ name, cluster }: Setup): FailoverSetup {
  const timing = timingOf(cluster.profile ?? 'fast', cluster.timing ?? {});
  if (typeof timing === 'string') throw new ClusterOptionsError(timing);
  const { tickMs, raft, roleLeaseSeconds } = timing;
  const timings = { electionTimeoutMs: raft.electionTicks * tickMs, roleLeaseMs: roleLeaseSeconds * 1_000 };
  return { name, timings, isLone: (cluster.masters ?? 1) === 1 };
}
