/** A program with its scenario as the subject of a trial. */

import { type Trial } from '../../../src/tools/lab/engine/trial.ts';
import type { Difference } from '../../../src/tools/lab/programs/end-state.ts';
import type { ObjectChange } from '../../../src/tools/lab/programs/object-history.ts';
import { programGrammar } from '../../../src/tools/lab/programs/program-fault.ts';
import { bareVerdict, findingOf } from '../../../src/tools/lab/stress/verdict.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../cluster/options/options.ts';
import { poll } from '../attempt.ts';
import type { TrialSubject } from '../subject.ts';
import type { ProgramCrashOptions } from './options.ts';
import { ProgramRun, type RunOptions } from './program-run.ts';

type Problem = Pick<Difference, 'text' | 'isLasting'>;

/** The options of a trial. They include what the runs without faults have shown. */
export interface ProgramSetup extends RunOptions {
  readonly cluster: ClusterOptions;
  readonly prepare: NonNullable<ProgramCrashOptions['prepare']>;
  /** Returns or throws what is wrong in the end of a run. */
  readonly judge: (changes: readonly ObjectChange[], cluster: Cluster) => Promise<readonly Problem[]>;
  /** With true, the program gets its time to correct the problems, but those that remain are no errors. */
  readonly isLenient?: boolean;
}

const lookAgainMs = 250;

export async function programSubject(trial: Trial): Promise<TrialSubject> {
  const setup = trial.options as unknown as ProgramSetup;
  const faults = programGrammar.faultsOf(trial);
  return {
    cluster: setup.cluster,
    run: async (cluster) => {
      await prepareCluster(setup, cluster);
      const run = new ProgramRun(setup, cluster, faults);
      try {
        const problems = await run.play().then(() => settle(setup, run, cluster), problemsOf);
        const program = run.result(problems.map(({ text }) => text));
        const finding = findingOf('program', `it survives '${program.faults}'`, program.errors);
        return { program, verdict: bareVerdict([finding], 0, cluster.nowMs()) };
      } finally {
        await run.close();
      }
    },
  };
}

async function prepareCluster({ prepare }: ProgramSetup, cluster: Cluster): Promise<void> {
  if (typeof prepare === 'function') return void (await prepare(cluster));
  for (const manifest of prepare) {
    for (const { object } of await cluster.apply(manifest)) {
      if (object.kind !== 'CustomResourceDefinition') continue;
      await cluster.waitFor(`customresourcedefinition/${object.metadata.name}`, 'Established');
    }
  }
}

/** Looks until nothing is wrong that the program can still correct, or until its time is over. */
async function settle(setup: ProgramSetup, { history }: ProgramRun, cluster: Cluster): Promise<readonly Problem[]> {
  const { judge, settleMs, signal, isLenient = false } = setup;
  const look = () => judge(history.changes, cluster).catch((error: unknown) => [problemOf(error)]);
  const isFinal = (all: readonly Problem[]): boolean => signal?.aborted || all.every(({ isLasting }) => isLasting);
  const problems = await poll(cluster, look, isFinal, settleMs, lookAgainMs);
  return isLenient ? [] : problems;
}

/** Returns the error of a run as its problem. Throws it if the program cannot be run at all. */
function problemsOf(error: unknown): readonly Problem[] {
  if (error instanceof ClusterOptionsError) throw error;
  return [problemOf(error)];
}

function problemOf(error: unknown): Problem {
  return { text: error instanceof Error ? error.message : String(error), isLasting: false };
}
