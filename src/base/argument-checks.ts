/**
 * The one validator for what users pass: arguments of calls, options, flags and fault plans. Programs in JavaScript
 * can pass anything. A wrong value is found where it arrives, and the message names it.
 */
import { nearestName } from './nearest-name.ts';

/** What is wrong. `at` is the place in the value, such as `.metadata.name`, and empty for the value itself. */
export interface Problem {
  readonly at: string;
  readonly expected: string;
  readonly value: unknown;
  /** Present if the field at this place is unknown: the fields that there are. */
  readonly known?: readonly string[];
  /** The value must not be shown. */
  readonly isSecret?: true;
}

/** Returns what is wrong with a value, or null. */
export interface Check {
  (value: unknown): Problem | null;
  /** Accepts all JSON values that the check accepts, and perhaps more. Absent for any value. */
  readonly schema?: Schema | undefined;
}

/** A JSON Schema. */
export interface Schema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | false;
  readonly items?: Schema;
  readonly [keyword: string]: unknown;
}

/** A program has passed a wrong value. The message says what was expected. */
export class ArgumentError extends TypeError {
  override readonly name = 'ArgumentError';
}

const shownCharactersMax = 80;
/** Messages with more levels cannot be encoded. */
const levelsMax = 1_000;

export function withSchema(schema: Schema | undefined, check: (value: unknown) => Problem | null): Check {
  return Object.assign(check, { schema });
}

export function accepting(expected: string, isRight: (value: unknown) => boolean, schema?: Schema): Check {
  return withSchema(schema, (value) => (isRight(value) ? null : { at: '', expected, value }));
}

/** `expected` describes the text, with an example if possible. */
export function text(expected = 'a string'): Check {
  return accepting(expected, (value) => typeof value === 'string', { type: 'string' });
}

export const number: Check = accepting('a number', (value) => typeof value === 'number' && !Number.isNaN(value), {
  type: 'number',
});
export const trueOrFalse: Check = accepting('true or false', (value) => typeof value === 'boolean', {
  type: 'boolean',
});
export const callback: Check = accepting('a function', (value) => typeof value === 'function');
export const bytes: Check = accepting('a Uint8Array', (value) => value instanceof Uint8Array);
export const anything: Check = () => null;
export const pathOrUrl: Check = accepting(
  'a path or a URL',
  (value) => typeof value === 'string' || Object.prototype.toString.call(value) === '[object URL]',
  { type: 'string' },
);

export function wholeNumber(min: number, max: number): Check {
  return numberWithin(`an integer from ${min} to ${max}`, { type: 'integer', minimum: min, maximum: max });
}

export function numberFrom(min: number): Check {
  return numberWithin(`a number of at least ${min}`, { minimum: min });
}

/** The keywords of JSON Schema for numbers. */
export interface Bounds {
  readonly type?: 'integer';
  readonly minimum?: number;
  readonly exclusiveMinimum?: number;
  readonly maximum?: number;
}

export function numberWithin(expected: string, bounds: Bounds): Check {
  const { type, minimum = -Infinity, exclusiveMinimum, maximum = Infinity } = bounds;
  const isWithin = (value: unknown): boolean => {
    if (typeof value !== 'number' || (type === 'integer' && !Number.isSafeInteger(value))) return false;
    return value >= minimum && value <= maximum && (exclusiveMinimum === undefined || value > exclusiveMinimum);
  };
  return accepting(expected, isWithin, { type: 'number', ...bounds });
}

export function textMatching(pattern: RegExp, expected: string): Check {
  const schema = { type: 'string', pattern: pattern.source };
  return accepting(expected, (value) => typeof value === 'string' && pattern.test(value), schema);
}

export function exactly(wanted: boolean | null): Check {
  return accepting(String(wanted), (value) => value === wanted, { const: wanted });
}

/** Keeps a wrong value out of the message. */
export function secret(check: Check): Check {
  return withSchema(check.schema, (value) => {
    const problem = check(value);
    return problem === null ? null : { isSecret: true, ...problem };
  });
}

/** Accepts what actors can send to each other. */
export const plainData: Check = (value) => {
  const violation = problemIn(value, 0);
  return violation === null ? null : { at: '', expected: 'plain data', value: violation };
};

export function object(expected = 'an object'): Check {
  return accepting(expected, isObject, { type: 'object' });
}

/** Accepts one of these texts. */
export function oneOf(...texts: readonly string[]): Check {
  const expected = texts.length > 2 ? `one of ${texts.join(', ')}` : texts.map((each) => `"${each}"`).join(' or ');
  return accepting(expected, (value) => texts.includes(value as string), { enum: texts });
}

/** Accepts a value that one of the checks accepts. */
export function either(expected: string, ...checks: readonly Check[]): Check {
  return accepting(expected, (value) => checks.some((check) => check(value) === null), { anyOf: checks.map(schemaOf) });
}

export function optional(check: Check): Check {
  return withSchema(check.schema, (value) => (value === undefined ? null : check(value)));
}

/** Accepts an object whose fields are right. Other fields can have any value. */
export function fields(checks: Readonly<Record<string, Check>>, expected = 'an object'): Check {
  const entries = Object.entries(checks).map(([name, check]) => ({ name, check }));
  const properties = Object.fromEntries(entries.map(({ name, check }) => [name, schemaOf(check)]));
  return withSchema({ type: 'object', properties }, (value) => {
    if (!isObject(value)) return { at: '', expected, value };
    for (const { name, check } of entries) {
      const problem = check((value as Readonly<Record<string, unknown>>)[name]);
      if (problem !== null) return { ...problem, at: `.${name}${problem.at}` };
    }
    return null;
  });
}

type Checks = Readonly<Record<string, Check>>;

/** Accepts an object with the required fields, any of the optional ones, and no others. */
export function exactFields(required: Checks, optionals: Checks = {}, expected = 'an object'): Check {
  const others = Object.entries(optionals).map(([name, check]) => [name, optional(check)]);
  const check = fields({ ...required, ...Object.fromEntries(others) }, expected);
  const known = [...Object.keys(required), ...Object.keys(optionals)];
  const needed = Object.keys(required).length === 0 ? {} : { required: Object.keys(required) };
  return withSchema({ ...check.schema, ...needed, additionalProperties: false }, (value) => {
    const unknown = isObject(value) ? Object.keys(value).find((name) => !known.includes(name)) : undefined;
    return unknown === undefined ? check(value) : { at: `.${unknown}`, expected, value: undefined, known };
  });
}

/** Accepts undefined, and an object with any of these fields and no others. */
export function options(checks: Checks): Check {
  return optional(exactFields({}, checks));
}

/** Accepts an object with any field names. */
export function recordOf(check: Check, expected = 'an object'): Check {
  return withSchema({ type: 'object', additionalProperties: schemaOf(check) }, (value) => {
    if (!isObject(value)) return { at: '', expected, value };
    for (const [name, inner] of Object.entries(value as object)) {
      const problem = check(inner);
      if (problem !== null) return { ...problem, at: `[${JSON.stringify(name)}]${problem.at}` };
    }
    return null;
  });
}

export function listOf(check: Check, expected = 'a list'): Check {
  return withSchema({ type: 'array', items: schemaOf(check) }, (value) => {
    if (!Array.isArray(value)) return { at: '', expected, value };
    for (const [index, inner] of value.entries()) {
      const problem = check(inner);
      if (problem !== null) return { ...problem, at: `[${index}]${problem.at}` };
    }
    return null;
  });
}

/** Accepts a list with `min` to `max` items. Its problem is always that of the list as a whole. */
export function listBetween(min: number, max: number, item: Check, expected = 'a list'): Check {
  const items = listOf(item);
  return accepting(
    expected,
    (value) => Array.isArray(value) && value.length >= min && value.length <= max && items(value) === null,
    { ...items.schema, minItems: min, maxItems: max },
  );
}

function schemaOf({ schema = {} }: Check): Schema {
  return schema;
}

/** Returns in words what a check accepts. The check must refuse undefined. */
export function expectation(check: Check): string {
  return check(undefined)?.expected ?? '';
}

/** Returns the part of a value that cannot be encoded, or null. */
function problemIn(value: unknown, level: number): unknown {
  if (typeof value === 'symbol') return value;
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? null : value;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return null;
  // A circular object has no end.
  if (level === levelsMax) return value;
  for (const inner of value instanceof Map || value instanceof Set ? value : Object.values(value)) {
    const violation = problemIn(inner, level + 1);
    if (violation !== null) return violation;
  }
  return null;
}

/** Returns a sentence such as `options.namespace must be a text, not 5`. Without a name, it begins with the field. */
export function describeProblem(name: string, { at, expected, value, known, isSecret }: Problem): string {
  const path = name === '' ? at.slice(1) || 'the options' : `${name}${at}`;
  if (known === undefined) return `${path} must be ${expected}${isSecret ? '' : `, not ${shown(value)}`}`;
  if (known.length === 0) return `unknown option ${path}; there are none`;
  const nearest = nearestName(at.slice(at.lastIndexOf('.') + 1), known);
  return `unknown option ${path}; the options are ${known.join(', ')}${nearest ? `. Did you mean ${nearest}?` : ''}`;
}

/** Returns the sentence about what is wrong with a value, or null. */
export function argumentProblem(name: string, check: Check, value: unknown): string | null {
  const problem = check(value);
  return problem === null ? null : describeProblem(name, problem);
}

/** Throws ArgumentError if a value fails its check. */
export function requireArgument(name: string, check: Check, value: unknown): void {
  const message = argumentProblem(name, check, value);
  if (message !== null) throw new ArgumentError(message);
}

/** Returns a short text for any value. */
export function shown(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'number') return String(value);
  if (typeof value !== 'object' || value === null) return clipped(JSON.stringify(value) ?? String(value));
  try {
    return clipped(JSON.stringify(value));
  } catch {
    return 'an object that cannot be serialized as JSON';
  }
}

function clipped(words: string): string {
  return words.length > shownCharactersMax ? `${words.slice(0, shownCharactersMax)}…` : words;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
