/**
 * Compiles the `variables` of an admission policy, which are named CEL expressions. Each expression can use the
 * variables before it.
 * Models apiserver pkg/admission/plugin/cel/composition.go.
 */
import type { ExpressionAge } from '../../api/cel/compile.ts';
import { dyn, type StaticType } from '../../api/cel/types.ts';
import { type AdmissionExpression, admissionVariables, compileAdmission, type Declared } from './expressions.ts';
import type { PolicySpec } from './types.ts';

export interface PolicyVariables {
  /** The compiled variables. If a variable does not compile, it has no program. */
  readonly expressions: ReadonlyMap<string, AdmissionExpression>;
  /** The same in the order of the policy, also for a name that is used twice. */
  readonly inOrder: readonly AdmissionExpression[];
  /** The variables that the other expressions of the policy can use. */
  readonly declared: Declared;
}

/** Compiles the variables of a policy. `types` contains the types of the object and the parameters. */
export function compileVariables(
  { paramKind, variables = [] }: PolicySpec,
  types: Pick<Declared, 'object' | 'params'> = {},
  age: ExpressionAge = 'new',
): PolicyVariables {
  const known = new Map<string, StaticType>();
  const expressions = new Map<string, AdmissionExpression>();
  const declared = {
    ...types,
    hasParams: paramKind !== undefined,
    ...(variables.length === 0 ? {} : { variables: known }),
  };
  const inOrder = variables.map(({ name, expression }) => {
    const compiled = compileAdmission(expression, admissionVariables(declared), [], age);
    expressions.set(name, compiled);
    if (expression.trim() !== '') known.set(name, compiled.type === 'program' ? compiled.result : dyn);
    return compiled;
  });
  return { expressions, inOrder, declared };
}
