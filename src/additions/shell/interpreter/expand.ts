/**
 * Turns the words of a parsed command into its arguments in the built-in shell: parameter expansion, command
 * substitution, arithmetic, field splitting and globbing. Models POSIX.1-2017 2.6.
 */
import { calculate } from './arithmetic.ts';
import { expandBraces } from './braces.ts';
import { fieldSeparator } from './fields.ts';
import { attempt } from './files.ts';
import { breathBytesMax, wordCharactersMax } from './limits.ts';
import { joinPath } from './paths.ts';
import { escapedPattern, hasWildcard, matchesPattern, replaced, trimmed } from './pattern.ts';
import type { ShellState } from './shell-state.ts';
import { FatalError, type Script, type Word, type WordPart } from './syntax.ts';
import { breath, type Task } from './tasks.ts';
import { UnsupportedError } from './tool.ts';

export interface Expander {
  readonly state: ShellState;
  /** Runs a script and returns its output, without the newlines at its end. */
  capture(script: Script): Task<string>;
  /** Returns a random integer below 32768. */
  random(): number;
  readonly uid: number;
}

/** A partly expanded word. `pattern` is its text with escaped quoted characters. */
interface Field {
  text: string;
  pattern: string;
  isQuoted: boolean;
}

/** The cost of a word in addition to its characters. */
const wordCost = 16;
/** The assignments in the arguments of these commands are not split into fields. */
const declaration = /^(?:export|local|readonly|declare|typeset)$/;
/** Bash sets these variables itself. */
const ofBashOnly =
  /^(?:BASH(?:PID|OPTS|_(?:VERSION|VERSINFO|COMMAND|LINENO|SUBSHELL))?|EPOCH(?:REALTIME|SECONDS)|FUNCNAME|GROUPS|(?:HOST|MACH|OS)TYPE|LINENO|PIPESTATUS|SECONDS|SHELLOPTS|SRANDOM)$/;

/** Expands words to arguments. */
export function* expandWords(expander: Expander, words: readonly Word[]): Task<string[]> {
  const args: string[] = [];
  let characters = 0;
  for (const word of expander.state.isBash ? withoutBraces(words) : words) {
    if (declaration.test(args[0] ?? '') && word[0]?.type === 'text' && /^\w+=/.test(word[0].text)) {
      args.push(yield* expandText(expander, word));
      continue;
    }
    for (const field of yield* fieldsOf(expander, word)) {
      characters += field.text.length + wordCost;
      if (characters > wordCharactersMax) throw new Error('argument list too long');
      const names =
        hasWildcard(field.pattern) && !expander.state.options.has('f') ? namesOf(expander.state, field.pattern) : [];
      if (names.length > 0) args.push(...names);
      else args.push(field.text);
    }
  }
  return args;
}

/** Expands the braces of one word after another, so that the limit for all arguments also applies to the results. */
function* withoutBraces(words: readonly Word[]): Generator<Word> {
  for (const word of words) yield* expandBraces(word);
}

/** Expands a word to a single text, without field splitting. */
export function* expandText(expander: Expander, word: Word): Task<string> {
  return (yield* wholeOf(expander, word)).text;
}

/** Expands a word to a pattern. */
export function* expandPattern(expander: Expander, word: Word): Task<string> {
  return (yield* wholeOf(expander, word)).pattern;
}

/** Expands a word to a regular expression. Quoted characters are escaped. */
export function* expandExpression(expander: Expander, word: Word): Task<string> {
  return (yield* wholeOf(expander, word, (text) => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'))).pattern;
}

function* wholeOf(expander: Expander, word: Word, escaped = escapedPattern): Task<Field> {
  const field: Field = { text: '', pattern: '', isQuoted: false };
  for (const [index, part] of word.entries()) {
    const value = yield* valueOf(expander, part, index === 0);
    field.text += value;
    mustFit(field);
    field.pattern += part.isQuoted ? escaped(value) : value;
  }
  return field;
}

function* fieldsOf(expander: Expander, word: Word): Task<Field[]> {
  const { state } = expander;
  const fields: Field[] = [];
  let current: Field | null = null;
  const add = (text: string, isQuoted: boolean): void => {
    current ??= { text: '', pattern: '', isQuoted: false };
    current.text += text;
    mustFit(current);
    current.pattern += isQuoted ? escapedPattern(text) : text;
    current.isQuoted ||= isQuoted;
  };
  const close = (): void => {
    if (current !== null) fields.push(current);
    current = null;
  };
  const split = (value: string): void => {
    for (const [position, piece] of value.split(new RegExp(`(${separators(state).source})`)).entries()) {
      if (position % 2 === 0 && piece !== '') add(piece, false);
      // A separator that is no blank ends a field even if that is empty.
      if (position % 2 === 1 && piece.trim() !== '') add('', false);
      if (position % 2 === 1) close();
    }
  };
  let isNothing = false;
  const parts = [...word];
  const inner = new Set<WordPart>();
  for (const [index, part] of parts.entries()) {
    // The quotes within `${NAME:-"a b"}` keep their effect.
    const chosen = chosenWord(expander, part);
    if (chosen !== null) {
      parts.splice(index + 1, 0, ...chosen);
      for (const each of chosen) inner.add(each);
      continue;
    }
    if (isList(part)) {
      const values = yield* listed(expander, part);
      // Without arguments, "$@" expands to no word, even with its quotes.
      isNothing ||= values.length === 0;
      for (const [position, value] of values.entries()) {
        if (position > 0) close();
        if (part.isQuoted) add(value, true);
        else split(value);
      }
      continue;
    }
    const value = yield* valueOf(expander, part, index === 0);
    if (!part.isQuoted && (part.type !== 'text' || inner.has(part))) split(value);
    else if (!isNothing || value !== '') add(value, part.isQuoted);
  }
  // If there is only an empty quoted part before the list, no word was begun.
  const begun = current as Field | null;
  if (isNothing && begun?.text === '' && fields.length === 0) return [];
  close();
  return fields;
}

/** Returns the word that replaces an unquoted variable with `-` or `+`, or null. */
function chosenWord(expander: Expander, part: WordPart): Word | null {
  if (part.type !== 'variable' || part.isQuoted || part.index || part.isIndirect || !/^:?[-+]$/.test(part.operator))
    return null;
  const value = variable(expander, part.name);
  const isMissing = value === undefined || (part.operator.startsWith(':') && value === '');
  return isMissing === part.operator.endsWith('-') ? part.word : null;
}

/** Returns whether a part expands to several words. */
function isList(part: WordPart): part is Variable {
  if (part.type !== 'variable' || part.operator === 'length') return false;
  const { name, index, operator } = part;
  const isAll = index === '@' || (index === '*' && !part.isQuoted);
  return (
    isAll || ((name === '@' || (name === '*' && !part.isQuoted)) && index === undefined && !/^:?[-=+?]$/.test(operator))
  );
}

function mustFit({ text }: Field): void {
  if (text.length > wordCharactersMax) throw new Error('out of memory');
}

function separators(state: ShellState): RegExp {
  return fieldSeparator(state.variables.get('IFS') ?? ' \t\n');
}

function* valueOf(expander: Expander, part: WordPart, isFirst: boolean): Task<string> {
  const { state } = expander;
  switch (part.type) {
    case 'text':
      if (isFirst && !part.isQuoted && /^~(\/|$)/.test(part.text)) {
        return (state.variables.get('HOME') ?? '/root') + part.text.slice(1);
      }
      return part.text;
    case 'command':
      return yield* expander.capture(part.script);
    case 'arithmetic': {
      return String(sumOf(expander, yield* expandText(expander, part.expression)));
    }
    case 'variable':
      return yield* substituted(expander, part);
    case 'invalid':
      throw state.isBash
        ? new UnsupportedError('this form of ${...} is not known')
        : new FatalError('bad substitution');
  }
}

type Variable = Extract<WordPart, { type: 'variable' }>;

function* substituted(expander: Expander, part: Variable): Task<string> {
  const { state } = expander;
  const { name, index, operator, isIndirect = false } = part;
  if (index === '@' || index === '*') {
    const values = yield* listed(expander, part);
    if (operator === 'length') return String(values.length);
    return values.join(index === '*' ? (state.variables.get('IFS') ?? ' ').charAt(0) : ' ');
  }
  const key = index === undefined ? null : yield* keyOf(expander, name, index);
  const target = key === null ? name : `${name}[${key}]`;
  const named = key === null ? variable(expander, name) : state.element(name, key);
  if (named === undefined && state.isBash && ofBashOnly.test(name))
    throw new UnsupportedError(`the variable ${name} of bash is not set`);
  const value = isIndirect && named !== undefined ? variable(expander, named) : named;
  const isMissing = value === undefined || (operator.startsWith(':') && value === '');
  switch (operator) {
    case ':-':
    case '-':
      return isMissing ? yield* expandText(expander, part.word) : (value ?? '');
    case ':+':
    case '+':
      return isMissing ? '' : yield* expandText(expander, part.word);
    case ':=':
    case '=':
      if (isMissing) state.set(target, yield* expandText(expander, part.word));
      return state.get(target) ?? '';
    case ':?':
    case '?':
      if (isMissing)
        throw new FatalError(`${name}: ${(yield* expandText(expander, part.word)) || 'parameter not set'}`);
      return value ?? '';
    default:
      if (value === undefined && state.options.has('u') && name !== '@' && name !== '*')
        throw new FatalError(`${name}: parameter not set`);
      return yield* changed(expander, part, value ?? '');
  }
}

/** Applies the operator of a variable to a value. */
function* changed(expander: Expander, { operator, word, replacement = [] }: Variable, value: string): Task<string> {
  switch (operator) {
    case '':
      return value;
    case 'length':
      return String([...value].length);
    case ':': {
      const { from, to } = yield* rangeOf(expander, word, value.length);
      return value.slice(from, to);
    }
    case '^^':
      return value.toUpperCase();
    case ',,':
      return value.toLowerCase();
    case '^':
      return value.charAt(0).toUpperCase() + value.slice(1);
    case ',':
      return value.charAt(0).toLowerCase() + value.slice(1);
  }
  const pattern = yield* expandPattern(expander, word);
  // A long search counts as several steps. This also applies to dry runs, which end after a number of steps.
  for (let work = value.length * pattern.length; work > breathBytesMax; work -= breathBytesMax) yield breath;
  if (!operator.startsWith('/')) return trimmed(value, pattern, operator);
  return replaced(value, pattern, yield* expandText(expander, replacement), operator);
}

/** Parses `offset:length`. Negative numbers count from the end. */
function* rangeOf(
  expander: Expander,
  word: Word,
  size: number,
): Task<{ readonly from: number; readonly to: number | undefined }> {
  const [, offset = '', length] = /^([^:]*)(?::(.*))?$/s.exec(yield* expandText(expander, word)) ?? [];
  const first = sumOf(expander, offset);
  const from = first < 0 ? size + first : first;
  if (length === undefined) return { from: Math.max(0, from), to: undefined };
  const count = sumOf(expander, length);
  return { from: Math.max(0, from), to: Math.max(0, count < 0 ? size + count : from + count) };
}

/** Returns the values of `$@` or of an array, after applying the operator to each. */
function* listed(expander: Expander, part: Variable): Task<readonly string[]> {
  const { state } = expander;
  const { name, index, operator, isIndirect = false, word } = part;
  const keys = index === undefined ? [] : state.keysOf(name);
  const values =
    index === undefined ? state.args : isIndirect ? keys : keys.map((key) => state.element(name, key) ?? '');
  if (operator === '' || operator === 'length') return values;
  if (operator === ':') {
    // With the offset 0, the arguments begin with the name of the script.
    const all = index === undefined ? [state.name, ...values] : values;
    const { from, to } = yield* rangeOf(expander, word, all.length);
    return all.slice(from, to);
  }
  const results: string[] = [];
  for (const value of values) results.push(yield* changed(expander, part, value));
  return results;
}

/** Returns the key of an element: a string, or an integer. A negative integer counts from the end. */
export function* keyOf(expander: Expander, name: string, index: Word): Task<string> {
  const { state } = expander;
  const text = yield* expandText(expander, index);
  if (state.isKeyed(name)) return text;
  const number = sumOf(expander, text);
  return String(number < 0 ? Number(state.keysOf(name).at(-1) ?? -1) + 1 + number : number);
}

/** Evaluates an arithmetic expression, which can set variables. */
export function sumOf(expander: Expander, text: string): number {
  const { state } = expander;
  return calculate(
    text,
    (name) => variable(expander, name) ?? '',
    (name, value) => state.set(name, String(value)),
    state.isDash,
  );
}

function variable(expander: Expander, name: string): string | undefined {
  const { state } = expander;
  switch (name) {
    case '?':
      return String(state.lastStatus);
    case '#':
      return String(state.args.length);
    case '$':
      return String(state.pid);
    case '!':
      return state.lastJob === 0 ? '' : String(state.lastJob);
    case '0':
      return state.name;
    case '*':
      return state.args.join((state.variables.get('IFS') ?? ' ').charAt(0));
    case '@':
      return state.args.join(' ');
    case '-':
      return [...state.options].filter((option) => option.length === 1).join('');
    case 'RANDOM':
      return state.get(name) ?? (state.isDash ? undefined : String(expander.random()));
    case 'UID':
    case 'EUID':
      return state.get(name) ?? (state.isBash ? String(expander.uid) : undefined);
    default:
      return /^\d+$/.test(name) ? state.args[Number(name) - 1] : state.get(name);
  }
}

/** Returns the sorted names of the files that match a pattern. */
function namesOf(state: ShellState, pattern: string): readonly string[] {
  let found = [pattern.startsWith('/') ? '/' : ''];
  for (const part of pattern.split('/').filter((each) => each !== '')) {
    const next: string[] = [];
    for (const folder of found) {
      if (!hasWildcard(part)) {
        const path = joinPath(folder, part.replaceAll('\\', ''));
        if (attempt(() => state.files.stat(path)) !== undefined) next.push(path);
        continue;
      }
      const names = attempt(() => state.files.names(folder === '' ? '.' : folder)) ?? [];
      for (const name of names) {
        if (name.startsWith('.') !== part.startsWith('.')) continue;
        if (matchesPattern(name, part)) next.push(joinPath(folder, name));
      }
    }
    found = next;
  }
  const places = pattern.endsWith('/')
    ? found.flatMap((path) => (attempt(() => state.files.stat(path))?.type === 'folder' ? [`${path}/`] : []))
    : found;
  return places.toSorted();
}
