/** Makes a fault plan smaller, one change at a time. */
import { parseDurationMs } from '../../../base/duration.ts';
import { parseFaultPlan } from '../faults/parse-plan.ts';
import type { FaultPlan, FaultStep } from '../faults/plan.ts';
import { FaultPlanError } from '../faults/plan-error.ts';

/** The times of a step that can be shortened. */
const timesOfStep = ['for', 'at', 'within'] as const;
/** The limit for shortened times. */
const shortestMs = 10;

/**
 * Returns all plans that are one change smaller, the largest savings first: some steps removed, fewer repetitions, or a
 * time halved.
 */
export function smallerPlans(plan: FaultPlan): readonly FaultPlan[] {
  const plans = [...withoutSteps(plan), ...plan.steps.flatMap((_, index) => withSmallerStep(plan, index))];
  return plans.filter(isPlan);
}

function withoutSteps(plan: FaultPlan): readonly FaultPlan[] {
  const plans: FaultPlan[] = [];
  const { length } = plan.steps;
  for (let size = Math.floor(length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let start = 0; start < length; start += size)
      plans.push({ ...plan, steps: plan.steps.toSpliced(start, size) });
  }
  return plans;
}

function withSmallerStep(plan: FaultPlan, index: number): readonly FaultPlan[] {
  const step = plan.steps[index] as FaultStep & Readonly<Record<string, unknown>>;
  const changed = (change: object): FaultPlan => ({
    ...plan,
    steps: plan.steps.with(index, { ...step, ...change } as FaultStep),
  });
  const { times = 1 } = step;
  const fewer = times > 1 ? [changed({ times: Math.floor(times / 2) }), changed({ times: times - 1 })] : [];
  const shorter = timesOfStep.flatMap((name) => {
    const value = step[name];
    const halfMs = Math.floor((typeof value === 'string' ? (parseDurationMs(value) ?? 0) : Number(value ?? 0)) / 2);
    return halfMs < shortestMs ? [] : [changed({ [name]: `${halfMs}ms` })];
  });
  return [...fewer, ...shorter];
}

/** A removed step may have been named by another step. */
function isPlan(plan: FaultPlan): boolean {
  try {
    parseFaultPlan(plan);
    return true;
  } catch (error: unknown) {
    if (error instanceof FaultPlanError) return false;
    throw error;
  }
}
