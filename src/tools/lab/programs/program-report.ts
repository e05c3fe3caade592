/** The report about a program that was tested with faults, for programs and for people. */
import { secondsText } from '../texts.ts';
import type { RunRecord } from './choose-faults.ts';
import { type FailoverTimes, type UnleasedWrite } from './election.ts';
import type { ObjectChange } from './object-history.ts';

/** The runs with the same faults. */
export interface ProgramFailure {
  /** The faults as text, for `only`. */
  readonly faults: string;
  /** What happened, one line each. */
  readonly steps: readonly string[];
  /** What is wrong in the end. */
  readonly errors: readonly string[];
  /** The same as `errors`. */
  readonly wrong: readonly string[];
  /** How many runs with these faults ended wrong, of how many. */
  readonly failed: number;
  readonly runs: number;
  /** The last lines that the program has written. */
  readonly output: readonly string[];
}

/** A run with two replicas. */
export interface ProgramFailover {
  /** The faults as text, for `only`. */
  readonly faults: string;
  /** One item for each fault that happened. */
  readonly times: readonly FailoverTimes[];
  /** The writes of replicas that did not hold the Lease. */
  readonly writes: readonly UnleasedWrite[];
}

export interface ProgramReport {
  /** `unknown` if no fault happened, or if a run failed once but not again. */
  readonly outcome: 'ok' | 'violated' | 'unknown';
  /** True if the outcome is `ok`. */
  readonly ok: boolean;
  /** The number of tested faults that happened. Pairs count as one. */
  readonly triggered: number;
  /** The same as `triggered`. */
  readonly hit: number;
  /** The number of all tested faults. */
  readonly points: number;
  /** The number of faults that were left out because of `runsMax` or `minutesMax`. */
  readonly omitted: number;
  /** The faults that the program does not survive, the most promising first. */
  readonly failures: readonly ProgramFailure[];
  /** Faults after which a run ended wrong, but not again when it was repeated. */
  readonly unsteady: readonly ProgramFailure[];
  /** Empty with one replica. */
  readonly failovers: readonly ProgramFailover[];
  /** When and how the program has ended by itself, one line each. A former leader that ends is not listed. */
  readonly exits: readonly string[];
  readonly text: string;
}

/** The runs with the same faults, and the first of them that failed, or else the first of all. */
export interface ProgramResult extends Omit<ProgramFailure, 'wrong'>, ProgramFailover {
  readonly isTriggered: boolean;
  readonly exits: readonly string[];
  readonly record: RunRecord;
  readonly changes: readonly ObjectChange[];
  /** For each step: the time from its beginning to its last change of an object. */
  readonly busyMs: readonly number[];
}

const writeTitles: Readonly<Record<UnleasedWrite['type'], string>> = {
  late: 'begun after the deadline of the former leader',
  beforeDeadline: 'begun before the former leader had to notice its loss (no failure)',
  inFlight: 'already on the way when the Lease was lost (no failure)',
  standby: 'begun by a replica that had not led (no failure)',
};
const listedMax = 3;

/** `baseline` is a run without faults. `advice` returns how to repeat a run with these faults. */
export function programReport(
  baseline: Pick<ProgramResult, 'exits' | 'failed'>,
  results: readonly ProgramResult[],
  omitted: number,
  advice: (faults: string) => string,
): ProgramReport {
  const all = results.map(({ faults, steps, errors, failed, runs, output }) => {
    return { faults, steps, errors, wrong: errors, failed, runs, output };
  });
  const failures = all.filter(({ failed }) => failed > 1);
  const unsteady = all.filter(({ failed }) => failed === 1);
  const failovers = results.flatMap(({ faults, times, writes }) =>
    times.length > 0 ? [{ faults, times, writes }] : [],
  );
  const exits = [{ ...baseline, faults: 'without faults' }, ...results].flatMap(({ faults, exits: some }) =>
    [...new Set(some)].map((exit) => `${faults}: ${exit}`),
  );
  const triggered = results.filter(({ isTriggered }) => isTriggered).length;
  const [first, ...others] = failures;
  const outcome = first !== undefined ? 'violated' : triggered === 0 || unsteady.length > 0 ? 'unknown' : 'ok';
  // If only one thing was tested, somebody wants to know how it went.
  const trace = results.length === 1 ? (results[0]?.steps ?? []) : [];
  const headline =
    outcome === 'ok'
      ? 'The program survives.'
      : unknownText(triggered, results.length + omitted + baseline.failed === 0);
  const text = [
    ...(first === undefined ? [headline, ...indented(trace)] : failureLines(first, advice)),
    ...section('It does not survive these either:', others.map(summary)),
    ...section('These ended wrong once, but not again:', unsteady.map(summary)),
    ...section('Failovers:', failovers.flatMap(failoverLines)),
    ...section('The program ended by itself, and was started again:', exits),
    `${triggered} of ${results.length} faults happened${omitted === 0 ? '' : `, ${omitted} were left out`}.`,
  ].join('\n');
  const counts = { triggered, hit: triggered, points: results.length, omitted };
  return { outcome, ok: outcome === 'ok', ...counts, failures, unsteady, failovers, exits, text };
}

function unknownText(triggered: number, isIdle: boolean): string {
  if (triggered > 0) return 'Undecided: a run failed, but not when it was repeated.';
  return `Nothing was tested: ${isIdle ? 'the program changes no object in this scenario' : 'no fault happened'}.`;
}

function failureLines(
  { faults, steps, errors, failed, runs }: ProgramFailure,
  advice: (faults: string) => string,
): readonly string[] {
  return [
    `The program does not survive: ${faults}`,
    ...indented(steps),
    ...errors.map((text, index) => `${index === 0 ? 'In the end: ' : '            '}${text}`),
    `This happened in ${failed} of ${runs} runs. Again: ${advice(faults)}`,
  ];
}

function failoverLines({ faults, times, writes }: ProgramFailover): readonly string[] {
  const durations = times.map(({ takeoverMs, firstWriteMs }) => {
    const lease =
      takeoverMs === null
        ? 'the Lease stayed with its holder'
        : `the other replica led after ${secondsText(takeoverMs)}`;
    return firstWriteMs === null ? lease : `${lease}; first write after ${secondsText(firstWriteMs)}`;
  });
  const groups = Object.entries(writeTitles).flatMap(([type, title]) => {
    const some = writes.filter((write) => write.type === type).map(({ request }) => request);
    const listed = [...new Set(some)];
    const requests = [...listed.slice(0, listedMax), ...(listed.length > listedMax ? ['...'] : [])].join(', ');
    return some.length === 0 ? [] : [`${some.length} ${some.length === 1 ? 'write' : 'writes'} ${title}: ${requests}`];
  });
  return [faults, ...indented([...durations, ...groups])];
}

function summary({ faults, errors }: ProgramFailure): string {
  return `${faults}: ${errors[0] ?? ''}`;
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [title, ...indented(lines)];
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
