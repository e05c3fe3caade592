/**
 * Shrinks a failed trial (one test run, given by its seed, options and faults) for `fuzz` and `shrink`. It runs the
 * smaller fault plans that `core/reducer.ts` proposes, and keeps those that still fail in the same way.
 */

import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import { FaultPlanError } from '../../cluster/faults/core/plan-error.ts';
import type { ServerVersions } from '../../kubernetes/ports/server-catalog.ts';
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

/** The maximum number of runs for shrinking one failure. More time is better spent on finding other failures. */
const runsMax = 80;
/** The budget of all runs together. Messages stand for CPU time, and are the same on every machine. */
const messagesMax = 400_000;
/** Below this length, most of a run is its start and its checks. */
const secondsMin = 10;

/**
 * Resolves with the smallest steps that fail, or with the smallest so far when `isOver` returns true. `fails` also gets
 * the plans that come next if this one passes, so that it can begin their runs.
 */
export async function reduce<Step extends object>(
  steps: readonly Step[],
  fails: (steps: readonly Step[], upcoming: Iterable<readonly Step[]>) => boolean | Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<readonly Step[]> {
  const reduction = reduceSteps(steps);
  const passing = new Set<string>();
  const results: boolean[] = [];
  let smallest = steps;
  let next = reduction.next(false);
  while (next.done !== true && !isOver()) {
    const key = JSON.stringify(next.value);
    const hasFailed: boolean = !passing.has(key) && (await fails(next.value, upcomingPlans(steps, results, passing)));
    results.push(hasFailed);
    if (hasFailed) smallest = next.value;
    else passing.add(key);
    next = reduction.next(hasFailed);
  }
  return smallest;
}

/**
 * Predicts the next candidate plans, assuming that they all pass. A generator cannot be copied, so this starts a new
 * reduction and feeds it the results so far.
 */
function* upcomingPlans<Step extends object>(
  steps: readonly Step[],
  results: readonly boolean[],
  passing: ReadonlySet<string>,
): Generator<readonly Step[]> {
  const reduction = reduceSteps(steps);
  for (const hasFailed of [false, ...results]) reduction.next(hasFailed);
  for (let next = reduction.next(false); next.done !== true; next = reduction.next(false))
    if (!passing.has(JSON.stringify(next.value))) yield next.value;
}

/**
 * Returns whether a shrunk plan is still valid. It may have no step left, refer to a step that was removed, or have
 * times that no longer fit together.
 */
export function isValidPlan(plan: FaultPlan): boolean {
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
  /** True if the test did not set the option `seconds` itself, so that the length of the run may be reduced too. */
  readonly mayShorten?: boolean | undefined;
  /** The number of runs at a time. The result does not depend on it. Default: 1. */
  readonly threads?: number;
  /** Is called after each run. `smallest` is another object than before if that run has failed. */
  readonly onRun?: (runs: number, smallest: FailedTrial) => void;
}

/** Resolves with a trial that fails in the same way, but with fewer and shorter faults, within a budget. */
export async function reduceTrial(
  failed: FailedTrial,
  run: (trial: Trial) => Promise<RecordedTrial>,
  { signal, mayShorten = false, threads = 1, onRun }: ReduceOptions = {},
): Promise<ReducedTrial> {
  const kind = kindOfFailure(failed.trial, failed.violation);
  let smallest = failed;
  let runs = 0;
  let messages = 0;
  const speculative = new SpeculativeRuns(run, threads);
  const fails = async (change: Partial<Trial>, upcoming: Iterable<Trial['steps']> = []): Promise<boolean> => {
    const trial = { ...smallest.trial, ...change };
    if (!hasValidPlan(trial)) return false;
    const result = await speculative
      .run(trial, upcoming)
      .catch((error: unknown) => (signal?.aborted ? null : Promise.reject(error)));
    if (result === null || signal?.aborted) return false;
    const { verdict, trace, coverage } = result;
    runs += 1;
    // A run without a trace hash has timed out after minutes, so it uses up the whole budget.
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
  await reduce(failed.trial.steps, (steps, upcoming) => fails({ steps }, upcoming), isOver);
  return isStopped || signal?.aborted ? { ...smallest, stoppedAfter: runs } : smallest;
}

function hasValidPlan(trial: Trial): boolean {
  const plan = clusterFaults(trial);
  return plan === null || isValidPlan(plan);
}

/**
 * Speculatively starts the runs that a reduction will probably request next. A run counts only once it is requested.
 */
class SpeculativeRuns {
  readonly #run: (trial: Trial) => Promise<RecordedTrial>;
  readonly #threads: number;
  readonly #begun = new Map<string, Promise<RecordedTrial>>();
  #running = 0;

  constructor(run: (trial: Trial) => Promise<RecordedTrial>, threads: number) {
    this.#run = run;
    this.#threads = threads;
  }

  run(trial: Trial, upcoming: Iterable<Trial['steps']>): Promise<RecordedTrial> {
    const result = this.#begin(trial);
    let ahead = 1;
    for (const steps of this.#threads > 1 ? upcoming : []) {
      if (this.#running >= this.#threads || ahead >= this.#threads) break;
      ahead += 1;
      if (hasValidPlan({ ...trial, steps })) void this.#begin({ ...trial, steps });
    }
    return result;
  }

  #begin(trial: Trial): Promise<RecordedTrial> {
    const key = JSON.stringify([trial.options['seconds'], trial.steps]);
    const known = this.#begun.get(key);
    if (known !== undefined) return known;
    this.#running += 1;
    const result = this.#run(trial).finally(() => (this.#running -= 1));
    // A speculative run may never be awaited, so its rejection must not be unhandled.
    result.catch(() => {});
    this.#begun.set(key, result);
    return result;
  }
}

/**
 * Yields run lengths in seconds, halving each time. If the violation happened while the clients were working, the run
 * stays long enough to include that moment.
 */
function* shorterLengths({ trial, violation }: FailedTrial): Generator<number> {
  const whole = Number(trial.options['seconds']);
  const failedAt = (violation.atMs ?? Infinity) / 1_000;
  const shortest = Math.max(secondsMin, failedAt < whole ? failedAt : 0);
  for (let seconds = Math.ceil(whole / 2); seconds >= shortest; seconds = Math.ceil(seconds / 2)) yield seconds;
}
