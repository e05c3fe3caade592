/**
 * Builds the report of `exploreCrashes`, both as data and as text. It says which injected faults a simulated controller
 * or an operator process has survived.
 */

import { countText } from '../../reports/core/format.ts';
import { outcomeOf } from '../../reports/core/outcome.ts';
import type { TextReport } from '../../reports/core/report.ts';
import { excerptOf, type SourceLine } from '../../stress/core/source-line.ts';
import { type CrashPoint, crashGrammar } from './crash-point.ts';

/** One run of a controller's scenario. */
export interface CrashRun {
  /** The first fault of the run, or null for the run without faults. */
  readonly point: CrashPoint | null;
  /** All faults of the run, in order. */
  readonly points: readonly CrashPoint[];
  /** Whether all faults of the run were injected. */
  readonly isHit: boolean;
  /** The requests and the faults, one line each. */
  readonly steps: readonly string[];
  /** The error of the final check, or null. */
  readonly wrong: string | null;
  /** The line of your code that threw this error. */
  readonly source?: SourceLine | undefined;
}

export interface CrashReport extends TextReport {
  /** True if the outcome is `ok`. */
  readonly ok: boolean;
  /** `unknown` if there are no failures, but `doubts` is not empty. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  /** The reasons why the search is inconclusive, such as a limit that cut it short. One sentence each. */
  readonly doubts: readonly string[];
  /** The number of faults that were actually injected, out of the `points` that were tried. A pair counts as one. */
  readonly hit: number;
  readonly points: number;
  /** The number of faults that were skipped because of a limit. */
  readonly omitted: number;
  /** The failed runs, the shortest first. */
  readonly failures: readonly CrashRun[];
}

/** The result of testing one combination of faults. */
export interface Tested extends Pick<CrashRun, 'isHit' | 'steps' | 'source'> {
  /** The faults as a string for `only`. Empty for a run without faults. */
  readonly faults: string;
  /** What is wrong with the final state. */
  readonly errors: readonly string[];
  /** True if a run failed, but no second run had the same error. */
  readonly isUnsteady?: boolean;
  /** The number of runs with these faults. Default: 1. */
  readonly runs?: number;
}

export interface Explored<Result extends Tested> {
  /** The text of the report shows the first failure among them in full. */
  readonly results: readonly Result[];
  readonly omitted: number;
  /** Doubts that do not follow from the results. */
  readonly doubts?: readonly string[];
  /** True if there are faults, but all of them belong to other shards. */
  readonly isShardEmpty?: boolean;
}

const errorsMax = 8;
const idleText = {
  controller: 'the controller sends no request in this scenario',
  operator: 'the operator changes no object in this scenario',
};
const missedMax = 10;
const stepsAtEachEnd = 100;

/** A controller in a loop sends thousands of requests. */
function withoutMiddle(steps: readonly string[]): readonly string[] {
  const left = steps.length - 2 * stepsAtEachEnd;
  return left <= 1 ? steps : [...steps.slice(0, stepsAtEachEnd), `... ${left} more`, ...steps.slice(-stepsAtEachEnd)];
}

/** `advice` tells how to replay a failure. `details` are further lines of the text. */
export function summaryOf<Result extends Tested>(
  subject: 'controller' | 'operator',
  explored: Explored<Result>,
  advice: (failure: Result) => string,
  details: readonly string[],
): Omit<CrashReport, 'failures'> {
  const { results, omitted, isShardEmpty = false } = explored;
  const failures = results.filter(({ errors, isUnsteady }) => errors.length > 0 && !isUnsteady);
  const [first, ...others] = failures;
  const unsteady = results.filter(({ isUnsteady }) => isUnsteady);
  const faulty = results.filter(({ faults }) => faults !== '');
  const hit = faulty.filter(({ isHit }) => isHit).length;
  const points = faulty.length;
  const doubts = [...(explored.doubts ?? [])];
  const idle = points + omitted === 0 ? idleText[subject] : 'no fault was injected';
  if (hit + doubts.length + failures.length === 0 && !isShardEmpty) doubts.push(`Nothing was tested: ${idle}.`);
  if (unsteady.length > 0) doubts.push('Undecided: a run failed, but no second run had the same error.');
  if (omitted > 0) doubts.push(`The search was cut short, with ${countText(omitted, 'fault')} left to try.`);
  const outcome = outcomeOf(failures, doubts);
  const verb = first?.isHit ? 'does not survive' : 'fails, although not all of this was injected';
  const failure = first?.faults ? `${verb}: ${first.faults}` : 'fails even without faults:';
  const success = isShardEmpty ? 'No fault belongs to this shard, so none was tried.' : `The ${subject} survives.`;
  const missed = faulty.flatMap(({ isHit, faults }) => (isHit ? [] : [faults]));
  // If only one fault was tried, show its steps even if it has passed.
  const shown = first ?? (points === 1 ? faulty[0] : undefined);
  const unknown = doubts.map((doubt) => `UNKNOWN  ${doubt}`).join('\n');
  const text = [
    { ok: success, violated: `The ${subject} ${failure}`, unknown }[outcome],
    ...(first?.source === undefined ? [] : [`  ${first.errors[0]}`, ...excerptOf(first.source)]),
    ...indented(withoutMiddle(shown?.steps ?? [])),
    ...(first === undefined ? [] : [`Final state: ${atMost(errorsMax, first.errors).join('\n             ')}`]),
    ...(first?.faults ? [advice(first)] : []),
    ...section('It does not survive these either:', briefLines(others)),
    ...section('These failures are not confirmed:', briefLines(unsteady)),
    ...(first === undefined ? [] : (explored.doubts ?? [])),
    ...section('These faults were tried, but did not occur:', atMost(missedMax, missed)),
    ...details,
    `${hit} of ${points} faults happened${omitted === 0 ? '' : `, ${omitted} were skipped`}.`,
  ].join('\n');
  return { ok: outcome === 'ok', outcome, doubts, hit, points, omitted, text };
}

/** Returns a line for each fault. Each error is printed once. */
function briefLines(results: readonly Tested[]): readonly string[] {
  return [...Map.groupBy(results, ({ errors }) => errors[0])].flatMap(([error, same]) =>
    same.map(({ faults, isHit, isUnsteady, runs = 1 }, index) => {
      const repetition = runs === 1 ? 'was not run again' : `${runs} runs`;
      const remarks = [...(isHit ? [] : ['not injected']), ...(isUnsteady ? [repetition] : [])].join(', ');
      return `${faults}${remarks && ` (${remarks})`}: ${index === 0 ? error : 'same error'}`;
    }),
  );
}

/** Returns the first lines, and the number of the others. */
export function atMost(count: number, lines: readonly string[]): readonly string[] {
  return lines.length <= count ? lines : [...lines.slice(0, count), `and ${lines.length - count} more`];
}

export function crashReport(
  runs: readonly CrashRun[],
  seed: number,
  omitted = 0,
  doubts: readonly string[] = [],
): CrashReport {
  const numberOf = ({ points }: CrashRun, index: number): number => points.at(index)?.number ?? 0;
  // Fewer faults come first, and then earlier ones.
  const sorted = runs.toSorted(
    (one, other) =>
      one.points.length - other.points.length ||
      numberOf(one, -1) - numberOf(other, -1) ||
      numberOf(one, 0) - numberOf(other, 0),
  );
  const results = sorted.map(({ points, wrong, ...run }): Tested => {
    return { faults: crashGrammar.text(points), errors: wrong === null ? [] : [wrong], ...run };
  });
  const advice = ({ faults }: Tested): string => `Run it again: ${callWith(faults)}`;
  const summary = summaryOf('controller', { results, omitted, doubts }, advice, [`Seed ${seed}.`]);
  return { ...summary, failures: sorted.filter(({ wrong }) => wrong !== null) };
}

/** Returns the source code of the call that reproduces a run with these faults. */
export function callWith(faults: string): string {
  return `exploreCrashes({ ..., only: '${faults}' })`;
}

/** Returns lines below a title, or nothing without lines. */
export function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [title, ...indented(lines)];
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
