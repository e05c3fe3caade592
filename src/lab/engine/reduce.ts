/** Runs the reducer: tries smaller fault plans, and keeps those that still fail. */

import { reduceSteps } from '../core/engine/reducer.ts';
import type { Trial } from '../core/engine/trial.ts';
import type { RunViolation } from '../core/engine/violation.ts';
import { kindOfFailure, violationsOf } from '../core/engine/violation.ts';
import type { TrialResult } from './run-trial.ts';

export interface FailedTrial {
  readonly trial: Trial;
  readonly trace: string | null;
  readonly violation: RunViolation;
}

/** Each attempt is a run. The rest of the time is better used for other failures. */
const runsMax = 40;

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

/** Resolves with a trial that fails in the same way, but with fewer and shorter faults if possible. */
export async function reduceTrial(
  failed: FailedTrial,
  run: (trial: Trial) => Promise<TrialResult>,
  signal?: AbortSignal,
): Promise<FailedTrial> {
  const kind = kindOfFailure(failed.trial, failed.violation);
  let smallest = failed;
  let runs = 0;
  const fails = async (steps: Trial['steps']): Promise<boolean> => {
    runs += 1;
    const trial = { ...failed.trial, steps };
    const { verdict, trace } = await run(trial);
    const violation = violationsOf(verdict).find((each) => kindOfFailure(trial, each) === kind);
    if (violation !== undefined) smallest = { trial, trace, violation };
    return violation !== undefined;
  };
  await reduce(failed.trial.steps, fails, () => runs >= runsMax || signal?.aborted === true);
  return smallest;
}
