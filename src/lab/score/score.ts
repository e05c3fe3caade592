/**
 * `score` is mutation testing: it plants known bugs in simulated clusters, and tells which of them the checks of
 * `stress` notice.
 */

import { join } from 'node:path';
import type { Check } from '../../base/argument-checks.ts';
import { callback, options, text, wholeNumber } from '../../base/argument-checks.ts';
import { type BugName, bugNames } from '../../base/bugs.ts';
import { prepareOutputFolder } from '../../platform/io/files/output-file.ts';
import type { Fields } from '../common/argument-checks.ts';
import { bugs, checkArguments, threads } from '../common/argument-checks.ts';
import { listed } from '../engine/core/generator.ts';
import type { Trial } from '../engine/core/trial.ts';
import { undecidedOf, violationsOf } from '../engine/core/violation.ts';
import { spareFailurePath, writeFailure } from '../engine/failure-file.ts';
import type { FailedTrial } from '../engine/reduce.ts';
import type { TrialResult } from '../engine/run-trial.ts';
import { runEach, search } from '../engine/search.ts';
import { TrialPool } from '../engine/trial-pool.ts';
import type { Sighting } from './core/score-report.ts';
import { type BugScore, type ControlFailure, type ScoreReport, scoreReport } from './core/score-report.ts';
import { scoreTrials } from './score-trials.ts';

export interface ScoreOptions {
  /** The bugs to look for. Default: all. */
  readonly bugs?: readonly BugName[];
  /** The maximum number of seeds for each bug. The search for a bug stops at its first violation. Default: 20. */
  readonly seeds?: number;
  /** The number of control runs without a bug, in which nothing may be violated. Default: 20. */
  readonly control?: number;
  /** The number of threads. Default: one for each processor. */
  readonly threads?: number;
  /** The folder for the failure files of control runs. Default: the working directory. */
  readonly folder?: string;
  /** Called when the result for a bug is known. */
  readonly onProgress?: (score: BugScore) => void;
}

type Failure = FailedTrial & { readonly isUndecided: boolean };

const seedsDefault = 20;

const scoreOptions: Check = options({
  bugs,
  seeds: wholeNumber(0, 1_000_000),
  control: wholeNumber(0, 1_000_000),
  threads,
  folder: text('the path of a folder'),
  onProgress: callback,
} satisfies Fields<ScoreOptions>);

/**
 * Plants known bugs in simulated clusters, and reports which of them the checks of `stress` detect. Rejects with
 * ClusterOptionsError for invalid options.
 * @example console.log((await score({ bugs: ['stale-api'], seeds: 5, control: 2 })).text);
 */
export async function score(options: ScoreOptions = {}): Promise<ScoreReport> {
  checkArguments({ options: [options, scoreOptions] });
  prepareOutputFolder(options.folder ?? '');
  const { bugs = bugNames, seeds = seedsDefault, control = seedsDefault, onProgress = () => {} } = options;
  using pool = new TrialPool(options.threads);
  const { threads } = pool;
  const lookFor = async (bug: BugName): Promise<BugScore> => {
    const failed = await firstFailure(pool, trialsOf(bug, 1, seeds));
    const found = { bug, seeds: failed?.trial.seed ?? seeds, seen: failed === null ? null : detectionOf(failed) };
    onProgress(found);
    return found;
  };
  // Each file is written as soon as its run has failed, because a thousand seeds take long.
  const runControl = async (seed: number): Promise<readonly ControlFailure[]> => {
    const failed = await firstFailure(pool, trialsOf(null, seed, seed));
    if (failed === null) return [];
    const { isUndecided, ...saved } = failed;
    const file = writeFailure(spareFailurePath(join(options.folder ?? '', `score-${seed}.json`)), saved);
    return [{ seen: detectionOf(failed), file, ...(isUndecided && { undecided: failed.violation.text }) }];
  };
  const planted = await runEach(bugs, lookFor, { threads });
  const controlSeeds = Array.from({ length: control }, (_, index) => index + 1);
  const failures = (await runEach(controlSeeds, runControl, { threads })).flat();
  const clean = control === 0 ? [] : [{ bug: null, seeds: control, seen: failures[0]?.seen ?? null }];
  for (const each of clean) onProgress(each);
  return scoreReport([...planted, ...clean], failures);
}

function* trialsOf(bug: BugName | null, firstSeed: number, lastSeed: number): Generator<Trial> {
  for (let seed = firstSeed; seed <= lastSeed; seed += 1) yield* scoreTrials(bug, seed);
}

/**
 * Runs trials until one fails. An undecided run counts as a failure only without a planted bug, because it has detected
 * nothing, and a busy machine can be its cause.
 */
async function firstFailure(pool: TrialPool, trials: Iterable<Trial>): Promise<Failure | null> {
  let failed: Failure | null = null;
  await search<Trial, TrialResult>(listed(trials), (trial) => pool.run({ trial }), {
    isOver: () => failed !== null,
    onResult: (trial, { verdict, trace }) => {
      const undecided = trial.options['bugs'] === undefined ? undecidedOf(verdict) : [];
      const [violation] = [...violationsOf(verdict), ...undecided];
      if (violation !== undefined) failed = { trial, trace, violation, isUndecided: verdict.outcome !== 'violated' };
    },
  });
  return failed;
}

function detectionOf({ trial, violation }: FailedTrial): Sighting {
  const [by = '', ...claim] = violation.claim.split(': ');
  return { seed: trial.seed ?? 0, by, claim: claim.join(': ') };
}
