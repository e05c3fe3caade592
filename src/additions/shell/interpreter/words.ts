/**
 * Parses the words of a script for the built-in shell. A word is one argument before expansion. It consists of text,
 * quotes, variables and command substitutions, for example `"$HOME"/$(date).log`.
 */
import { type Locate, type Script, ShellSyntaxError, type Word, type WordPart } from './syntax.ts';

/** Which shell a script is for. BusyBox, which is neither of these, has some of the extensions of bash. */
export interface Grammar {
  readonly isBash: boolean;
  readonly isDash: boolean;
}

/** A position in the text of a script. All parsers of the text share it. */
export interface Cursor extends Grammar {
  readonly text: string;
  readonly placeOf: (at: number) => Locate;
  at: number;
  /** The text ended before a here-document did. */
  isCutOff?: boolean;
}

/** Parses a script up to the closing parenthesis, which is not consumed. */
export type ReadScript = (cursor: Cursor) => Script;

const metacharacters = new Set([' ', '\t', '\n', ';', '&', '|', '<', '>', '(', ')']);
const nameStart = /[A-Za-z_]/;
const nameRest = /[A-Za-z0-9_]/;
const specialNames = new Set(['?', '$', '#', '@', '*', '!', '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9']);

/** Returns a cursor for a text that was taken from the script, such as that of a here-document. */
export function innerCursor({ isBash, isDash, placeOf, at }: Cursor, text: string): Cursor {
  return { text, isBash, isDash, at: 0, placeOf: () => placeOf(at) };
}

export function isMetacharacter(character: string): boolean {
  return metacharacters.has(character);
}

/** Parses one word. Returns an empty one if there is none here. */
export function readWord(cursor: Cursor, readScript: ReadScript): Word {
  const parts: WordPart[] = [];
  while (cursor.at < cursor.text.length) {
    const character = cursor.text.charAt(cursor.at);
    if (isMetacharacter(character)) break;
    readPart(cursor, parts, readScript, false);
  }
  return parts;
}

/**
 * Parses text up to `end`, which is consumed. Only `$`, a back quote and a backslash are special. If `end` is null,
 * parses up to the end of the text.
 */
export function readQuoted(cursor: Cursor, end: string | null, readScript: ReadScript): Word {
  const parts: WordPart[] = [{ type: 'text', text: '', isQuoted: true }];
  for (;;) {
    if (cursor.at >= cursor.text.length) {
      if (end === null) return parts;
      throw new ShellSyntaxError('unterminated quoted string', true);
    }
    const character = cursor.text.charAt(cursor.at);
    if (character === end) {
      cursor.at += 1;
      return parts;
    }
    // In a here-document, a double quote needs no backslash, so that stays.
    if (end === null && cursor.text.startsWith('\\"', cursor.at)) addText(parts, '\\', true);
    readPart(cursor, parts, readScript, true);
  }
}

/** Parses the regular expression after `=~`. Parentheses and bars belong to it. */
export function readExpression(cursor: Cursor, readScript: ReadScript): Word {
  const parts: WordPart[] = [];
  for (let depth = 0; cursor.at < cursor.text.length;) {
    const character = cursor.text.charAt(cursor.at);
    if (depth === 0 && /[\s)]/.test(character)) break;
    if (character === '(') depth += 1;
    else if (character === ')') depth -= 1;
    readPart(cursor, parts, readScript, false);
  }
  return parts;
}

/** Parses up to one of these characters, which is not consumed. */
function readUntil(cursor: Cursor, ends: string, readScript: ReadScript, isQuoted = false): Word {
  const parts: WordPart[] = [];
  for (let next = cursor.text.charAt(cursor.at); !ends.includes(next); next = cursor.text.charAt(cursor.at))
    readPart(cursor, parts, readScript, isQuoted && next !== '"' && !cursor.text.startsWith('\\}', cursor.at));
  if (cursor.at >= cursor.text.length) throw new ShellSyntaxError('bad substitution');
  return parts;
}

function readPart(cursor: Cursor, parts: WordPart[], readScript: ReadScript, isQuoted: boolean): void {
  const character = cursor.text.charAt(cursor.at);
  if (character === '\\') return readEscape(cursor, parts, isQuoted);
  if (character === '$') return readDollar(cursor, parts, readScript, isQuoted);
  if (character === '`') return readBackQuotes(cursor, parts, readScript, isQuoted);
  if (!isQuoted && character === "'") return readSingleQuotes(cursor, parts);
  if (!isQuoted && character === '"') {
    cursor.at += 1;
    parts.push(...readQuoted(cursor, '"', readScript));
    return undefined;
  }
  cursor.at += 1;
  return addText(parts, character, isQuoted);
}

function addText(parts: WordPart[], text: string, isQuoted: boolean): void {
  const last = parts.at(-1);
  if (last?.type === 'text' && last.isQuoted === isQuoted) {
    parts[parts.length - 1] = { ...last, text: last.text + text };
  } else parts.push({ type: 'text', text, isQuoted });
}

function readEscape(cursor: Cursor, parts: WordPart[], isQuoted: boolean): void {
  const next = cursor.text.charAt(cursor.at + 1);
  cursor.at += 2;
  if (next === '\n') return undefined;
  if (isQuoted && !'$`"\\'.includes(next)) return addText(parts, `\\${next}`, true);
  return addText(parts, next, true);
}

function readSingleQuotes(cursor: Cursor, parts: WordPart[]): void {
  const end = cursor.text.indexOf("'", cursor.at + 1);
  if (end < 0) throw new ShellSyntaxError('unterminated quoted string', true);
  parts.push({ type: 'text', text: cursor.text.slice(cursor.at + 1, end), isQuoted: true });
  cursor.at = end + 1;
}

function readBackQuotes(cursor: Cursor, parts: WordPart[], readScript: ReadScript, isQuoted: boolean): void {
  let inner = '';
  for (let at = cursor.at + 1; at < cursor.text.length; at += 1) {
    const character = cursor.text.charAt(at);
    if (character === '`') {
      cursor.at = at + 1;
      parts.push({ type: 'command', script: readScript(innerCursor(cursor, inner)), isQuoted });
      return;
    }
    const next = cursor.text.charAt(at + 1);
    if (character === '\\' && '$`\\'.includes(next)) {
      inner += next;
      at += 1;
    } else inner += character;
  }
  throw new ShellSyntaxError('unterminated back quote', true);
}

function readDollar(cursor: Cursor, parts: WordPart[], readScript: ReadScript, isQuoted: boolean): void {
  const { text } = cursor;
  const next = text.charAt(cursor.at + 1);
  if (text.startsWith('$((', cursor.at)) {
    cursor.at += 1;
    parts.push({ type: 'arithmetic', expression: readSum(cursor, readScript), isQuoted });
  } else if (next === '(') {
    cursor.at += 2;
    const script = readScript(cursor);
    if (cursor.text.charAt(cursor.at) !== ')') throw new ShellSyntaxError('expected ")"');
    cursor.at += 1;
    parts.push({ type: 'command', script, isQuoted });
  } else if (next === "'" && !isQuoted && !cursor.isDash) readEscapedQuotes(cursor, parts);
  else if (next === '"' && !isQuoted && cursor.isBash) cursor.at += 1;
  else if (next === '{') readBraces(cursor, parts, readScript, isQuoted);
  else if (specialNames.has(next)) {
    cursor.at += 2;
    parts.push({ type: 'variable', name: next, operator: '', word: [], isQuoted });
  } else if (nameStart.test(next)) {
    cursor.at += 1;
    parts.push({ type: 'variable', name: readName(cursor), operator: '', word: [], isQuoted });
  } else {
    cursor.at += 1;
    addText(parts, '$', isQuoted);
  }
}

const escapes: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  e: '\u001b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Parses `$'a\tb'`. */
function readEscapedQuotes(cursor: Cursor, parts: WordPart[]): void {
  const [whole = '', text] = /^\$'((?:[^'\\]|\\[^])*)'/.exec(cursor.text.slice(cursor.at)) ?? [];
  if (text === undefined) throw new ShellSyntaxError('unterminated quoted string', true);
  cursor.at += whole.length;
  const meant = text.replaceAll(/\\(?:x([0-9a-fA-F]{1,2})|([0-7]{1,3})|([^]))/g, (_escape, hex, octal, letter) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
    return escapes[letter] ?? letter;
  });
  parts.push({ type: 'text', text: meant, isQuoted: true });
}

function readName(cursor: Cursor): string {
  const start = cursor.at;
  while (nameRest.test(cursor.text.charAt(cursor.at))) cursor.at += 1;
  return cursor.text.slice(start, cursor.at);
}

const operatorsOfDash = [':-', ':=', ':+', ':?', '-', '=', '+', '?', '##', '#', '%%', '%'];
const operatorsOfBusyBox = [...operatorsOfDash, ':', '//', '/#', '/%', '/'];
const operatorsOfBash = [...operatorsOfBusyBox, '^^', '^', ',,', ','];

/** Parses `${NAME}`, `${#NAME}`, `${NAME:-word}` and similar forms. */
function readBraces(cursor: Cursor, parts: WordPart[], readScript: ReadScript, isQuoted: boolean): void {
  cursor.at += 2;
  const isLength = cursor.text.charAt(cursor.at) === '#' && cursor.text.charAt(cursor.at + 1) !== '}';
  const isIndirect = cursor.isBash && /^![A-Za-z_]/.test(cursor.text.slice(cursor.at, cursor.at + 2));
  if (isLength || isIndirect) cursor.at += 1;
  const first = cursor.text.charAt(cursor.at);
  let name = readName(cursor);
  if (name === '' && specialNames.has(first)) {
    cursor.at += 1;
    name = first;
  }
  if (name === '') throw new ShellSyntaxError('bad substitution');
  const index = cursor.isBash && cursor.text.charAt(cursor.at) === '[' ? readIndex(cursor, readScript) : null;
  const known = cursor.isBash ? operatorsOfBash : cursor.isDash ? operatorsOfDash : operatorsOfBusyBox;
  const operator = isLength ? 'length' : (known.find((each) => cursor.text.startsWith(each, cursor.at)) ?? '');
  if (!isLength) cursor.at += operator.length;
  const isInvalid = (operator === '' || isLength) && cursor.text.charAt(cursor.at) !== '}';
  // Single quotes are ordinary characters in the default value of a quoted variable, but not in a pattern.
  const isInQuotes = isQuoted && /^:?[-=+?]$/.test(operator);
  const word = readUntil(cursor, operator.startsWith('/') ? '/}' : '}', readScript, isInQuotes);
  const replacement = cursor.text.charAt(cursor.at) === '/' ? readReplacement(cursor, readScript) : null;
  cursor.at += 1;
  if (isInvalid) return void parts.push({ type: 'invalid', isQuoted });
  parts.push({
    type: 'variable',
    name,
    ...(index === null ? {} : { index }),
    ...(isIndirect ? { isIndirect } : {}),
    operator,
    word,
    ...(replacement === null ? {} : { replacement }),
    isQuoted,
  });
}

function readReplacement(cursor: Cursor, readScript: ReadScript): Word {
  cursor.at += 1;
  return readUntil(cursor, '}', readScript);
}

/** Parses `[...]` after the name of an array. */
export function readIndex(cursor: Cursor, readScript: ReadScript): Word | '@' | '*' {
  cursor.at += 1;
  const all = /^[@*](?=\])/.exec(cursor.text.slice(cursor.at, cursor.at + 2))?.[0];
  const index = all === undefined ? readUntil(cursor, ']', readScript) : (all as '@' | '*');
  cursor.at += all === undefined ? 1 : 2;
  return index;
}

/** Parses `((...))`. */
export function readSum(cursor: Cursor, readScript: ReadScript): Word {
  const { text } = cursor;
  const start = cursor.at + 2;
  const end = endOfArithmetic(text, start);
  cursor.at = end + 2;
  return readQuoted(innerCursor(cursor, text.slice(start, end)), null, readScript);
}

function endOfArithmetic(text: string, from: number): number {
  let depth = 0;
  for (let at = from; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === '(') depth += 1;
    else if (character === ')' && depth > 0) depth -= 1;
    else if (text.startsWith('))', at)) return at;
  }
  throw new ShellSyntaxError('expected "))"');
}
