/**
 * Builds the data of the trace viewer (an HTML page) from a run whose messages were recorded, including its timeline
 * chart.
 */

import { violationsOf } from '../engine/core/violation.ts';
import type { RunLog } from '../engine/recorded-trial.ts';
import { withoutChecks } from '../reports/core/picture/recording.ts';
import type { StressVerdict } from '../stress/core/verdict.ts';
import { runView, violationTitle } from './core/view/run-view.ts';
import { inClusterTime, type TraceView } from './core/view/trace-view.ts';

/** `outcome` is the title of a run without a violation. */
export function recordedView(log: RunLog, verdict: StressVerdict, outcome = verdict.outcome): TraceView {
  const [violation = null] = violationsOf(verdict);
  const view = runView(log, violation, violation === null ? `Outcome: ${outcome}` : violationTitle(violation.claim));
  return { ...view, recording: inClusterTime(withoutChecks(log.recording, verdict.seconds), log.recordedFromMs) };
}
