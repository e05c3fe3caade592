/** The report about a controller that was crashed at each of its requests, for programs and for people. */
import { type CrashPoint, crashGrammar } from './crash-point.ts';

/** One run of the scenario. */
export interface CrashRun {
  /** The first fault of the run, or null for the run without faults. */
  readonly point: CrashPoint | null;
  /** All faults of the run, in order. */
  readonly points: readonly CrashPoint[];
  /** Whether all faults of the run happened. */
  readonly isHit: boolean;
  /** The actions of the controller and the faults, one line each. */
  readonly steps: readonly string[];
  /** The error of the final check, or null. */
  readonly wrong: string | null;
}

export interface CrashReport {
  /** True if the outcome is `ok`. */
  readonly ok: boolean;
  /** `ok` if the check passed in every run. `unknown` if it did, but no fault happened. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  /** The number of runs in which all planned faults happened, and the number of all runs. */
  readonly hit: number;
  readonly points: number;
  /** The number of pairs of faults that were left out because there are too many. */
  readonly omitted: number;
  /** The failed runs, the shortest first. */
  readonly failures: readonly CrashRun[];
  readonly text: string;
}

export function crashReport(runs: readonly CrashRun[], seed: number, omitted = 0): CrashReport {
  const failures = runs.filter(({ wrong }) => wrong !== null).toSorted(byLength);
  const faulty = runs.filter(({ point }) => point !== null);
  const hit = faulty.filter(({ isHit }) => isHit).length;
  const points = faulty.length;
  const [shortest, ...others] = failures;
  const left = omitted === 0 ? '' : ` ${omitted} pairs were left out.`;
  const outcome = shortest !== undefined ? 'violated' : hit === 0 ? 'unknown' : 'ok';
  const passed = hit === 0 ? 'Nothing was tested, because no fault happened' : 'The controller came through';
  const text =
    shortest === undefined
      ? `${passed}: ${hit} of ${points} points hit (seed ${seed}).${left}`
      : [...failureLines(shortest, seed), ...otherLines(others), `${hit} of ${points} points hit.${left}`].join('\n');
  return { ok: outcome === 'ok', outcome, hit, points, omitted, failures, text };
}

/** Orders runs by their number of faults, then by how early the faults happen. */
function byLength({ points: left }: CrashRun, { points: right }: CrashRun): number {
  return (
    left.length - right.length ||
    numberOf(left.at(-1)) - numberOf(right.at(-1)) ||
    numberOf(left[0]) - numberOf(right[0])
  );
}

function numberOf(point: CrashPoint | undefined): number {
  return point?.number ?? 0;
}

function failureLines({ points, steps, wrong }: CrashRun, seed: number): readonly string[] {
  const schedule = crashGrammar.text(points);
  return [
    schedule === ''
      ? 'The controller fails even if nothing goes wrong:'
      : `The controller does not survive: ${schedule}`,
    ...steps.map((step) => `  ${step}`),
    `In the end: ${wrong}`,
    schedule === '' ? `Seed ${seed}.` : `Again, with seed ${seed}: exploreCrashes({ ..., only: '${schedule}' })`,
  ];
}

function otherLines(others: readonly CrashRun[]): readonly string[] {
  const names = others.flatMap(({ points }) => (points.length === 0 ? [] : [crashGrammar.text(points)]));
  return names.length === 0 ? [] : [`It does not survive these either: ${names.join('; ')}.`];
}
