/** The public function `shrink`, which reduces a user's fault plan to the smallest one that still causes a failure. */

import { callback } from '../../base/argument-checks.ts';
import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import { checkArguments } from '../common/argument-checks.ts';
import { isValidPlan, reduce } from './reduce.ts';

/**
 * Shrinks a failing fault plan. Resolves with a plan that fails, but passes if any step is removed or any of its times
 * is halved. A step with `skip` may move to earlier occurrences of its trigger, if that makes other steps needless.
 * `fails` runs a plan and must be deterministic, for example by using a simulated cluster with a fixed seed.
 * Rejects with RangeError if the given plan does not fail.
 * @example
 * const test = { module: 'seats.mjs', simulated: { seed } };
 * await shrink(plan, async (faults) => (await stress({ ...test, faults })).outcome === 'violated');
 */
export async function shrink(
  plan: FaultPlan,
  fails: (plan: FaultPlan) => boolean | Promise<boolean>,
): Promise<FaultPlan> {
  checkArguments({ fails: [fails, callback] });
  parseFaultPlan(plan);
  if (!(await fails(plan))) throw new RangeError('this plan does not fail, so there is no smaller plan that fails');
  const failsWith = (steps: FaultPlan['steps']): boolean | Promise<boolean> =>
    isValidPlan({ ...plan, steps }) && fails({ ...plan, steps });
  return { ...plan, steps: await reduce(plan.steps, failsWith) };
}
