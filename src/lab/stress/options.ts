/** The options of `stress`, and the checks of them. */

import type { Check } from '../../base/argument-checks.ts';
import {
  callback,
  either,
  exactFields,
  exactly,
  listOf,
  numberFrom,
  object,
  oneOf,
  pathOrUrl,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../base/argument-checks.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { faultNames } from '../../cluster/faults/core/kinds.ts';
import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../cluster/options/options.ts';
import type { Invariant } from '../checks/core/invariants/operators.ts';
import { type SequentialModel, sequentialModel } from '../checks/core/linearizability/sequential-model.ts';
import type { Fields } from '../common/argument-checks.ts';
import { checkArguments, clusterFields, file, finite, positive, seed } from '../common/argument-checks.ts';
import { layerNames } from '../engine/core/trial.ts';
import type { KnownWorkload, WorkloadName } from './catalog.ts';
import { catalog } from './catalog.ts';
import type { WorkloadFigures } from './core/verdict.ts';
import type { StressFaults } from './faults.ts';
import type { PodCrash } from './pod-crashes.ts';
import { Own, type OwnWorkload } from './workloads/own.ts';

export interface WorkloadOptions {
  readonly run: WorkloadName | OwnWorkload;
  /** The name in the verdict. Default: the name of the workload. */
  readonly name?: string;
  readonly clients?: number;
  /**
   * Operations per second across all clients. Default: no limit, but 50 for `watchers`, 25 for `service`, 10 for
   * `quotas`, `races`, `reads`, `ranges` and `conformance`, 4 for `apps`, 2 for `masters`, and 1 for `replicas`,
   * `evictions` and `handovers`.
   */
  readonly rate?: number;
  /**
   * Says what an error of your function means. `refused` (no effect) and `indeterminate` need a fault, a
   * `conflict` has no effect and needs no fault, and undefined leaves the error to the built-in rules.
   */
  readonly classify?: (error: Error) => 'refused' | 'indeterminate' | 'conflict' | 'violation' | undefined;
  /** The object whose calls your function passes to `record`, such as a queue. Default: a register for each key. */
  readonly model?: SequentialModel;
}

export interface StressOptions {
  /** The workloads: names of built-in ones, your own functions, or either with options. */
  readonly workloads: readonly (WorkloadName | OwnWorkload | WorkloadOptions)[];
  /** Runs before the clients and the faults begin, for example to spawn actors. */
  readonly setup?: (cluster: Cluster) => unknown;
  /** Closes what the test has opened. It runs last, even after a violation or a failed `setup`, and has 10 s. */
  readonly teardown?: (cluster: Cluster) => unknown;
  /**
   * Throws or returns false if the final state is wrong. It runs after all clients and faults have ended, and again
   * after the calm period. It can be called several times, so it must not change the data that it compares.
   */
  readonly check?: (cluster: Cluster) => unknown;
  /**
   * Says what the crash of a container means. Return `expected` for one that fails on purpose, `violation` to forbid a
   * crash even during a fault, and undefined for the built-in rule.
   */
  readonly classifyCrash?: (crash: PodCrash) => 'expected' | 'violation' | undefined;
  /**
   * How long your system may take to converge after the faults. `check` may fail for this time, and must then keep
   * passing. Without this option, a check that fails and later passes makes the outcome `unknown`.
   */
  readonly settleMs?: number;
  /**
   * The names of the failures and differences that need no explanation in this test, such as
   * `GET /stock ended with HTTP status 503`. A verdict prints the name of each one that keeps it from being `ok`.
   */
  readonly accept?: readonly string[];
  /** How long clients start new operations, in cluster time. They go on during a rollout or a drain. Default: 10. */
  readonly seconds?: number;
  /** The faults during the run: a fault plan or a function. */
  readonly faults?: StressFaults;
  /**
   * With true, faults that are still active when the time is up stay in place until the rest of the cluster has
   * converged, provided that a majority of the masters is unaffected. By default, all faults end before the checks.
   */
  readonly liveness?: boolean;
  /** Invariants that must hold during the whole run, by name. */
  readonly invariants?: (cluster: Cluster) => Readonly<Record<string, Invariant>>;
  /**
   * The maximum downtime: how long a workload may go without a successful operation, in milliseconds. Default: no
   * limit, but the outcome is `unknown` if nothing succeeded for more than half of the time, although a majority of the
   * masters was available.
   */
  readonly outageMaxMs?: number;
  /**
   * With true, no operation of your own workloads may fail during a `rollout` or a `drain`, and neither may an HTTP
   * request that no retry makes up for. Once another kind of fault has begun, failures are counted as usual. Without a
   * rollout or a drain, the outcome is `unknown`.
   */
  readonly zeroDowntime?: boolean;
  /**
   * With false, the workloads of a simulated test have the real timers, clocks and random numbers, so its runs may not
   * repeat. Default: true.
   */
  readonly fakeTimers?: boolean;
  /** The seed of the workloads' random choices. Default: the seed of a simulated cluster, or a random one. */
  readonly seed?: number;
  /** Called every half second of cluster time. It must not throw. */
  readonly onProgress?: (progress: StressProgress) => void;
  /** A file for all operations on keys, with one JSON object per line. `checkHistory` reads it. */
  readonly historyFile?: string;
  /** Where to write an HTML page with a timeline of the run and its verdict. */
  readonly reportFile?: string;
  /** Keeps all operations on keys in the verdict, not only those that are not linearizable. */
  readonly keepHistory?: boolean;
  /**
   * Where to save a simulated run with a violation, for `replay` and `threemaster lab replay`. Options with functions
   * must then come from a `module`.
   */
  readonly failureFile?: string;
}

/** The options of a test that name parts of its manifests. A test on a running cluster has none. */
export type TestNames = Pick<ClusterOptions, 'images' | 'notSimulated'>;

export interface StressProgress {
  /** The seconds since the clients started. */
  readonly seconds: number;
  /** The metrics of each workload in the last half second. */
  readonly workloads: readonly WorkloadFigures[];
}

const workloadFields: Fields<Omit<WorkloadOptions, 'run'>> = {
  name: text(),
  clients: wholeNumber(1, 10_000),
  rate: positive,
  classify: callback,
  model: sequentialModel,
};
const workloadName = either('the name of a workload, or a function', text(), callback);
const workloadWithOptions = exactFields({ run: workloadName }, workloadFields, 'a name, a function, or { run }');

const stressFields: Fields<StressOptions> = {
  workloads: listOf((value) => (workloadName(value) === null ? null : workloadWithOptions(value))),
  seconds: finite,
  setup: callback,
  teardown: callback,
  check: callback,
  classifyCrash: callback,
  settleMs: numberFrom(0),
  accept: listOf(text('a name that a verdict has printed')),
  faults: either('a fault plan or a function', object(), callback, exactly(null)),
  liveness: trueOrFalse,
  invariants: callback,
  outageMaxMs: positive,
  zeroDowntime: trueOrFalse,
  fakeTimers: trueOrFalse,
  seed,
  onProgress: callback,
  historyFile: file,
  reportFile: file,
  keepHistory: trueOrFalse,
  failureFile: file,
};

export const faultKindList: Check = listOf(oneOf(...faultNames, 'powerFailure'));
export const stressOptions: Check = exactFields({}, stressFields);
export const testOptions: Check = exactFields(
  {},
  {
    ...stressFields,
    module: pathOrUrl,
    endsEarly: trueOrFalse,
    layers: oneOf(...layerNames),
    wholeCluster: trueOrFalse,
    excludeFaults: faultKindList,
    ...clusterFields,
  },
);

const workloadNames = Object.keys(catalog).join(', ');

export interface CheckedWorkload extends KnownWorkload {
  readonly name: string;
}

/** Throws ClusterOptionsError for invalid options, and FaultPlanError for an invalid plan. */
export function checkOptions(options: StressOptions): readonly CheckedWorkload[] {
  checkArguments({ options: [options, testOptions] });
  const { workloads, faults, zeroDowntime } = options;
  if (!Array.isArray(workloads) || (workloads.length === 0 && options.setup === undefined))
    throw new ClusterOptionsError(`workloads must name at least one of ${workloadNames}, or be functions`);
  if (typeof faults === 'object' && faults !== null) parseFaultPlan(faults);
  if (zeroDowntime === true && !workloads.some((each) => typeof (each?.run ?? each) === 'function'))
    throw new ClusterOptionsError('zeroDowntime judges your own workloads: add a function that calls your service');
  const names = new Map<string, number>();
  return workloads.map((workload) => {
    const checked = checkWorkload(typeof workload === 'object' ? workload : { run: workload });
    const before = names.get(checked.name) ?? 0;
    names.set(checked.name, before + 1);
    return before === 0 ? checked : { ...checked, name: `${checked.name}-${before + 1}` };
  });
}

function checkWorkload({ run, name, clients, rate, classify, model }: WorkloadOptions): CheckedWorkload {
  if (typeof run === 'function')
    return {
      make: (context) => new Own(context, run, classify, model),
      name: name ?? (run.name || 'own'),
      clients: clients ?? 1,
      rate: rate ?? null,
    };
  if (!Object.hasOwn(catalog, run))
    throw new ClusterOptionsError(
      `unknown workload ${JSON.stringify(run)}; the built-in workloads are ${workloadNames}`,
    );
  if (classify !== undefined)
    throw new ClusterOptionsError(`classify is only for your own functions: remove it from the workload ${run}`);
  if (model !== undefined)
    throw new ClusterOptionsError(`model is only for your own functions: remove it from the workload ${run}`);
  const known = catalog[run];
  return { make: known.make, name: name ?? run, clients: clients ?? known.clients, rate: rate ?? known.rate };
}
