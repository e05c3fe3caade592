/**
 * The standard functions of CEL: sizes, conversions and optional values.
 * Models google/cel-go common/stdlib and cel/library.go OptionalTypes.
 */

import { utf8, utf8TextStrict } from '../../../base/bytes.ts';
import { findMatches, goPattern } from '../go-pattern.ts';
import type { FunctionTable } from './function-table.ts';
import { shortestText } from './number-texts.ts';
import { formatDuration, formatTimestamp } from './times.ts';
import {
  type CelValue,
  Duration,
  EvaluationError,
  inRange,
  isMap,
  listItems,
  nanosPerSecond,
  Optional,
  Timestamp,
  TypeValue,
  typeName,
  Uint,
} from './values.ts';

const matchesMax = 1_000;
/** The maximum length of a 64-bit integer. */
const digitsMax = 20;

/** Counts characters. Some of them are two UTF-16 units. */
function lengthOf(text: string): number {
  return text.length - (text.match(/[\uD800-\uDBFF][\uDC00-\uDFFF]/g)?.length ?? 0);
}

function sizeOf(value: CelValue): bigint {
  if (typeof value === 'string') return BigInt(lengthOf(value));
  if (value instanceof Uint8Array) return BigInt(value.length);
  return BigInt(isMap(value) ? value.size : (listItems(value)?.length ?? 0));
}

function wholeOf(value: number): bigint {
  if (!Number.isFinite(value)) throw new EvaluationError('integer overflow');
  return inRange(BigInt(Math.trunc(value)));
}

function parsedWhole(text: string, pattern: RegExp, type: string): bigint {
  const digits = text.replace(/^[+-]?0*/, '');
  const value = digits.length <= digitsMax && pattern.test(text) ? BigInt(text) : undefined;
  const wrapped = type === 'int' ? BigInt.asIntN(64, value ?? 0n) : BigInt.asUintN(64, value ?? 0n);
  if (value !== wrapped) throw conversionError('string', type);
  return value;
}

function unsignedOf(value: number): Uint {
  return new Uint(Number.isFinite(value) && value >= 0 ? BigInt(Math.trunc(value)) : -1n);
}

function parsedDouble(text: string): number {
  if (/^nan$/i.test(text)) return Number.NaN;
  if (/^[+-]?inf(inity)?$/i.test(text)) return Number(text.replace(/\w+/, 'Infinity'));
  const plain = text.replace(/(?<=\d)_(?=\d)/g, '');
  const value = /^[\d.e+-]+$/i.test(plain) ? Number(plain) : Number.NaN;
  if (!Number.isFinite(value)) throw conversionError('string', 'double');
  return value;
}

/** Converts a value that is no list or map to a string. */
export function textOf(value: CelValue): string {
  if (typeof value === 'number') return shortestText(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) return textOfBytes(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  return value instanceof TypeValue ? value.name : String(value);
}

const yes: ReadonlySet<string> = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const no: ReadonlySet<string> = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

function parsedBool(text: string): boolean {
  if (!yes.has(text) && !no.has(text)) throw conversionError('string', 'bool');
  return yes.has(text);
}

function conversionError(from: string, to: string): EvaluationError {
  return new EvaluationError(`type conversion error from '${from}' to '${to}'`);
}

function isMatch(text: string, pattern: string): boolean {
  const compiled = goPattern(pattern);
  if (compiled === undefined) throw new EvaluationError(`error parsing regexp: ${pattern}`);
  return compiled.test(text);
}

function isZero(value: CelValue): boolean {
  if (value === null || value === false || value === 0 || value === 0n || value === '') return true;
  if (value instanceof Uint) return value.value === 0n;
  if (value instanceof Duration) return value.nanos === 0n;
  // The zero time of Go is the beginning of year 1.
  if (value instanceof Timestamp) return value.nanos === -62_135_596_800n * nanosPerSecond;
  return typeof value === 'object' && ['list', 'map', 'bytes'].includes(typeName(value)) && sizeOf(value) === 0n;
}

const sized = ['string', 'bytes', 'list<A>', 'map<A, B>'];

export const standardFunctions: FunctionTable = {
  size: sized.flatMap((type) => [[`(${type}) int`, sizeOf] as const, [`${type}.() int`, sizeOf] as const]),
  type: [['(dyn) type', (value: CelValue) => new TypeValue(typeName(value))]],
  dyn: [['(A) dyn', (value: CelValue) => value]],
  int: [
    ['(int) int', (value: bigint) => value],
    ['(uint) int', ({ value }: Uint) => inRange(value)],
    ['(double) int', wholeOf],
    ['(string) int', (text: string) => parsedWhole(text, /^[+-]?\d+$/, 'int')],
    [
      '(google.protobuf.Timestamp) int',
      ({ nanos }: Timestamp) => nanos / nanosPerSecond - BigInt(nanos % nanosPerSecond < 0n),
    ],
    ['(google.protobuf.Duration) int', ({ nanos }: Duration) => nanos],
  ],
  uint: [
    ['(uint) uint', (value: Uint) => value],
    ['(int) uint', (value: bigint) => new Uint(value)],
    ['(double) uint', unsignedOf],
    ['(string) uint', (text: string) => new Uint(parsedWhole(text, /^\d+$/, 'uint'))],
  ],
  double: [
    ['(double) double', (value: number) => value],
    ['(int) double', Number],
    ['(uint) double', ({ value }: Uint) => Number(value)],
    ['(string) double', parsedDouble],
  ],
  bool: [
    ['(bool) bool', (value: boolean) => value],
    ['(string) bool', parsedBool],
  ],
  string: 'string bool int double uint bytes google.protobuf.Timestamp google.protobuf.Duration'
    .split(' ')
    .map((type) => [`(${type}) string`, textOf] as const),
  bytes: [
    ['(bytes) bytes', (value: Uint8Array) => value],
    ['(string) bytes', (text: string) => utf8(text)],
  ],
  contains: [['string.(string) bool', (text: string, part: string) => text.includes(part)]],
  startsWith: [['string.(string) bool', (text: string, part: string) => text.startsWith(part)]],
  endsWith: [['string.(string) bool', (text: string, part: string) => text.endsWith(part)]],
  matches: [
    ['string.(string) bool', isMatch],
    ['(string, string) bool', isMatch],
  ],
  find: [['string.(string) string', (text: string, pattern: string) => findMatches(pattern, text, 1)[0] ?? '']],
  findAll: [
    ['string.(string) list<string>', (text: string, pattern: string) => findMatches(pattern, text, matchesMax)],
    [
      'string.(string, int) list<string>',
      (text: string, pattern: string, limit: bigint) =>
        findMatches(pattern, text, limit < 0n ? matchesMax : Math.min(matchesMax, Number(limit))),
    ],
  ],
  'optional.of': [['(A) optional_type<A>', (value: CelValue) => new Optional(value)]],
  'optional.none': [['() optional_type<A>', () => new Optional(undefined)]],
  'optional.ofNonZeroValue': [
    ['(A) optional_type<A>', (value: CelValue) => new Optional(isZero(value) ? undefined : value)],
  ],
  hasValue: [['optional_type<A>.() bool', ({ value }: Optional) => value !== undefined]],
  value: [['optional_type<A>.() A', valueOf]],
  orValue: [
    ['optional_type<A>.(A) A', ({ value }: Optional, instead: CelValue) => (value === undefined ? instead : value)],
  ],
  or: [
    [
      'optional_type<A>.(optional_type<A>) optional_type<A>',
      (one: Optional, other: Optional) => (one.value === undefined ? other : one),
    ],
  ],
};

function valueOf({ value }: Optional): CelValue {
  if (value === undefined) throw new EvaluationError('optional.none() dereference');
  return value;
}

function textOfBytes(value: Uint8Array): string {
  try {
    return utf8TextStrict(value);
  } catch {
    throw new EvaluationError('invalid UTF-8 in bytes, cannot convert to string');
  }
}
