/** The options of `exploreCrashes` for a controller in simulation, and their checks. */

import {
  accepting,
  anything,
  callback,
  either,
  exactFields,
  fields,
  listOf,
  numberFrom,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../base/argument-checks.ts';
import type { BugName } from '../../base/bugs.ts';
import type { ControllerDefinition } from '../../cluster/actor-api/controllers/controller-types.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import { bugs, checkArguments, clusterOf, type Fields, file } from '../common/argument-checks.ts';
import { type TestModule, withModule } from '../user-code/test-module.ts';
import type { Controller } from './simulated/controller-run.ts';

export interface CrashOptions {
  /** The cluster of each run. Default for `simulated`: seed 1. */
  readonly cluster?: ClusterOptions;
  /** Known bugs to plant in the cluster, to see whether the controller survives them. `score` describes them. */
  readonly bugs?: readonly BugName[];
  /** Creates what the controller needs before it starts, such as custom resource definitions. */
  readonly setup?: (cluster: Cluster) => unknown;
  /** The result of `defineController`, or a function that starts a controller of any other design. */
  readonly controller: ControllerDefinition<never> | Controller;
  /**
   * The number of actors that run a controller from `defineController`, which are named `NAME-0` and so on. Default: 3,
   * or 1 without leader election.
   */
  readonly replicas?: number;
  /** The `args` of these actors. */
  readonly args?: unknown;
  /** Makes changes to the cluster while the controller runs. */
  readonly scenario: (cluster: Cluster) => unknown;
  /** Throws if the final state of the cluster is wrong. */
  readonly check: (cluster: Cluster) => unknown;
  /** With false, the controller has the real timers, clocks and random numbers. Default: true. */
  readonly fakeTimers?: boolean;
  /** Injects only these faults, written as in the report, such as `crash after request 3`. */
  readonly only?: string;
  /** With 2, also tries pairs of faults if every single fault is survived. Default: 1. */
  readonly faultsPerRun?: 1 | 2;
  /** The maximum number of pairs. If there are more, the seed selects a sample. Default: 500. */
  readonly pairsMax?: number;
  /**
   * How long convergence may take, in cluster time: after the scenario for a controller, and after each step for an
   * operator process. Default: 10,000.
   */
  readonly settleMs?: number;
  /** The names of the differences from a real cluster that the test accepts, such as `a real file`. */
  readonly accept?: readonly string[];
  /**
   * Where to save the first failure for `threemaster lab replay`. Options with functions must then come from a
   * `module`.
   */
  readonly failureFile?: string;
  /** Called before each fault is tried. It must not throw. */
  readonly onProgress?: (progress: CrashProgress) => void;
}

export interface CrashProgress {
  /** The number of faults tried so far, out of `points`. Pairs are counted separately. */
  readonly done: number;
  readonly points: number;
}

/** Takes the options from the default export of a module. Options that you pass directly override them. */
export type CrashModuleOptions = TestModule & Partial<CrashOptions>;

export const oneOrTwo = accepting('1 or 2', (value) => value === 1 || value === 2);

/** An operator in another process has these too. */
export const sharedFields = {
  cluster: clusterOf,
  only: text('faults as a report prints them'),
  faultsPerRun: oneOrTwo,
  settleMs: numberFrom(0),
  failureFile: file,
  onProgress: callback,
};

const controller = either(
  'a function or the result of defineController',
  callback,
  fields({ module: text(), start: callback, name: text(), leaderElection: trueOrFalse }),
);

const controllerChecks = exactFields({ controller, scenario: callback, check: callback }, {
  ...sharedFields,
  accept: listOf(text()),
  setup: callback,
  replicas: wholeNumber(1, 9),
  args: anything,
  bugs,
  fakeTimers: trueOrFalse,
  pairsMax: wholeNumber(1, 1_000_000),
} satisfies Fields<Omit<CrashOptions, 'controller' | 'scenario' | 'check'>>);

const controllerForm = { checks: controllerChecks, needed: ['controller'], example: '{ controller, scenario, check }' };

/** Adds the options of the module, if there is one, and checks all. Rejects with ClusterOptionsError. */
export async function completeOptions<Options extends object = CrashOptions>(
  module: TestModule['module'] | null | undefined,
  given: object,
  form: typeof controllerForm = controllerForm,
): Promise<Options> {
  const options = await withModule<Options>(module, given, form);
  checkArguments({ options: [options, form.checks] });
  return options;
}
