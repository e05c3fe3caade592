/**
 * Compiles and evaluates expressions in the Common Expression Language (CEL), such as the validation rules of
 * CustomResourceDefinitions.
 * Models apiextensions-apiserver pkg/apiserver/schema/cel compilation.go. For differences see
 * docs/reference/differences.md.
 */

import { checkedType, type Variables } from './check.ts';
import { checkFormats } from './check-format.ts';
import { estimatedCost } from './estimate-cost.ts';
import { type Budget, BudgetError, Evaluation } from './evaluate.ts';
import { CompileError, describeError, mentions, type Node, parseExpression } from './syntax.ts';
import type { StaticType } from './types.ts';
import { type CelValue, EvaluationError, type Scope } from './values.ts';

export type CelCompiled =
  | { readonly type: 'program'; readonly program: CelProgram; readonly result: StaticType }
  /** The message contains the position in the expression, in the format of Kubernetes. */
  | { readonly type: 'malformed'; readonly message: string };

export type CelOutcome =
  | { readonly type: 'value'; readonly value: CelValue }
  | { readonly type: 'failed'; readonly message: string }
  /** The evaluation has used up its budget. */
  | { readonly type: 'exhausted'; readonly message: string };

export class CelProgram {
  readonly text: string;
  readonly usesOldSelf: boolean;
  readonly #tree: Node;

  constructor(text: string, tree: Node) {
    this.text = text;
    this.#tree = tree;
    this.usesOldSelf = mentions(tree, 'oldSelf');
  }

  /**
   * Returns the maximum cost of an evaluation, in the units of Kubernetes. It is infinite if the schema sets no limits.
   * `root` is the type of the variables, with the sizes that their schema allows.
   */
  costMax(root: StaticType): number {
    return estimatedCost(this.#tree, root);
  }

  /** Evaluates the expression and subtracts the cost from `budget`. */
  evaluate(variables: Readonly<Record<string, CelValue>>, budget: Budget): CelOutcome {
    let scope: Scope | null = null;
    for (const [name, value] of Object.entries(variables)) scope = { name, value, outer: scope };
    try {
      return { type: 'value', value: new Evaluation(budget).run(this.#tree, scope) };
    } catch (error: unknown) {
      if (error instanceof BudgetError) return { type: 'exhausted', message: error.message };
      // JavaScript throws a RangeError for strings that are too long and for values that are too deep.
      if (error instanceof EvaluationError || error instanceof RangeError)
        return { type: 'failed', message: error.message };
      throw error;
    }
  }
}

/**
 * `stored` skips the compile-time check of `format` calls, because an expression that was accepted before must still
 * run.
 */
export type ExpressionAge = 'new' | 'stored';

/** Compiles an expression over variables of known types. */
export function compileExpression(text: string, variables: Variables, age: ExpressionAge = 'new'): CelCompiled {
  try {
    const tree = parseExpression(text);
    const result = checkedType(tree, variables);
    if (age === 'new') checkFormats(tree);
    return { type: 'program', program: new CelProgram(text, tree), result };
  } catch (error: unknown) {
    if (!(error instanceof CompileError)) throw error;
    return { type: 'malformed', message: describeError(text, error) };
  }
}
