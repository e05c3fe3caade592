/** Runs the compound commands of the built-in shell: groups, conditions and loops. */
import { isMet } from './conditions.ts';
import { type Expander, expandPattern, expandText, expandWords, sumOf } from './expand.ts';
import { matchesPattern } from './pattern.ts';
import type { Command, Script, Word } from './syntax.ts';
import { ended, type Task } from './tasks.ts';
import { Leave, type Shell } from './tool.ts';

export interface CompoundShell extends Shell, Expander {
  /** Runs a condition, to which `set -e` does not apply. */
  tested(condition: Task<number>): Task<number>;
  runInSubshell(script: Script): Task<number>;
}

type Of<Type> = Extract<Command, { type: Type }>;

export function* runCompound(shell: CompoundShell, command: Exclude<Command, Of<'function' | 'simple'>>): Task<number> {
  switch (command.type) {
    case 'group':
      return yield* command.isSubshell ? shell.runInSubshell(command.body) : shell.run(command.body);
    case 'if':
      for (const { condition, body } of command.branches)
        if ((yield* shell.tested(shell.run(condition))) === 0) return yield* shell.run(body);
      if (command.otherwise !== null) return yield* shell.run(command.otherwise);
      shell.state.lastStatus = 0;
      return 0;
    case 'while':
      return yield* loop(shell, () => goesOn(shell, command), command.body);
    case 'for':
      return yield* runFor(shell, command);
    case 'case':
      return yield* runCase(shell, command);
    case 'condition':
      return (yield* isMet(shell, command.condition)) ? 0 : 1;
    case 'sum':
      return (yield* sum(shell, command.sum)) === 0 ? 1 : 0;
    case 'count':
      return yield* count(shell, command);
  }
}

function* count(shell: CompoundShell, { first, condition, next, body }: Of<'count'>): Task<number> {
  yield* sum(shell, first);
  let isFirst = true;
  const isEmpty = condition.every((part) => part.type === 'text' && part.text.trim() === '');
  function* step(): Task<boolean> {
    if (!isFirst) yield* sum(shell, next);
    isFirst = false;
    return isEmpty || (yield* sum(shell, condition)) !== 0;
  }
  return yield* loop(shell, step, body);
}

function* sum(shell: Expander, word: Word): Task<number> {
  return sumOf(shell, yield* expandText(shell, word));
}

function* runFor(shell: CompoundShell, { name, words, body }: Of<'for'>): Task<number> {
  const values = words === null ? [...shell.state.args] : yield* expandWords(shell, words);
  const next = (): Task<boolean> => {
    const value = values.shift();
    if (value !== undefined) shell.state.set(name, value);
    return ended(value !== undefined);
  };
  return yield* loop(shell, next, body);
}

function* goesOn(shell: CompoundShell, { condition, isUntil }: Of<'while'>): Task<boolean> {
  return ((yield* shell.tested(shell.run(condition))) === 0) !== isUntil;
}

function* loop(shell: Shell, next: () => Task<boolean>, body: Script): Task<number> {
  let status = 0;
  while (yield* next()) {
    try {
      status = yield* shell.run(body);
    } catch (error) {
      if (!(error instanceof Leave) || (error.what !== 'break' && error.what !== 'continue')) throw error;
      if (error.value > 1) throw new Leave(error.what, error.value - 1);
      status = 0;
      if (error.what === 'break') break;
    }
  }
  shell.state.lastStatus = status;
  return status;
}

function* runCase(shell: CompoundShell, { word, branches }: Of<'case'>): Task<number> {
  const value = yield* expandText(shell, word);
  for (const { patterns, body } of branches) {
    for (const pattern of patterns) {
      if (!matchesPattern(value, yield* expandPattern(shell, pattern))) continue;
      shell.state.lastStatus = 0;
      return yield* shell.run(body);
    }
  }
  return 0;
}
