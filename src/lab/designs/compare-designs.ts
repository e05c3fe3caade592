/**
 * Implements `compare` for designs, which are named sets of cluster options. It measures each design in simulation with
 * several seeds, under the same load and the same faults.
 */

import { availableParallelism } from 'node:os';
import { namedTargets } from '../../cluster/faults/core/named-targets.ts';
import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import { FaultPlanError } from '../../cluster/faults/core/plan-error.ts';
import { checkAgainstTable } from '../../cluster/options/check-options.ts';
import { mastersOf } from '../../cluster/options/core/control-plane.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { WorkerPool } from '../../platform/io/pools/worker-pool.ts';
import { checkArguments } from '../common/argument-checks.ts';
import { functionIn } from '../engine/failure-file.ts';
import { runWork } from '../engine/run-trial.ts';
import { runEach } from '../engine/search.ts';
import { rethrowTyped } from '../engine/trial-pool.ts';
import type { Recording } from '../reports/core/picture/recording.ts';
import { loadTexts, planTexts, traitsOf } from './core/experiment.ts';
import { onlyRegion, placeDesign, type Regions, regionNames, regionOf } from './core/regions.ts';
import type { DesignRun } from './core/run.ts';
import { hasTurns } from './design-faults.ts';
import { DesignReport } from './design-report.ts';
import { memberNames } from './layout.ts';
import { type DesignTask, type Measurement, measureDesign } from './measure-design.ts';
import { type Design, type DesignOptions, designOptions, validDesigns } from './options.ts';

type PlacedDesign = Omit<DesignTask, 'seed' | 'isDrawn' | 'clients'>;

/** The designs whose first run has a picture in the report. Each picture can take megabytes. */
const picturesMax = 12;

/** Rejects with ClusterOptionsError or FaultPlanError, before the first run, for invalid designs or options. */
export async function compareDesigns(
  designs: Readonly<Record<string, Design>>,
  options: DesignOptions = {},
): Promise<DesignReport> {
  checkArguments({ designs: [designs, validDesigns], options: [options, designOptions] });
  const { seeds = 10, firstSeed = 1, onProgress, signal } = options;
  const placed = Object.entries(designs).map(([name, design]) => designTaskOf(name, design, options));
  // Turns take minutes, which ten clients in each region would make hours of work. But each master needs a client.
  const inEach = options.faults !== undefined && hasTurns(options.faults) ? Math.max(...placed.map(mostInRegion)) : 10;
  const designTasks = placed.map((task) => ({
    ...task,
    clients: regionsOfClients(task.regions, options.clients, inEach),
  }));
  const [first] = designTasks;
  if (first === undefined)
    throw new ClusterOptionsError("there must be at least one design, such as { '3 masters': { masters: 3 } }");
  const tasks = Array.from({ length: seeds }, (_, index) =>
    designTasks.map((plan, position) => ({
      ...plan,
      seed: firstSeed + index,
      isDrawn: index === 0 && position < picturesMax,
    })),
  ).flat();
  // Functions cannot go to another thread.
  const threads = functionIn(designTasks, '') === null ? availableParallelism() : 1;
  const pool = new WorkerPool('#workers/lab', threads);
  const recordings = new Map<string, Recording>();
  let done = 0;
  const measure = async (task: DesignTask): Promise<DesignRun> => {
    const { run, recording } = await (threads === 1
      ? runDesign(task)
      : pool.run<DesignTask, Measurement>('runDesign', task).catch(rethrowTyped));
    if (recording !== null) recordings.set(task.design, recording);
    done += 1;
    onProgress?.({ done, runs: tasks.length, last: run });
    return run;
  };
  // The runs that have begun are finished, so that the report has them.
  const isOver = (): boolean => signal?.aborted === true;
  const runs = await runEach(tasks, measure, { threads, isOver }).finally(() => pool.close());
  const ownFaults = Object.entries(designs).flatMap(([name, { faults }]) => planTexts(faults, name));
  return new DesignReport(Object.keys(designs), runs, {
    setups: new Map(designTasks.map((plan) => [plan.design, traitsOf(plan)])),
    faults: [...planTexts(options.faults), ...ownFaults],
    load: loadTexts(first),
    recordings,
  });
}

/** Measures one design with one seed, on any thread. */
export function runDesign(task: DesignTask): Promise<Measurement> {
  return runWork({ ...task.cluster, simulated: { seed: task.seed } }, (cluster) => measureDesign(cluster, task));
}

function designTaskOf(name: string, design: Design, options: DesignOptions): PlacedDesign {
  if ('simulated' in design)
    throw new ClusterOptionsError(
      `the design ${name} cannot have the option simulated, because all designs run with the same seeds; use seeds and firstSeed`,
    );
  const { links = [], faults: own, sites, ...given } = design;
  const cluster = { ...(given.controlPlane ? {} : { masters: 3 }), nodes: 0, ...checkAgainstTable(given) };
  const regions = placeDesign(options.regions, memberNames(mastersOf(cluster).length, cluster.nodes), sites);
  if (typeof regions === 'string') throw new ClusterOptionsError(regions);
  const known = regionNames(regions);
  const faults = [options.faults, own].filter((plan) => plan !== undefined);
  for (const { path, name: site, isSite } of faults.flatMap((plan) => namedTargets(parseFaultPlan(plan)))) {
    if (isSite && !known.includes(site))
      throw new FaultPlanError(path, `a site among the regions [${known.join(', ')}]`, site);
  }
  const { workload, rate = 10, timeoutMs = 2_000, seconds = faults.some(hasTurns) ? null : 10 } = options;
  const load = { workload, rate, timeoutMs, lastedMs: seconds === null ? null : seconds * 1_000 };
  return { design: name, cluster, regions, links, faults, ...load };
}

/** Returns the largest number of masters that share a region. */
function mostInRegion({ cluster, regions }: PlacedDesign): number {
  const [masters] = memberNames(mastersOf(cluster).length, 0);
  const groups = Map.groupBy(masters, (master) => regionOf(regions.members, master));
  return Math.max(...Array.from(groups.values(), ({ length }) => length));
}

/** Returns the region of each client. */
function regionsOfClients(regions: Regions, given: DesignOptions['clients'], inEach: number): readonly string[] {
  const named = regionNames(regions);
  const known = named.length === 0 ? [onlyRegion] : named;
  const counts = given === undefined ? known.map((region) => [region, inEach] as const) : Object.entries(given);
  if (counts.length === 0) throw new ClusterOptionsError('clients must name at least one region');
  return counts.flatMap(([region, length]) => {
    if (known.includes(region)) return Array.from({ length }, () => region);
    const remedy =
      known.join() === onlyRegion
        ? `define it in regions (--regions), or use the default region "${onlyRegion}"`
        : `the regions are ${known.join(', ')}`;
    throw new ClusterOptionsError(`clients names the unknown region ${region}; ${remedy}`);
  });
}
