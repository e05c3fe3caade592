/** The tool `expr`: arithmetic, comparisons and patterns. Models POSIX.1-2017 expr. */

import { Expression } from '../expression.ts';
import { scriptDepthMax } from '../limits.ts';
import type { Task } from '../tasks.ts';
import { type Tool, type ToolCall, UsageError } from '../tool.ts';

const levels: readonly (readonly string[])[] = [
  ['|'],
  ['&'],
  ['=', '==', '!=', '<', '<=', '>', '>='],
  ['+', '-'],
  ['*', '/', '%'],
  [':'],
];
const integer = /^-?\d+$/;

function* expr({ args, stdout }: ToolCall): Task<number> {
  const words = [...args];
  let depth = 0;

  function* operand(): Task<string> {
    const word = words.shift();
    if (word === undefined) throw new UsageError('syntax error');
    if (word === '(') {
      depth += 1;
      if (depth > scriptDepthMax) throw new UsageError('nested too deeply');
      const value = yield* level(0);
      if (words.shift() !== ')') throw new UsageError('syntax error');
      depth -= 1;
      return value;
    }
    if (words.length === 0) return word;
    if (word === 'length') return String((yield* operand()).length);
    if (word === 'match') return yield* matched(yield* operand(), yield* operand());
    if (word === 'substr') {
      const text = yield* operand();
      const from = yield* operand();
      const length = yield* operand();
      return text.slice(Number(from) - 1, Number(from) - 1 + Number(length));
    }
    if (word === 'index') {
      const text = yield* operand();
      const characters = yield* operand();
      return String([...text].findIndex((character) => characters.includes(character)) + 1);
    }
    return word;
  }

  function* level(at: number): Task<string> {
    const operators = levels[at];
    if (operators === undefined) return yield* operand();
    let left = yield* level(at + 1);
    while (operators.includes(words[0] ?? '')) {
      const operator = words.shift() ?? '';
      const right = yield* level(at + 1);
      left = operator === ':' ? yield* matched(left, right) : combined(operator, left, right);
    }
    return left;
  }

  const value = yield* level(0);
  if (words.length > 0) throw new UsageError('syntax error');
  yield* stdout.write(`${value}\n`);
  return isNothing(value) ? 1 : 0;
}

function isNothing(value: string): boolean {
  return value === '' || /^-?0+$/.test(value);
}

/**
 * Matches a pattern at the beginning of a string. Returns the group in parentheses, or the length of the match if there
 * is none.
 */
function* matched(text: string, pattern: string): Task<string> {
  const hasGroup = pattern.includes('\\(');
  const extended = pattern.replaceAll(
    /\\([(){}|+?])|([(){}|+?])/g,
    (_found, escaped?: string, plain?: string) => escaped ?? `\\${plain ?? ''}`,
  );
  let found: readonly string[] = [];
  yield* new Expression(`^(?:${extended.replace(/^\^/, '')})`).replace(
    text,
    (groups) => {
      found = groups;
      return '';
    },
    false,
  );
  return hasGroup ? (found[1] ?? '') : String(found[0]?.length ?? 0);
}

function combined(operator: string, left: string, right: string): string {
  if (operator === '|') return isNothing(left) ? right : left;
  if (operator === '&') return isNothing(left) || isNothing(right) ? '0' : left;
  const areNumbers = integer.test(left) && integer.test(right);
  const a = Number(left);
  const b = Number(right);
  if (/^[=!<>]/.test(operator)) {
    const order = areNumbers ? a - b : left === right ? 0 : left < right ? -1 : 1;
    const holds = {
      '=': order === 0,
      '==': order === 0,
      '!=': order !== 0,
      '<': order < 0,
      '<=': order <= 0,
      '>': order > 0,
      '>=': order >= 0,
    };
    return holds[operator as keyof typeof holds] ? '1' : '0';
  }
  if (!areNumbers) throw new UsageError('non-integer argument');
  if (b === 0 && (operator === '/' || operator === '%')) throw new UsageError('division by zero');
  const results = { '+': a + b, '-': a - b, '*': a * b, '/': Math.trunc(a / b), '%': a % b };
  return String(results[operator as keyof typeof results]);
}

export const exprTools: Readonly<Record<string, Tool>> = { expr };
