/** The report about a controller or a program that was tested with faults, for programs and for people. */

import { excerptOf, type SourceLine } from '../stress/source-line.ts';
import { type CrashPoint, crashGrammar } from './crash-point.ts';

/** One run of the scenario of a controller. */
export interface CrashRun {
  /** The first fault of the run, or null for the run without faults. */
  readonly point: CrashPoint | null;
  /** All faults of the run, in order. */
  readonly points: readonly CrashPoint[];
  /** Whether all faults of the run happened. */
  readonly isHit: boolean;
  /** The requests and the faults, one line each. */
  readonly steps: readonly string[];
  /** The error of the final check, or null. */
  readonly wrong: string | null;
  /** The line of the user that has thrown this error. */
  readonly source?: SourceLine | undefined;
}

export interface CrashReport {
  /** True if the outcome is `ok`. */
  readonly ok: boolean;
  /** `unknown` if no fault happened, or if a run of a program failed once but not again. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  /** The number of tested faults that happened, and the number of all tested faults. Pairs count as one. */
  readonly hit: number;
  readonly points: number;
  /** The number of faults that were left out because of a limit. */
  readonly omitted: number;
  /** The failed runs, the shortest first. */
  readonly failures: readonly CrashRun[];
  readonly text: string;
}

/** What is known of some faults. */
export interface Tested extends Pick<CrashRun, 'isHit' | 'steps' | 'source'> {
  /** The faults as text, for `only`. Empty for a run without faults. */
  readonly faults: string;
  /** What is wrong in the end. */
  readonly errors: readonly string[];
  /** True if a run ended wrong, but not again when it was repeated. */
  readonly isUnsteady?: boolean;
}

export interface Explored<Result extends Tested> {
  /** The first failure among them is told in full. */
  readonly results: readonly Result[];
  readonly omitted: number;
  readonly isAborted?: boolean;
}

/** `advice` tells how to repeat a failure. `details` are further lines of the text. */
export function summaryOf<Result extends Tested>(
  subject: 'controller' | 'program',
  { results, omitted, isAborted }: Explored<Result>,
  advice: (failure: Result) => string,
  details: readonly string[],
): Omit<CrashReport, 'failures'> {
  const [first, ...others] = results.filter(({ errors, isUnsteady }) => errors.length > 0 && !isUnsteady);
  const unsteady = results.filter(({ isUnsteady }) => isUnsteady);
  const faulty = results.filter(({ faults }) => faults !== '');
  const hit = faulty.filter(({ isHit }) => isHit).length;
  const points = faulty.length;
  const outcome = first !== undefined ? 'violated' : hit === 0 || unsteady.length > 0 ? 'unknown' : 'ok';
  const isIdle = points + omitted === 0 && !isAborted;
  const idle = isIdle ? `the ${subject} changes no object in this scenario` : 'no fault happened';
  const doubt = hit > 0 ? 'Undecided: a run failed, but not when it was repeated.' : `Nothing was tested: ${idle}.`;
  const failure = first?.faults ? `does not survive: ${first.faults}` : 'fails even if nothing goes wrong:';
  // If only one thing was tested, somebody wants to know how it went.
  const shown = first ?? (points === 1 ? faulty[0] : undefined);
  const brief = ({ faults, errors }: Tested): string => `${faults}: ${errors[0]}`;
  const text = [
    { ok: `The ${subject} survives.`, violated: `The ${subject} ${failure}`, unknown: doubt }[outcome],
    ...(first?.source === undefined ? [] : [`  ${first.errors[0]}`, ...excerptOf(first.source)]),
    ...indented(shown?.steps ?? []),
    ...(first === undefined ? [] : [`In the end: ${first.errors.join('\n            ')}`]),
    ...(first?.faults ? [advice(first)] : []),
    ...section('It does not survive these either:', others.map(brief)),
    ...section('These ended wrong once, but not again:', unsteady.map(brief)),
    ...details,
    `${hit} of ${points} faults happened${omitted === 0 ? '' : `, ${omitted} were left out`}.`,
  ].join('\n');
  return { ok: outcome === 'ok', outcome, hit, points, omitted, text };
}

export function crashReport(runs: readonly CrashRun[], seed: number, omitted = 0): CrashReport {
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
  const advice = ({ faults }: Tested): string => `Again: ${callWith(faults)}`;
  const summary = summaryOf('controller', { results, omitted }, advice, [`Seed ${seed}.`]);
  return { ...summary, failures: sorted.filter(({ wrong }) => wrong !== null) };
}

/** Returns the call that repeats some faults. */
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
