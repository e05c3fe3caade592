/**
 * Builds the report of `lab operator`. It extends the report for a simulated controller with what only a real process
 * has: repeated runs, because a failure must happen twice to count, failovers, and unexpected exits. "Program" means
 * the operator process.
 */

import {
  atMost,
  type CrashReport,
  type Explored,
  section,
  summaryOf,
  type Tested,
} from '../../../lab/controllers/core/crash-report.ts';
import type { TraceView } from '../../../lab/replay/core/view/trace-view.ts';
import { countText, profileNote, secondsText, shortened } from '../../../lab/reports/core/format.ts';
import type { OperatorRecord } from './choose-faults.ts';
import type { FailoverTimes, UnleasedWrite } from './election.ts';
import { type Exemption, exemptions } from './omissions.ts';

/** A failure of the operator, summarized over all runs with the same faults. */
export interface ProgramFailure extends Pick<Tested, 'faults' | 'steps' | 'errors'> {
  /** The same as `errors`. */
  readonly wrong: readonly string[];
  /** The number of runs with these faults that failed, out of `runs`. */
  readonly failed: number;
  readonly runs: number;
  /** The last lines of the operator's log. */
  readonly output: readonly string[];
}

/** A run with two replicas. */
export interface ProgramFailover extends Pick<Tested, 'faults'> {
  /** One item for each injected fault. */
  readonly times: readonly FailoverTimes[];
  /** The writes by replicas that did not hold the Lease. */
  readonly writes: readonly UnleasedWrite[];
}

export interface ProgramReport extends Omit<CrashReport, 'failures'> {
  /** The same as `hit`. */
  readonly triggered: number;
  /** The faults that the operator does not survive, the most promising first. */
  readonly failures: readonly ProgramFailure[];
  /** Unconfirmed failures: faults with which a run failed, but no second run had the same error. */
  readonly unsteady: readonly ProgramFailure[];
  /** Empty with one replica. */
  readonly failovers: readonly ProgramFailover[];
  /**
   * When and how the operator exited on its own or after a failed probe, one line each. The exit of a former leader is
   * not listed.
   */
  readonly exits: readonly string[];
  /** The requests that RBAC denied, as the API server's error messages. */
  readonly forbidden: readonly string[];
}

/** The runs with the same faults, and the first of them that failed, or else the first of all. */
export interface OperatorResult extends Omit<ProgramFailure, 'wrong'>, ProgramFailover, Omit<Tested, 'runs'> {
  readonly exits: readonly string[];
  readonly record: OperatorRecord;
  readonly forbidden: readonly string[];
  /** What each error is about. Unlike its text, this is the same when the error happens again. */
  readonly subjects: readonly string[];
  readonly durationMs: number;
  /** Why the run was judged less strictly than others. */
  readonly excuses?: readonly Exemption[];
  /** For the page of a run that failed. Absent for others. */
  readonly trace?: Pick<TraceView, 'rows' | 'histories' | 'line'>;
  /** True if it comes from a search file. */
  readonly isResumed?: boolean;
}

/** What the runs without faults have shown. */
interface Baseline extends Pick<OperatorResult, 'exits' | 'forbidden'> {
  readonly warnings: readonly string[];
  /** What is not compared or not applied, one line for each reason. */
  readonly omissions: readonly string[];
  readonly profile?: string | undefined;
}

/** All that a search has found out, however it has ended. */
export interface Searched {
  readonly baseline: Baseline;
  readonly explored: Explored<OperatorResult>;
  /** The faults that were planned, but have no result. */
  readonly untried: readonly string[];
  /** Sentences about the search itself. */
  readonly notes: readonly string[];
}

const writeTitles: Readonly<Record<UnleasedWrite['type'], string>> = {
  late: "started after the former leader's renew deadline",
  beforeDeadline: "started before the former leader's renew deadline (not a failure)",
  inFlight: 'already in flight when the Lease was lost (not a failure)',
  standby: 'started by a replica that was never the leader',
};
const listedMax = 3;
const linesMax = 10;
const resumedMax = 20;
const logWidth = 240;

export function isUnsteady({ failed }: Pick<OperatorResult, 'failed'>): boolean {
  return failed === 1;
}

/** Whether the runs neither show that the operator survives the faults, nor that it does not. */
export function isUndecided(result: OperatorResult): boolean {
  return isUnsteady(result) || (result.failed === 0 && result.excuses?.includes('noise') === true);
}

/**
 * Returns one result for runs with the same faults. Failures confirm each other only if the faults have happened, and
 * if they have an error in common.
 */
export function combined(runs: readonly OperatorResult[]): OperatorResult | null {
  const confirming = ({ subjects }: OperatorResult): number =>
    runs.filter((run) => run.isHit && run.subjects.some((subject) => subjects.includes(subject))).length;
  const failures = runs.filter(({ failed }) => failed > 0);
  const confirmed = failures.find((run) => run.isHit && confirming(run) > 1);
  const shown = confirmed ?? failures[0] ?? runs.at(-1);
  if (shown === undefined) return null;
  const durationMs = runs.reduce((sum, run) => sum + run.durationMs, 0);
  return {
    ...shown,
    failed: confirmed === undefined ? shown.failed : confirming(shown),
    runs: runs.length,
    durationMs,
  };
}

/** Returns the end of an operator's output below a title. */
export function logLines(output: readonly string[]): readonly string[] {
  return section(
    'Last lines of its log:',
    output.slice(-linesMax).map((line) => shortened(line, logWidth)),
  );
}

/** `advice` returns how to replay a run with these faults, or null if that is told elsewhere. */
export function operatorReport(
  { baseline, explored, notes }: Omit<Searched, 'untried'>,
  advice: (faults: string) => string | null,
): ProgramReport {
  const results = explored.results.map((result) => ({ isUnsteady: isUnsteady(result), ...result }));
  const all = results.map(({ faults, steps, errors, failed, runs, output }) => {
    return { faults, steps, errors, wrong: errors, failed, runs, output };
  });
  const failures = all.filter(({ failed }) => failed > 1);
  const unsteady = all.filter(isUnsteady);
  const failovers = results
    .filter(({ times }) => times.length > 0)
    .map(({ faults, times, writes }) => ({ faults, times, writes }));
  const exits = [{ ...baseline, faults: 'without faults' }, ...results].flatMap(({ faults, exits: some }) =>
    [...new Set(some)].map((exit) => `${faults}: ${exit}`),
  );
  const forbidden = [...new Set([baseline, ...results].flatMap((run) => run.forbidden))];
  const again = ({ faults, failed, runs, output, isResumed }: OperatorResult): string => {
    const command = advice(faults);
    const count = `This happened in ${failed} of ${runs} runs${isResumed ? ' of an earlier search' : ''}.`;
    return [...logLines(output), command === null ? count : `${count} Run it again: ${command}`].join('\n');
  };
  const resumed = results.flatMap(({ isResumed, faults }) => (isResumed ? [faults] : []));
  const resumedTitle =
    `${countText(resumed.length, 'result')} taken over from an earlier search, without a run ` +
    '(no change was found in the code, but not every change can be detected):';
  const summary = summaryOf('operator', { ...explored, results }, again, [
    ...section(resumedTitle, atMost(resumedMax, resumed)),
    ...notes,
    ...section('Failovers:', failovers.flatMap(failoverLines)),
    ...section('Exits that the test did not inject:', atMost(linesMax, exits)),
    ...section('RBAC denied these requests:', atMost(linesMax, forbidden)),
    ...section('Not compared or not applied:', [...baseline.omissions, ...exemptionLines(results)]),
    ...baseline.warnings.map((warning) => `warning: ${warning}`),
    profileNote([baseline.profile]),
  ]);
  return { ...summary, triggered: summary.hit, failures, unsteady, failovers, exits, forbidden };
}

function exemptionLines(results: readonly OperatorResult[]): readonly string[] {
  return Object.entries(exemptions).flatMap(([exemption, reason]) => {
    const count = results.filter((result) => result.excuses?.some((each) => each === exemption)).length;
    return count === 0 ? [] : [`with ${count} of ${countText(results.length, 'fault')}, ${reason}`];
  });
}

function failoverLines({ faults, times, writes }: ProgramFailover): readonly string[] {
  const durations = times.map(({ takeoverMs, firstWriteMs }) => {
    const lease =
      takeoverMs === null
        ? 'the other replica did not take over'
        : `the other replica took over after ${secondsText(takeoverMs)}`;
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
