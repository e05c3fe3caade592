/** Finds the smallest fault plan that still causes a failure. */

import { callback } from '../../src/base/argument-checks.ts';
import { smallerPlans } from '../../src/tools/lab/engine/reducer.ts';
import { parseFaultPlan } from '../../src/tools/lab/faults/parse-plan.ts';
import type { FaultPlan } from '../../src/tools/lab/faults/plan.ts';
import { checkArguments } from './lab-calls.ts';

/**
 * Resolves with a plan that fails, but no longer fails if any step is removed or any of its times is halved. `fails`
 * tries a plan. It must always use the same conditions, such as a simulated cluster with one seed. Rejects with
 * RangeError if the plan itself does not fail.
 */
export async function shrink(
  plan: FaultPlan,
  fails: (plan: FaultPlan) => boolean | Promise<boolean>,
): Promise<FaultPlan> {
  checkArguments({ fails: [fails, callback] });
  parseFaultPlan(plan);
  if (!(await fails(plan))) throw new RangeError('this plan does not fail, so there is no smaller plan that fails');
  let smallest = plan;
  for (;;) {
    const smaller = await firstThatFails(smallerPlans(smallest), fails);
    if (smaller === null) return smallest;
    smallest = smaller;
  }
}

async function firstThatFails(
  plans: readonly FaultPlan[],
  fails: (plan: FaultPlan) => boolean | Promise<boolean>,
): Promise<FaultPlan | null> {
  for (const plan of plans) if (await fails(plan)) return plan;
  return null;
}
