/** The types of the report that `fuzz` returns, and the functions that write its text and its progress lines. */

import type { FaultPlan } from '../../../cluster/faults/core/plan.ts';
import { replayAdvice } from '../../engine/core/failure.ts';
import type { Layers } from '../../engine/core/trial.ts';
import { countText, profileNote, secondsText } from '../../reports/core/format.ts';
import { outcomeOf } from '../../reports/core/outcome.ts';
import type { TextReport } from '../../reports/core/report.ts';
import { excerptOf, type SourceLine } from '../../stress/core/source-line.ts';
import { assumptions } from './actor-faults.ts';
import { type AppliedCheck, checkLines } from './check-tally.ts';
import { planText, stepText } from './plan-text.ts';
import type { RareSituation } from './rare-situations.ts';
import { coveredNote, failingLines, untriedLines, untriedNames } from './single-fault-text.ts';
import type { SingleFault } from './single-faults.ts';

const errorLinesMax = 10;
const stepLinesMax = 8;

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
  /** The trace: the messages that led to the failure, one per line. */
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
  /** Each single fault that your test can meet, tried or not. Absent for built-in workloads and controllers. */
  readonly singleFaults?: readonly SingleFault[];
  /** About how many more runs would try the rest of them. */
  readonly runsLeft?: number;
  /** How many runs had the whole cluster, only the store with a replica per master, or a single store replica. */
  readonly runsByCluster?: {
    readonly wholeCluster: number;
    readonly storeOnly: number;
    readonly singleReplica: number;
  };
  readonly neverReached: readonly RareSituation[];
  /** The longest outage, and the timeouts of your code that are longer. @internal */
  readonly longestFault?: { readonly ms: number; readonly timeoutsMs: readonly number[] };
  /** How often each check was applied, the least applied first. */
  readonly checks: readonly AppliedCheck[];
  /** The timing profiles that the runs used. */
  readonly profiles?: readonly string[];
  /** The warnings of the verdicts, and one if a repeated run had another trace. */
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
  /** The coverage: how many distinct combinations of message type, sender, receiver and cluster state were seen. */
  readonly situations: number;
}

export interface FuzzProgress {
  readonly seconds: number;
  readonly threads: number;
  readonly runs: number;
  /** The number of runs that timed out, or that the test has ended with an error. */
  readonly endless: number;
  /** The coverage so far, as in {@link FuzzReport.situations}. */
  readonly situations: number;
  /** The time since the coverage last grew. */
  readonly quietSeconds: number;
  /** The rare paths that some run has reached. */
  readonly rare: ReadonlySet<RareSituation>;
  /** The number of distinct failures so far. */
  readonly failures: number;
}

export interface Found extends Omit<FuzzFailure, 'text'> {
  /** The part of the cluster that the run had. Default: all. */
  readonly layers?: Layers;
  /** The number of runs after which shrinking was given up. */
  readonly stoppedAfter?: number | undefined;
  /** When the first fault began, in the time of the trace. */
  readonly firstFaultMs?: number | undefined;
}

/** Describes a failure that has just been found. */
export function foundNote({ claim, firstRun, error, file }: Found): string {
  const saved = `Saved as ${file}, which keeps the smallest fault plan while it shrinks.`;
  return [`Run ${firstRun} has failed: ${claim}`, ...errorLines(error), saved].join('\n');
}

export function shrinkingText({ file, placed }: Found, runs: number): string {
  const steps = placed?.steps ?? [];
  const [only] = steps;
  const plan = only !== undefined && steps.length === 1 ? stepText(only) : countText(steps.length, 'step');
  return `Shrinking ${file}, ${countText(runs, 'run')}: ${plan}`;
}

export function fuzzReport(
  violated: readonly Found[],
  unknown: readonly Found[],
  progress: FuzzProgress,
  gaps: FuzzGaps,
): FuzzReport {
  const failures = violated.map((found) => failureOf(found, violationText(found)));
  const undecided = unknown.map((found) => failureOf(found, foundText('UNKNOWN', found, found.wrong ?? '')));
  const doubts = failures.length > 0 ? [] : gaps.doubts;
  const outcome = outcomeOf(failures, [...undecided, ...doubts]);
  const text = [
    ...failures.map((each) => `${each.text}\n`),
    ...(failures.length > 0
      ? [...failingLines(gaps), effortText(progress)]
      : [progressText(progress), ...gapLines(gaps, progress)]),
    ...gaps.warnings.filter((warning) => !doubts.includes(warning)).map((warning) => `warning: ${warning}`),
    ...doubts.map((doubt) => `UNKNOWN  ${doubt}`),
    ...undecided.map((each) => each.text),
    ...(outcome === 'ok' ? ['No failure found.'] : []),
  ].join('\n');
  const { runs, situations } = progress;
  return { ok: outcome === 'ok', outcome, failures, undecided, runs, situations, ...gaps, doubts, text };
}

export function progressText(progress: FuzzProgress): string {
  return `${effortText(progress)}; coverage last grew ${Math.round(progress.quietSeconds)} s ago`;
}

function effortText({ seconds, threads, runs }: FuzzProgress): string {
  return `${Math.round(seconds)} s, ${countText(threads, 'thread')}: ${countText(runs, 'run')}`;
}

/** Says how far a search without a failure can be trusted. */
function gapLines(gaps: FuzzGaps, progress: FuzzProgress): readonly string[] {
  const listed = (head: string, all: readonly string[]): string[] =>
    all.length === 0 ? [] : [`${head}: ${all.join('; ')}`];
  const singles = new Set(untriedNames(gaps));
  return [
    ...clusterNote(gaps),
    ...coveredNote(gaps, progress),
    ...untriedLines(gaps),
    ...listed(
      'Faults and setups never tried',
      gaps.neverTried.filter((text) => !singles.has(text)),
    ),
    ...listed('Recovery paths never reached (see docs/reference/faults.md#states-and-marks)', gaps.neverReached),
    ...timeoutNote(gaps),
    ...checkLines(gaps.checks),
    ...(gaps.profiles?.length ? [profileNote(gaps.profiles)] : []),
  ];
}

export function timeoutNote(gaps: FuzzGaps): readonly string[] {
  const { longestFault } = gaps;
  if (longestFault === undefined) return [];
  const { ms, timeoutsMs } = longestFault;
  const longest = `The longest fault lasted ${Number((ms / 1_000).toFixed(1))} s.`;
  const timeouts = timeoutsMs.toReversed().map((timeoutMs) => `${timeoutMs / 1_000} s`);
  return [
    timeouts.length === 0 ? longest : `${longest} No fault has outlasted your timeouts of ${timeouts.join(', ')}.`,
  ];
}

/** Returns a line about the runs that had less than the whole cluster, if there were any. */
export function clusterNote({ runsByCluster }: Pick<FuzzGaps, 'runsByCluster'>): readonly string[] {
  const { wholeCluster = 0, storeOnly = 0, singleReplica = 0 } = runsByCluster ?? {};
  const reduced = storeOnly + singleReplica;
  if (reduced === 0) return [];
  const counts = `${reduced} of ${countText(reduced + wholeCluster, 'run')} left out Kubernetes, which they did not use, and ${singleReplica} of these had one master`;
  return [`For speed, ${counts}. To turn this off, set wholeCluster: true in the test.`];
}

/** Returns a line about a failed run that had less than the whole cluster. */
export function layersNote(layers: Layers = 'all'): readonly string[] {
  if (layers === 'all') return [];
  const had = layers === 'store' ? 'no Kubernetes' : 'one master and no Kubernetes';
  return [`For speed, this run had ${had}, since the test needs only the store (see the option wholeCluster).`];
}

function failureOf({ layers: _, stoppedAfter: __, firstFaultMs: ___, ...found }: Found, text: string): FuzzFailure {
  return { ...found, text };
}

function violationText(found: Found): string {
  const { placed, wrong, error, source, stoppedAfter } = found;
  if (wrong !== undefined && source === undefined) return foundText('VIOLATED', found, `Final state: ${wrong}`);
  const stopped =
    stoppedAfter === undefined || placed === null
      ? []
      : [`Shrinking stopped after ${countText(stoppedAfter, 'run')}, so a smaller plan may fail too.`];
  const cause = wrong === undefined ? [...planLines(placed), ...stopped, ...clockNote(found)].join('\n') : '';
  return [...errorLines(error), ...excerptOf(source), foundText('VIOLATED', found, cause)].join('\n');
}

/** Relates the times of a plan to those of the trace below it, which count from the start of the cluster. */
function clockNote({ placed, story, firstFaultMs }: Found): readonly string[] {
  const hasTimes = placed?.steps.some(({ when, message }) => (when ?? message) === undefined);
  if (!hasTimes || story.length === 0 || firstFaultMs === undefined) return [];
  const first = secondsText(firstFaultMs, 4);
  return [`The plan's times count from the end of the setup. In the trace, its first fault is at ${first}.`];
}

/** The diff of an assertion can be longer than the rest of the report. */
function errorLines(error: string): readonly string[] {
  const lines = error.trimEnd().split('\n');
  if (lines.length <= errorLinesMax) return lines;
  const changed = error.includes('+ actual - expected') ? lines.filter((line) => /^\S/.test(line)) : lines;
  const shown = changed.slice(0, errorLinesMax - 1);
  return [...shown, `(${lines.length - shown.length} lines of the error omitted)`];
}

function planLines(plan: FaultPlan | null): readonly string[] {
  if (plan === null) return ['It fails without any fault'];
  const { steps } = plan;
  const listed = ['Minimal fault plan:', ...steps.map((step) => `  ${stepText(step)}`)];
  const isListed = steps.length > 1 && steps.length <= stepLinesMax;
  return [...(isListed ? listed : [`Minimal fault plan: ${planText(plan)}`]), ...assumptionNote(plan)];
}

/** A failure under these faults is no bug if the protocol is meant to rely on their absence. */
function assumptionNote({ steps }: FaultPlan): readonly string[] {
  const ofActors = steps
    .flatMap((step) => Object.entries(step))
    .filter(([, target]) => /\bactor\b|^that request$/.test(`${target}`));
  const broken = Object.entries(assumptions).filter(([fault]) => ofActors.some(([name]) => name === fault));
  if (broken.length === 0) return [];
  const assumed = broken.map(([, assumption]) => assumption).join(' and ');
  const faults = broken.map(([fault]) => `'${fault}'`).join(', ');
  return [`If your actors may rely on ${assumed}, set excludeFaults: [${faults}] in the test.`];
}

function foundText(head: string, { claim, runs, story, file, inline, layers }: Found, cause: string): string {
  const saved = inline === undefined ? [] : [`Saved as ${file}, which this test tries first from now on.`];
  return [
    `${head}  ${claim} (${countText(runs, 'run')}). ${cause}`.trimEnd(),
    ...story,
    ...layersNote(layers),
    ...saved,
    replayAdvice(file),
  ].join('\n');
}
