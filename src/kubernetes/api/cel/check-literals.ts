/**
 * Finds literal arguments in a CEL expression that would always fail, such as `duration('x')`, at compile time.
 * Models google/cel-go cel/validator.go.
 */
import { goPattern } from '../go-pattern.ts';
import { invocationOf, type Node } from './syntax.ts';
import { parseDuration, parseTime } from './times.ts';
import { EvaluationError, nanosPerSecond, Timestamp } from './values.ts';

const tests: Readonly<Record<string, (value: unknown) => boolean>> = {
  duration: (value) => typeof value !== 'string' || parseDuration(value) !== undefined,
  timestamp: (value) => {
    // Throws if the time is out of range.
    const time = typeof value === 'bigint' ? new Timestamp(value * nanosPerSecond) : parseTime(String(value));
    return time !== undefined;
  },
  matches: (value) => typeof value !== 'string' || goPattern(value) !== undefined,
  find: (value) => typeof value !== 'string' || goPattern(value) !== undefined,
  findAll: (value) => typeof value !== 'string' || goPattern(value) !== undefined,
};

/** Returns an argument of a call that is invalid by itself, or undefined if there is none. */
export function wrongLiteral(node: Node): Node | undefined {
  const { name, receiver, args } = invocationOf(node);
  const test = Object.hasOwn(tests, name) ? tests[name] : undefined;
  const argument = args[name === 'matches' && receiver === undefined ? 1 : 0];
  if (test === undefined || argument === undefined) return undefined;
  const value = argument.op === '-_' ? negated((argument.args as Node).args) : argument.args;
  const isLiteral = argument.op === 'value' || argument.op === '-_';
  return isLiteral && !passes(test, value) ? argument : undefined;
}

function negated(value: unknown): unknown {
  return typeof value === 'bigint' ? -value : undefined;
}

/** Returns false if `test` throws, because the value is out of range then. */
function passes(test: (value: unknown) => boolean, value: unknown): boolean {
  try {
    return test(value);
  } catch (error: unknown) {
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}
