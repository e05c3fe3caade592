/**
 * The report of `score`, which plants known bugs in a cluster and lists which of them the checks of `stress` detect.
 */

import { alignedColumns } from '../../../base/aligned-columns.ts';
import type { BugName } from '../../../base/bugs.ts';
import { replayAdvice } from '../../engine/core/failure.ts';
import { countText, profileNote } from '../../reports/core/format.ts';
import type { TextReport } from '../../reports/core/report.ts';
import { knownBugs } from './known-bugs.ts';

/** The faults of `score` are made for the times of this profile. */
export const scoreProfile = 'fast';

/** The first violation that a bug has caused. */
export interface Sighting {
  readonly seed: number;
  /** The workload whose invariant was violated, or `cluster`. */
  readonly by: string;
  readonly claim: string;
}

export interface BugScore {
  /** Null for the control runs, which have no bug. */
  readonly bug: BugName | null;
  /** The number of seeds that were run. */
  readonly seeds: number;
  /** Null if no seed caused a violation. */
  readonly seen: Sighting | null;
}

/** A violated or undecided run of a cluster without a planted bug. */
export interface ControlFailure {
  readonly seen: Sighting;
  /** Present if nothing was violated: why the run could not be decided. */
  readonly undecided?: string;
  /** The failure file for `replay`. Null if the run timed out. */
  readonly file: string | null;
}

export interface ScoreReport extends TextReport {
  /** True if every bug was detected and no control run failed. */
  readonly ok: boolean;
  readonly bugs: readonly BugScore[];
  readonly failures: readonly ControlFailure[];
}

export function scoreReport(bugs: readonly BugScore[], failures: readonly ControlFailure[]): ScoreReport {
  const rows = bugs.map(({ bug, seeds, seen }) => [
    bug ?? 'none',
    bug === null ? '' : knownBugs[bug].effect,
    seen === null ? `not detected (${countText(seeds, 'seed')})` : seen.by,
    seen === null ? '' : String(seen.seed),
  ]);
  const ok = bugs.every(({ bug, seen }) => (bug === null) === (seen === null));
  const table = alignedColumns([['BUG', 'EFFECT', 'DETECTED BY', 'FIRST SEED'], ...rows]);
  return {
    ok,
    bugs,
    failures,
    text: [table, profileNote([scoreProfile]), ...failures.flatMap(failureLines)].join('\n'),
  };
}

function failureLines({ seen: { seed, by, claim }, undecided, file }: ControlFailure): readonly string[] {
  const run = `${by}: ${claim}, without a bug, at seed ${seed}`;
  const head = undecided === undefined ? `VIOLATED  ${run}` : `UNKNOWN  ${run}: ${undecided}`;
  return file === null ? [head] : [head, replayAdvice(file)];
}
