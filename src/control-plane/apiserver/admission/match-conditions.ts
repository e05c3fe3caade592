/** The match conditions of webhooks and policies. Models apiserver pkg/admission/plugin/webhook/matchconditions. */

import type { CelProgram } from '../../../kubernetes/api/cel/compile.ts';
import type { Budget } from '../../../kubernetes/api/cel/evaluate.ts';
import type { CelValue } from '../../../kubernetes/api/cel/values.ts';
import { aggregateMessage } from '../../../kubernetes/api/field-error.ts';
import { admissionVariables, compileAdmission } from '../../../kubernetes/kinds/admissionpolicy/expressions.ts';
import type { MatchCondition } from '../../../kubernetes/kinds/admissionpolicy/match-types.ts';

export type CelVariables = Readonly<Record<string, CelValue>>;

/**
 * The CEL cost limit for all match conditions of one webhook or policy. As in Kubernetes, this is about a quarter of a
 * second.
 */
const conditionUnits = 2_500_000;

export type ConditionVerdict =
  | { readonly type: 'holds' }
  /** The name of the condition that is false. */
  | { readonly type: 'fails'; readonly condition: string }
  /** A condition could not be evaluated, and none of the others is false. */
  | { readonly type: 'error'; readonly message: string };

/** The match conditions of one webhook or policy, compiled once. */
export class MatchConditions {
  readonly #conditions: readonly (readonly [name: string, program: CelProgram | string])[];

  constructor(conditions: readonly MatchCondition[], hasParams = false) {
    const declared = admissionVariables({ hasParams });
    this.#conditions = conditions.map(({ name, expression }) => {
      const compiled = compileAdmission(expression, declared, ['bool'], 'stored');
      return [name, compiled.type === 'program' ? compiled.program : compiled.message];
    });
  }

  get isEmpty(): boolean {
    return this.#conditions.length === 0;
  }

  /** Evaluates the conditions. If one of them is false, errors in the others do not matter. */
  check(variables: CelVariables): ConditionVerdict {
    const budget: Budget = { units: conditionUnits };
    const problems: string[] = [];
    for (const [condition, program] of this.#conditions) {
      if (typeof program === 'string') {
        problems.push(program);
        continue;
      }
      const outcome = program.evaluate(variables, budget);
      if (outcome.type === 'value') {
        if (outcome.value === false) return { type: 'fails', condition };
        continue;
      }
      if (outcome.type === 'exhausted') return { type: 'error', message: outOfBudget };
      problems.push(`expression '${program.text}' resulted in error: ${outcome.message}`);
    }
    if (problems.length === 0) return { type: 'holds' };
    return { type: 'error', message: aggregateMessage(problems) };
  }
}

export const outOfBudget =
  'validation failed due to running out of cost budget, no further validation rules will be run';
