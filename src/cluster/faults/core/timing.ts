/**
 * Computes when the faults of a plan's step begin. The times count from the step's anchor, which is the start of the
 * plan, a trigger, a message or the end of another step.
 */
import type { Random } from '../../../base/random.ts';
import type { PlannedStep } from './parse-plan.ts';

/**
 * Returns the delays of a step's faults after its anchor, ascending. A step that repeats at each `when` has one fault
 * each time.
 */
export function beginsOf({ atMs, times, everyMs, withinMs }: PlannedStep, random: Random): readonly number[] {
  if (withinMs !== null) {
    const delays = Array.from({ length: times }, () => atMs + Math.floor(withinMs * random.fraction()));
    return delays.toSorted((left, right) => left - right);
  }
  if (everyMs === null) return [atMs];
  return Array.from({ length: times }, (_, index) => atMs + index * everyMs);
}

/** Returns how many times the anchor of a step can happen. It is `times`, unless the step repeats by time. */
export function momentsOf({ anchor, times, everyMs, withinMs }: PlannedStep): number {
  return anchor.type === 'moment' && everyMs === null && withinMs === null ? times : 1;
}
