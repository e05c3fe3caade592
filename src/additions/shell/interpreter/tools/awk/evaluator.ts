/**
 * The interface through which the built-in functions and the I/O code of `awk` call back into the interpreter that runs
 * the awk program, for example to evaluate an argument or to assign to a variable.
 */
import type { Task } from '../../tasks.ts';
import type { ToolCall } from '../../tool.ts';
import type { Variables } from './memory.ts';
import type { Patterns } from './patterns.ts';
import type { Record } from './record.ts';
import type { AssignmentTarget, Expression } from './syntax.ts';
import type { Value } from './values.ts';

export interface Evaluator {
  readonly call: ToolCall;
  readonly variables: Variables;
  readonly record: Record;
  readonly patterns: Patterns;
  evaluate(expression: Expression): Task<Value>;
  source(expression: Expression): Task<string>;
  assign(target: AssignmentTarget, value: Value): Task<void>;
}
