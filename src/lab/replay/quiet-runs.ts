/**
 * Keeps the output of the test out of the further runs of a replay. There can be hundreds of them, and only the output
 * of the run that the trace shows is of use.
 */
import { redirectOutput } from '../../platform/nodejs/output.ts';
import { type RecordedTrial, recordTrial, type TrialRunner, type TrialTask } from '../engine/recorded-trial.ts';

type QuietTask = TrialTask & { readonly isQuiet?: boolean };

/** Returns a runner on the same threads whose runs print nothing. */
export function quietly(runner: TrialRunner): TrialRunner {
  return { threads: runner.threads, run: (task) => runner.run({ ...task, isQuiet: true } as QuietTask) };
}

/** Runs a task on a worker thread, which has only one at a time. */
export async function recordOnThread(task: QuietTask): Promise<RecordedTrial> {
  const restore = task.isQuiet === true ? redirectOutput(() => {}) : undefined;
  return recordTrial(task).finally(restore);
}
