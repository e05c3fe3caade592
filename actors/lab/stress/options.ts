/** The options of `stress`, and the checks of them. */

import type { Check } from '../../../src/base/argument-checks.ts';
import {
  callback,
  either,
  exactFields,
  exactly,
  listOf,
  object,
  pathOrUrl,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../../src/base/argument-checks.ts';
import { parseFaultPlan } from '../../../src/tools/lab/faults/parse-plan.ts';
import type { Invariant } from '../../../src/tools/lab/invariants/operators.ts';
import type { WorkloadFigures } from '../../../src/tools/lab/stress/verdict.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { Fields } from '../lab-calls.ts';
import { checkArguments, clusterFields, file, finite, positive, seed } from '../lab-calls.ts';
import type { Workload, WorkloadContext } from './context.ts';
import type { StressFaults } from './faults.ts';
import { Apps } from './workloads/apps.ts';
import { Counters } from './workloads/counters.ts';
import { Evictions } from './workloads/evictions.ts';
import { Finalizers } from './workloads/finalizers.ts';
import { Handovers } from './workloads/handovers.ts';
import { Holders } from './workloads/holders.ts';
import { Leases } from './workloads/leases.ts';
import { jobs, Lifecycles, ordinals } from './workloads/lifecycles.ts';
import { LinearizableKeys } from './workloads/linearizable-keys.ts';
import { Masters } from './workloads/masters.ts';
import { ObjectAccess } from './workloads/objects.ts';
import { Own, type OwnWorkload } from './workloads/own.ts';
import { Owners } from './workloads/owners.ts';
import { Pages } from './workloads/pages.ts';
import { Placements } from './workloads/placements.ts';
import { Pods } from './workloads/pods.ts';
import { Quotas } from './workloads/quotas.ts';
import { Races } from './workloads/races.ts';
import { Reads } from './workloads/reads.ts';
import { RegisterAccess } from './workloads/registers.ts';
import { Replicas } from './workloads/replicas.ts';
import { Rollouts } from './workloads/rollouts.ts';
import { Service } from './workloads/service.ts';
import { Transfers } from './workloads/transfers.ts';
import { Watchers } from './workloads/watchers.ts';

interface KnownWorkload {
  readonly clients: number;
  /** Operations a second of all clients. Null if each client continues as soon as it has an answer. */
  readonly rate: number | null;
  readonly make: (context: WorkloadContext) => Workload;
}

const known = {
  counters: { clients: 8, rate: null, make: (context) => new Counters(context) },
  registers: { clients: 8, rate: null, make: (context) => new LinearizableKeys(context, new RegisterAccess(context)) },
  objects: { clients: 8, rate: null, make: (context) => new LinearizableKeys(context, new ObjectAccess(context)) },
  leases: { clients: 4, rate: null, make: (context) => new Leases(context) },
  locks: { clients: 4, rate: null, make: (context) => Holders.locks(context) },
  elections: { clients: 4, rate: null, make: (context) => Holders.elections(context) },
  owners: { clients: 4, rate: null, make: (context) => new Owners(context) },
  pods: { clients: 4, rate: null, make: (context) => new Pods(context) },
  rollouts: { clients: 2, rate: null, make: (context) => new Rollouts(context) },
  watchers: { clients: 20, rate: 50, make: (context) => new Watchers(context) },
  transfers: { clients: 4, rate: null, make: (context) => new Transfers(context) },
  replicas: { clients: 1, rate: 1, make: (context) => new Replicas(context) },
  pages: { clients: 4, rate: null, make: (context) => new Pages(context) },
  finalizers: { clients: 3, rate: null, make: (context) => new Finalizers(context) },
  quotas: { clients: 1, rate: 10, make: (context) => new Quotas(context) },
  races: { clients: 1, rate: 10, make: (context) => new Races(context) },
  jobs: { clients: 2, rate: null, make: (context) => new Lifecycles(context, jobs) },
  ordinals: { clients: 2, rate: null, make: (context) => new Lifecycles(context, ordinals) },
  placements: { clients: 2, rate: null, make: (context) => new Placements(context) },
  evictions: { clients: 1, rate: 1, make: (context) => new Evictions(context) },
  apps: { clients: 2, rate: 4, make: (context) => new Apps(context) },
  service: { clients: 1, rate: 25, make: (context) => new Service(context) },
  reads: { clients: 2, rate: 10, make: (context) => new Reads(context) },
  masters: { clients: 3, rate: 2, make: (context) => new Masters(context) },
  handovers: { clients: 1, rate: 1, make: (context) => new Handovers(context) },
} as const satisfies Readonly<Record<string, KnownWorkload>>;

export type WorkloadName = keyof typeof known;

export interface WorkloadOptions {
  readonly run: WorkloadName | OwnWorkload;
  /** The name in the verdict. Default: the name of the workload. */
  readonly name?: string;
  readonly clients?: number;
  /**
   * Operations a second of all clients together. Default: no limit, but 50 for `watchers`, 25 for `service`, 10 for
   * `quotas`, `races` and `reads`, 4 for `apps`, 2 for `masters`, and 1 for `replicas`, `evictions` and `handovers`.
   */
  readonly rate?: number;
}

export interface StressOptions {
  /** The workloads: names of built-in ones, your own functions, or either with options. */
  readonly workloads: readonly (WorkloadName | OwnWorkload | WorkloadOptions)[];
  /** How long clients start new operations, in the time of the cluster. Default: 10. */
  readonly seconds?: number;
  /** The faults during the run: a fault plan or a function. */
  readonly faults?: StressFaults;
  /**
   * With true, faults that are still there when the time is over stay until the rest of the cluster has converged, if
   * they leave a majority of the masters alone. Default: all faults end before the checks.
   */
  readonly liveness?: boolean;
  /** Claims that must hold during the whole run, by name. */
  readonly invariants?: (cluster: Cluster) => Readonly<Record<string, Invariant>>;
  /**
   * The longest time that a workload may be without a successful operation, in milliseconds. Default: no limit, but the
   * outcome is `unknown` if nothing succeeded for more than half of the time, although a majority of the masters was
   * available.
   */
  readonly outageMaxMs?: number;
  /**
   * In simulation, gives your workloads `setTimeout`, `setInterval`, `Date` and `performance.now` in the time of the
   * cluster. The timers of a paused client wait. Default: false.
   */
  readonly fakeTimers?: boolean;
  /** The seed of the workloads' random choices. Default: the seed of a simulated cluster, or a random one. */
  readonly seed?: number;
  /** Is called each half second of the cluster's time. It must not throw. */
  readonly onProgress?: (progress: StressProgress) => void;
  /** A file for all operations on keys, with one JSON object per line. `checkHistory` reads it. */
  readonly historyFile?: string;
  /** A file for an HTML page with the picture of the run and its verdict. */
  readonly reportFile?: string;
  /** Keeps all operations on keys in the verdict, not only those that are not linearizable. */
  readonly keepHistory?: boolean;
  /**
   * If a simulated run is violated, a file is written here, with which `replay` and `threemaster lab replay` repeat it.
   * Options with functions must then come from a `module`.
   */
  readonly failureFile?: string;
}

export interface StressProgress {
  /** The seconds since the clients started. */
  readonly seconds: number;
  /** The figures of each workload in the last half second. */
  readonly workloads: readonly WorkloadFigures[];
}

const workloadFields: Fields<Omit<WorkloadOptions, 'run'>> = {
  name: text(),
  clients: wholeNumber(1, 10_000),
  rate: positive,
};
const workloadName = either('the name of a workload, or a function', text(), callback);
const workloadWithOptions = exactFields({ run: workloadName }, workloadFields, 'a name, a function, or { run }');

const stressFields: Fields<StressOptions> = {
  workloads: listOf((value) => (workloadName(value) === null ? null : workloadWithOptions(value))),
  seconds: finite,
  faults: either('a fault plan or a function', object(), callback, exactly(null)),
  liveness: trueOrFalse,
  invariants: callback,
  outageMaxMs: positive,
  fakeTimers: trueOrFalse,
  seed,
  onProgress: callback,
  historyFile: file,
  reportFile: file,
  keepHistory: trueOrFalse,
  failureFile: file,
};

export const stressOptions: Check = exactFields({}, stressFields);
export const testOptions: Check = exactFields(
  {},
  { ...stressFields, module: pathOrUrl, endsEarly: trueOrFalse, ...clusterFields },
);

export interface CheckedWorkload extends KnownWorkload {
  readonly name: string;
}

/** Throws ClusterOptionsError for invalid options, and FaultPlanError for an invalid plan. */
export function checkOptions(options: StressOptions): readonly CheckedWorkload[] {
  checkArguments({ options: [options, testOptions] });
  const { workloads, faults } = options;
  if (!Array.isArray(workloads) || workloads.length === 0)
    throw new ClusterOptionsError(
      `workloads must name at least one of ${Object.keys(known).join(', ')}, or be functions`,
    );
  if (typeof faults === 'object' && faults !== null) parseFaultPlan(faults);
  const names = new Map<string, number>();
  return workloads.map((workload) => {
    const checked = checkWorkload(typeof workload === 'object' ? workload : { run: workload });
    const before = names.get(checked.name) ?? 0;
    names.set(checked.name, before + 1);
    return before === 0 ? checked : { ...checked, name: `${checked.name}-${before + 1}` };
  });
}

function checkWorkload({ run, name, clients, rate }: WorkloadOptions): CheckedWorkload {
  const found = typeof run === 'function' ? ownWorkload(run) : Object.hasOwn(known, run) ? known[run] : undefined;
  if (found === undefined)
    throw new ClusterOptionsError(
      `there is no workload ${JSON.stringify(run)}; there are ${Object.keys(known).join(', ')}`,
    );
  return {
    ...found,
    name: name ?? (typeof run === 'function' ? run.name || 'own' : run),
    clients: clients ?? found.clients,
    rate: rate ?? found.rate,
  };
}

function ownWorkload(run: OwnWorkload): KnownWorkload {
  return { clients: 1, rate: null, make: (context) => new Own(context, run) };
}
