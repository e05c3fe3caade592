/**
 * Finds out whether a saved failure still exists after Threemaster or the test has changed. The saved seed then gives
 * another run, so `replay` and `fuzzTest` search among variations of the saved faults.
 */
import { Random } from '../../base/random.ts';
import type { Trial } from '../engine/core/trial.ts';
import { undecidedOf } from '../engine/core/violation.ts';
import type { RecordedTrial, TrialRunner } from '../engine/recorded-trial.ts';
import { search } from '../engine/search.ts';
import { countText } from '../reports/core/format.ts';
import { outcomeOf } from '../reports/core/outcome.ts';
import { escapesOf } from '../stress/core/leaks.ts';
import { Fuzzer } from './core/fuzzer.ts';
import { NearbyGenerator } from './core/nearby-generator.ts';
import { generatorOf, type LabTest } from './setups.ts';

export interface ReplayOptions {
  /** How many variations of the saved faults to try if the saved run no longer fails. Default: 200. */
  readonly runs?: number;
  /** Called after each of these runs. It must not throw. */
  readonly onProgress?: (progress: { readonly done: number; readonly runs: number }) => void;
}

export interface ReplaySearch {
  /** `violated` if the failure was reproduced, and `ok` if it was not. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  /** The number of runs after the saved one. */
  readonly runs: number;
  readonly text: string;
}

interface VariationSearch {
  readonly result: ReplaySearch;
  /** The trial that fails, and its run. Null if none does. */
  readonly failing: Trial | null;
  readonly run: RecordedTrial | null;
  /** What some run has left undecided. */
  readonly undecided: readonly string[];
}

/** Fewer runs say too little about a failure that needs a certain moment. */
const runsMin = 10;

/**
 * Searches among variations of a saved trial. If `test` is given, half of the runs have unrelated random faults.
 * `rerun` is the result of running `saved` itself, which can be undecided too.
 */
export async function searchVariations(
  saved: Trial,
  test: LabTest | null,
  runner: TrialRunner,
  { runs = 200, onProgress }: ReplayOptions,
  rerun?: RecordedTrial,
): Promise<VariationSearch> {
  const random = new Random(saved.seed ?? 1, 'again');
  // A failure without saved faults came from the test's own ones, and such a test need not survive random faults.
  const wider = test === null || saved.steps.length === 0 ? null : generatorOf(test, saved, random);
  const fuzzer = new Fuzzer(new NearbyGenerator(saved, wider, random));
  const failed: (readonly [Trial, RecordedTrial])[] = [];
  const undecided = new Set<string>();
  const noteUndecided = ({ verdict }: RecordedTrial): void => {
    for (const { claim } of undecidedOf(verdict)) undecided.add(`"${claim}" was not decided`);
    for (const reason of escapesOf(verdict)) undecided.add(reason);
  };
  if (rerun !== undefined) noteUndecided(rerun);
  let done = 0;
  await search<Trial, RecordedTrial>(fuzzer, (trial) => runner.run({ trial, record: 'coverage' }), {
    threads: runner.threads,
    runsMax: runs,
    isOver: () => failed.length > 0,
    onResult: (trial, run) => {
      done += 1;
      if (run.verdict.outcome === 'violated') failed.push([trial, run]);
      noteUndecided(run);
      onProgress?.({ done, runs });
    },
  });
  const counted = countText(done, 'run');
  const doubts = [...new Set([...undecided, ...fuzzer.gaps(saved.steps.length > 0).doubts])];
  if (done < runsMin) doubts.push(`a search needs at least ${runsMin} runs`);
  const outcome = outcomeOf(failed, doubts);
  const text = {
    violated: `It still fails: reproduced in ${counted} with variations of the saved faults.`,
    ok: `The failure was not found in ${counted} with variations of the saved faults.`,
    unknown: `UNKNOWN after ${counted} with variations of the saved faults: ${doubts.join('; ')}.`,
  }[outcome];
  const [failing = null, run = null] = failed[0] ?? [];
  return { result: { outcome, runs: done, text }, failing, run, undecided: [...undecided] };
}
