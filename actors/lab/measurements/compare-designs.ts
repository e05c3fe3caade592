/** Compares any number of designs of a cluster under the same load and the same faults, in simulation. */

import { availableParallelism } from 'node:os';
import {
  anything,
  type Check,
  callback,
  exactFields,
  listOf,
  options,
  recordOf,
  text,
  wholeNumber,
} from '../../../src/base/argument-checks.ts';
import type { FaultRule } from '../../../src/runtime/host/faults.ts';
import { DesignReport } from '../../../src/tools/lab/designs/report.ts';
import type { DesignRun } from '../../../src/tools/lab/designs/run.ts';
import { namedTargets } from '../../../src/tools/lab/faults/named-targets.ts';
import { parseFaultPlan } from '../../../src/tools/lab/faults/parse-plan.ts';
import type { FaultPlan } from '../../../src/tools/lab/faults/plan.ts';
import { FaultPlanError } from '../../../src/tools/lab/faults/plan-error.ts';
import { type DesignRegions, placeDesign, regionNames } from '../../../src/tools/lab/regions.ts';
import { clusterOptions } from '../../../src/tools/options/table.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import { type ClusterOptions, ClusterOptionsError, checkAgainstTable } from '../../cluster/options/options.ts';
import { WorkerPool } from '../../io/worker-pool.ts';
import { functionIn } from '../engine/failure-file.ts';
import { runWork } from '../engine/run-trial.ts';
import { runEach } from '../engine/search.ts';
import { rethrowTyped } from '../engine/trial-pool.ts';
import {
  checkArguments,
  clusterFields,
  type Fields,
  finite,
  links,
  members,
  positive,
  roundTripMs,
  seed,
} from '../lab-calls.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';
import { memberNames } from './layout.ts';
import { type DesignTask, type Measurement, measureDesign } from './measure-design.ts';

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

/** The name of the only region if there are none. */
const onlyRegion = 'here';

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
  const { seeds = 10, firstSeed = 1, onProgress, signal } = options;
  const plans = Object.entries(designs).map(([name, design]) => planOf(name, design, options));
  if (plans.length === 0)
    throw new ClusterOptionsError("there must be at least one design, such as { '3 masters': { masters: 3 } }");
  const tasks = Array.from({ length: seeds }, (_, index) =>
    plans.map((plan, place) => ({ ...plan, seed: firstSeed + index, isDrawn: index === 0 && place < picturesMax })),
  ).flat();
  // Functions cannot go to another thread.
  const threads = functionIn(plans, '') === null ? availableParallelism() : 1;
  const pool = new WorkerPool('#workers/lab', threads);
  const pictures = new Map<string, string>();
  let done = 0;
  const measure = async (task: DesignTask): Promise<DesignRun> => {
    const { run, picture } = await (threads === 1
      ? runDesign(task)
      : pool.run<DesignTask, Measurement>('runDesign', task).catch(rethrowTyped));
    if (picture !== null) pictures.set(task.design, picture);
    done += 1;
    onProgress?.({ done, runs: tasks.length, last: run });
    return run;
  };
  // The runs that have begun are finished, so that the report has them.
  const isOver = (): boolean => signal?.aborted === true;
  const runs = await runEach(tasks, measure, { threads, isOver }).finally(() => pool.close());
  return new DesignReport(Object.keys(designs), runs, pictures);
}

/** Measures one design with one seed, on any thread. */
export function runDesign(task: DesignTask): Promise<Measurement> {
  return runWork({ ...task.cluster, simulated: { seed: task.seed } }, (cluster) => measureDesign(cluster, task));
}

function planOf(name: string, design: Design, options: DesignOptions): Omit<DesignTask, 'seed' | 'isDrawn'> {
  if ('simulated' in design)
    throw new ClusterOptionsError(`the design ${name} cannot have the option simulated: all get the same seeds`);
  const { links = [], faults: own, sites, ...given } = design;
  const { workload, rate = 10, timeoutMs = 2_000, seconds = 10 } = options;
  const cluster = { masters: 3, nodes: 0, ...checkAgainstTable(given) };
  const regions = placeDesign(options.regions, memberNames(cluster.masters, cluster.nodes), sites);
  if (typeof regions === 'string') throw new ClusterOptionsError(regions);
  const known = regionNames(regions);
  const faults = [options.faults, own].filter((plan) => plan !== undefined);
  for (const { path, name: site, isSite } of faults.flatMap((plan) => namedTargets(parseFaultPlan(plan)))) {
    if (isSite && !known.includes(site))
      throw new FaultPlanError(path, `a site among the regions [${known.join(', ')}]`, site);
  }
  const clients = clientsIn(known.length === 0 ? [onlyRegion] : known, options.clients);
  return {
    design: name,
    cluster,
    regions,
    links,
    faults,
    workload,
    clients,
    rate,
    timeoutMs,
    lastedMs: seconds * 1_000,
  };
}

/** Returns the region of each client. */
function clientsIn(known: readonly string[], given: DesignOptions['clients']): readonly string[] {
  const counts = given === undefined ? known.map((region) => [region, 10] as const) : Object.entries(given);
  if (counts.length === 0) throw new ClusterOptionsError('clients must name at least one region');
  return counts.flatMap(([region, length]) => {
    if (known.includes(region)) return Array.from({ length }, () => region);
    throw new ClusterOptionsError(`clients names the region ${region}; there is ${known.join(', ')}`);
  });
}
