/** The options of `exploreCrashes` for a controller in simulation and for a program, and their checks. */

import {
  accepting,
  anything,
  callback,
  either,
  exactFields,
  listOf,
  numberFrom,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../base/argument-checks.ts';
import type { BugName } from '../../base/bugs.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import type { Manifest } from '../../cluster/options/manifest.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import { bugs, checkArguments, clusterOf, type Fields, file, positive } from '../common/argument-checks.ts';
import { type TestModule, withModule } from '../user-code/test-module.ts';
import type { Controller } from './simulated/controller-run.ts';

export interface CrashOptions {
  /** The cluster of each run. Default for `simulated`: seed 1. */
  readonly cluster?: ClusterOptions;
  /** Known bugs that the cluster has. Would the controller survive them? `score` describes them. */
  readonly bugs?: readonly BugName[];
  /** Creates what the controller needs before it starts, such as custom resource definitions. */
  readonly setup?: (cluster: Cluster) => unknown;
  /** @deprecated Use `setup`. */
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

/** A line for the shell, or a program and its arguments. It finds the cluster through the variable KUBECONFIG. */
export type ScenarioCommand = string | readonly string[];
export type ScenarioFunction = (context: { readonly api: ApiClient }) => unknown;

/**
 * A manifest, a folder of manifests, a function, or a command that must end with exit code 0. Each must do the same in
 * each run. `until` is no step: the step before lasts until the command succeeds or the function returns true.
 */
export type ScenarioStep =
  | Manifest
  | ScenarioFunction
  | { readonly command: ScenarioCommand }
  | { readonly until: ScenarioCommand | ScenarioFunction };

export interface ProgramCrashOptions
  extends Pick<CrashOptions, 'only' | 'faultsPerRun' | 'settleMs' | 'failureFile' | 'onProgress'> {
  /**
   * A program and its arguments. It finds its cluster through the variable KUBECONFIG. Arguments can contain
   * `{kubeconfig}`, `{port}`, `{port:NAME}`, `{root}` and `{args}`.
   */
  readonly program: readonly string[];
  /** The manifests that install the operator. The program takes the place of its container. */
  readonly manifests?: readonly Manifest[];
  /** The operator's workload in `manifests`, as `NAME` or `NAME/CONTAINER`, if there are several. */
  readonly deployment?: string;
  /**
   * Gives the program the files and the ports of a pod, and no network but the cluster's API. Default: true if
   * `manifests` have a workload, and the machine has Linux namespaces.
   */
  readonly isolate?: boolean;
  /** For the objects of `scenario` and `prepare` that name none. Default: `default`. */
  readonly namespace?: string;
  /** Objects and fields that are not compared, such as `secret/cache`, `status.attempts` or `pod/web-*:restarts`. */
  readonly ignore?: readonly string[];
  /** The number of runs at the same time. Default: up to 8 for each CPU, or 1 if the test has functions. */
  readonly jobs?: number;
  /** Gets the report as JUnit XML. */
  readonly junitFile?: string;
  /** Gets each result at once. It is removed when the search has decided everything. */
  readonly searchFile?: string;
  /** Continues the search of `searchFile`. Default: false. */
  readonly resume?: boolean;
  /**
   * The changes in the cluster while the program runs. Each one is made when the cluster has come to rest after the one
   * before.
   */
  readonly scenario: readonly ScenarioStep[];
  /**
   * With 2, the program runs twice and elects its leader with a Lease, and the faults are failovers. `{replica}` in an
   * argument becomes 1 or 2. Default: 1.
   */
  readonly replicas?: 1 | 2;
  /** The cluster of each run. It cannot be simulated. */
  readonly cluster?: ClusterOptions;
  /** Creates what the program needs before it starts, such as CRDs: a function, or manifests. */
  readonly prepare?: ((cluster: Cluster) => unknown) | readonly Manifest[];
  /** Throws if the final state of the cluster is wrong. Default: it must be as without faults. */
  readonly check?: (cluster: Cluster) => unknown;
  /** The largest number of tested faults and pairs. Default: all. */
  readonly runsMax?: number;
  /** No further run begins after this time. Default: 60. */
  readonly minutes?: number;
  /** Another name for `minutes`. */
  readonly minutesMax?: number;
  /** A step does not end before nothing has changed for this time. Default: 700. */
  readonly quietMs?: number;
  /** Ends the test. The report has the faults that were tested until then. */
  readonly signal?: AbortSignal;
}

/** The module exports further options by default. Those beside it take precedence. */
export type ProgramModuleOptions = TestModule & Pick<ProgramCrashOptions, 'program'> & Partial<ProgramCrashOptions>;

const oneOrTwo = accepting('1 or 2', (value) => value === 1 || value === 2);

const sharedFields = {
  cluster: clusterOf,
  only: text('faults as a report prints them'),
  faultsPerRun: oneOrTwo,
  settleMs: numberFrom(0),
  failureFile: file,
  onProgress: callback,
};

const controllerChecks = exactFields({ controller: callback, scenario: callback, check: callback }, {
  ...sharedFields,
  setup: callback,
  prepare: callback,
  bugs,
  fakeTimers: trueOrFalse,
  pairsMax: wholeNumber(1, 1_000_000),
} satisfies Fields<Omit<CrashOptions, 'controller' | 'scenario' | 'check'>>);

const operatorChecks = exactFields(
  { program: listOf(text(), 'a list with a program and its arguments'), scenario: listOf(anything, 'a list of steps') },
  {
    ...sharedFields,
    prepare: either('a function or a list of manifests', callback, listOf(anything)),
    check: callback,
    manifests: listOf(anything, 'a list of manifests'),
    deployment: text('the name of a workload'),
    isolate: trueOrFalse,
    namespace: text('the name of a namespace'),
    ignore: listOf(accepting('an object or a field', (value) => typeof value === 'string' && value !== '')),
    jobs: wholeNumber(1, 256),
    junitFile: file,
    searchFile: file,
    resume: trueOrFalse,
    replicas: oneOrTwo,
    runsMax: numberFrom(0),
    minutes: positive,
    minutesMax: positive,
    quietMs: positive,
    signal,
  } satisfies Fields<Omit<ProgramCrashOptions, 'program' | 'scenario'>>,
);

const forms = {
  controller: { checks: controllerChecks, needed: ['controller'], example: '{ controller, scenario, check }' },
  program: { checks: operatorChecks, needed: ['scenario', 'prepare', 'check'], example: '{ scenario, check }' },
};

/** Adds the options of the module, if there is one, and checks all. Rejects with ClusterOptionsError. */
export async function completeOptions<Options extends CrashOptions | ProgramCrashOptions>(
  subject: keyof typeof forms,
  module: TestModule['module'] | null | undefined,
  given: object,
): Promise<Options> {
  const options = await withModule<Options>(module, given, forms[subject]);
  checkArguments({ options: [options, forms[subject].checks] });
  return options;
}
