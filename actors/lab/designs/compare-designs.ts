/** Compares any number of designs of a cluster under the same load and the same faults, in simulation. */

import type { Check } from '../../../src/base/argument-checks.ts';
import { anything, callback, exactFields, options, recordOf, wholeNumber } from '../../../src/base/argument-checks.ts';
import type { FaultRule } from '../../../src/runtime/host/faults.ts';
import {
  type DesignRegions,
  onlyRegion,
  type Places,
  placeDesign,
  regionNames,
} from '../../../src/tools/lab/designs/places.ts';
import { DesignReport } from '../../../src/tools/lab/designs/report.ts';
import type { DesignRun } from '../../../src/tools/lab/designs/run.ts';
import { parseFaultPlan } from '../../../src/tools/lab/faults/parse-plan.ts';
import type { FaultPlan } from '../../../src/tools/lab/faults/plan.ts';
import { clusterOptions } from '../../../src/tools/options/table.ts';
import { Cluster } from '../../cluster/cluster.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import { masterName } from '../../cluster/folder/roster.ts';
import { type ClusterOptions, ClusterOptionsError, checkAgainstTable } from '../../cluster/options/options.ts';
import { nodeName } from '../../cluster/topology/names.ts';
import { runEach } from '../engine/search.ts';
import type { Fields } from '../lab-calls.ts';
import { checkArguments, clusterFields, finite, links, members, positive, roundTripMs, seed } from '../lab-calls.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';
import { type DesignLoad, measureDesign } from './measure-design.ts';

/** The options of a cluster. It has no nodes by default. */
export interface Design extends Omit<ClusterOptions, 'simulated'> {
  /** Links between members that are slower or lossy all the time, in addition to the delays between regions. */
  readonly links?: readonly FaultRule[];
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
  const planned = Object.entries(designs).map(([name, design]) => ({ name, ...planOf(name, design, options) }));
  if (planned.length === 0)
    throw new ClusterOptionsError("there must be at least one design, such as { '3 masters': { masters: 3 } }");
  const runs: DesignRun[] = [];
  const trials = Array.from({ length: seeds }, (_, index) =>
    planned.map((each) => ({ ...each, seed: firstSeed + index })),
  );
  const measure = async ({ name, cluster: wanted, places, load, seed }: (typeof trials)[0][0]): Promise<void> => {
    await using cluster = await Cluster.start({ ...wanted, simulated: { seed } });
    const last = { design: name, ...(await measureDesign(cluster, places, load, seed)) };
    runs.push(last);
    onProgress?.({ done: runs.length, runs: seeds * planned.length, last });
  };
  await runEach(trials.flat(), measure, { signal });
  return new DesignReport(
    planned.map(({ name }) => name),
    runs,
  );
}

interface PlannedDesign {
  readonly cluster: ClusterOptions;
  readonly places: Places;
  readonly load: DesignLoad;
}

function planOf(name: string, design: Design, options: DesignOptions): PlannedDesign {
  if ('simulated' in design)
    throw new ClusterOptionsError(
      `the design ${name} cannot have the option simulated: all designs get the same seeds`,
    );
  const { links = [], faults: own, ...given } = design;
  const cluster = { masters: 3, nodes: 0, ...checkAgainstTable(given) };
  const places = placeDesign(
    options.regions ?? null,
    Array.from({ length: cluster.masters }, (_, index) => masterName(index)),
    Array.from({ length: cluster.nodes }, (_, index) => nodeName(index)),
  );
  if (typeof places === 'string') throw new ClusterOptionsError(places);
  const faults = [options.faults, own].filter((plan) => plan !== undefined);
  for (const plan of faults) parseFaultPlan(plan);
  return { cluster, places: { ...places, links: [...places.links, ...links] }, load: { ...loadOf(options), faults } };
}

function loadOf({
  regions,
  workload = put,
  clients,
  rate = 10,
  seconds = 10,
}: DesignOptions): Omit<DesignLoad, 'faults'> {
  const known = regions === undefined ? [onlyRegion] : regionNames(regions);
  const wanted = clients ?? Object.fromEntries(known.map((region) => [region, 10]));
  for (const region of Object.keys(wanted)) {
    if (!known.includes(region))
      throw new ClusterOptionsError(`clients names the region ${region}; there is ${known.join(', ')}`);
  }
  if (Object.keys(wanted).length === 0) throw new ClusterOptionsError('clients must name at least one region');
  return { workload, clients: wanted, rate, durationMs: seconds * 1_000 };
}
