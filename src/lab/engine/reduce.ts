/** Runs the reducer: tries smaller fault plans, and keeps those that still fail. */

import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import { FaultPlanError } from '../../cluster/faults/core/plan-error.ts';
import type { ServerVersions } from '../../simulated-pods/servers/catalog.ts';
import { reduceSteps } from './core/reducer.ts';
import { clusterFaults, type Trial } from './core/trial.ts';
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
const runsMax = 80;
/** The budget of all runs together. Messages stand for CPU time, and are the same on every machine. */
const messagesMax = 400_000;
/** Below this length, most of a run is its start and its checks. */
const secondsMin = 10;

/** Resolves with the smallest steps that fail, or with the smallest so far when `isOver` returns true. */
export async function reduce<Step extends object>(
  steps: readonly Step[],
  fails: (steps: readonly Step[]) => boolean | Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<readonly Step[]> {
  const reduction = reduceSteps(steps);
  const passing = new Set<string>();
  let smallest = steps;
  let next = reduction.next(false);
  while (next.done !== true && !isOver()) {
    const key = JSON.stringify(next.value);
    const hasFailed: boolean = !passing.has(key) && (await fails(next.value));
    if (hasFailed) smallest = next.value;
    else passing.add(key);
    next = reduction.next(hasFailed);
  }
  return smallest;
}

/** A plan needs a step, a removed step may have been named by another one, and some times depend on each other. */
export function isPlan(plan: FaultPlan): boolean {
  try {
    parseFaultPlan(plan);
    return true;
  } catch (error: unknown) {
    if (error instanceof FaultPlanError) return false;
    throw error;
  }
}

export interface ReducedTrial extends FailedTrial {
  /** The number of runs after which the reduction was given up. Absent if it has come to its end. */
  readonly stoppedAfter?: number | undefined;
}

export interface ReduceOptions {
  readonly signal?: AbortSignal | undefined;
  /** The option `seconds` is not the choice of the test, so it can be reduced, too. */
  readonly mayShorten?: boolean | undefined;
  /** Is called after each run. `smallest` is another object than before if that run has failed. */
  readonly onRun?: (runs: number, smallest: FailedTrial) => void;
}

/** Resolves with a trial that fails in the same way, but with fewer and shorter faults, within a budget. */
export async function reduceTrial(
  failed: FailedTrial,
  run: (trial: Trial) => Promise<RecordedTrial>,
  { signal, mayShorten = false, onRun }: ReduceOptions = {},
): Promise<ReducedTrial> {
  const kind = kindOfFailure(failed.trial, failed.violation);
  let smallest = failed;
  let runs = 0;
  let messages = 0;
  const fails = async (change: Partial<Trial>): Promise<boolean> => {
    const trial = { ...smallest.trial, ...change };
    const plan = clusterFaults(trial);
    if (plan !== null && !isPlan(plan)) return false;
    const result = await run(trial).catch((error: unknown) => (signal?.aborted ? null : Promise.reject(error)));
    if (result === null || signal?.aborted) return false;
    const { verdict, trace, coverage } = result;
    runs += 1;
    // A run without a trace was given up after minutes.
    messages += trace === null ? messagesMax : (coverage?.messages ?? 0);
    const violation = violationsOf(verdict).find((each) => kindOfFailure(trial, each) === kind);
    if (violation !== undefined) smallest = { trial, trace, violation, coverage };
    onRun?.(runs, smallest);
    return violation !== undefined;
  };
  let isStopped = false;
  const isOver = (): boolean => (isStopped = runs >= runsMax || messages >= messagesMax || signal?.aborted === true);
  // The length goes first, because it makes all later runs cheaper.
  for (const seconds of mayShorten ? shorterLengths(failed) : [])
    if (isOver() || !(await fails({ options: { ...failed.trial.options, seconds } }))) break;
  await reduce(failed.trial.steps, (steps) => fails({ steps }), isOver);
  return isStopped || signal?.aborted ? { ...smallest, stoppedAfter: runs } : smallest;
}

/** Halves the length of a run again and again. A violation that came while clients worked must stay in that time. */
function* shorterLengths({ trial, violation }: FailedTrial): Generator<number> {
  const whole = Number(trial.options['seconds']);
  const failedAt = (violation.atMs ?? Infinity) / 1_000;
  const shortest = Math.max(secondsMin, failedAt < whole ? failedAt : 0);
  for (let seconds = Math.ceil(whole / 2); seconds >= shortest; seconds = Math.ceil(seconds / 2)) yield seconds;
}
