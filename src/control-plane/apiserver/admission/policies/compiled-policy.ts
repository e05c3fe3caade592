/**
 * An admission policy with its compiled expressions. Each expression is compiled when it is first needed. Models
 * apiserver pkg/admission/plugin/policy/{validating,mutating}.
 */
import type { CelProgram } from '../../../../kubernetes/api/cel/compile.ts';
import { type Budget, BudgetError } from '../../../../kubernetes/api/cel/evaluate.ts';
import { type CelValue, EvaluationError } from '../../../../kubernetes/api/cel/values.ts';
import {
  type AdmissionExpression,
  admissionVariables,
  compileAdmission,
  type Declared,
} from '../../../../kubernetes/kinds/admissionpolicy/expressions.ts';
import {
  compileVariables,
  type PolicyVariables,
} from '../../../../kubernetes/kinds/admissionpolicy/policy-variables.ts';
import type { PolicySpec } from '../../../../kubernetes/kinds/admissionpolicy/types.ts';
import { type CelVariables, MatchConditions, outOfBudget } from '../match-conditions.ts';

/**
 * The CEL cost limit for all expressions of one policy, for one request and one set of parameters. As in Kubernetes,
 * this is about a second.
 */
const policyUnits = 10_000_000;

export type Evaluated =
  { readonly type: 'value'; readonly value: CelValue } | { readonly type: 'error'; readonly message: string };

export class CompiledPolicy {
  readonly conditions: MatchConditions;
  readonly #variables: PolicyVariables;
  readonly #expressions = new Map<string, AdmissionExpression>();

  constructor(spec: PolicySpec) {
    this.conditions = new MatchConditions(spec.matchConditions ?? [], spec.paramKind !== undefined);
    this.#variables = compileVariables(spec, {}, 'stored');
  }

  /**
   * Returns an evaluation for one request. All expressions share one cost limit. Each variable is evaluated at most
   * once.
   */
  evaluation(known: CelVariables): PolicyEvaluation {
    const budget = { units: policyUnits };
    const variables = new LazyVariables(this.#variables.expressions, known, budget);
    return new PolicyEvaluation(this, { ...known, variables }, budget);
  }

  /**
   * Returns a compiled expression of the policy. `how` lists the additional variables and functions that it may use.
   */
  expression(text: string, wanted: readonly string[], how: Partial<Declared> = {}): AdmissionExpression {
    const key = `${wanted.join()} ${text}`;
    const found = this.#expressions.get(key);
    if (found !== undefined) return found;
    const made = compileAdmission(text, admissionVariables({ ...this.#variables.declared, ...how }), wanted, 'stored');
    this.#expressions.set(key, made);
    return made;
  }
}

export class PolicyEvaluation {
  readonly #policy: CompiledPolicy;
  readonly #known: CelVariables;
  readonly #budget: Budget;

  constructor(policy: CompiledPolicy, known: CelVariables, budget: Budget) {
    this.#policy = policy;
    this.#known = known;
    this.#budget = budget;
  }

  evaluate(text: string, wanted: readonly string[], how?: Partial<Declared>): Evaluated {
    const expression = this.#policy.expression(text, wanted, how);
    if (expression.type === 'malformed') return { type: 'error', message: `compilation error: ${expression.message}` };
    return outcomeOf(expression.program, this.#known, this.#budget);
  }
}

function outcomeOf(program: CelProgram, known: CelVariables, budget: Budget): Evaluated {
  const outcome = program.evaluate(known, budget);
  if (outcome.type === 'value') return outcome;
  if (outcome.type === 'exhausted') return { type: 'error', message: outOfBudget };
  return { type: 'error', message: `expression '${program.text}' resulted in error: ${outcome.message}` };
}

/** The variables of a policy by name. A variable is evaluated when an expression first reads it. */
class LazyVariables extends Map<CelValue, CelValue> {
  readonly #expressions: PolicyVariables['expressions'];
  readonly #known: CelVariables;
  readonly #budget: Budget;

  constructor(expressions: PolicyVariables['expressions'], known: CelVariables, budget: Budget) {
    super();
    this.#expressions = expressions;
    this.#known = known;
    this.#budget = budget;
  }

  override has(name: CelValue): boolean {
    return typeof name === 'string' && this.#expressions.has(name);
  }

  override get(name: CelValue): CelValue | undefined {
    const expression = typeof name === 'string' ? this.#expressions.get(name) : undefined;
    if (expression === undefined || super.has(name)) return super.get(name);
    const subject = `composited variable ${JSON.stringify(name)}`;
    if (expression.type === 'malformed') {
      throw new EvaluationError(`${subject} fails to compile: ${expression.message}`);
    }
    const outcome = expression.program.evaluate({ ...this.#known, variables: this }, this.#budget);
    if (outcome.type === 'exhausted') throw new BudgetError(outcome.message);
    if (outcome.type === 'failed') throw new EvaluationError(`${subject} fails to evaluate: ${outcome.message}`);
    super.set(name, outcome.value);
    return outcome.value;
  }
}
