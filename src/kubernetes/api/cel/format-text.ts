/**
 * The CEL function `format`: `"%s is %.2f".format([a, b])`. Models google/cel-go ext/formatting.go, as version 2 of the
 * library of strings has it. Numbers are written as in the locale en_US.
 */
import { utf8 } from '../../../base/bytes.ts';
import { fixedText, scientificText } from './number-texts.ts';
import { textOf } from './standard.ts';
import { type CelValue, EvaluationError, isMap, listItems, numberIn, readable, typeName } from './values.ts';

const decimalsDefault = 6;
const decimalsMax = 255;

const integers = ['int', 'uint'];
const times = ['google.protobuf.Timestamp', 'google.protobuf.Duration'];
const hex = {
  types: [...integers, 'string', 'bytes'],
  problem: 'only integers, byte buffers, and strings can be formatted as hex',
};

/** The types that each clause takes. `%f` and `%e` also take the strings `NaN`, `Infinity` and `-Infinity`. */
const clauses = {
  s: {
    types: [...integers, ...times, 'double', 'bool', 'string', 'bytes', 'list', 'map', 'type', 'null_type'],
    problem:
      'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  },
  d: { types: integers, problem: 'decimal clause can only be used on integers' },
  f: { types: ['double', 'string'], problem: 'fixed-point clause can only be used on doubles' },
  e: { types: ['double', 'string'], problem: 'scientific clause can only be used on doubles' },
  b: { types: [...integers, 'bool'], problem: 'only integers and bools can be formatted as binary' },
  o: { types: integers, problem: 'octal clause can only be used on integers' },
  x: hex,
  X: hex,
};

export type ClauseLetter = keyof typeof clauses;

/** Returns whether a clause takes values of a type. */
export function clauseTakes(letter: ClauseLetter, type: string): boolean {
  return clauses[letter].types.includes(type);
}

/** Returns the error for a value that a clause does not take. */
export function clauseErrorMessage(letter: ClauseLetter, type: string): string {
  return `error during formatting: ${clauses[letter].problem}, was given ${type}`;
}

/** Replaces each clause with the text for its argument. Throws EvaluationError for a malformed or surplus clause. */
export function replaceClauses<T>(
  template: string,
  args: readonly T[],
  write: (argument: T, letter: ClauseLetter, precision: number) => string,
): string {
  let used = 0;
  return template.replace(/%(?:%|(?:\.(\d*))?(.?))/gs, (clause, digits: string | undefined, letter: string) => {
    if (clause === '%%') return '%';
    if (clause === '%') throw new EvaluationError('unexpected end of string');
    if (used >= args.length) throw new EvaluationError(`index ${used} out of range`);
    const problem = clauseProblem(digits, letter);
    if (problem !== undefined) throw new EvaluationError(`could not parse formatting clause: ${problem}`);
    used += 1;
    return write(args[used - 1] as T, letter as ClauseLetter, Number(digits ?? decimalsDefault));
  });
}

function clauseProblem(digits: string | undefined, letter: string): string | undefined {
  const start = 'error while parsing precision:';
  if (letter === '') return `${start} could not find end of precision specifier`;
  if (digits === '')
    return `${start} error while converting precision to integer: strconv.Atoi: parsing "": invalid syntax`;
  if (Number(digits) > decimalsMax)
    return `${start} precision ${digits} exceeds maximum allowed precision ${decimalsMax}`;
  return Object.hasOwn(clauses, letter) ? undefined : `unrecognized formatting clause "${letter}"`;
}

export function formatText(template: string, list: CelValue): string {
  return replaceClauses(template, listItems(list) ?? [], formatted);
}

function formatted(value: CelValue, letter: ClauseLetter, precision: number): string {
  const isDouble = letter === 'f' || letter === 'e';
  const isOtherText = isDouble && typeof value === 'string' && !/^(NaN|-?Infinity)$/.test(value);
  if (isOtherText || !clauseTakes(letter, typeName(readable(value)))) {
    throw new EvaluationError(clauseErrorMessage(letter, typeName(value)));
  }
  if (letter === 's') return shown(value);
  if (letter === 'f') return fixedText(Number(value), precision);
  // Kubernetes takes the precision of this clause as its width.
  if (letter === 'e') return scientificText(Number(value), decimalsDefault).padStart(precision);
  const digits = inBase(value, { d: 10, b: 2, o: 8, x: 16, X: 16 }[letter]);
  return letter === 'X' ? digits.toUpperCase() : digits;
}

function inBase(value: CelValue, base: number): string {
  const number = typeof value === 'boolean' ? BigInt(value) : numberIn(value);
  if (number !== undefined) return number.toString(base);
  const bytes = typeof value === 'string' ? utf8(value) : (value as Uint8Array);
  return Array.from(bytes, (byte) => byte.toString(base).padStart(2, '0')).join('');
}

function shown(value: CelValue): string {
  if (isMap(value)) {
    const pairs = [...value].map(([key, inner]) => [literal(key), literal(inner)] as const);
    pairs.sort(([left], [right]) => (left < right ? -1 : 1));
    return `{${pairs.map((pair) => pair.join(':')).join(', ')}}`;
  }
  const items = listItems(value);
  return items === undefined ? textOf(value) : `[${items.map(literal).join(', ')}]`;
}

/** Writes a member of a list or map as an expression. */
function literal(value: CelValue): string {
  const type = typeName(readable(value));
  if (!clauseTakes('s', type)) throw new EvaluationError(`error during formatting: no formatting function for ${type}`);
  if (typeof value === 'number') {
    return Number.isFinite(value) ? fixedText(value, decimalsDefault).replaceAll(',', '') : `"${textOf(value)}"`;
  }
  if (times.includes(type)) return `${type.replace(/.*\./, '').toLowerCase()}("${textOf(value)}")`;
  if (type !== 'string' && type !== 'bytes') return shown(value);
  return `${type === 'bytes' ? 'b' : ''}"${textOf(value).replace(/["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, escaped)}"`;
}

/** Escapes a character as `%q` of Go does. */
function escaped(character: string): string {
  const known = '\u0007\b\f\n\r\t\v\\"'.indexOf(character);
  if (known >= 0) return `\\${'abfnrtv\\"'.charAt(known)}`;
  const code = character.codePointAt(0) ?? 0;
  const [letter, width] = code < 0x80 ? ['x', 2] : code < 0x1_00_00 ? ['u', 4] : ['U', 8];
  return `\\${letter}${code.toString(16).padStart(width, '0')}`;
}
