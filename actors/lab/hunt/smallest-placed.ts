/** Leaves out the faults that a failed run does not need. */
import type { PlainTest } from '../../../src/tools/lab/again/failure.ts';
import { kindOfClaim } from '../../../src/tools/lab/again/violation.ts';
import type { FaultStep } from '../../../src/tools/lab/faults/plan.ts';
import type { Runner } from '../again/runner.ts';

export interface FailedTest {
  readonly test: PlainTest;
  readonly trace: string;
  readonly claim: string;
}

/** Each attempt is a run. The rest of the time is better used for other failures. */
const runsMax = 40;

/**
 * Resolves with a run that fails in the same way, but with fewer faults if possible. Leaves out all faults, then each
 * half, each quarter, and so on. Later faults are left out first, because that keeps more of the run as it was.
 */
export async function smallestPlaced(runner: Runner, failed: FailedTest): Promise<FailedTest> {
  let smallest = failed;
  let runs = 0;
  const stepsNow = (): readonly FaultStep[] => smallest.test.placed?.steps ?? [];
  for (let size = stepsNow().length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = stepsNow().length; end > 0 && runs < runsMax; end -= size) {
      const steps = stepsNow().filter((_, index) => index < end - size || index >= end);
      // The run without faults was the first attempt.
      if (steps.length === 0 && runs > 0) continue;
      runs += 1;
      const test = { ...smallest.test, placed: steps.length === 0 ? null : { ...smallest.test.placed, steps } };
      const tried = await runner.tryOut(test);
      if (tried?.violations.some(({ claim }) => kindOfClaim(claim) === kindOfClaim(failed.claim)))
        smallest = { ...failed, test, trace: tried.trace };
    }
  }
  return smallest;
}
