/**
 * The runtime values of CEL expressions. All are immutable. Integers are bigints, doubles are numbers. Lists are
 * arrays, or a `KeyedList` if the schema says that their order does not matter. Objects and maps are Maps.
 * Models google/cel-go common/types and apiserver pkg/cel/common.
 */
import { compareBytes, equalBytes } from '../../../base/bytes.ts';

export type CelValue =
  | null
  | boolean
  | bigint
  | number
  | string
  | Uint8Array
  | readonly CelValue[]
  | ReadonlyMap<CelValue, CelValue>
  | KeyedList
  | Uint
  | Duration
  | Timestamp
  | Optional
  | TypeValue
  | OpaqueValue;

/** A variable, with a link to the outer scope. */
export interface Scope {
  readonly name: string;
  readonly value: CelValue;
  readonly outer: Scope | null;
}

/** An error during evaluation. */
export class EvaluationError extends Error {}

/** Returns the error for operands that a function or operator does not support. */
export function noOverload(): EvaluationError {
  return new EvaluationError('no such overload');
}

export class Uint {
  readonly value: bigint;
  constructor(value: bigint) {
    if (value < 0n || value >= 2n ** 64n) throw new EvaluationError('unsigned integer overflow');
    this.value = value;
  }
}

export class Duration {
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    this.nanos = inRange(nanos);
  }
}

/** The range of timestamps: the years 1 to 9999. */
const secondsMin = -62_135_596_800n;
const secondsMax = 253_402_300_799n;
export const nanosPerSecond = 1_000_000_000n;

export class Timestamp {
  /** Nanoseconds since 1970. */
  readonly nanos: bigint;
  /** The offset of the time zone in which the time was written. It only affects the text form. */
  readonly offsetMinutes: number;
  constructor(nanos: bigint, offsetMinutes = 0) {
    this.offsetMinutes = offsetMinutes;
    if (nanos < secondsMin * nanosPerSecond || nanos >= (secondsMax + 1n) * nanosPerSecond) {
      throw new EvaluationError('timestamp overflow');
    }
    this.nanos = nanos;
  }
}

export class Optional {
  /** Undefined if the optional has no value. */
  readonly value: CelValue | undefined;
  constructor(value: CelValue | undefined) {
    this.value = value;
  }
}

export class TypeValue {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

/** Types that an expression can refer to by name, except for those in `dottedTypes`. */
export const typeNames: ReadonlySet<string> = new Set(
  'bool bytes double int list map null_type optional_type string type uint'.split(' '),
);

export const dottedTypes: ReadonlySet<string> = new Set(
  (
    'google.protobuf.Duration google.protobuf.Timestamp net.IP net.CIDR kubernetes.URL kubernetes.Quantity ' +
    'kubernetes.Semver kubernetes.NamedFormat'
  ).split(' '),
);

/** A list whose order does not matter, because x-kubernetes-list-type is `set` or `map`. */
export class KeyedList {
  readonly items: readonly CelValue[];
  /** Returns the key of an item. Null for a set, whose items are their own keys. */
  readonly keyOf: ((item: CelValue) => string) | null;
  /**
   * The items of a set that a comparison can match. Kubernetes looks up converted CEL values among the raw JSON values,
   * so timestamps, durations and integers with the schema type `number` never match. We keep that quirk.
   */
  readonly findable: readonly CelValue[];

  constructor(items: readonly CelValue[], keyOf: KeyedList['keyOf'], findable = items) {
    this.findable = findable;
    this.items = items;
    this.keyOf = keyOf;
  }
}

/** An object of a custom resource. */
export class SchemaObject extends Map<CelValue, CelValue> {
  /** The number of fields in JSON. Comparisons also count those that are null, which are otherwise absent. */
  fieldCount = 0;
  nullNames: readonly CelValue[] = [];
  /** Kubernetes compares a field without a schema only if both objects have it. */
  unknownNames: Set<CelValue> | undefined;
  /** Returns the fields that a comparison with a plain map finds: those with a schema and a value, by JSON name. */
  declared: (() => ReadonlyMap<CelValue, CelValue>) | undefined;
}

/** Values of types that Kubernetes adds, such as addresses and quantities. */
export abstract class OpaqueValue {
  /** The name of its type. */
  abstract readonly type: string;
  /** Two values of the same type are equal if their identities are equal. */
  abstract readonly identity: string;
  /** Returns a field, or undefined if it does not exist. */
  member(_name: string): CelValue | undefined {
    return undefined;
  }
}

/** A part of an object that does not have the type of its schema. Only an expression that reads it fails. */
export class Unreadable extends OpaqueValue {
  readonly type = 'error';
  /** The message of the error. */
  readonly identity: string;

  constructor(message: string) {
    super();
    this.identity = message;
  }
}

/** Returns the value. Throws if it is `Unreadable`. */
export function readable<T extends CelValue | undefined>(value: T): T {
  if (value instanceof Unreadable) throw new EvaluationError(value.identity);
  return value;
}

/** Returns the integer. Throws if it exceeds 64 bits. */
export function inRange(value: bigint): bigint {
  if (value < -(2n ** 63n) || value >= 2n ** 63n) throw new EvaluationError('integer overflow');
  return value;
}

export function isMap(value: CelValue): value is ReadonlyMap<CelValue, CelValue> {
  return value instanceof Map;
}

/** Returns the items of an array or `KeyedList`. Returns undefined for other values. */
export function listItems(value: CelValue): readonly CelValue[] | undefined {
  if (Array.isArray(value)) return value as readonly CelValue[];
  return value instanceof KeyedList ? value.items : undefined;
}

/**
 * Returns the value of a number of any type, so that numbers of different types can be compared. Returns undefined for
 * other values.
 */
export function numberIn(value: CelValue): number | bigint | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  return value instanceof Uint ? value.value : undefined;
}

export function typeName(value: CelValue): string {
  if (value === null) return 'null_type';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'bigint') return 'int';
  if (typeof value === 'number') return 'double';
  if (typeof value === 'string') return 'string';
  if (value instanceof Uint8Array) return 'bytes';
  if (value instanceof Uint) return 'uint';
  if (value instanceof Duration) return 'google.protobuf.Duration';
  if (value instanceof Timestamp) return 'google.protobuf.Timestamp';
  if (value instanceof Optional) return 'optional_type';
  if (value instanceof TypeValue) return 'type';
  if (value instanceof OpaqueValue) return value.type;
  return isMap(value) ? 'map' : 'list';
}

export function equalValues(left: CelValue, right: CelValue): boolean {
  // As in Kubernetes, comparing a scalar with an unreadable value on the right yields false instead of an error.
  if (right instanceof Unreadable && !isMap(readable(left)) && listItems(left) === undefined) return false;
  if (readable(left) === readable(right) && (left === null || typeof left !== 'object')) return true;
  // A bigint and a number are never identical in JavaScript.
  if (numberIn(left) !== undefined) return compareValues(left, right) === 0;
  if (left === null || right === null || typeof left !== 'object' || typeof right !== 'object') return false;
  const items = listItems(left);
  if (items !== undefined) return equalLists(left, items, right);
  if (isMap(left)) return isMap(right) && equalMaps(left, right);
  if (left instanceof Uint8Array) return right instanceof Uint8Array && equalBytes(left, right);
  if (left instanceof Duration) return right instanceof Duration && left.nanos === right.nanos;
  if (left instanceof Timestamp) return right instanceof Timestamp && left.nanos === right.nanos;
  if (left instanceof TypeValue) return right instanceof TypeValue && left.name === right.name;
  if (left instanceof OpaqueValue)
    return right instanceof OpaqueValue && left.type === right.type && left.identity === right.identity;
  if (!(left instanceof Optional && right instanceof Optional)) return false;
  if (left.value === undefined || right.value === undefined) return left.value === right.value;
  return equalValues(left.value, right.value);
}

/** Compares two lists by the list type of the left one, as Kubernetes does. */
function equalLists(left: CelValue, items: readonly CelValue[], right: CelValue): boolean {
  const others = listItems(right);
  if (others === undefined || others.length !== items.length) return false;
  if (!(left instanceof KeyedList)) return items.every((item, index) => equalValues(item, others[index] as CelValue));
  const { keyOf } = left;
  if (keyOf === null) return others.every((other) => left.findable.some((item) => equalValues(item, other)));
  const byKey = new Map(items.map((item) => [keyOf(item), item]));
  return others.every((other) => {
    const item = byKey.get(keyOf(other));
    return item !== undefined && equalValues(item, other);
  });
}

function equalMaps(left: ReadonlyMap<CelValue, CelValue>, right: ReadonlyMap<CelValue, CelValue>): boolean {
  const own = left instanceof SchemaObject ? left : undefined;
  const typed = own ?? (right instanceof SchemaObject ? right : undefined);
  const plain = own === undefined ? left : right;
  if (typed?.declared !== undefined && !(plain instanceof SchemaObject)) {
    if (typed.fieldCount !== plain.size) return false;
    return own === undefined ? equalMaps(plain, typed.declared()) : equalMaps(typed.declared(), plain);
  }
  const isSameSize =
    own && right instanceof SchemaObject ? own.fieldCount === right.fieldCount : left.size === right.size;
  if (!isSameSize || own?.nullNames.some((name) => right.has(name)) === true) return false;
  return [...left].every(([key, value]) => {
    const other = right.get(key);
    const isUnknown = own?.unknownNames?.has(key) === true;
    if (other === undefined) return isUnknown;
    // Kubernetes cannot compare a map or list in a resource with a null in its place.
    if (other === null && own && !isUnknown && (isMap(value) || listItems(value) !== undefined)) throw noOverload();
    return equalValues(value, other);
  });
}

/**
 * Concatenates two lists. A set contains each item once. In a map, items on the right replace those with the same key.
 */
export function joinLists(left: CelValue, right: CelValue): CelValue {
  const items = listItems(left) ?? [];
  const others = listItems(right) ?? [];
  if (!(left instanceof KeyedList)) return [...items, ...others];
  const { keyOf } = left;
  if (keyOf === null) {
    const found = [...left.findable];
    for (const other of others) if (!found.some((item) => equalValues(item, other))) found.push(other);
    return new KeyedList([...items, ...found.slice(left.findable.length)], null, found);
  }
  const positions = new Map(items.map((item, index) => [keyOf(item), index]));
  const merged = [...items];
  for (const other of others) merged[positions.get(keyOf(other)) ?? merged.length] = other;
  return new KeyedList(merged, keyOf);
}

/** Returns a negative number, zero or a positive number. Returns undefined if the values cannot be compared. */
export function compareValues(left: CelValue, right: CelValue): number | undefined {
  if (left instanceof Uint8Array && right instanceof Uint8Array) return compareBytes(left, right);
  const one = comparable(left);
  const other = comparable(right);
  if (one === undefined || other === undefined || one.family !== other.family) return undefined;
  if (one.value === other.value) return 0;
  return one.value < other.value ? -1 : Number(one.value > other.value);
}

function comparable(
  value: CelValue,
): { readonly family: string; readonly value: number | bigint | string } | undefined {
  const number = numberIn(value);
  if (number !== undefined) return { family: 'number', value: number };
  if (typeof value === 'string') return { family: 'string', value };
  if (typeof value === 'boolean') return { family: 'bool', value: Number(value) };
  if (value instanceof Duration) return { family: 'duration', value: value.nanos };
  if (value instanceof Timestamp) return { family: 'timestamp', value: value.nanos };
  return undefined;
}

/** Returns the key for a map. Whole numbers of all types have the same key. */
export function mapKey(value: CelValue): CelValue {
  if (value instanceof Uint) return value.value;
  return typeof value === 'number' && Number.isSafeInteger(value) ? BigInt(value) : value;
}

/** Returns a field or an item, or undefined if it does not exist. */
export function memberOf(target: CelValue, key: CelValue): CelValue | undefined {
  if (isMap(target)) return readable(target.get(mapKey(key)));
  if (target instanceof OpaqueValue && typeof key === 'string') return target.member(key);
  const items = listItems(target);
  // A scalar has no members, so each one is missing.
  if (items === undefined) return undefined;
  const index = mapKey(key);
  if (typeof index !== 'bigint') throw new EvaluationError(`unsupported index type '${typeName(key)}' in list`);
  return readable(items[Number(index)]);
}

const sizes = new WeakMap<object, number>();

/** Returns the cost of reading a whole value: the number of its parts, and the lengths of its strings. */
export function partsOf(value: CelValue): number {
  if (typeof value === 'string') return 1 + value.length / 16;
  if (typeof value !== 'object' || value === null) return 1;
  const known = sizes.get(value);
  if (known !== undefined) return known;
  const inner = listItems(value) ?? (isMap(value) ? [...value.values()] : []);
  const size = inner.reduce<number>(
    (sum, item) => sum + partsOf(item),
    value instanceof Uint8Array ? value.length / 16 : 1,
  );
  sizes.set(value, size);
  return size;
}
