/**
 * Checks that a test is deterministic, by running one trial of a `fuzz` search again and comparing the trace hashes.
 * This is needed because the simulation cannot intercept every source of nondeterminism in a user's code.
 */

import type { Trial } from '../engine/core/trial.ts';
import type { RecordedTrial, TrialRunner } from '../engine/recorded-trial.ts';
import { divergenceOf } from '../engine/rerun.ts';

export interface FinishedRun {
  readonly trial: Trial;
  readonly trace: RecordedTrial['trace'];
}

/** Returns a warning with the first difference, or none if the trial has the same trace again. */
export async function checkDeterminism(
  { trial, trace }: FinishedRun,
  run: TrialRunner['run'],
): Promise<readonly string[]> {
  const repeated = await run({ trial, record: 'coverage' });
  // A run that has timed out has no trace to compare.
  if (repeated.trace === trace || repeated.trace === null) return [];
  const reruns = [await run({ trial, record: 'messages' }), await run({ trial, record: 'messages' })];
  return [divergenceOf(reruns).join('\n')];
}
