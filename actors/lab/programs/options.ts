/** The options of the test of a program. */
import {
  accepting,
  anything,
  type Check,
  exactFields,
  listOf,
  numberFrom,
  text,
} from '../../../src/base/argument-checks.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import type { Manifest } from '../../cluster/options/manifest.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import type { CrashOptions } from '../crashes/options.ts';
import { explorationFields, type Fields, file, positive } from '../lab-calls.ts';
import type { TestModule } from '../test-module.ts';
import type { ScenarioStep } from './scenario.ts';

export interface ProgramCrashOptions
  extends Pick<CrashOptions, 'only' | 'faultsPerRun' | 'settleMs' | 'failureFile' | 'onProgress'> {
  /** A program and its arguments. It finds its cluster through the variable KUBECONFIG. */
  readonly program: readonly string[];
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
  /** The largest number of tested faults and pairs. Default: 100. */
  readonly runsMax?: number;
  /** No further run begins after this time. Default: 10. */
  readonly minutes?: number;
  /** Another name for `minutes`. */
  readonly minutesMax?: number;
  /** The cluster is at rest when nobody has changed anything for this time. Default: 700. */
  readonly quietMs?: number;
  /** Ends the test. The report has the faults that were tested until then. */
  readonly signal?: AbortSignal;
}

/** The module exports further options by default. Those beside it take precedence. */
export type ProgramModuleOptions = TestModule & Pick<ProgramCrashOptions, 'program'> & Partial<ProgramCrashOptions>;

export const programOptions: Check = exactFields(
  { program: listOf(text(), 'a list with a program and its arguments'), scenario: listOf(anything, 'a list of steps') },
  {
    ...explorationFields,
    prepare: accepting(
      'a function or a list of manifests',
      (value) => typeof value === 'function' || Array.isArray(value),
    ),
    failureFile: file,
    replicas: explorationFields.faultsPerRun,
    runsMax: numberFrom(0),
    minutes: positive,
    minutesMax: positive,
    quietMs: positive,
    signal,
  } satisfies Fields<Omit<ProgramCrashOptions, 'program' | 'scenario'>>,
);
