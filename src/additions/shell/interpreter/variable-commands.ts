/**
 * The commands of the built-in shell that set variables, such as `export`, `declare`, `unset`, `read` and `mapfile`.
 */
import { calculate } from './arithmetic.ts';
import { fieldSeparator } from './fields.ts';
import { optionTable, readOptions } from './options.ts';
import type { ShellState } from './shell-state.ts';
import { readLine, readText } from './streams.ts';
import { FatalError } from './syntax.ts';
import { ended, type Task } from './tasks.ts';
import { type Shell, UnsupportedError } from './tool.ts';

const namePattern = /^([A-Za-z_]\w*)(\+?=(.*))?$/s;

/** Assigns the arguments and returns the exit code. `begin` is called with each name before it is set. */
function assign(state: ShellState, args: readonly string[], begin: (name: string, hasValue: boolean) => void): number {
  for (const arg of args) {
    const [, name, given, value = ''] = namePattern.exec(arg) ?? [];
    // The word can have the value of a Secret.
    if (name === undefined) throw new (state.isBash ? Error : FatalError)('bad variable name');
    begin(name, given !== undefined);
    if (given !== undefined) state.set(name, given.startsWith('+') ? (state.get(name) ?? '') + value : value);
  }
  return 0;
}

const withoutFlags = (args: readonly string[]): readonly string[] =>
  args.filter((arg) => !/^(?:[-+][a-zA-Z]+|--)$/.test(arg));

/** Returns the letters of the options. `modelled` has those that are implemented, and `ofDash` those that dash has. */
function flagsOf({ isDash }: ShellState, name: string, args: readonly string[], modelled: string, ofDash = ''): string {
  const words = args.filter((arg) => /^[-+][a-zA-Z]+$/.test(arg));
  const flags = words.map((word) => word.replace(/^-/, '')).join('');
  for (const flag of flags) {
    if (isDash && !ofDash.includes(flag)) throw new FatalError(`${name}: Illegal option -${flag}`);
    if (!modelled.includes(flag))
      throw new UnsupportedError(`${name}: unrecognized option: ${flag === '+' ? '' : '-'}${flag}`);
  }
  return flags;
}

export function* exportVariables({ state, streams }: Shell, args: readonly string[]): Task<number> {
  const isRemoval = flagsOf(state, 'export', args, 'np', 'p').includes('n');
  const names = withoutFlags(args);
  if (names.length === 0)
    for (const [name, value] of Object.entries(state.environment()).toSorted())
      yield* streams.stdout.write(`export ${name}='${value.replaceAll("'", `'"'"'`)}'\n`);
  return assign(state, names, (name) => (isRemoval ? state.exported.delete(name) : state.exported.add(name)));
}

export function setReadonly({ state }: Shell, args: readonly string[]): Task<number> {
  flagsOf(state, 'readonly', args, 'a', 'p');
  const names: string[] = [];
  const code = assign(state, withoutFlags(args), (name) => names.push(name));
  for (const name of names) state.readonlyNames.add(name);
  return ended(code);
}

/** Only that of bash has options. */
export function local(shell: Shell, args: readonly string[]): Task<number> {
  const { isBash, isInFunction } = shell.state;
  if (!isInFunction) throw new (isBash ? Error : FatalError)('local: not in a function');
  if (!isBash && withoutFlags(args).length < args.length) throw new FatalError('local: bad variable name');
  return declare(shell, args);
}

/** The command `declare` of bash, which makes variables local in functions. */
export function declare({ state }: Shell, args: readonly string[]): Task<number> {
  const flags = flagsOf(state, 'declare', args, 'aAgrx');
  const names: string[] = [];
  const begin = (name: string, hasValue: boolean): void => {
    names.push(name);
    if (!flags.includes('g')) state.shadow(name);
    if (/[aA]/.test(flags)) state.declareArray(name, flags.includes('A'));
    // In sh, a variable keeps its value when it becomes local.
    else if (state.isBash && state.isInFunction && !hasValue && !flags.includes('x')) state.unset(name);
    if (flags.includes('x')) state.exported.add(name);
  };
  const code = assign(state, withoutFlags(args), begin);
  if (flags.includes('r') && !/[aA]/.test(flags)) for (const name of names) state.readonlyNames.add(name);
  return ended(code);
}

export function unset({ state }: Shell, args: readonly string[]): Task<number> {
  const isOfFunctions = flagsOf(state, 'unset', args, 'fv', 'fv').includes('f');
  for (const name of withoutFlags(args)) {
    if (isOfFunctions || (state.isBash && state.keysOf(name).length === 0)) state.functions.delete(name);
    if (isOfFunctions) continue;
    state.unset(name);
    state.exported.delete(name);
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
  const illegal = options.given.find(([name]) => name !== 'r' && name !== 'p')?.[0];
  if (state.isDash && (illegal !== undefined || options.operands.length === 0)) {
    yield* streams.stderr.write(`read: ${illegal === undefined ? 'arg count' : `Illegal option -${illegal}`}\n`);
    return 2;
  }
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
