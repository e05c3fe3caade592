/**
 * Checks of values that programs pass to the library. The compiler checks the types of TypeScript programs, but
 * programs in JavaScript can pass anything. A wrong value is found where it arrives, and the message names it.
 */

/** What is wrong. `at` is the place in the value, such as `.metadata.name`, and empty for the value itself. */
export interface Problem {
  readonly at: string;
  readonly expected: string;
  readonly value: unknown;
}

/** Returns what is wrong with a value, or null. */
export type Check = (value: unknown) => Problem | null;

/** A program has passed a wrong value. The message says what was expected. */
export class ArgumentError extends TypeError {
  override readonly name = 'ArgumentError';
}

const shownCharactersMax = 80;
/** Messages with more levels cannot be encoded. */
const levelsMax = 1_000;

function accepting(expected: string, isRight: (value: unknown) => boolean): Check {
  return (value) => (isRight(value) ? null : { at: '', expected, value });
}

/** `expected` describes the text, with an example if possible. */
export function text(expected = 'a text'): Check {
  return accepting(expected, (value) => typeof value === 'string');
}

export const number: Check = accepting('a number', (value) => typeof value === 'number' && !Number.isNaN(value));
export const trueOrFalse: Check = accepting('true or false', (value) => typeof value === 'boolean');
export const callback: Check = accepting('a function', (value) => typeof value === 'function');
export const bytes: Check = accepting('a Uint8Array', (value) => value instanceof Uint8Array);
export const anything: Check = () => null;

/** Accepts what actors can send to each other. */
export const plainData: Check = (value) => {
  const fault = faultIn(value, 0);
  return fault === null ? null : { at: '', expected: 'plain data', value: fault };
};

export function object(expected = 'an object'): Check {
  return accepting(expected, isObject);
}

/** Accepts one of these texts. */
export function oneOf(...texts: readonly string[]): Check {
  return accepting(texts.map((each) => JSON.stringify(each)).join(' or '), (value) => texts.includes(value as string));
}

/** Accepts a value that one of the checks accepts. */
export function either(expected: string, ...checks: readonly Check[]): Check {
  return accepting(expected, (value) => checks.some((check) => check(value) === null));
}

export function optional(check: Check): Check {
  return (value) => (value === undefined ? null : check(value));
}

/** Accepts an object whose fields are right. Other fields can have any value. */
export function fields(checks: Readonly<Record<string, Check>>, expected = 'an object'): Check {
  const entries = Object.entries(checks).map(([name, check]) => ({ name, check }));
  return (value) => {
    if (!isObject(value)) return { at: '', expected, value };
    for (const { name, check } of entries) {
      const problem = check((value as Readonly<Record<string, unknown>>)[name]);
      if (problem !== null) return { ...problem, at: `.${name}${problem.at}` };
    }
    return null;
  };
}

/** Accepts an object with any field names. */
export function recordOf(check: Check, expected = 'an object'): Check {
  return (value) => {
    if (!isObject(value)) return { at: '', expected, value };
    for (const [name, inner] of Object.entries(value as object)) {
      const problem = check(inner);
      if (problem !== null) return { ...problem, at: `[${JSON.stringify(name)}]${problem.at}` };
    }
    return null;
  };
}

export function listOf(check: Check, expected = 'a list'): Check {
  return (value) => {
    if (!Array.isArray(value)) return { at: '', expected, value };
    for (const [index, inner] of value.entries()) {
      const problem = check(inner);
      if (problem !== null) return { ...problem, at: `[${index}]${problem.at}` };
    }
    return null;
  };
}

/** Returns the part of a value that cannot be encoded, or null. */
function faultIn(value: unknown, level: number): unknown {
  if (typeof value === 'symbol') return value;
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? null : value;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return null;
  // A circular object has no end.
  if (level === levelsMax) return value;
  for (const inner of Object.values(value)) {
    const fault = faultIn(inner, level + 1);
    if (fault !== null) return fault;
  }
  return null;
}

/** Returns a sentence such as `options.namespace must be a text, not 5`. */
export function describeProblem(name: string, { at, expected, value }: Problem): string {
  return `${name}${at} must be ${expected}, not ${shown(value)}`;
}

/** Returns a short text for any value. */
export function shown(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return clipped(JSON.stringify(value) ?? String(value));
  try {
    return clipped(JSON.stringify(value));
  } catch {
    return 'an object that JSON cannot express';
  }
}

function clipped(words: string): string {
  return words.length > shownCharactersMax ? `${words.slice(0, shownCharactersMax)}…` : words;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
