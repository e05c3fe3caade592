/** Runs a program through its scenario, each time in a new cluster, and judges how each run ends. */
import type { RunRecord } from '../../../src/tools/lab/programs/choose-faults.ts';
import {
  type Difference,
  differencesOf,
  endStateOf,
  type Noise,
  noiseOf,
  noNoise,
} from '../../../src/tools/lab/programs/end-state.ts';
import { faultsText, type ProgramFault } from '../../../src/tools/lab/programs/program-fault.ts';
import type { ProgramResult } from '../../../src/tools/lab/programs/program-report.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../cluster/options/options.ts';
import { ClusterSupply } from './cluster-supply.ts';
import type { ProgramCrashOptions } from './explore-program.ts';
import { ProgramRun, type RunOptions } from './program-run.ts';
import { readStep } from './scenario.ts';

export interface RecordedResult extends ProgramResult {
  readonly record: RunRecord;
}

type Problem = Pick<Difference, 'text' | 'isLasting'>;

/** Returns what is wrong in the end of a run. */
type Judge = (run: ProgramRun, cluster: Cluster) => Promise<readonly Problem[]>;

const quietMsDefault = 700;
const settleMsDefault = 10_000;
const lookAgainMs = 250;
/** A failure counts if it happens twice in this number of runs. */
const runsForFailure = 3;

/** Returns the cluster of each run. Two replicas get three masters, so that these can fail over. */
export function clusterFor({ cluster, replicas = 1 }: ProgramCrashOptions): ClusterOptions & { masters: number } {
  return { ...cluster, masters: cluster?.masters ?? (replicas === 1 ? 1 : 3) };
}

export class ProgramRunner implements AsyncDisposable {
  readonly #supply: ClusterSupply;
  #options: RunOptions;
  #judge: Judge | null;

  static async prepare(options: ProgramCrashOptions): Promise<ProgramRunner> {
    const { program, replicas = 1, quietMs = quietMsDefault, settleMs = settleMsDefault } = options;
    if (program.length === 0) throw new ClusterOptionsError('program must name a program, and not be empty');
    if (options.scenario.length === 0) throw new ClusterOptionsError('scenario must have at least one step');
    if (options.cluster?.simulated !== undefined)
      throw new ClusterOptionsError('a program needs a cluster on threads: remove `simulated` from `cluster`');
    const scenario = await Promise.all(options.scenario.map(readStep));
    const { makeCertificates } = await import('../../cluster/folder/certificates.ts');
    const certificates = await makeCertificates();
    // The first run gives each step all the time that the program may take.
    const busyMs = [0, ...scenario.map(() => settleMs)];
    return new ProgramRunner(options, { program, replicas, scenario, certificates, quietMs, settleMs, busyMs });
  }

  private constructor(options: ProgramCrashOptions, runOptions: RunOptions) {
    const { check, prepare = () => {} } = options;
    this.#options = runOptions;
    this.#supply = new ClusterSupply(clusterFor(options), prepare);
    this.#judge = check === undefined ? null : (_run, cluster) => problemsFrom(check, cluster);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#supply[Symbol.asyncDispose]();
  }

  /**
   * Runs the scenario without faults, to learn how long its steps take and how it should end. Rejects with
   * ClusterOptionsError if it fails.
   */
  async learn(): Promise<RecordedResult> {
    const { run: one, result } = await this.#runWithoutFaults(this.#judge ?? (async () => []));
    this.#options = { ...this.#options, busyMs: one.busyMs };
    if (this.#judge !== null) return result;
    const endOf = (run: ProgramRun) => (noise: Noise) => endStateOf(run.history.changes, noise);
    const compare = (run: ProgramRun, noise: Noise) => differencesOf(endOf(one)(noise), endOf(run)(noise), noise);
    // The second run gets time to catch up, because each difference that remains is ignored from now on.
    const { run: other } = await this.#runWithoutFaults(async (run, cluster) => {
      await this.#settle(async () => compare(run, noNoise), cluster);
      return [];
    });
    const noise = noiseOf(endOf(one), endOf(other));
    this.#judge = async (run) => compare(run, noise);
    return result;
  }

  /** Tests some faults. Repeats a run that has failed, because processes never run twice in the same way. */
  async test(faults: readonly ProgramFault[]): Promise<RecordedResult> {
    const judge = this.#judge ?? (async () => []);
    const { result } = await this.#run(faults, judge);
    let { failed, runs } = result;
    for (; failed === 1 && runs < runsForFailure; runs += 1) failed += (await this.#run(faults, judge)).result.failed;
    return { ...result, failed, runs };
  }

  async #runWithoutFaults(judge: Judge): Promise<{ readonly run: ProgramRun; readonly result: RecordedResult }> {
    const ended = await this.#run([], judge);
    const { errors, output } = ended.result;
    if (errors.length === 0) return ended;
    const hint =
      this.#options.replicas > 1 && ended.run.exits.length > 0
        ? ['If each replica needs a port of its own, write {replica} in an argument, as in :808{replica}.']
        : [];
    const lines = [errors[0], ...output.map((line) => `  ${line}`), ...hint];
    throw new ClusterOptionsError(`without any fault, the run already fails: ${lines.join('\n')}`);
  }

  async #run(
    faults: readonly ProgramFault[],
    judge: Judge,
  ): Promise<{ readonly run: ProgramRun; readonly result: RecordedResult }> {
    await using cluster = await this.#supply.take();
    const run = new ProgramRun(this.#options, cluster, faults);
    try {
      const problems = await run.play().then(
        () => this.#settle(() => judge(run, cluster), cluster),
        (error: unknown) => {
          if (error instanceof ClusterOptionsError) throw error;
          return [problemFrom(error)];
        },
      );
      const { record, isTriggered, output, times, exits, election, trace } = run;
      const errors = [...election.errors, ...problems.map(({ text }) => text)];
      const counts = { failed: errors.length === 0 ? 0 : 1, runs: 1 };
      const facts = { record, isTriggered, output, times, exits, writes: [...election.writes], steps: trace.lines };
      return { run, result: { faults: faultsText(faults), errors, ...counts, ...facts } };
    } finally {
      await run.close();
    }
  }

  /** Looks until nothing is wrong that the program can still correct, or until its time is over. */
  async #settle(look: () => Promise<readonly Problem[]>, cluster: Cluster): Promise<readonly Problem[]> {
    const deadlineMs = cluster.nowMs() + this.#options.settleMs;
    for (;;) {
      const problems = await look();
      if (problems.every(({ isLasting }) => isLasting) || cluster.nowMs() >= deadlineMs) return problems;
      await cluster.sleep(lookAgainMs);
    }
  }
}

async function problemsFrom(check: (cluster: Cluster) => unknown, cluster: Cluster): Promise<readonly Problem[]> {
  try {
    await check(cluster);
    return [];
  } catch (error) {
    return [problemFrom(error)];
  }
}

function problemFrom(error: unknown): Problem {
  return { text: error instanceof Error ? error.message : String(error), isLasting: false };
}
