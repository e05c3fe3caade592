/** Compares any number of designs of a cluster under the same load and the same faults, in simulation. */

import { availableParallelism } from 'node:os';
import type { Check } from '../../../src/base/argument-checks.ts';
import {
  anything,
  callback,
  exactFields,
  listOf,
  options,
  recordOf,
  text,
  wholeNumber,
} from '../../../src/base/argument-checks.ts';
import type { FaultRule } from '../../../src/runtime/host/faults.ts';
import { type DesignRegions, onlyRegion, placeDesign, type SiteLayout } from '../../../src/tools/lab/designs/places.ts';
import { DesignReport } from '../../../src/tools/lab/designs/report.ts';
import type { DesignRun } from '../../../src/tools/lab/designs/run.ts';
import { regionNames } from '../../../src/tools/lab/failover/regions.ts';
import { namedTargets } from '../../../src/tools/lab/faults/named-targets.ts';
import { parseFaultPlan } from '../../../src/tools/lab/faults/parse-plan.ts';
import type { FaultPlan } from '../../../src/tools/lab/faults/plan.ts';
import { FaultPlanError } from '../../../src/tools/lab/faults/plan-error.ts';
import type { Recording } from '../../../src/tools/lab/picture/recording.ts';
import { clusterOptions } from '../../../src/tools/options/table.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import { type ClusterOptions, ClusterOptionsError, checkAgainstTable } from '../../cluster/options/options.ts';
import { WorkerPool } from '../../io/worker-pool.ts';
import { functionIn } from '../engine/failure-file.ts';
import { runEach } from '../engine/search.ts';
import { rethrowTyped } from '../engine/trial-pool.ts';
import type { Fields } from '../lab-calls.ts';
import { checkArguments, clusterFields, finite, links, members, positive, roundTripMs, seed } from '../lab-calls.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';
import { type Measurement, measureDesign } from './measure-design.ts';
import type { DesignLoad } from './region-clients.ts';
import { memberNames, picturesOf, runMeasurement } from './run-measurement.ts';

/** The options of a cluster. It has no nodes by default. */
export interface Design extends Omit<ClusterOptions, 'simulated'> {
  /** Links between members that are slower or lossy all the time, in addition to the delays between regions. */
  readonly links?: readonly FaultRule[];
  /**
   * The regions over which its masters and nodes are distributed in turn, such as `['eu', 'eu', 'us']`. Default: all.
   */
  readonly sites?: readonly string[];
  /** Faults of this design alone, in addition to those of all designs. */
  readonly faults?: FaultPlan;
}

export interface DesignOptions {
  /** The round-trip times between regions. Masters are distributed over the regions in turn. Default: one region. */
  readonly regions?: DesignRegions;
  /** What each client does again and again. Default: it writes a key of its own. */
  readonly workload?: OwnWorkload;
  /** The number of clients in each region. Default: 10 in each. */
  readonly clients?: Readonly<Record<string, number>>;
  /** Operations a second of each client. Default: 10. */
  readonly rate?: number;
  /** A client moves to the next master after this time without an answer. Default: 2,000. */
  readonly timeoutMs?: number;
  /** How long the clients work, in the time of the cluster. Faults end with it. Default: 10. */
  readonly seconds?: number;
  readonly faults?: FaultPlan;
  /** The number of runs of each design, each with another seed. Default: 10. */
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

/** The designs whose first run has a picture in the report. Each picture can take megabytes. */
const picturesMax = 12;

/** Writes a key of its own. */
const put: OwnWorkload = ({ cluster, client }) => cluster.store.put(`lab/${client}`, 'x');

const validDesigns: Check = recordOf(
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

const designOptions: Check = options({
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

/** Rejects with ClusterOptionsError or FaultPlanError, before the first run, for invalid designs or options. */
export async function compareDesigns(
  designs: Readonly<Record<string, Design>>,
  options: DesignOptions = {},
): Promise<DesignReport> {
  checkArguments({ designs: [designs, validDesigns], options: [options, designOptions] });
  const { seeds = 10, firstSeed = 1, onProgress, signal, ...given } = options;
  const names = Object.keys(designs);
  if (names.length === 0)
    throw new ClusterOptionsError("there must be at least one design, such as { '3 masters': { masters: 3 } }");
  for (const [name, design] of Object.entries(designs)) planOf(name, design, given);
  const tasks = Array.from({ length: seeds }, (_, index) =>
    Object.entries(designs).map(([name, design], place): DesignTask => {
      const isRecorded = index === 0 && place < picturesMax;
      return { name, design, options: given, seed: firstSeed + index, isRecorded };
    }),
  ).flat();
  // Functions cannot go to another thread.
  const threads = functionIn({ designs, given }, '') === null ? availableParallelism() : 1;
  const pool = new WorkerPool('#workers/lab', threads);
  const recordings = new Map<string, Recording>();
  const run = async (task: DesignTask): Promise<DesignRun> => {
    const measured = await (threads === 1
      ? runDesign(task)
      : pool.run<DesignTask, Measurement>('runDesign', task).catch(rethrowTyped));
    if (measured.recording !== null) recordings.set(task.name, measured.recording);
    return { design: task.name, ...measured.run };
  };
  let done = 0;
  const onResult = (_task: DesignTask, last: DesignRun): void => {
    done += 1;
    onProgress?.({ done, runs: tasks.length, last });
  };
  // The runs that have begun are finished, so that the report has them.
  const isOver = (): boolean => signal?.aborted === true;
  const runs = await runEach(tasks, run, { threads, onResult, isOver }).finally(() => pool.close());
  return new DesignReport(names, runs, picturesOf(recordings));
}

interface DesignTask {
  readonly name: string;
  readonly design: Design;
  readonly options: DesignOptions;
  readonly seed: number;
  readonly isRecorded: boolean;
}

/** Measures one design with one seed, on any thread. */
export async function runDesign({ name, design, options, seed, isRecorded }: DesignTask): Promise<Measurement> {
  const { cluster: wanted, places, load } = planOf(name, design, options);
  return runMeasurement({ ...wanted, simulated: { seed } }, (cluster) =>
    measureDesign(cluster, places, load, { seed, isRecorded }),
  );
}

interface PlannedDesign {
  readonly cluster: ClusterOptions;
  readonly places: SiteLayout;
  readonly load: DesignLoad;
}

function planOf(name: string, design: Design, options: DesignOptions): PlannedDesign {
  if ('simulated' in design)
    throw new ClusterOptionsError(
      `the design ${name} cannot have the option simulated: all designs get the same seeds`,
    );
  const { links = [], faults: own, sites, ...given } = design;
  const cluster = { masters: 3, nodes: 0, ...checkAgainstTable(given) };
  const places = placeDesign(options.regions ?? null, ...memberNames(cluster.masters, cluster.nodes), sites);
  if (typeof places === 'string') throw new ClusterOptionsError(places);
  const faults = [options.faults, own].filter((plan) => plan !== undefined);
  for (const { path, name: site, isSite } of faults.flatMap((plan) => namedTargets(parseFaultPlan(plan)))) {
    if (isSite && !places.sites.has(site))
      throw new FaultPlanError(path, `a site among the regions [${[...places.sites.keys()].join(', ')}]`, site);
  }
  return { cluster, places: { ...places, links: [...places.links, ...links] }, load: { ...loadOf(options), faults } };
}

function loadOf({
  regions,
  workload = put,
  clients,
  rate = 10,
  timeoutMs = 2_000,
  seconds = 10,
}: DesignOptions): Omit<DesignLoad, 'faults'> {
  const known = regions === undefined ? [onlyRegion] : regionNames(regions);
  const wanted = clients ?? Object.fromEntries(known.map((region) => [region, 10]));
  for (const region of Object.keys(wanted)) {
    if (!known.includes(region))
      throw new ClusterOptionsError(`clients names the region ${region}; there is ${known.join(', ')}`);
  }
  if (Object.keys(wanted).length === 0) throw new ClusterOptionsError('clients must name at least one region');
  return { workload, clients: wanted, rate, timeoutMs, durationMs: seconds * 1_000 };
}
