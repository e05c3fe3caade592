/** The options of `exploreCrashes` for an operator in another process, and their checks. */

import {
  accepting,
  anything,
  callback,
  either,
  exactFields,
  listOf,
  numberFrom,
  recordOf,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../base/argument-checks.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import type { Manifest } from '../../cluster/options/manifest.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import { type Fields, file, positive } from '../../lab/common/argument-checks.ts';
import { type CrashOptions, completeOptions, oneOrTwo, sharedFields } from '../../lab/controllers/options.ts';
import { type TestModule } from '../../lab/user-code/test-module.ts';
import { parseShard } from './core/shard.ts';

/** A shell command line, or an executable and its arguments. It finds the cluster through KUBECONFIG. */
export type ScenarioCommand = string | readonly string[];
export type ScenarioFunction = (context: { readonly api: ApiClient }) => unknown;

/**
 * A manifest, a folder of manifests, a function, or a command that must exit with 0. Each must do the same in every
 * run. `until` is not a step of its own: it extends the previous step until the command succeeds or the function
 * returns true.
 */
export type ScenarioStep =
  | Manifest
  | ScenarioFunction
  | { readonly command: ScenarioCommand }
  | { readonly until: ScenarioCommand | ScenarioFunction };

export interface ProgramCrashOptions
  extends Pick<CrashOptions, 'only' | 'faultsPerRun' | 'settleMs' | 'failureFile' | 'onProgress'> {
  /**
   * The operator's executable and arguments. It finds its cluster through KUBECONFIG. Arguments can contain
   * `{kubeconfig}`, `{port}`, `{port:NAME}`, `{root}` and `{args}`.
   */
  readonly program: readonly string[];
  /** The manifests that install the operator. `program` runs in place of its container. */
  readonly manifests?: readonly Manifest[];
  /** The operator's workload in `manifests`, as `NAME` or `NAME/CONTAINER`, if there are several. */
  readonly deployment?: string;
  /**
   * Programs for other workloads of `manifests`, such as a webhook server, by `NAME` or `NAME/CONTAINER`. They get the
   * same placeholders as `program`, but no faults.
   */
  readonly programs?: Readonly<Record<string, ScenarioCommand>>;
  /**
   * Sandboxes the operator with the files and ports of a pod, and no network except the cluster's API. Default: true if
   * `manifests` contain a workload and the machine has Linux namespaces.
   */
  readonly isolate?: boolean;
  /** The namespace for objects of `scenario` and `prepare` that have none. Default: `default`. */
  readonly namespace?: string;
  /** Objects and fields that are not compared, such as `secret/cache`, `status.attempts` or `pod/web-*:restarts`. */
  readonly ignore?: readonly string[];
  /** The number of concurrent runs. Default: up to 8 for each CPU, or 1 if the test has functions. */
  readonly jobs?: number;
  /** Where to write the report as JUnit XML. */
  readonly junitFile?: string;
  /**
   * A checkpoint file to which each result is appended immediately. It is removed once the search has decided
   * everything.
   */
  readonly searchFile?: string;
  /** Resumes the search from `searchFile`. Results of code that has changed since are run again. Default: false. */
  readonly resume?: boolean;
  /** Tries only a part of the faults, such as `'1/4'` for the first of four. All parts together cover every fault. */
  readonly shard?: string;
  /**
   * The changes to make while the operator runs. Each step starts once the cluster has settled after the previous one.
   */
  readonly scenario: readonly ScenarioStep[];
  /**
   * With 2, two replicas of the operator elect a leader with a Lease, and the faults are failovers. `{replica}` in an
   * argument becomes 1 or 2. Default: 1.
   */
  readonly replicas?: 1 | 2;
  /** The cluster of each run. It cannot be simulated. */
  readonly cluster?: ClusterOptions;
  /** Creates what the operator needs before it starts, such as CRDs: a function, or manifests. */
  readonly prepare?: ((cluster: Cluster) => unknown) | readonly Manifest[];
  /** Throws if the final state of the cluster is wrong. By default, the state must match that of a fault-free run. */
  readonly check?: (cluster: Cluster) => unknown;
  /** The maximum number of faults and pairs to try. Default: all. */
  readonly runsMax?: number;
  /** Stops the test after this time, like `signal`. The runs without faults count, too. Default: 60. */
  readonly minutes?: number;
  /** A step ends only after this long without changes. Default: 700. */
  readonly quietMs?: number;
  /** Stops the test. The report contains the faults that were tried until then. */
  readonly signal?: AbortSignal;
}

/** Takes further options from the default export of a module. Options that you pass directly override them. */
export type ProgramModuleOptions = TestModule & Pick<ProgramCrashOptions, 'program'> & Partial<ProgramCrashOptions>;

const operatorChecks = exactFields(
  { program: listOf(text(), 'a list with a program and its arguments'), scenario: listOf(anything, 'a list of steps') },
  {
    ...sharedFields,
    prepare: either('a function or a list of manifests', callback, listOf(anything)),
    check: callback,
    manifests: listOf(anything, 'a list of manifests'),
    deployment: text('the name of a workload'),
    programs: recordOf(
      accepting('a shell command line or a list of arguments', (value) => {
        const words: readonly unknown[] = [value].flat();
        return Boolean(words[0]) && words.every((word) => typeof word === 'string');
      }),
    ),
    shard: accepting("a part such as '1/4'", (value) => typeof value === 'string' && parseShard(value) !== null),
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
    quietMs: positive,
    signal,
  } satisfies Fields<Omit<ProgramCrashOptions, 'program' | 'scenario'>>,
);

const form = { checks: operatorChecks, needed: ['scenario', 'prepare', 'check'], example: '{ scenario, check }' };

/** Adds the options of the module, if there is one, and checks all. Rejects with ClusterOptionsError. */
export function completeProgramOptions(
  module: TestModule['module'] | null | undefined,
  given: object,
): Promise<ProgramCrashOptions> {
  return completeOptions<ProgramCrashOptions>(module, given, form);
}
