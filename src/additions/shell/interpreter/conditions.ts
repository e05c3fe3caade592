/**
 * Evaluates the conditions between `[[` and `]]` in the built-in shell. Conditions on files, such as `-f path`, are
 * passed on to the command `test`.
 */
import { calculate } from './arithmetic.ts';
import { type Expander, expandExpression, expandPattern, expandText } from './expand.ts';
import { Expression } from './expression.ts';
import { matchesPattern } from './pattern.ts';
import { report } from './problems.ts';
import type { Condition, Word } from './syntax.ts';
import type { Task } from './tasks.ts';
import { type Shell, UnsupportedError } from './tool.ts';

type Judging = Expander & Shell;

const numeric: Readonly<Record<string, (left: number, right: number) => boolean>> = {
  '-eq': (left, right) => left === right,
  '-ne': (left, right) => left !== right,
  '-lt': (left, right) => left < right,
  '-le': (left, right) => left <= right,
  '-gt': (left, right) => left > right,
  '-ge': (left, right) => left >= right,
};

export function* isMet(shell: Judging, condition: Condition): Task<boolean> {
  switch (condition.type) {
    case 'and':
      return (yield* isMet(shell, condition.left)) && (yield* isMet(shell, condition.right));
    case 'or':
      return (yield* isMet(shell, condition.left)) || (yield* isMet(shell, condition.right));
    case 'not':
      return !(yield* isMet(shell, condition.operand));
    case 'unary':
      return yield* judgeOne(shell, condition.operator, yield* operandOf(shell, condition.operand, condition.operator));
    case 'binary':
      return yield* compare(shell, condition);
  }
}

/** For BusyBox, `[[` is an ordinary command, whose unquoted arguments are split into fields. */
function* operandOf(shell: Judging, word: Word, operator: string): Task<string> {
  const text = yield* expandText(shell, word);
  const isSplit = word.every(({ isQuoted }) => !isQuoted) && (text === '' ? operator !== '-z' : /\s/.test(text));
  if (isSplit && !shell.state.isBash && shell.machine.programs !== undefined) {
    const message = 'an empty variable or one with spaces is not supported in [[ of BusyBox: put it in double quotes';
    yield* report(shell, new UnsupportedError(message, { hasRemedy: true }));
  }
  return text;
}

function* judgeOne(shell: Judging, operator: string, text: string): Task<boolean> {
  if (operator === '-n') return text !== '';
  if (operator === '-z') return text === '';
  if (operator === '-v') return shell.state.get(text) !== undefined;
  return (yield* shell.runArgv(['test', operator, text])) === 0;
}

function* compare(
  shell: Judging,
  { operator, left, right }: Extract<Condition, { readonly type: 'binary' }>,
): Task<boolean> {
  const { state } = shell;
  const text = yield* operandOf(shell, left, operator);
  switch (operator) {
    case '=':
    case '==':
      return matchesPattern(text, yield* expandPattern(shell, right));
    case '!=':
      return !matchesPattern(text, yield* expandPattern(shell, right));
    case '=~': {
      const groups = yield* new Expression(yield* expandExpression(shell, right)).groups(text);
      state.unset('BASH_REMATCH');
      for (const [index, group] of (groups ?? []).entries()) state.setElement('BASH_REMATCH', String(index), group);
      return groups !== null;
    }
    case '<':
      return text < (yield* expandText(shell, right));
    case '>':
      return text > (yield* expandText(shell, right));
  }
  const other = yield* expandText(shell, right);
  const judge = numeric[operator];
  if (judge === undefined) return (yield* shell.runArgv(['test', text, operator, other])) === 0;
  const valueOf = (expression: string): number =>
    calculate(
      expression,
      (name) => state.get(name) ?? '',
      (name, value) => state.set(name, String(value)),
    );
  return judge(valueOf(text), valueOf(other));
}
