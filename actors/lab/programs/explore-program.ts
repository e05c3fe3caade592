/**
 * Checks whether a program in any language survives crashes, lost answers, missed events and old API servers. Runs the
 * program through a scenario without faults, twice, to learn what it asks for and how it ends. Then repeats the
 * scenario with faults, each time in a new cluster.
 */

import {
  chooseFaults,
  chooseOldServers,
  choosePairs,
  type RunRecord,
} from '../../../src/tools/lab/programs/choose-faults.ts';
import {
  type Difference,
  differencesOf,
  endStateOf,
  type Noise,
  noiseOf,
} from '../../../src/tools/lab/programs/end-state.ts';
import type { ObjectChange } from '../../../src/tools/lab/programs/object-history.ts';
import { type ProgramFault, parseFaults } from '../../../src/tools/lab/programs/program-fault.ts';
import {
  type ProgramFailure,
  type ProgramReport,
  programReport,
  type TestedFaults,
} from '../../../src/tools/lab/programs/program-report.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../cluster/options/options.ts';
import { checkArguments, programOptions } from '../lab-calls.ts';
import { ClusterSupply } from './cluster-supply.ts';
import { ProgramRun, type RunOptions } from './program-run.ts';
import { readStep, type ScenarioStep } from './scenario.ts';

export interface ProgramCrashOptions {
  /** A program and its arguments. It finds its cluster through the variable KUBECONFIG. */
  readonly program: readonly string[];
  /**
   * The changes in the cluster while the program runs. Each one is made when the cluster has come to rest after the one
   * before.
   */
  readonly scenario: readonly ScenarioStep[];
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
  /** How long the program may take to reach the right state after the scenario. Default: 10,000. */
  readonly settleMs?: number;
  /** No further run begins when it is aborted. */
  readonly signal?: AbortSignal;
  /** Is called before each tested fault. It must not throw. */
  readonly onProgress?: (progress: { readonly done: number; readonly points: number }) => void;
}

/** How a run ended. */
interface Ended {
  readonly record: RunRecord;
  readonly changes: readonly ObjectChange[];
  readonly isHit: boolean;
  readonly steps: readonly string[];
  readonly output: readonly string[];
  readonly wrong: readonly string[];
}

type Wrong = Pick<Difference, 'text' | 'isLasting'>;

/** Returns what is wrong in the end of a run. */
type Judge = (run: ProgramRun, cluster: Cluster) => Promise<readonly Wrong[]>;

const quietMsUsual = 700;
const settleMsUsual = 10_000;
const stepMs = 30_000;
const lookAgainMs = 250;
/** A failure counts if it happens twice in this number of runs. */
const runsForFailure = 3;

/**
 * Resolves with the report. Rejects with ClusterOptionsError if the program cannot be run or fails without faults, and
 * with RangeError for an invalid `only`. `again` returns the call or the command that repeats some faults.
 */
export async function exploreProgram(
  options: ProgramCrashOptions,
  again = (faults: string): string => `exploreCrashes({ ..., only: '${faults}' })`,
): Promise<ProgramReport> {
  checkArguments({ options: [options, programOptions] });
  const { only, signal, runsMax = 100, minutesMax = 10, faultsPerRun = 1 } = options;
  const endMs = performance.now() + minutesMax * 60_000;
  const chosen = only === undefined ? null : parseFaults(only);
  await using runs = await ProgramRuns.prepare(options);
  const plain = await runs.learn();
  const tested: TestedFaults[] = [];
  const records: { readonly fault: ProgramFault; readonly record: RunRecord }[] = [];
  let omitted = 0;
  const testAll = async (all: readonly (readonly ProgramFault[])[]): Promise<void> => {
    const former = tested.length;
    const within = all.slice(0, Math.max(0, runsMax - former));
    for (const [done, faults] of within.entries()) {
      if (signal?.aborted === true || (performance.now() >= endMs && chosen === null)) break;
      options.onProgress?.({ done, points: within.length });
      const { record, ...result } = await runs.test(faults);
      tested.push(result);
      const [fault] = faults;
      if (fault !== undefined && result.isHit) records.push({ fault, record });
    }
    omitted += all.length - (tested.length - former);
  };
  await testAll(chosen === null ? chooseFaults(plain).map((fault) => [fault]) : [chosen]);
  const isSound = tested.every(({ failure }) => failure === null);
  if (faultsPerRun === 2 && chosen === null && isSound)
    await testAll([...chooseOldServers(plain).map((fault) => [fault]), ...choosePairs(records)]);
  return programReport(tested, omitted, again);
}

class ProgramRuns implements AsyncDisposable {
  readonly #options: ProgramCrashOptions;
  readonly #runOptions: RunOptions;
  readonly #supply: ClusterSupply;
  #judge: Judge = async () => [];

  static async prepare(options: ProgramCrashOptions): Promise<ProgramRuns> {
    const { program, cluster = {} } = options;
    if (program.length === 0) throw new ClusterOptionsError('program must name a program, and not be empty');
    if (options.scenario.length === 0) throw new ClusterOptionsError('scenario must have at least one step');
    if (cluster.simulated !== undefined)
      throw new ClusterOptionsError('a program needs a cluster on threads: remove `simulated` from `cluster`');
    const scenario = await Promise.all(options.scenario.map(readStep));
    const { quietMs = quietMsUsual } = options;
    const { makeCertificates } = await import('../../cluster/folder/certificates.ts');
    return new ProgramRuns(options, { program, scenario, certificates: await makeCertificates(), quietMs, stepMs });
  }

  private constructor(options: ProgramCrashOptions, runOptions: RunOptions) {
    this.#options = options;
    this.#runOptions = runOptions;
    this.#supply = new ClusterSupply(options.cluster ?? {}, options.prepare ?? (() => {}));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#supply[Symbol.asyncDispose]();
  }

  /** Runs the scenario without faults, and learns how it should end. */
  async learn(): Promise<RunRecord> {
    const { check } = this.#options;
    if (check !== undefined) this.#judge = (_run, cluster) => verdictOf(check, cluster);
    const one = await this.#run([]);
    const [problem] = one.wrong;
    if (problem !== undefined) {
      const output = one.output.map((line) => `\n  ${line}`).join('');
      throw new ClusterOptionsError(`without any fault, the run already fails: ${problem}${output}`);
    }
    if (check !== undefined) return one.record;
    const other = await this.#run([]);
    const noise = noiseOf(
      (each) => endStateOf(one.changes, each),
      (each) => endStateOf(other.changes, each),
    );
    this.#judge = async (run) => differences(one, run, noise);
    return one.record;
  }

  /** Tests some faults. Repeats a run that has failed, because processes never run twice in the same way. */
  async test(faults: readonly ProgramFault[]): Promise<TestedFaults & { readonly record: RunRecord }> {
    let [runs, failed] = [0, 0];
    let worst: Ended | null = null;
    for (;;) {
      const ended = await this.#run(faults);
      runs += 1;
      if (ended.wrong.length > 0) {
        failed += 1;
        worst ??= ended;
      }
      if (worst === null) return { ...ended, faults, failure: null };
      if (failed < 2 && runs < runsForFailure) continue;
      const { steps, wrong, output, record, isHit } = worst;
      const failure: Omit<ProgramFailure, 'faults'> = { steps, wrong, output, failed, runs };
      return { faults, isHit, steps, failure, record };
    }
  }

  async #run(faults: readonly ProgramFault[]): Promise<Ended> {
    await using cluster = await this.#supply.take();
    const run = new ProgramRun(this.#runOptions, cluster, faults);
    try {
      const wrong = await this.#play(run, cluster);
      const { record, changes, isHit, output } = run;
      return { record, changes, isHit, output, steps: run.story.lines, wrong };
    } finally {
      await run.close();
    }
  }

  async #play(run: ProgramRun, cluster: Cluster): Promise<readonly string[]> {
    try {
      await run.play();
    } catch (error) {
      if (error instanceof ClusterOptionsError) throw error;
      return [error instanceof Error ? error.message : String(error)];
    }
    const deadlineMs = cluster.nowMs() + (this.#options.settleMs ?? settleMsUsual);
    for (;;) {
      const wrong = await this.#judge(run, cluster);
      const isOver = wrong.every(({ isLasting }) => isLasting) || cluster.nowMs() >= deadlineMs;
      if (isOver) return wrong.map(({ text }) => text);
      await cluster.sleep(lookAgainMs);
    }
  }
}

function differences(usual: Ended, run: ProgramRun, noise: Noise): readonly Difference[] {
  const expected = endStateOf(usual.changes, noise);
  return differencesOf(expected, endStateOf(run.changes, noise), noise);
}

async function verdictOf(check: (cluster: Cluster) => unknown, cluster: Cluster): Promise<readonly Wrong[]> {
  try {
    await check(cluster);
    return [];
  } catch (error) {
    return [{ text: error instanceof Error ? error.message : String(error), isLasting: false }];
  }
}
