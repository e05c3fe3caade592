/**
 * Finds duplicate fields in a JSON text, and errors with the texts of Go's encoding/json. JSON.parse provides neither.
 * The scan is slower than JSON.parse, so it is only used for invalid texts and when a client asks for warnings about
 * duplicate fields.
 */

export interface JsonScan {
  /** Undefined for a valid text. */
  readonly error: string | undefined;
  /** Paths of duplicate fields, such as `data.a` and `spec.containers[0].name`, in order. */
  readonly duplicates: readonly string[];
}

const duplicatesMax = 100;
/** Deeper texts are refused elsewhere. */
const depthMax = 600;

/** Returns the API server's message for each duplicate field of a JSON text. */
export function duplicateFieldTexts(text: string): readonly string[] {
  return scanJson(text).duplicates.map((path) => `duplicate field ${JSON.stringify(path)}`);
}

export function scanJson(text: string): JsonScan {
  const scanner = new Scanner(text);
  try {
    scanner.document();
  } catch (error: unknown) {
    if (!(error instanceof Malformed)) throw error;
    return { error: error.message, duplicates: [] };
  }
  return { error: undefined, duplicates: scanner.duplicates };
}

class Malformed extends Error {}

class Scanner {
  readonly duplicates: string[] = [];
  /** Numbers with a decimal point or an exponent: their original spelling by path. */
  readonly fractions = new Map<string, string>();
  readonly #text: string;
  #offset = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  document(): void {
    this.#value('');
    this.#skipSpace();
    if (this.#offset < this.#text.length) this.#fail('after top-level value');
  }

  #value(path: string): void {
    this.#skipSpace();
    const character = this.#text[this.#offset];
    if (this.#depth > depthMax) throw new Malformed('exceeded max depth');
    this.#depth += 1;
    if (character === '{') this.#object(path);
    else if (character === '[') this.#array(path);
    else if (character === '"') this.#string();
    else if (character === '-' || isDigit(character)) this.#number(path);
    else if (character === 't') this.#literal('true');
    else if (character === 'f') this.#literal('false');
    else if (character === 'n') this.#literal('null');
    else this.#fail('looking for beginning of value');
    this.#depth -= 1;
  }

  #object(path: string): void {
    this.#offset += 1;
    const names = new Set<string>();
    if (this.#takes('}')) return;
    for (;;) {
      this.#skipSpace();
      if (this.#text[this.#offset] !== '"') this.#fail('looking for beginning of object key string');
      const name = this.#string();
      const fieldPath = path === '' ? name : `${path}.${name}`;
      if (names.has(name) && this.duplicates.length < duplicatesMax) this.duplicates.push(fieldPath);
      names.add(name);
      if (!this.#takes(':')) this.#fail('after object key');
      this.#value(fieldPath);
      if (this.#takes('}')) return;
      if (!this.#takes(',')) this.#fail('after object key:value pair');
    }
  }

  #array(path: string): void {
    this.#offset += 1;
    if (this.#takes(']')) return;
    for (let index = 0; ; index += 1) {
      this.#value(`${path}[${index}]`);
      if (this.#takes(']')) return;
      if (!this.#takes(',')) this.#fail('after array element');
    }
  }

  /** Returns the text between the quotes, with escape sequences decoded. */
  #string(): string {
    const start = this.#offset;
    this.#offset += 1;
    for (;;) {
      const character = this.#text[this.#offset];
      if (character === undefined || character < ' ') this.#fail('in string literal');
      this.#offset += 1;
      if (character === '"') return JSON.parse(this.#text.slice(start, this.#offset)) as string;
      if (character === '\\') this.#escape();
    }
  }

  #escape(): void {
    const character = this.#text[this.#offset];
    if (character === undefined || !'"\\/bfnrtu'.includes(character)) this.#fail('in string escape code');
    this.#offset += 1;
    if (character !== 'u') return;
    for (let digit = 0; digit < 4; digit += 1) {
      if (!/^[0-9a-fA-F]$/.test(this.#text[this.#offset] ?? '')) this.#fail('in \\u hexadecimal character escape');
      this.#offset += 1;
    }
  }

  #number(path: string): void {
    const start = this.#offset;
    if (this.#text[this.#offset] === '-') this.#offset += 1;
    if (this.#text[this.#offset] === '0') this.#offset += 1;
    else this.#digits('in numeric literal');
    if (this.#text[this.#offset] === '.') {
      this.#offset += 1;
      this.#digits('after decimal point in numeric literal');
    }
    if (this.#text[this.#offset] === 'e' || this.#text[this.#offset] === 'E') {
      this.#offset += 1;
      if (this.#text[this.#offset] === '+' || this.#text[this.#offset] === '-') this.#offset += 1;
      this.#digits('in exponent of numeric literal');
    }
    const written = this.#text.slice(start, this.#offset);
    if (/[.eE]/.test(written)) this.fractions.set(path, written);
  }

  #digits(context: string): void {
    if (!isDigit(this.#text[this.#offset])) this.#fail(context);
    while (isDigit(this.#text[this.#offset])) this.#offset += 1;
  }

  #literal(word: string): void {
    for (const expected of word) {
      if (this.#text[this.#offset] !== expected) this.#fail(`in literal ${word} (expecting '${expected}')`);
      this.#offset += 1;
    }
  }

  #takes(character: string): boolean {
    this.#skipSpace();
    if (this.#text[this.#offset] !== character) return false;
    this.#offset += 1;
    return true;
  }

  #skipSpace(): void {
    while (' \t\r\n'.includes(this.#text[this.#offset] ?? 'x')) this.#offset += 1;
  }

  #fail(context: string): never {
    const code = this.#text.codePointAt(this.#offset);
    if (code === undefined) throw new Malformed('unexpected end of JSON input');
    const character = String.fromCodePoint(code);
    const shown = character === "'" ? "\\'" : character === '"' ? '"' : JSON.stringify(character).slice(1, -1);
    throw new Malformed(`invalid character '${shown}' ${context}`);
  }
}

/** Matches whole numbers that are written with a decimal point or an exponent. It can also match inside strings. */
const wholeFraction = /[:,[]\s*-?\d+(?:\.0+(?:[eE][+-]?\d+)?|(?:\.\d+)?[eE][+-]?\d+)\s*[,}\]]/;

/**
 * Returns the whole numbers of a valid text that are written as decimals, by path and in their original spelling.
 * JSON.parse turns 4.0 into 4, but Go does not accept 4.0 as an integer.
 */
export function fractionsIn(text: string): ReadonlyMap<string, string> {
  if (!wholeFraction.test(text)) return new Map();
  const scanner = new Scanner(text);
  scanner.document();
  return scanner.fractions;
}

function isDigit(character: string | undefined): boolean {
  return character !== undefined && character >= '0' && character <= '9';
}
