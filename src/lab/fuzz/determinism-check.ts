/** Runs one trial of a search again, because no list of the values that leak into a simulation is complete. */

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
  const again = await run({ trial, record: 'coverage' });
  // A run that has timed out has no trace to compare.
  if (again.trace === trace || again.trace === null) return [];
  const reruns = [await run({ trial, record: 'messages' }), await run({ trial, record: 'messages' })];
  return [divergenceOf(reruns).join('\n')];
}
