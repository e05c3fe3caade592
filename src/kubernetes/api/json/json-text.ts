/**
 * Reads and writes JSON without rounding 64-bit integers. In our trees, integers of more than 53 bits are bigints and
 * all others are numbers, so that equal values are equal trees. Integers of more than 64 bits, and numbers with a
 * decimal point or an exponent, are doubles, as in kube-apiserver (apimachinery pkg/util/json).
 *
 * JSON.parse and JSON.stringify are used unless the text may contain such an integer. It has at least sixteen digits,
 * so checking every sixteenth character is enough to find it.
 */
import { type Json, type JsonObject, setField } from './json.ts';

/** 2^53 has sixteen digits. Shorter integers always fit into a number. */
const digitsMin = 16;
/** The maximum length of a 64-bit integer: nineteen digits and a sign. */
const digitsMax = 20;
const int64Max = 2n ** 63n - 1n;
const int64Min = -(2n ** 63n);
const zero = 0x30;
const nine = 0x39;

/** Reads a JSON text. Throws SyntaxError as JSON.parse does, and RangeError if the text is too deep for the stack. */
export function readJson(text: string): Json {
  const tree = JSON.parse(text);
  return mayHoldLongNumber(text) ? new ExactReader(text).value() : tree;
}

/** Writes a tree as JSON.stringify does, with bigints as numbers. */
export function jsonText(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch (error: unknown) {
    // JSON.stringify throws a TypeError for a bigint.
    if (!(error instanceof TypeError)) throw error;
    return exactText(value) ?? 'null';
  }
}

/** Returns the value of an integer. It is a bigint only if a number would round it and it fits into 64 bits. */
export function wholeNumber(digits: string): number | bigint {
  const rounded = Number(digits);
  // Longer texts certainly exceed 64 bits, and converting millions of digits to a bigint would take long.
  const isBounded = !Number.isSafeInteger(rounded) && digits.length <= digitsMax;
  return isBounded ? fitted(BigInt(digits), rounded) : rounded;
}

function fitted(value: bigint, rounded: number): number | bigint {
  return value <= int64Max && value >= int64Min ? value : rounded;
}

/** What can be before and after an integer. Names and uids have long rows of digits, too, but not between these. */
const before = /[\s:,[]/;
const after = /[\s,\]}]/;

/**
 * Returns whether the text has sixteen digits in a row that could be an integer. If they are part of a string, the only
 * effect is a slower parser.
 */
export function mayHoldLongNumber(text: string): boolean {
  for (let index = digitsMin - 1; index < text.length; index += digitsMin) {
    if (!isDigit(text, index)) continue;
    let first = index;
    while (isDigit(text, first - 1)) first -= 1;
    let end = index + 1;
    while (isDigit(text, end)) end += 1;
    if (end - first >= digitsMin && isInteger(text, first, end)) return true;
  }
  return false;
}

/** Returns whether the digits from `first` to `end` can be a whole integer. */
function isInteger(text: string, first: number, end: number): boolean {
  const start = text[first - 1] === '-' ? first - 1 : first;
  return (
    (start === 0 || before.test(text[start - 1] as string)) && (end === text.length || after.test(text[end] as string))
  );
}

function isDigit(text: string, index: number): boolean {
  const code = text.charCodeAt(index);
  return code >= zero && code <= nine;
}

/** Matches a bracket, a string, or a literal up to the next delimiter. */
const token = /[\s,:]*([{}[\]]|"[^"\\]*(?:\\.[^"\\]*)*"|[^\s,:{}[\]"]+)/y;

/** Reads a string that JSON.parse has accepted, so it is valid. */
class ExactReader {
  readonly #text: string;
  #offset = 0;

  constructor(text: string) {
    this.#text = text;
  }

  value(): Json {
    return this.#valueOf(this.#next());
  }

  #valueOf(word: string): Json {
    if (word === '{') return this.#object();
    if (word === '[') return this.#array();
    return /^-?\d+$/.test(word) ? wholeNumber(word) : JSON.parse(word);
  }

  #object(): JsonObject {
    const result: JsonObject = {};
    for (let word = this.#next(); word !== '}'; word = this.#next()) {
      setField(result, JSON.parse(word) as string, this.value());
    }
    return result;
  }

  #array(): Json[] {
    const result: Json[] = [];
    for (let word = this.#next(); word !== ']'; word = this.#next()) result.push(this.#valueOf(word));
    return result;
  }

  #next(): string {
    token.lastIndex = this.#offset;
    const word = token.exec(this.#text)?.[1] ?? '';
    this.#offset = token.lastIndex;
    return word;
  }
}

/** Returns undefined for values that JSON does not have. Objects are written without these fields. */
function exactText(value: unknown): string | undefined {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => exactText(item) ?? 'null').join(',')}]`;
  if (typeof (value as { toJSON?: unknown }).toJSON === 'function') return JSON.stringify(value);
  const fields: string[] = [];
  for (const [name, inner] of Object.entries(value)) {
    const text = exactText(inner);
    if (text !== undefined) fields.push(`${JSON.stringify(name)}:${text}`);
  }
  return `{${fields.join(',')}}`;
}
