/**
 * The search strategy of `exploreCrashes`, both for simulated controllers and for operator processes. It tries each
 * single fault that a fault-free run has shown to be possible, and then pairs of faults. A schedule is the list of
 * faults for one run. If a single fault causes a failure, no pairs are tried, because they would fail for the same
 * reason.
 */

import { runEach, type SearchOptions } from './search.ts';

type Schedule<Fault> = readonly Fault[];

export interface Exploration<Fault, Result> {
  /** Runs one schedule. Resolves with null if the run has no usable result. */
  readonly run: (schedule: Schedule<Fault>) => Promise<Result | null>;
  readonly hasFailed: (result: Result) => boolean;
  /** The results of an earlier search that this one continues. */
  readonly known?: readonly Result[];
  readonly singles: readonly Schedule<Fault>[];
  /** Derives the schedules with two faults from the results of the single faults. Null to try no pairs. */
  readonly pairs: ((singles: readonly Result[]) => readonly Schedule<Fault>[]) | null;
  /** Selects the schedules that still fit into the budget after `done` runs, in the order in which they are run. */
  readonly choose: (all: readonly Schedule<Fault>[], done: number) => readonly Schedule<Fault>[];
  /** The number of runs at the same time. Default: 1. */
  readonly threads?: number;
  readonly isOver?: SearchOptions<never, never>['isOver'];
  readonly onProgress?: ((progress: { readonly done: number; readonly points: number }) => void) | undefined;
}

/** Resolves with the results, and with the number of schedules that were left out. */
export async function explore<Fault, Result>(
  exploration: Exploration<Fault, Result>,
): Promise<{ readonly results: readonly Result[]; readonly omitted: number }> {
  const { run, hasFailed, singles, pairs, choose, known = [], threads, isOver = () => false, onProgress } = exploration;
  const results: Result[] = [];
  let planned = 0;
  const runAll = async (all: readonly Schedule<Fault>[]): Promise<void> => {
    const chosen = choose(all, results.length);
    let done = 0;
    const runOne = async (schedule: Schedule<Fault>): Promise<Result | null> => {
      onProgress?.({ done, points: chosen.length });
      const result = await run(schedule);
      done += 1;
      return result;
    };
    for (const result of await runEach(chosen, runOne, { isOver, threads })) if (result !== null) results.push(result);
    planned += all.length;
  };
  await runAll(singles);
  const all = [...known, ...results];
  if (pairs !== null && all.length > 0 && !all.some(hasFailed)) await runAll(pairs(all));
  return { results: [...known, ...results], omitted: planned - results.length };
}
