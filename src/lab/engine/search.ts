/**
 * The search loop that `fuzz`, `exploreCrashes` and the other lab functions share. It takes trials (individual test
 * runs) from a generator, runs several at a time, and passes each result back to the generator.
 */

import { performance } from '../../waiting/real-timers.ts';
import type { TrialGenerator } from './core/generator.ts';
import { listed } from './core/generator.ts';

export interface SearchOptions<Test, Result> {
  /** The number of trials that run at the same time. Default: 1. */
  readonly threads?: number | undefined;
  /** No trial begins after this real time, after this number of trials, or when `isOver` returns true. */
  readonly minutes?: number | undefined;
  readonly runsMax?: number | undefined;
  readonly isOver?: () => boolean;
  /** Ends the search. The results of the trials that still run are left out. */
  readonly signal?: AbortSignal | undefined;
  /** Is called with each result after the generator has seen it. The slot stays occupied until it has finished. */
  readonly onResult?: (trial: Test, result: Result) => unknown;
}

/** Resolves when the last trial has ended. Rejects like `run`, and then begins no further trial. */
export async function search<Test, Result>(
  generator: TrialGenerator<Test, Result>,
  run: (trial: Test) => Promise<Result>,
  options: SearchOptions<Test, Result> = {},
): Promise<void> {
  const { threads = 1, minutes = Infinity, runsMax = Infinity, isOver, signal, onResult } = options;
  const endMs = performance.now() + minutes * 60_000;
  const running = new Set<Promise<void>>();
  const runOne = async (trial: Test): Promise<void> => {
    const result = await run(trial);
    if (signal?.aborted === true) return;
    generator.learn?.(trial, result);
    await onResult?.(trial, result);
  };
  for (let begun = 0; ;) {
    const isEnding = begun >= runsMax || performance.now() >= endMs || signal?.aborted === true || isOver?.() === true;
    const trial = isEnding || running.size >= threads ? null : generator.next();
    if (trial !== null) {
      begun += 1;
      const task: Promise<void> = runOne(trial).then(() => void running.delete(task));
      // Only the first error is reported.
      task.catch(() => {});
      running.add(task);
    } else if (running.size > 0) {
      await Promise.race(running);
    } else {
      return;
    }
  }
}

/** Runs trials that are known in advance. Resolves with the results of those that have ended, in the given order. */
export async function runEach<Test, Result>(
  trials: readonly Test[],
  run: (trial: Test) => Promise<Result>,
  { onResult, ...options }: SearchOptions<Test, Result> = {},
): Promise<readonly Result[]> {
  const results: Result[] = [];
  await search(listed(trials.entries()), ([, trial]) => run(trial), {
    ...options,
    onResult: ([index, trial], result) => {
      results[index] = result as Result;
      return onResult?.(trial, result as Result);
    },
  });
  return results.filter(() => true);
}
