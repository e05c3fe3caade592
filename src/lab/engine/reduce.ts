/** Runs the reducer: tries smaller fault plans, and keeps those that still fail. */

import type { ServerVersions } from '../../simulated-pods/servers/catalog.ts';
import { reduceSteps } from './core/reducer.ts';
import type { Trial } from './core/trial.ts';
import type { RunViolation } from './core/violation.ts';
import { kindOfFailure, violationsOf } from './core/violation.ts';
import type { RecordedTrial } from './recorded-trial.ts';

export interface FailedTrial {
  readonly trial: Trial;
  readonly trace: string | null;
  readonly violation: RunViolation;
  /** The versions of the real servers in its pods. */
  readonly servers?: ServerVersions | undefined;
  readonly coverage?: RecordedTrial['coverage'];
}

/** Each attempt is a run. The rest of the time is better used for other failures. */
const runsMax = 40;
/** The budget of all runs together. Messages stand for CPU time, and are the same on every machine. */
const messagesMax = 150_000;
/** Below this length, most of a run is its start and its checks. */
const secondsMin = 10;

/** Resolves with the smallest steps that fail, or with the smallest so far when `isOver` returns true. */
export async function reduce<Step extends object>(
  steps: readonly Step[],
  fails: (steps: readonly Step[]) => boolean | Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<readonly Step[]> {
  const reduction = reduceSteps(steps);
  let smallest = steps;
  let next = reduction.next(false);
  while (next.done !== true && !isOver()) {
    const hasFailed = await fails(next.value);
    if (hasFailed) smallest = next.value;
    next = reduction.next(hasFailed);
  }
  return smallest;
}

export interface ReduceOptions {
  readonly signal?: AbortSignal | undefined;
  /** The option `seconds` is not the choice of the test, so it can be reduced, too. */
  readonly mayShorten?: boolean | undefined;
}

/** Resolves with a trial that fails in the same way, but with fewer and shorter faults, within a budget. */
export async function reduceTrial(
  failed: FailedTrial,
  run: (trial: Trial) => Promise<RecordedTrial>,
  { signal, mayShorten = false }: ReduceOptions = {},
): Promise<FailedTrial> {
  const kind = kindOfFailure(failed.trial, failed.violation);
  let smallest = failed;
  let runs = 0;
  let messages = 0;
  const fails = async (change: Partial<Trial>): Promise<boolean> => {
    runs += 1;
    const trial = { ...smallest.trial, ...change };
    const { verdict, trace, coverage } = await run(trial);
    // A run without a trace was given up after minutes.
    messages += trace === null ? messagesMax : (coverage?.messages ?? 0);
    const violation = violationsOf(verdict).find((each) => kindOfFailure(trial, each) === kind);
    if (violation !== undefined) smallest = { trial, trace, violation, coverage };
    return violation !== undefined;
  };
  const isOver = (): boolean => runs >= runsMax || messages >= messagesMax || signal?.aborted === true;
  // The length goes first, because it makes all later runs cheaper.
  for (const seconds of mayShorten ? shorterLengths(failed) : [])
    if (isOver() || !(await fails({ options: { ...failed.trial.options, seconds } }))) break;
  await reduce(failed.trial.steps, (steps) => fails({ steps }), isOver);
  return smallest;
}

/** Halves the length of a run again and again. A violation that came while clients worked must stay in that time. */
function* shorterLengths({ trial, violation }: FailedTrial): Generator<number> {
  const whole = Number(trial.options['seconds']);
  const failedAt = (violation.atMs ?? Infinity) / 1_000;
  const shortest = Math.max(secondsMin, failedAt < whole ? failedAt : 0);
  for (let seconds = Math.ceil(whole / 2); seconds >= shortest; seconds = Math.ceil(seconds / 2)) yield seconds;
}
