/**
 * One element of a field path in the notation of FieldsV1: `f:NAME` for a field or the key of a map, `k:{"KEY":VALUE}`
 * for a list item by its keys, `v:VALUE` for an item of a set, `i:NUMBER` for an item by its index. Each element has
 * only one spelling, so elements can be compared as strings.
 * Models structured-merge-diff fieldpath/serialize-pe.go and element.go.
 */
import { isJsonObject, type Json, type JsonObject, sortedJson } from '../json/json.ts';
import { readJson } from '../json/json-text.ts';
import type { ListShape } from './type-shape.ts';

/** In a field set, this mark means that the branch itself is a member, not only its children. */
export const selfMark = '.';

export function fieldElement(name: string): string {
  return `f:${name}`;
}

/** Returns the name in a field element. Returns undefined for other elements. */
export function fieldNameOf(element: string): string | undefined {
  return element.startsWith('f:') ? element.slice(2) : undefined;
}

/**
 * Returns the element for an item of a list of the type set or map. A missing key has its default, or is omitted if
 * there is no default. An item that is not an object is identified by its value.
 */
export function itemElement(shape: ListShape, item: Json): string {
  if (shape.merge !== 'map' || !isJsonObject(item)) return `v:${sortedJson(item)}`;
  let text = '';
  for (const key of shape.keys) {
    const value = item[key.name] ?? key.default;
    if (value === undefined) continue;
    text += `${text === '' ? '' : ','}${keyText(key.name)}:${keyText(value)}`;
  }
  return `k:{${text}}`;
}

/** Returns the JSON of a key or its value. Names need no escapes. */
function keyText(value: Json): string {
  return typeof value === 'string' && /^[\w./-]*$/.test(value) ? `"${value}"` : sortedJson(value);
}

/** Parses an element from a client and returns its canonical form. Returns undefined if it is invalid. */
export function parseElement(text: string): string | undefined {
  const rest = text.slice(2);
  switch (text.slice(0, 2)) {
    case 'f:':
      return text;
    case 'v:': {
      const value = parsed(rest);
      return value === undefined ? undefined : `v:${sortedJson(value)}`;
    }
    case 'k:': {
      const keys = parsed(rest);
      return isJsonObject(keys) ? `k:${sortedJson(keys)}` : undefined;
    }
    case 'i:':
      return /^-?\d{1,15}$/.test(rest) ? `i:${Number(rest)}` : undefined;
    default:
      return undefined;
  }
}

const ranks: Readonly<Record<string, number>> = { '.': 0, f: 1, k: 2, v: 3, i: 4 };
/** Matches an item with one key whose value is a string without escapes, such as `k:{"name":"web"}`. Most are. */
const plainKey = /^k:\{"(\w+)":"([^"\\]*)"\}$/;
const letterF = 'f'.charCodeAt(0);

/** Compares elements in the order of FieldsV1: fields, then items by keys, by values, and by indexes. */
export function compareElements(left: string, right: string): number {
  // A fast path, because nearly all elements are fields.
  if (left.charCodeAt(0) === letterF && right.charCodeAt(0) === letterF) return compareTexts(left, right);
  if (left === right) return 0;
  const kind = left.charAt(0);
  const difference = (ranks[kind] as number) - (ranks[right.charAt(0)] as number);
  if (difference !== 0) return difference;
  const one = plainKey.exec(left);
  const other = plainKey.exec(right);
  if (one !== null && one[1] === other?.[1]) return compareTexts(one[2] as string, other?.[2] as string);
  return compareValues(parsed(left.slice(2)) ?? null, parsed(right.slice(2)) ?? null);
}

/** Formats a path for messages: `.spec.containers[name="main"].image`. */
export function formatPath(path: readonly string[]): string {
  return path.map(formatElement).join('');
}

function formatElement(element: string): string {
  const rest = element.slice(2);
  switch (element.charAt(0)) {
    case 'f':
      return `.${rest}`;
    case 'k': {
      const keys = Object.entries(parsed(rest) ?? {});
      return `[${keys.map(([name, value]) => `${name}=${sortedJson(value)}`).join(',')}]`;
    }
    case 'v':
      return `[=${rest}]`;
    default:
      return `[${rest}]`;
  }
}

function parsed(text: string): Json | undefined {
  try {
    return readJson(text);
  } catch {
    return undefined;
  }
}

function compareTexts(left: string, right: string): number {
  return left < right ? -1 : Number(left > right);
}

/** Returns the rank of a value's type: numbers, strings, booleans, lists, maps, null. */
function valueRank(value: Json): number {
  if (typeof value === 'number' || typeof value === 'bigint') return 0;
  if (typeof value === 'string') return 1;
  if (typeof value === 'boolean') return 2;
  if (Array.isArray(value)) return 3;
  return value === null ? 5 : 4;
}

function compareValues(left: Json, right: Json): number {
  const rank = valueRank(left);
  const difference = rank - valueRank(right);
  if (difference !== 0) return difference;
  // JavaScript can compare these types directly, also a bigint with a number.
  if (rank < 3) return (left as string) < (right as string) ? -1 : Number((left as string) > (right as string));
  if (left === null) return 0;
  return compareLists(Object.entries(left), Object.entries(right as JsonObject));
}

function compareLists(left: readonly [string, Json][], right: readonly [string, Json][]): number {
  for (const [index, [name, value]] of left.entries()) {
    const other = right[index];
    if (other === undefined) return 1;
    const difference = compareTexts(name, other[0]) || compareValues(value, other[1]);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}
