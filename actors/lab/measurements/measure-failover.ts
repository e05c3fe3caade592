/** Experiments that measure what happens in clusters when the leading master fails. */
import {
  type Check,
  callback,
  exactFields,
  listOf,
  oneOf,
  options,
  text,
  wholeNumber,
} from '../../../src/base/argument-checks.ts';
import type { FaultRule } from '../../../src/runtime/host/faults.ts';
import { FailoverReport } from '../../../src/tools/lab/failover/report.ts';
import type { FailoverFault, FailoverRound, FailoverSetup } from '../../../src/tools/lab/failover/round.ts';
import { noRegions, type Regions, regionsProblem } from '../../../src/tools/lab/regions.ts';
import { clusterOptions } from '../../../src/tools/options/table.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import { type ClusterOptions, ClusterOptionsError, checkAgainstTable } from '../../cluster/options/options.ts';
import { timingOf } from '../../cluster/options/timing.ts';
import { runWork } from '../engine/run-trial.ts';
import { checkArguments, clusterFields, clusterOf, type Fields, links, members, roundTripMs } from '../lab-calls.ts';
import { type Layout, memberNames, placeMembers } from './layout.ts';
import { measureRound } from './measure-round.ts';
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
  // Checks all set-ups before the first one is measured.
  const layouts = setups.map((setup) => [setup.name, layoutOf(setup)] as const);
  const [measured, pictures] = [[] as FailoverRound[], new Map<string, string>()];
  for (const [name, layout] of layouts) {
    await runWork(layout.cluster, async (cluster) => {
      await placeMembers(cluster, layout);
      await openService(cluster);
      for (const fault of faults) {
        for (let round = 1; round <= rounds && signal?.aborted !== true; round += 1) {
          const { picture, ...times } = await measureRound(cluster, fault, round);
          if (picture !== null) pictures.set(`${fault} ${name}`, picture);
          const last = { setup: name, ...times };
          measured.push(last);
          onProgress?.({ done: measured.length, rounds: setups.length * faults.length * rounds, last });
        }
      }
    });
  }
  return new FailoverReport(setups.map(describe), measured, pictures);
}

function layoutOf({ cluster: given, links = [], regions = noRegions }: Setup): Layout {
  const cluster = { masters: 1, nodes: 2, ...checkAgainstTable(given) };
  if (cluster.nodes === 0)
    throw new ClusterOptionsError('at least one node is needed, for the Service that is measured');
  const problem = regionsProblem(regions, memberNames(cluster.masters, cluster.nodes).flat());
  if (problem !== null) throw new ClusterOptionsError(problem);
  return { cluster, regions, links };
}

function describe({ name, cluster }: Setup): FailoverSetup {
  const timing = timingOf(cluster.profile ?? 'fast', cluster.timing ?? {});
  if (typeof timing === 'string') throw new ClusterOptionsError(timing);
  const { tickMs, raft, roleLeaseSeconds } = timing;
  const timings = { electionTimeoutMs: raft.electionTicks * tickMs, roleLeaseMs: roleLeaseSeconds * 1_000 };
  return { name, timings, isLone: (cluster.masters ?? 1) === 1 };
}
