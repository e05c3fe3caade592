/**
 * The explorer of crashes, for controllers and for programs. It tries each single fault that a run without faults has
 * shown, and then pairs. A failure of a single fault ends it there, because longer schedules would fail for the same
 * reason.
 */

import { runEach, type SearchOptions } from './search.ts';

type Schedule<Fault> = readonly Fault[];

export interface Exploration<Fault, Result> {
  /** Resolves with null if the run says nothing. */
  readonly run: (schedule: Schedule<Fault>) => Promise<Result | null>;
  readonly hasFailed: (result: Result) => boolean;
  readonly singles: readonly Schedule<Fault>[];
  /** Returns the schedules that follow from the runs with single faults. Null if there are to be none. */
  readonly pairs: ((singles: readonly Result[]) => readonly Schedule<Fault>[]) | null;
  /** Returns the schedules that the budget allows after this number of runs, in the order of their runs. */
  readonly choose: (all: readonly Schedule<Fault>[], done: number) => readonly Schedule<Fault>[];
  readonly isOver?: SearchOptions<never, never>['isOver'];
  readonly onProgress?: ((progress: { readonly done: number; readonly points: number }) => void) | undefined;
}

/** Resolves with the results, and with the number of schedules that were left out. */
export async function explore<Fault, Result>(
  exploration: Exploration<Fault, Result>,
): Promise<{ readonly results: readonly Result[]; readonly omitted: number }> {
  const { run, hasFailed, singles, pairs, choose, isOver = () => false, onProgress } = exploration;
  const results: Result[] = [];
  let planned = 0;
  const runAll = async (all: readonly Schedule<Fault>[]): Promise<void> => {
    const chosen = choose(all, results.length);
    const runOne = ([done, schedule]: readonly [number, Schedule<Fault>]): Promise<Result | null> => {
      onProgress?.({ done, points: chosen.length });
      return run(schedule);
    };
    for (const result of await runEach([...chosen.entries()], runOne, { isOver }))
      if (result !== null) results.push(result);
    planned += all.length;
  };
  await runAll(singles);
  if (pairs !== null && results.length > 0 && !results.some(hasFailed)) await runAll(pairs(results));
  return { results, omitted: planned - results.length };
}
