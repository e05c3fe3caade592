/** The options of `measureFailover`, `compare` and `sweep`, and their validators. */
import {
  anything,
  type Check,
  callback,
  exactFields,
  listOf,
  numberFrom,
  oneOf,
  options,
  recordOf,
  text,
  wholeNumber,
} from '../../base/argument-checks.ts';
import { faultRule, signal } from '../../cluster/cluster-calls.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import { clusterOptions } from '../../cluster/options/core/table.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import { clusterFields, clusterOf, type Fields, finite, positive, seed } from '../common/argument-checks.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';
import type { FailoverFault, FailoverRound } from './core/failover-round.ts';
import type { DesignRegions, Regions } from './core/regions.ts';
import type { DesignRun } from './core/run.ts';

export interface FailoverProgress {
  readonly done: number;
  readonly rounds: number;
  /** The last completed round. */
  readonly last: FailoverRound;
}

export interface ComparisonOptions {
  /** Default: all three. */
  readonly faults?: readonly FailoverFault[];
  /** The number of rounds for each setup and fault. Default: 10. */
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
  /** Links that are permanently delayed or lossy. */
  readonly links?: readonly FaultRule[];
  /** The regions of masters and nodes, and the delays between them. */
  readonly regions?: Regions;
}

/** The options of a cluster. It has no nodes by default. */
export interface Design extends Omit<ClusterOptions, 'simulated'> {
  /** Links between members that are permanently delayed or lossy, in addition to the delays between regions. */
  readonly links?: readonly FaultRule[];
  /**
   * The regions over which its masters and nodes are distributed round-robin, such as `['eu', 'eu', 'us']`. Default:
   * all.
   */
  readonly sites?: readonly string[];
  /** Faults of this design alone, in addition to those of all designs. */
  readonly faults?: FaultPlan;
}

export interface DesignOptions {
  /**
   * The round-trip times between regions. Masters are distributed round-robin over the regions. Default: one region.
   */
  readonly regions?: DesignRegions;
  /** The operation that each client runs in a loop. Default: create a ConfigMap through the API, without retries. */
  readonly workload?: OwnWorkload;
  /**
   * The number of clients in each region. Default: 10 in each. If `faults` hits each master or site in turn, it is the
   * largest number of masters that a design has in one region.
   */
  readonly clients?: Readonly<Record<string, number>>;
  /** Operations per second for each client. Default: 10. */
  readonly rate?: number;
  /** A client fails over to the next master after this time without a response. Default: 2,000. */
  readonly timeoutMs?: number;
  /**
   * The duration of the load, in cluster time. No fault begins later, but an outage is measured for up to a minute
   * more. Default: 10, or until each master or site has had its turn.
   */
  readonly seconds?: number;
  readonly faults?: FaultPlan;
  /** The number of runs of each design, each with a different seed. Default: 10. */
  readonly seeds?: number;
  /** Default: 1. */
  readonly firstSeed?: number;
  readonly onProgress?: (progress: DesignProgress) => void;
  /** Ends the comparison after the current run. The report has all completed runs. */
  readonly signal?: AbortSignal;
}

export interface DesignProgress {
  readonly done: number;
  readonly runs: number;
  /** The last completed run. */
  readonly last: DesignRun;
}

const roundTripMs = recordOf(
  recordOf(numberFrom(0), 'milliseconds by region, such as { us: 80, asia: 200 }'),
  'milliseconds, such as { eu: { us: 80, asia: 200 }, us: { asia: 150 } }',
);
const members = recordOf(listOf(text(), 'a list of members such as ["master-0"]'));
const links = listOf(faultRule);

const comparisonFields: Fields<ComparisonOptions> = {
  faults: listOf(oneOf('kill', 'pause', 'partition')),
  rounds: wholeNumber(1, 10_000),
  onProgress: callback,
  signal,
};
export const comparisonOptions: Check = options(comparisonFields);
export const failoverOptions: Check = options({
  masters: listOf(clusterOptions.masters.check),
  cluster: clusterOf,
  ...comparisonFields,
});
export const validSetup: Check = exactFields(
  { name: text(), cluster: exactFields({}, clusterFields) },
  { links, regions: exactFields({ members, roundTripMs }) },
);

export const validDesigns: Check = recordOf(
  exactFields(
    {},
    {
      ...clusterFields,
      masters: clusterOptions.masters.check,
      nodes: clusterOptions.nodes.check,
      links,
      sites: listOf(text(), "a list of regions, such as ['eu', 'us']"),
      faults: anything,
    },
    'the options of a cluster, such as { masters: 3 }',
  ),
  "designs by name, such as { '3 masters': { masters: 3 } }",
);

export const designOptions: Check = options({
  regions: exactFields({ roundTripMs }, { members }),
  workload: callback,
  clients: recordOf(wholeNumber(1, 1_000)),
  rate: positive,
  timeoutMs: finite,
  seconds: finite,
  faults: anything,
  seeds: wholeNumber(1, 10_000),
  firstSeed: seed,
  onProgress: callback,
  signal,
} satisfies Fields<DesignOptions>);
