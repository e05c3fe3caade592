/**
 * A step with the target `each master` or `each site` has one fault for each of them, in turn. They are counted when
 * the plan begins.
 */
import { choicesOf, type PlannedAction, withChoices } from './actions.ts';
import type { PlannedFaults, PlannedStep } from './parse-plan.ts';
import type { TargetChoice } from './targets.ts';

type Each = Extract<TargetChoice, { type: 'each' }>;

/** Returns the targets of an action that take turns. */
export function eachIn(action: PlannedAction): readonly Each[] {
  return choicesOf(action).filter((choice) => choice.type === 'each');
}

/** `sites` has all that is at each site. An empty site gets no turn. */
export function withTurns(
  plan: PlannedFaults,
  masters: readonly string[],
  sites: ReadonlyMap<string, readonly string[]>,
): PlannedFaults {
  const names = { master: masters, site: [...sites].flatMap(([site, { length }]) => (length > 0 ? site : [])) };
  const steps = plan.steps.map((step): PlannedStep => {
    const [each] = eachIn(step.action);
    if (each === undefined) return step;
    const turns = names[each.of].map((name) =>
      withChoices(step.action, (choice) => (choice.type === 'each' ? turnOf(choice, name) : choice)),
    );
    return { ...step, times: turns.length, turns };
  });
  return { ...plan, steps };
}

function turnOf({ of, part }: Each, name: string): TargetChoice {
  return of === 'site' ? { type: 'site', name } : { type: 'name', name: part === '' ? name : `${name}/${part}` };
}
