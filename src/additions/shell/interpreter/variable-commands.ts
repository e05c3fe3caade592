/**
 * The commands of the built-in shell that set variables, such as `export`, `declare`, `unset`, `read` and `mapfile`.
 */
import { calculate } from './arithmetic.ts';
import { fieldSeparator } from './fields.ts';
import { optionTable, readOptions } from './options.ts';
import type { ShellState } from './shell-state.ts';
import { readLine, readText } from './streams.ts';
import { ended, type Task } from './tasks.ts';
import { type Shell, UnsupportedError } from './tool.ts';

const namePattern = /^([A-Za-z_]\w*)(\+?=(.*))?$/s;

/** Assigns the arguments and returns the exit code. `begin` is called with each name before it is set. */
function assign(state: ShellState, args: readonly string[], begin: (name: string, hasValue: boolean) => void): number {
  for (const arg of args) {
    const [, name, given, value = ''] = namePattern.exec(arg) ?? [];
    if (name === undefined) return 1;
    begin(name, given !== undefined);
    if (given !== undefined) state.set(name, given.startsWith('+') ? (state.get(name) ?? '') + value : value);
  }
  return 0;
}

const withoutFlags = (args: readonly string[]): readonly string[] => args.filter((arg) => !/^[-+][a-zA-Z]+$/.test(arg));

export function exportVariables({ state }: Shell, args: readonly string[]): Task<number> {
  return ended(assign(state, withoutFlags(args), (name) => state.exported.add(name)));
}

export function setReadonly({ state }: Shell, args: readonly string[]): Task<number> {
  return ended(assign(state, withoutFlags(args), () => {}));
}

/** The command `local`, and `declare` of bash, which also makes variables local in functions. */
export function declare({ state }: Shell, args: readonly string[]): Task<number> {
  const flags = args.filter((arg) => /^-[a-zA-Z]+$/.test(arg)).join('');
  const begin = (name: string, hasValue: boolean): void => {
    state.shadow(name);
    if (/[aA]/.test(flags)) state.declareArray(name, flags.includes('A'));
    // In sh, a variable keeps its value when it becomes local.
    else if (state.isBash && !hasValue && !flags.includes('x')) state.unset(name);
    if (flags.includes('x')) state.exported.add(name);
  };
  return ended(assign(state, withoutFlags(args), begin));
}

export function unset({ state }: Shell, args: readonly string[]): Task<number> {
  const isOfFunctions = args.includes('-f');
  for (const name of withoutFlags(args)) {
    if (!isOfFunctions) state.unset(name);
    state.functions.delete(name);
  }
  return ended(0);
}

/** The command `let`. Its exit code is 1 if the last result is 0. */
export function letBe({ state }: Shell, args: readonly string[]): Task<number> {
  let value = 0;
  for (const arg of args) {
    value = calculate(
      arg,
      (name) => state.get(name) ?? '',
      (name, result) => state.set(name, String(result)),
    );
  }
  return ended(value === 0 ? 1 : 0);
}

const lineOptions = optionTable('r s e a= p= t= i= d= n= N= u=');

/** Reads one line into variables. The data after the line remains for the next reader. */
export function* readVariables(shell: Shell, args: readonly string[]): Task<number> {
  const { state, streams } = shell;
  const options = readOptions(args, lineOptions, true);
  if (options.has('d', 'n', 'N', 'u')) throw new UnsupportedError('read: it reads whole lines of its input only');
  const read = yield* shell.holding((memory) => readLine(streams.stdin, memory));
  const line = options.has('r') ? (read ?? '') : (read ?? '').replaceAll(/\\(.)/g, '$1');
  const separator = state.variables.get('IFS') ?? ' \t\n';
  const array = options.value('a');
  if (array !== undefined) {
    state.declareArray(array, false);
    for (const [index, field] of partsOf(line, separator, Number.POSITIVE_INFINITY).entries()) {
      state.setElement(array, String(index), field);
    }
    return read === null ? 1 : 0;
  }
  const names = options.operands.length === 0 ? ['REPLY'] : options.operands;
  const fields = options.operands.length === 0 ? [line] : partsOf(line, separator, names.length);
  for (const [index, name] of names.entries()) state.set(name, fields[index] ?? '');
  return read === null ? 1 : 0;
}

/** Splits a line into at most `count` parts. The last one contains the unchanged rest. */
function partsOf(line: string, separator: string, count: number): readonly string[] {
  const blanks = new Set([...separator].filter((character) => /\s/.test(character)));
  let start = 0;
  let end = line.length;
  while (start < end && blanks.has(line.charAt(start))) start += 1;
  while (end > start && blanks.has(line.charAt(end - 1))) end -= 1;
  let rest = line.slice(start, end);
  const parts: string[] = [];
  const form = fieldSeparator(separator);
  while (rest !== '' && parts.length < count - 1) {
    const found = form.exec(rest);
    if (found === null) break;
    parts.push(rest.slice(0, found.index));
    rest = rest.slice(found.index + found[0].length);
  }
  return rest === '' ? parts : [...parts, rest];
}

const fileOptions = optionTable('t n= s= O= d= u= C= c=');

/** The command `mapfile`: makes an array from the lines of its input. */
export function* readLines(shell: Shell, args: readonly string[]): Task<number> {
  const { state, streams } = shell;
  const options = readOptions(args, fileOptions);
  if (options.has('d', 'u', 'C', 'O')) throw new UnsupportedError('mapfile: it reads whole lines of its input only');
  const text = yield* shell.holding((memory) => readText(streams.stdin, memory));
  const first = Number(options.value('s') ?? 0);
  const lines = text.match(/[^\n]*\n|[^\n]+$/g) ?? [];
  const wanted = lines.slice(first, first + (Number(options.value('n') ?? 0) || lines.length));
  const [name = 'MAPFILE'] = options.operands;
  state.declareArray(name, false);
  for (const [index, line] of wanted.entries()) {
    state.setElement(name, String(index), options.has('t') ? line.replace(/\n$/, '') : line);
  }
  return 0;
}
