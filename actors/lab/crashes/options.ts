/** The options of `exploreCrashes` for a controller in simulation. */

import {
  anything,
  type Check,
  callback,
  exactFields,
  fields,
  pathOrUrl,
  trueOrFalse,
  wholeNumber,
} from '../../../src/base/argument-checks.ts';
import type { BugName } from '../../../src/base/bugs.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import { bugs, checkArguments, explorationFields, type Fields, file } from '../lab-calls.ts';
import { type ModuleForm, type TestModule, withModule } from '../test-module.ts';
import type { Controller } from './controller-run.ts';

export interface CrashOptions {
  /** The cluster of each run. Default for `simulated`: seed 1. */
  readonly cluster?: ClusterOptions;
  /** Known bugs that the cluster has. Would the controller survive them? `score` describes them. */
  readonly bugs?: readonly BugName[];
  /** Creates what the controller needs before it starts, such as custom resource definitions. */
  readonly prepare?: (cluster: Cluster) => unknown;
  readonly controller: Controller;
  /** The changes in the cluster while the controller runs. */
  readonly scenario: (cluster: Cluster) => unknown;
  /** Throws if the final state of the cluster is wrong. */
  readonly check: (cluster: Cluster) => unknown;
  /**
   * Gives the controller `setTimeout`, `setInterval`, `Date` and `performance.now` in the time of the cluster. A crash
   * ends its timers. Default: false.
   */
  readonly fakeTimers?: boolean;
  /** Runs only these faults, in the form of the report, such as `crash after request 3`. */
  readonly only?: string;
  /** With 2, pairs of faults follow if every single fault is survived. Default: 1. */
  readonly faultsPerRun?: 1 | 2;
  /** The largest number of pairs. If there are more, the seed chooses. Default: 500. */
  readonly pairsMax?: number;
  /**
   * How long it may take to reach the right state, in the time of the cluster: a controller after the scenario, and a
   * program after each step. Default: 10,000.
   */
  readonly settleMs?: number;
  /** Gets the first failure, for `threemaster lab replay`. Options with functions must then come from a `module`. */
  readonly failureFile?: string;
  /** Is called before each tested fault. It must not throw. */
  readonly onProgress?: (progress: CrashProgress) => void;
}

export interface CrashProgress {
  /** The number of tested faults, and of all faults. Pairs are counted separately. */
  readonly done: number;
  readonly points: number;
}

/** The options that a module exports by default. Other options replace them. */
export type CrashModuleOptions = TestModule & Partial<CrashOptions>;

const crashModule: ModuleForm = { needed: ['controller'], example: '{ controller, scenario, check }' };

const crashFields: Fields<CrashOptions & TestModule> = {
  controller: anything,
  scenario: callback,
  ...explorationFields,
  module: pathOrUrl,
  bugs,
  fakeTimers: trueOrFalse,
  pairsMax: wholeNumber(1, 1_000_000),
  failureFile: file,
};

/** Before the options of a module are added, none is required. */
export const givenCrashOptions: Check = exactFields({}, crashFields);
/** Adds the options of the module, if there is one. Rejects with ClusterOptionsError. */
export async function completeOptions(module: TestModule['module'] | null, given: object): Promise<CrashOptions> {
  const options = await withModule<CrashOptions>(module, given, crashModule);
  checkArguments({ options: [options, givenCrashOptions] });
  checkArguments({ options: [options, fields({ controller: callback, scenario: callback, check: callback })] });
  return options;
}
