/**
 * The values of templates: JSON, and undefined for missing fields. Integers and floats of Go are both numbers. The
 * difference is only kept where it is visible.
 * Models Go text/template/exec.go truth and printValue, funcs.go eq and lt.
 */

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };
/** Undefined if the object has no such field. */
export type Value = Json | undefined;
export type JsonObject = { readonly [name: string]: Json };

export function isObject(value: Value): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isList(value: Value): value is readonly Json[] {
  return Array.isArray(value);
}

/** Returns the truth value for `if`. Missing values, zero and empty values are false. */
export function isTrue(value: Value): boolean {
  if (isList(value)) return value.length > 0;
  if (isObject(value)) return Object.keys(value).length > 0;
  return Boolean(value);
}

/** Formats a value like fmt.Sprint in Go. */
export function textOf(value: Value): string {
  return value === undefined || value === null ? '<no value>' : innerText(value);
}

function innerText(value: Json): string {
  if (value === null) return '<nil>';
  if (isList(value)) return `[${value.map(innerText).join(' ')}]`;
  if (isObject(value)) {
    const entries = sortedKeys(value).map((name) => `${name}:${innerText(value[name] ?? null)}`);
    return `map[${entries.join(' ')}]`;
  }
  return String(value);
}

/** Formats a value like `%v` in Go. A missing value is `<nil>`. */
export function formattedText(value: Value): string {
  return innerText(value ?? null);
}

export function sortedKeys(value: JsonObject): string[] {
  return Object.keys(value).sort();
}

/** Returns the name of a value's type for messages. */
export function typeNameOf(value: Value): string {
  if (value === undefined || value === null) return 'nil';
  if (isList(value)) return 'list';
  return isObject(value) ? 'map' : typeof value;
}

/** Compares two values deeply. A missing value is only equal to another missing one. */
export function areEqual(left: Value, right: Value): boolean {
  if (isNothing(left) || isNothing(right)) return isNothing(left) && isNothing(right);
  if (typeof left !== 'object' || typeof right !== 'object') return left === right;
  return stableText(left ?? null) === stableText(right ?? null);
}

/**
 * Returns a key that is equal for equal values. With it, a value can be found among many without comparing all of them.
 */
export function keyOf(value: Value): string | number {
  return typeof value === 'number' ? value : stableText(value ?? null);
}

/** Returns a string that is equal for equal values. */
export function stableText(value: Json): string {
  return JSON.stringify(sorted(value));
}

function isNothing(value: Value): boolean {
  return value === undefined || value === null;
}

function sorted(value: Json): Json {
  if (isList(value)) return value.map(sorted);
  if (!isObject(value)) return value;
  return Object.fromEntries(sortedKeys(value).map((name) => [name, sorted(value[name] ?? null)]));
}
