/** The result of `fuzz`, for programs and for people. */

import type { FaultPlan, FaultStep } from '../../../cluster/faults/core/plan.ts';
import { replayAdvice } from '../../engine/core/failure.ts';
import type { Layers } from '../../engine/core/trial.ts';
import { countText, profileNote } from '../../reports/core/format.ts';
import { outcomeOf } from '../../reports/core/outcome.ts';
import type { TextReport } from '../../reports/core/report.ts';
import { excerptOf, type SourceLine } from '../../stress/core/source-line.ts';
import { type AppliedCheck, checkLines } from './check-tally.ts';
import type { RareSituation } from './rare-situations.ts';

export interface FuzzFailure {
  /** The violated or undecided invariant, such as `cluster: nobody has two seats`. */
  readonly claim: string;
  /** The number of runs with this result. */
  readonly runs: number;
  /** The number of the first such run. */
  readonly firstRun: number;
  /** The minimal fault plan that still causes the failure. Null if it needs no fault. */
  readonly placed: FaultPlan | null;
  /**
   * For a controller, the error that its `check` threw; `claim` then names the faults. For an undecided run, the
   * reason.
   */
  readonly wrong?: string;
  /** The violation in the run with the minimal fault plan. */
  readonly error: string;
  /** The line of your code that threw the error or defined the invariant. */
  readonly source?: SourceLine | undefined;
  /**
   * The trace: the messages that led to the failure, one per line. Empty unless there is a `source` or something is
   * stuck.
   */
  readonly story: readonly string[];
  /** The name of the Vitest test that replays the file. Absent for a test in a module. */
  readonly inline?: string;
  /** The failure file for `replay`. */
  readonly file: string;
  readonly text: string;
}

export interface FuzzGaps {
  /** The faults and cluster sizes that no run used, and your clients and actors that no fault has hit. */
  readonly neverTried: readonly string[];
  /** How many runs had the whole cluster, only the store with a replica per master, or a single store replica. */
  readonly runsByCluster?: {
    readonly wholeCluster: number;
    readonly storeOnly: number;
    readonly singleReplica: number;
  };
  readonly neverReached: readonly RareSituation[];
  /** How often each check was applied, the least applied first. */
  readonly checks: readonly AppliedCheck[];
  /** The timing profiles that the runs used. */
  readonly profiles?: readonly string[];
  /** The warnings of the verdicts. */
  readonly warnings: readonly string[];
  /** The reasons why the search is inconclusive, such as `no fault was injected`. */
  readonly doubts: readonly string[];
}

export interface FuzzReport extends FuzzGaps, TextReport {
  /** True if the outcome is `ok`. */
  readonly ok: boolean;
  /** `unknown` means that nothing was violated, but some runs were undecided or `doubts` is not empty. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  readonly failures: readonly FuzzFailure[];
  /** Runs in which nothing was violated, but something could not be decided. */
  readonly undecided: readonly FuzzFailure[];
  readonly runs: number;
  /** The number of coverage points that the runs have reached. */
  readonly situations: number;
}

export interface FuzzProgress {
  readonly seconds: number;
  readonly threads: number;
  readonly runs: number;
  /** The number of runs that timed out. */
  readonly endless: number;
  /** The number of coverage points that the runs have reached. */
  readonly situations: number;
  /** The time since a run last reached a new coverage point. */
  readonly quietSeconds: number;
  /** The rare paths that some run has reached. */
  readonly rare: ReadonlySet<RareSituation>;
  /** The number of distinct failures so far. */
  readonly failures: number;
}

/** `layers` is the part of the cluster that the run had. Default: all. */
export type Found = Omit<FuzzFailure, 'text'> & { readonly layers?: Layers };

export function fuzzReport(
  violated: readonly Found[],
  unknown: readonly Found[],
  progress: FuzzProgress,
  gaps: FuzzGaps,
): FuzzReport {
  const failures = violated.map((found) => failureOf(found, violationText(found)));
  const undecided = unknown.map((found) => failureOf(found, foundText('UNDECIDED', found, found.wrong ?? '')));
  const doubts = failures.length > 0 ? [] : gaps.doubts;
  const outcome = outcomeOf(failures, [...undecided, ...doubts]);
  const listed = (head: string, all: readonly string[]): string[] =>
    all.length === 0 ? [] : [`${head}: ${all.join('; ')}`];
  const text = [
    ...failures.map((each) => each.text),
    progressText(progress),
    ...clusterNote(gaps),
    ...listed('faults and setups never tried', gaps.neverTried),
    ...listed('rare paths never reached', gaps.neverReached),
    ...checkLines(gaps.checks),
    ...(gaps.profiles?.length ? [profileNote(gaps.profiles)] : []),
    ...gaps.warnings.map((warning) => `warning: ${warning}`),
    ...doubts.map((doubt) => `UNDECIDED  ${doubt}`),
    ...undecided.map((each) => each.text),
    ...(outcome === 'ok' ? ['No failure found.'] : []),
  ].join('\n');
  const { runs, situations } = progress;
  return { ok: outcome === 'ok', outcome, failures, undecided, runs, situations, ...gaps, doubts, text };
}

export function progressText({ seconds, threads, runs, situations, quietSeconds }: FuzzProgress): string {
  const reached = `${countText(situations, 'coverage point')}, the last new one ${Math.round(quietSeconds)} s ago`;
  return `${Math.round(seconds)} s, ${countText(threads, 'thread')}: ${countText(runs, 'run')}, ${reached}`;
}

/** Returns a line about the runs that had less than the whole cluster, if there were any. */
export function clusterNote({ runsByCluster }: Pick<FuzzGaps, 'runsByCluster'>): readonly string[] {
  const { wholeCluster = 0, storeOnly = 0, singleReplica = 0 } = runsByCluster ?? {};
  if (storeOnly + singleReplica === 0) return [];
  const counts = `${countText(singleReplica, 'run')} had a single store replica, ${storeOnly} the store alone, and ${wholeCluster} the whole cluster`;
  return [`${counts}. To always keep it, set wholeCluster: true in the test, or pass --whole-cluster.`];
}

/** Returns a line about a failed run that had less than the whole cluster. */
export function layersNote(layers: Layers = 'all'): readonly string[] {
  if (layers === 'all') return [];
  return [`This run had ${layers === 'store' ? 'the store alone' : 'a single store replica'}, not the whole cluster.`];
}

function failureOf({ layers: _, ...found }: Found, text: string): FuzzFailure {
  return { ...found, text };
}

function violationText(found: Found): string {
  const { placed, wrong, error, source } = found;
  const plan = placed === null ? 'It fails without any fault' : `Minimal fault plan: ${planText(placed)}`;
  if (source === undefined) return foundText('VIOLATED', found, wrong === undefined ? plan : `Final state: ${wrong}`);
  return [error, ...excerptOf(source), foundText('VIOLATED', found, wrong === undefined ? plan : '')].join('\n');
}

function foundText(head: string, { claim, runs, story, file, inline, layers }: Found, cause: string): string {
  const advice =
    inline === undefined ? replayAdvice(file) : `Saved as ${file}, which this test tries first from now on.`;
  return [
    `${head}  ${claim} (${countText(runs, 'run')}). ${cause}`.trimEnd(),
    ...story,
    ...layersNote(layers),
    advice,
  ].join('\n');
}

export function planText({ steps }: FaultPlan): string {
  return steps.map(stepText).join(', then ');
}

/** Returns a step as words, such as `kill master-0 for 100ms after message 4709`. */
function stepText({ message, at, when, skip = 0, times = 1, ...fault }: FaultStep): string {
  const words = Object.entries(fault).flat().join(' ');
  if (message !== undefined) return `${words} after message ${message}`;
  if (when === undefined) return `${words} at ${at ?? 0}`;
  if (!when.includes(' sends ')) return `${words} ${at ?? 0} after ${when}, up to ${times} times`;
  const occurrences = times === 1 ? `occurrence ${skip + 1}` : `occurrences ${skip + 1} to ${skip + times}`;
  return `${words} ${at === undefined ? 'when' : `${at} after`} ${when} (${occurrences})`;
}
