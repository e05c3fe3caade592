/**
 * Reruns a failed trial (one test run, given by its seed, options and faults) with message recording, because `fuzz`
 * records no messages while it searches and needs them to explain a failure. If the rerun differs from the original
 * run, the result says that the test is not deterministic.
 */

import { divergenceLines } from '../replay/core/divergence.ts';
import { isAuditViolation, kindOfFailure, violationsOf } from './core/violation.ts';
import type { RecordedTrial, TrialRunner } from './recorded-trial.ts';
import type { FailedTrial } from './reduce.ts';

export interface Rerun {
  /** The failure as it occurred in the run `recorded`, or the original failure if that is null. */
  readonly failed: FailedTrial;
  /** A run that has failed in the same way, with its messages. Null if no rerun did. */
  readonly recorded: RecordedTrial | null;
  /** The lines that say that the test is not deterministic. Empty if the rerun was the same. */
  readonly notes: readonly string[];
}

const rerunsMax = 5;

export async function rerunFailure(failed: FailedTrial, runner: TrialRunner): Promise<Rerun> {
  const { trial } = failed;
  const kind = kindOfFailure(trial, failed.violation);
  const runs: RecordedTrial[] = [];
  let reproduced: Omit<Rerun, 'notes'> | undefined;
  while (runs.length < 2 || (reproduced === undefined && runs.length < rerunsMax)) {
    const recorded = await runner.run({ trial, record: 'messages' });
    if (recorded.trace === null)
      return { failed, recorded: null, notes: ['The rerun did not end, so there is no trace.'] };
    const violations = violationsOf(recorded.verdict);
    const violation = violations.find((each) => kindOfFailure(trial, each) === kind);
    // The search may have skipped the audit, which checks the cluster's own invariants. If the rerun violates one of
    // them, it ends before the tested service is affected, so that violation is reported as the cause.
    const cause = violation === undefined ? violations.find(isAuditViolation) : undefined;
    if (cause !== undefined)
      return { failed: { ...failed, trace: recorded.trace, violation: cause }, recorded, notes: [] };
    if (violation !== undefined) reproduced ??= { failed: { ...failed, trace: recorded.trace, violation }, recorded };
    if (runs.push(recorded) === 1 && reproduced !== undefined && recorded.trace === failed.trace)
      return { ...reproduced, notes: [] };
  }
  const outcome =
    reproduced === undefined
      ? `None of ${runs.length} reruns failed in this way, so there is no trace.`
      : 'This report is that of a rerun which failed in the same way.';
  return { failed, recorded: null, ...reproduced, notes: [...divergenceOf(runs), outcome] };
}

export function divergenceOf(runs: readonly RecordedTrial[]): readonly string[] {
  return divergenceLines(runs.map(({ log, verdict }) => ({ messages: log?.messages ?? [], warning: verdict.warning })));
}
