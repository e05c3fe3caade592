/** Leaves out the faults that a failed run does not need. */

import { pointsOf, scheduleText } from '../../../src/tools/lab/crashes/crash-point.ts';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import { kindOfClaim, type RunViolation } from '../../../src/tools/lab/engine/violation.ts';
import type { Runner } from '../engine/trial-pool.ts';

export interface FailedTest {
  readonly test: Trial;
  readonly trace: string;
  readonly violation: RunViolation;
}

/** Each attempt is a run. The rest of the time is better used for other failures. */
const runsMax = 40;

/** Failures of one kind count as one. The claim of a controller names its faults, so the error of its check decides. */
export function kindOfFailure({ crashes }: Trial, { claim, text }: RunViolation): string {
  return kindOfClaim(crashes === undefined ? claim : text);
}

/** Resolves with a run that fails in the same way, but with fewer faults if possible. */
export function smallestFailure(runner: Runner, failed: FailedTest): Promise<FailedTest> {
  const { test } = failed;
  const { crashes, placed } = test;
  if (crashes === undefined) {
    return withFewest(runner, failed, placed?.steps ?? [], (steps) => ({
      ...test,
      placed: steps.length === 0 ? null : { ...placed, steps },
    }));
  }
  return withFewest(runner, failed, pointsOf(test), (points) => ({ ...test, crashes: scheduleText(points) }));
}

/**
 * Leaves out all faults, then each half, each quarter, and so on. Later faults are left out first, because that keeps
 * more of the run as it was.
 */
async function withFewest<Fault>(
  runner: Runner,
  failed: FailedTest,
  all: readonly Fault[],
  testWith: (faults: readonly Fault[]) => Trial,
): Promise<FailedTest> {
  const kind = kindOfFailure(failed.test, failed.violation);
  let smallest = failed;
  let needed = all;
  let runs = 0;
  for (let size = all.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = needed.length; end > 0 && runs < runsMax; end -= size) {
      const faults = needed.filter((_, index) => index < end - size || index >= end);
      // The run without faults was the first attempt.
      if (faults.length === 0 && runs > 0) continue;
      runs += 1;
      const test = testWith(faults);
      const tried = await runner.tryOut(test);
      const violation = tried?.violations.find((each) => kindOfFailure(test, each) === kind);
      if (tried === null || violation === undefined) continue;
      smallest = { test, trace: tried.trace, violation };
      needed = faults;
    }
  }
  return smallest;
}
