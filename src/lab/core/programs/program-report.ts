/** What the report about a program has in addition to that about a controller: repetitions, failovers and exits. */
import { type CrashReport, type Explored, section, summaryOf, type Tested } from '../crashes/crash-report.ts';
import { countText, secondsText } from '../texts.ts';
import type { ProgramRecord } from './choose-faults.ts';
import type { FailoverTimes, UnleasedWrite } from './election.ts';
import type { ObjectChange } from './object-history.ts';

/** The runs with the same faults. */
export interface ProgramFailure extends Pick<Tested, 'faults' | 'steps' | 'errors'> {
  /** The same as `errors`. */
  readonly wrong: readonly string[];
  /** How many runs with these faults ended wrong, of how many. */
  readonly failed: number;
  readonly runs: number;
  /** The last lines that the program has written. */
  readonly output: readonly string[];
}

/** A run with two replicas. */
export interface ProgramFailover extends Pick<Tested, 'faults'> {
  /** One item for each fault that happened. */
  readonly times: readonly FailoverTimes[];
  /** The writes of replicas that did not hold the Lease. */
  readonly writes: readonly UnleasedWrite[];
}

export interface ProgramReport extends Omit<CrashReport, 'failures'> {
  /** The same as `hit`. */
  readonly triggered: number;
  /** The faults that the program does not survive, the most promising first. */
  readonly failures: readonly ProgramFailure[];
  /** Faults after which a run ended wrong, but not again when it was repeated. */
  readonly unsteady: readonly ProgramFailure[];
  /** Empty with one replica. */
  readonly failovers: readonly ProgramFailover[];
  /** When and how the program has ended by itself, one line each. A former leader that ends is not listed. */
  readonly exits: readonly string[];
}

/** The runs with the same faults, and the first of them that failed, or else the first of all. */
export interface ProgramResult extends Omit<ProgramFailure, 'wrong'>, ProgramFailover, Tested {
  readonly exits: readonly string[];
  readonly record: ProgramRecord;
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
  baseline: Pick<ProgramResult, 'exits'>,
  explored: Explored<ProgramResult>,
  advice: (faults: string) => string,
): ProgramReport {
  const results = explored.results.map((result) => ({ isUnsteady: result.failed === 1, ...result }));
  const all = results.map(({ faults, steps, errors, failed, runs, output }) => {
    return { faults, steps, errors, wrong: errors, failed, runs, output };
  });
  const failures = all.filter(({ failed }) => failed > 1);
  const unsteady = all.filter(({ failed }) => failed === 1);
  const failovers = results
    .filter(({ times }) => times.length > 0)
    .map(({ faults, times, writes }) => ({ faults, times, writes }));
  const exits = [{ ...baseline, faults: 'without faults' }, ...results].flatMap(({ faults, exits: some }) =>
    [...new Set(some)].map((exit) => `${faults}: ${exit}`),
  );
  const again = ({ faults, failed, runs }: ProgramResult): string =>
    `This happened in ${failed} of ${runs} runs. Again: ${advice(faults)}`;
  const summary = summaryOf('program', { ...explored, results }, again, [
    ...section('Failovers:', failovers.flatMap(failoverLines)),
    ...section('The program ended by itself, and was started again:', exits),
  ]);
  return { ...summary, triggered: summary.hit, failures, unsteady, failovers, exits };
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
    return some.length === 0 ? [] : [`${countText(some.length, 'write')} ${title}: ${requests}`];
  });
  return section(faults, [...durations, ...groups]);
}
