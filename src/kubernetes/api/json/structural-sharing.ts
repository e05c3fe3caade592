/**
 * Saves memory by letting frozen JSON trees share equal subtrees. For example, the cached pods of one Deployment can
 * all point to the same `spec.containers` array.
 */
import { freezeJson } from './json.ts';

type Tree = Record<string, unknown>;

/**
 * Freezes a tree from JSON.parse, after replacing each part that is equal to the one at the same place of `similar`,
 * which is frozen. Parts with another order of fields are not equal, so the result reads exactly like `value`.
 */
export function freezeSharing<T>(value: T, similar: unknown): T {
  if (typeof value !== 'object' || value === null) return (Object.is(value, similar) ? similar : value) as T;
  if (typeof similar !== 'object' || similar === null || Array.isArray(value) !== Array.isArray(similar))
    return freezeJson(value);
  const isEqual = Array.isArray(value)
    ? shareItems(value, similar as unknown[])
    : shareFields(value as Tree, similar as Tree);
  return isEqual ? (similar as T) : Object.freeze(value);
}

function shareItems(items: unknown[], similar: readonly unknown[]): boolean {
  let isEqual = items.length === similar.length;
  for (let index = 0; index < items.length; index += 1) {
    items[index] = freezeSharing(items[index], similar[index]);
    isEqual &&= Object.is(items[index], similar[index]);
  }
  return isEqual;
}

function shareFields(fields: Tree, similar: Tree): boolean {
  const names = Object.keys(similar);
  let isEqual = true;
  let count = 0;
  for (const name in fields) {
    const isInPlace = names[count] === name;
    const other = isInPlace || Object.hasOwn(similar, name) ? similar[name] : undefined;
    const shared = freezeSharing(fields[name], other);
    if (Object.is(shared, other)) fields[name] = shared;
    else isEqual = false;
    isEqual &&= isInPlace;
    count += 1;
  }
  return isEqual && count === names.length;
}
