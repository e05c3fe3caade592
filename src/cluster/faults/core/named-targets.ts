/**
 * Lists the targets that a fault plan names explicitly, so that `FaultPlans` can check that they exist before it runs
 * the plan.
 */
import { choicesOf } from './actions.ts';
import type { PlannedFaults } from './parse-plan.ts';

export interface NamedTarget {
  /** The place in the plan, such as `steps[2].kill`. */
  readonly path: string;
  readonly name: string;
  readonly isSite: boolean;
}

/**
 * Returns the names in the order of the steps. Masters that the plan adds are left out, because they do not exist yet.
 */
export function namedTargets({ steps }: PlannedFaults): readonly NamedTarget[] {
  const areAdded = steps.some(({ action }) => action.type === 'addMasters');
  return steps.flatMap(({ index, fault, action }) =>
    choicesOf(action).flatMap((choice) => {
      if (!('name' in choice) || (areAdded && /^master-\d+(\/|$)/.test(choice.name))) return [];
      return [{ path: `steps[${index}].${fault}`, name: choice.name, isSite: choice.type === 'site' }];
    }),
  );
}
