/**
 * Operations on JSON trees.
 *
 * JSON.parse creates an own property for a field with the name `__proto__`, but an assignment would set the prototype.
 * So use `setField` and `fieldOf` for field names that clients choose.
 */

/** A bigint is an integer that a number cannot represent exactly. json-text.ts reads and writes such integers. */
export type Json = null | boolean | number | bigint | string | Json[] | JsonObject;

export interface JsonObject {
  [field: string]: Json;
}

export type JsonType = 'null' | 'bool' | 'number' | 'string' | 'array' | 'object';

/** Returns whether `value` is a JSON object, not null, an array or a scalar. */
export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns an own field of `object`, or undefined. Fields of the prototype are not returned. */
export function fieldOf(object: JsonObject, name: string): Json | undefined {
  return Object.hasOwn(object, name) ? object[name] : undefined;
}

/** Sets an own field with any name. */
export function setField(object: JsonObject, name: string, value: Json): void {
  if (name === '__proto__') {
    Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true });
  } else {
    object[name] = value;
  }
}

/** Returns the fields of an object. Returns none for other values. */
export function entriesOf(value: Json | undefined): readonly (readonly [string, Json])[] {
  return isJsonObject(value) ? Object.entries(value) : [];
}

/** Returns the items of an array. Returns none for other values. */
export function itemsOf(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? value : [];
}

/** Sets a field of `object` if it is absent. Changes `object`, so the caller must own it. */
export function setDefault<T extends object, K extends keyof T>(object: T, name: K, value: NonNullable<T[K]>): void {
  if (object[name] === undefined) (object as { -readonly [key in K]: T[key] })[name] = value;
}

/** Does the same as `setDefault` for a number, and also replaces 0. Go cannot distinguish 0 from an absent number. */
export function setNumberDefault<T extends object, K extends keyof T>(
  object: T,
  name: K,
  value: NonNullable<T[K]>,
): void {
  if (object[name] === undefined || object[name] === 0) (object as { -readonly [key in K]: T[key] })[name] = value;
}

/** `T` with writable fields, for code that owns a freshly decoded tree. */
export type Mutable<T> = { -readonly [key in keyof T]: T[key] };

/** Returns the name of a JSON type in the errors of Go's decoder. */
export function jsonTypeOf(value: Json): JsonType {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  switch (typeof value) {
    case 'boolean':
      return 'bool';
    case 'number':
    case 'bigint':
      return 'number';
    case 'string':
      return 'string';
    default:
      return 'object';
  }
}

/** Returns a deep copy. */
export function cloneJson<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => cloneJson(item)) as T;
  const copy: JsonObject = {};
  for (const name of Object.keys(value)) setField(copy, name, cloneJson((value as JsonObject)[name] as Json));
  return copy as T;
}

/** Writes JSON with field names in ascending order, as Go writes maps. Equal values have equal strings. */
export function sortedJson(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(sortedJson).join(',')}]`;
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${sortedJson((value as JsonObject)[name])}`).join(',')}}`;
}

/** Freezes `value` recursively and returns it. Tests use it for values that a function must not change. */
export function freezeJson<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    // Plain loops without temporary arrays, because this runs for each object that a thread reads.
    if (Array.isArray(value)) for (let index = 0; index < value.length; index += 1) freezeJson(value[index]);
    else for (const name in value) freezeJson(value[name]);
    Object.freeze(value);
  }
  return value;
}

/** Returns whether two trees are equal. The order of fields does not matter, the order of items does. */
export function equalJson(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false;
  if (Array.isArray(left) || Array.isArray(right)) {
    if (!Array.isArray(left) || !Array.isArray(right) || left.length !== right.length) return false;
    // Plain loops, because this runs at each step of each pod. A closure for every array and object would cost more
    // than the comparison.
    for (let index = 0; index < left.length; index += 1) if (!equalJson(left[index], right[index])) return false;
    return true;
  }
  const names = Object.keys(left);
  if (names.length !== Object.keys(right).length) return false;
  for (const name of names) {
    if (!Object.hasOwn(right, name) || !equalJson((left as JsonObject)[name], (right as JsonObject)[name]))
      return false;
  }
  return true;
}

/**
 * Returns whether two trees are equivalent in Kubernetes: an absent field, null and an empty list are equal. An empty
 * object is a different value (`emptyDir: {}`). Empty maps were removed by decoding. Models apimachinery
 * pkg/api/equality Semantic.DeepEqual.
 */
export function equalSemantic(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (isNothing(left) || isNothing(right)) return isNothing(left) && isNothing(right);
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false;
  if (Array.isArray(left) || Array.isArray(right)) {
    if (!Array.isArray(left) || !Array.isArray(right) || left.length !== right.length) return false;
    return left.every((item, index) => equalSemantic(item, right[index]));
  }
  for (const name of Object.keys(left)) {
    if (!equalSemantic((left as JsonObject)[name], fieldOf(right as JsonObject, name))) return false;
  }
  return Object.keys(right).every((name) => Object.hasOwn(left, name) || isNothing((right as JsonObject)[name]));
}

function isNothing(value: unknown): boolean {
  return value === undefined || value === null || (Array.isArray(value) && value.length === 0);
}

/** Quotes `text` as in the messages of Kubernetes. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}
