/**
 * Checks whether a program in any language survives crashes, lost answers, dropped watch events, stale API servers and
 * failovers. Runs the program through a scenario without faults, to learn what it asks for and how it ends. Then repeats
 * the scenario with faults, each time in a new cluster.
 */
import { chooseFaults, choosePairs, chooseStaleServers } from '../../../src/tools/lab/programs/choose-faults.ts';
import {
  faultText,
  obstacleTo,
  type ProgramFault,
  parseFaults,
} from '../../../src/tools/lab/programs/program-fault.ts';
import { type ProgramReport, programReport } from '../../../src/tools/lab/programs/program-report.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../cluster/options/options.ts';
import { checkArguments, programOptions } from '../lab-calls.ts';
import { clusterFor, ProgramRunner, type RecordedResult } from './program-runner.ts';
import type { ScenarioStep } from './scenario.ts';

export interface ProgramCrashOptions {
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
  /** Creates what the program needs before it starts, such as custom resource definitions. */
  readonly prepare?: (cluster: Cluster) => unknown;
  /** Throws if the final state of the cluster is wrong. Default: it must be as without faults. */
  readonly check?: (cluster: Cluster) => unknown;
  /** Runs only these faults, in the form of the report. */
  readonly only?: string;
  /** With 2, a program that has survived every single fault is also tested with pairs of faults. Default: 1. */
  readonly faultsPerRun?: 1 | 2;
  /** The largest number of tested faults and pairs. Default: 100. */
  readonly runsMax?: number;
  /** No further run begins after this time. Default: 10. */
  readonly minutesMax?: number;
  /** The cluster is at rest when nobody has changed anything for this time. Default: 700. */
  readonly quietMs?: number;
  /** How long the program may take to reach the right state after a step. Default: 10,000. */
  readonly settleMs?: number;
  /** No further run begins when it is aborted. */
  readonly signal?: AbortSignal;
  /** Is called before each tested fault. It must not throw. */
  readonly onProgress?: (progress: { readonly done: number; readonly points: number }) => void;
}

/**
 * Resolves with the report. Rejects with ClusterOptionsError if the program cannot be run or fails without faults, and
 * with RangeError for an invalid `only`. `advice` returns the call or the command that repeats some faults.
 */
export async function exploreProgram(
  options: ProgramCrashOptions,
  advice = (faults: string): string => `exploreCrashes({ ..., only: '${faults}' })`,
): Promise<ProgramReport> {
  checkArguments({ options: [options, programOptions] });
  const { only, signal, replicas = 1, runsMax = 100, minutesMax = 10, faultsPerRun = 1 } = options;
  const endMs = performance.now() + minutesMax * 60_000;
  const obstacle = (fault: ProgramFault): string | null =>
    obstacleTo(fault, replicas, clusterFor(options).masters, process.platform);
  const chosen = only === undefined ? null : parseFaults(only);
  for (const fault of chosen ?? [])
    if (obstacle(fault) !== null) throw new ClusterOptionsError(`'${faultText(fault)}' ${obstacle(fault)}`);
  await using runner = await ProgramRunner.prepare(options);
  const baseline = await runner.learn();
  if (baseline.record.writes.length === 0 && options.check === undefined) return programReport(baseline, [], 0, advice);
  const results: RecordedResult[] = [];
  let omitted = 0;
  const testAll = async (planned: readonly (readonly ProgramFault[])[]): Promise<void> => {
    const all = planned.filter((faults) => faults.every((fault) => obstacle(fault) === null));
    const former = results.length;
    const within = all.slice(0, Math.max(0, runsMax - former));
    for (const [done, faults] of within.entries()) {
      if (signal?.aborted === true || (performance.now() >= endMs && chosen === null)) break;
      options.onProgress?.({ done, points: within.length });
      results.push(await runner.test(faults));
    }
    omitted += all.length - (results.length - former);
  };
  await testAll(chosen === null ? chooseFaults(baseline.record).map((fault) => [fault]) : [chosen]);
  if (faultsPerRun === 2 && chosen === null && results.every(({ failed }) => failed === 0)) {
    const records = results.flatMap(({ faults, isTriggered, record }) =>
      isTriggered ? parseFaults(faults).map((fault) => ({ fault, record })) : [],
    );
    await testAll([...chooseStaleServers(baseline.record).map((fault) => [fault]), ...choosePairs(records)]);
  }
  return programReport(baseline, results, omitted, advice);
}
