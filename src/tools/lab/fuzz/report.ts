/** The result of a hunt, for programs and for people. */
import { replayAdvice } from '../engine/failure.ts';
import type { FaultPlan, FaultStep } from '../faults/plan.ts';
import type { RareSituation } from './rare-situations.ts';

export interface HuntFailure {
  /** The violated claim, such as `cluster: nobody has two seats`. */
  readonly claim: string;
  /** The number of runs that violated it. */
  readonly runs: number;
  /** The number of the run that violated it first. */
  readonly firstRun: number;
  /** The smallest faults at messages that still cause it. Null if it needs none. */
  readonly placed: FaultPlan | null;
  /** For a controller: the error of its check. The claim names its faults. */
  readonly wrong?: string;
  /** The file for `again`. */
  readonly file: string;
  readonly text: string;
}

export interface HuntReport {
  readonly failures: readonly HuntFailure[];
  readonly runs: number;
  readonly situations: number;
  readonly neverReached: readonly RareSituation[];
  readonly text: string;
}

export interface HuntFigures {
  readonly seconds: number;
  readonly threads: number;
  readonly runs: number;
  /** The number of runs that were given up, because they did not end. */
  readonly endless: number;
  readonly situations: number;
  /** The time since the last run that reached a new situation. */
  readonly quietSeconds: number;
  /** The rare situations that some run has reached. */
  readonly rare: ReadonlySet<RareSituation>;
  /** The number of different failures so far. */
  readonly failures: number;
}

export function huntReport(
  failures: readonly HuntFailure[],
  figures: HuntFigures,
  aims: readonly RareSituation[],
): HuntReport {
  const { runs, endless, situations, rare } = figures;
  const neverReached = aims.filter((situation) => !rare.has(situation));
  const found = failures.length === 0 ? ['No failure.'] : failures.map(({ text }) => text);
  const never = neverReached.length === 0 ? [] : [`never reached: ${neverReached.join('; ')}`];
  const unjudged =
    endless === 0 ? [] : [`not judged: ${endless} of the runs did not end. The test may contain a loop.`];
  const text = [progressText(figures), ...never, ...unjudged, ...found].join('\n');
  return { failures, runs, situations, neverReached, text };
}

export function progressText({ seconds, threads, runs, situations, quietSeconds }: HuntFigures): string {
  const count = `${runs.toLocaleString('en')} ${runs === 1 ? 'run' : 'runs'}`;
  const reached = `${situations.toLocaleString('en')} situations reached, the last new one ${Math.round(quietSeconds)} s ago`;
  return `${Math.round(seconds)} s, ${threads} ${threads === 1 ? 'thread' : 'threads'}: ${count}, ${reached}`;
}

export function failureLines({ claim, runs, placed, wrong, file }: Omit<HuntFailure, 'text'>): string {
  const often = `${runs} ${runs === 1 ? 'run' : 'runs'}`;
  const plan = placed === null ? 'It needs no fault' : `Smallest plan: ${placed.steps.map(stepText).join(', then ')}`;
  const cause = wrong === undefined ? plan : `In the end: ${wrong}`;
  return `VIOLATED  ${claim} (${often}). ${cause}\n${replayAdvice(file)}`;
}

/** Returns a step as words, such as `kill master-0 for 100ms after message 4709`. */
function stepText(step: FaultStep & { readonly for?: unknown }): string {
  const { message, at, when, times, for: duration, ...fault } = step;
  const [[name, target] = [], ...details] = Object.entries(fault);
  const more = details.map(([field, value]) => ` ${field} ${String(value)}`).join('');
  const time = when === undefined ? `at ${at ?? 0}` : `${at ?? 0} after ${when}, up to ${times ?? 1} times`;
  const place = message === undefined ? time : `after message ${message}`;
  return `${name} ${String(target)}${more} for ${String(duration)} ${place}`;
}
