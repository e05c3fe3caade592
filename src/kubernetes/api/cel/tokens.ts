/** The lexer for the Common Expression Language. Models google/cel-go parser/gen/CEL.g4 and parser/unescape.go. */
import { utf8 } from '../../../base/bytes.ts';
import { type CelValue, Uint } from './values.ts';

export interface Token {
  /** `end` follows the last token. `sign` is an operator or bracket. `quoted` is a name in backticks. */
  readonly type: 'value' | 'name' | 'quoted' | 'sign' | 'end';
  readonly text: string;
  /** Only for tokens of the type `value`. */
  readonly value: CelValue;
  readonly start: number;
  readonly end: number;
}

/** An error in an expression, with its position. */
export class CompileError extends Error {
  readonly place: number;
  constructor(message: string, index: number) {
    super(message);
    this.place = index;
  }
}

const space = /(?:\s|\/\/[^\n]*)+/y;
const text =
  /(?:[rR][bB]?|[bB][rR]?)?(?:"""(?:\\[\s\S]|[^\\])*?"""|'''(?:\\[\s\S]|[^\\])*?'''|"(?:\\[^\n]|[^"\\\n])*"|'(?:\\[^\n]|[^'\\\n])*')/y;
const rawText = /(?:[rR][bB]?|[bB][rR])(?:"""[\s\S]*?"""|'''[\s\S]*?'''|"[^"\n]*"|'[^'\n]*')/y;
const number = /(?:0x[\da-fA-F]+[uU]?|(?:\d+\.\d+|\.\d+)(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+|\d+[uU]?)/y;
const name = /[A-Za-z_]\w*/y;
const quotedName = /`[\w.\-/ ]+`/y;
const sign = /(?:&&|\|\||[=!<>]=|[-+*/%!<>?:.,()[\]{}])/y;
const words: ReadonlyMap<string, CelValue> = new Map<string, CelValue>([
  ['true', true],
  ['false', false],
  ['null', null],
]);

/** Splits an expression into tokens. Throws CompileError for an invalid token. */
export function tokensOf(expression: string): readonly Token[] {
  const tokens: Token[] = [];
  let start = matched(space, expression, 0).length;
  while (start < expression.length) {
    const token = tokenAt(expression, start);
    tokens.push(token);
    start = token.end + matched(space, expression, token.end).length;
  }
  return [...tokens, { type: 'end', text: '<EOF>', value: null, start, end: start }];
}

function tokenAt(expression: string, start: number): Token {
  const found = (type: Token['type'], own: string, value: CelValue = null): Token => {
    return { type, text: own, value, start, end: start + own.length };
  };
  const raw = matched(rawText, expression, start);
  if (raw !== '') return found('value', raw, textValue(raw, true, start));
  const literal = matched(text, expression, start);
  if (literal !== '') return found('value', literal, textValue(literal, false, start));
  const digits = matched(number, expression, start);
  if (digits !== '') return found('value', digits, numberValue(digits, start));
  const word = matched(name, expression, start);
  if (words.has(word)) return found('value', word, words.get(word));
  if (word !== '') return found(word === 'in' ? 'sign' : 'name', word);
  const quoted = matched(quotedName, expression, start);
  if (quoted !== '') return { ...found('quoted', quoted), text: quoted.slice(1, -1) };
  const operator = matched(sign, expression, start);
  if (operator !== '') return found('sign', operator);
  throw new CompileError(`Syntax error: token recognition error at: '${expression.charAt(start)}'`, start);
}

function matched(pattern: RegExp, expression: string, start: number): string {
  pattern.lastIndex = start;
  return pattern.exec(expression)?.[0] ?? '';
}

function numberValue(digits: string, index: number): CelValue {
  if (/^\d*\.|^\d+[eE]/.test(digits)) return Number(digits);
  const isUnsigned = /[uU]$/.test(digits);
  const value = BigInt(isUnsigned ? digits.slice(0, -1) : digits);
  // 2^63 is allowed, because a minus can precede it. The minus is an operator of its own.
  if (value > (isUnsigned ? 2n ** 64n - 1n : 2n ** 63n)) {
    throw new CompileError(`invalid ${isUnsigned ? 'uint' : 'int'} literal`, index);
  }
  return isUnsigned ? new Uint(value) : value;
}

const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
const escape =
  /\\(?:[xX]([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-3][0-7]{2})|([abfnrtv])|([\\?"'`])|([\s\S]))/g;

/** Returns the value of a string or bytes literal. In bytes, a numeric escape sequence is one byte. */
function textValue(literal: string, isRaw: boolean, index: number): CelValue {
  const [, prefix = '', quotes = '', body = ''] = /^([a-zA-Z]*)("""|'''|"|')([\s\S]*)\2$/.exec(literal) ?? [];
  const isBytes = /b/i.test(prefix);
  if (isRaw || (quotes !== '' && !body.includes('\\'))) return isBytes ? utf8(body) : body;
  const pieces: (string | number)[] = [];
  let last = 0;
  for (const found of body.matchAll(escape)) {
    pieces.push(body.slice(last, found.index), unescaped(found, isBytes, index));
    last = found.index + found[0].length;
  }
  pieces.push(body.slice(last));
  if (!isBytes) return pieces.join('');
  return new Uint8Array(pieces.flatMap((piece) => (typeof piece === 'number' ? [piece] : [...utf8(piece)])));
}

function unescaped(found: RegExpExecArray, isBytes: boolean, index: number): string | number {
  const [all, pair, four, eight, octal, letter, itself] = found;
  if (letter !== undefined) return escapes[letter] as string;
  if (itself !== undefined) return itself;
  const code = octal === undefined ? Number.parseInt(pair ?? four ?? eight ?? '', 16) : Number.parseInt(octal, 8);
  const isByte = pair !== undefined || octal !== undefined;
  const isPoint = code <= 0x10_ff_ff && !(code >= 0xd8_00 && code < 0xe0_00);
  if (Number.isNaN(code) || (isBytes ? !isByte : !isPoint)) {
    throw new CompileError(`Syntax error: unable to unescape string: ${all}`, index);
  }
  return isBytes ? code : String.fromCodePoint(code);
}
