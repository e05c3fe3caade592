/**
 * Matches objects against patterns, which name only the fields that matter. The test scripts of the stress workload
 * `conformance` write their expectations as such patterns.
 */

import { isJsonObject } from '../../../../kubernetes/api/json/json.ts';

/**
 * Each item of a list must match another item of the value. A function tests the value, and `undefined` demands that a
 * field is absent. Other values must be equal.
 */
export type Pattern = object;

/** Returns where a value differs from a pattern, or null. */
export function mismatch(value: unknown, pattern: unknown, path = ''): string | null {
  if (Array.isArray(pattern)) {
    const items: readonly unknown[] = Array.isArray(value) ? value : [];
    if (canPair(items, pattern)) return null;
    const nearest = items.length === 1 && pattern.length === 1 ? mismatch(items[0], pattern[0], `${path}[0]`) : null;
    return nearest ?? `${path} lacks ${show(pattern)}`;
  }
  if (typeof pattern === 'object' && pattern !== null && !(pattern instanceof RegExp)) {
    for (const [name, wanted] of Object.entries(pattern)) {
      const found = mismatch(isJsonObject(value) ? value[name] : undefined, wanted, `${path}.${name}`);
      if (found !== null) return found;
    }
    return null;
  }
  return isAccepted(value, pattern) ? null : `${path} is ${show(value)} instead of ${show(pattern)}`;
}

/** Returns null if there is exactly one object for each pattern. */
export function groupMismatch(objects: readonly unknown[], patterns: readonly Pattern[]): string | null {
  if (objects.length !== patterns.length) return `there are ${objects.length} instead of ${patterns.length}`;
  if (canPair(objects, patterns)) return null;
  return patterns.length === 1 ? mismatch(objects[0], patterns[0]) : `they differ from ${show(patterns)}`;
}

/** A count in a status is absent if it is 0. */
export const zero = (count: unknown): boolean => (count ?? 0) === 0;
export const positive = (count: unknown): boolean => Number(count) > 0;
export const present = (value: unknown): boolean => value !== undefined;
export const empty = (items: unknown): boolean => ((items ?? []) as readonly unknown[]).length === 0;

/** Matches a list that has these items and no others, in any order. */
export function only(...patterns: readonly unknown[]): (items: unknown) => boolean {
  return Object.defineProperty(
    (items: unknown) => Array.isArray(items) && items.length === patterns.length && canPair(items, patterns),
    'name',
    { value: `only ${show(patterns)}` },
  );
}

export function condition(type: string, status: 'True' | 'False' | 'Unknown', reason?: string): Pattern {
  return { status: { conditions: [{ type, status, ...(reason !== undefined && { reason }) }] } };
}

function isAccepted(value: unknown, pattern: unknown): boolean {
  if (pattern instanceof RegExp) return typeof value === 'string' && pattern.test(value);
  return typeof pattern === 'function' ? pattern(value) === true : value === pattern;
}

/** The lists are short, so all pairings are tried. */
function canPair(items: readonly unknown[], patterns: readonly unknown[]): boolean {
  const fits = (item: unknown, index: number): boolean =>
    mismatch(item, patterns[0]) === null && canPair(items.toSpliced(index, 1), patterns.slice(1));
  return patterns.length === 0 || items.some(fits);
}

export function show(value: unknown): string {
  const readable = (_name: string, each: unknown): unknown =>
    typeof each === 'function' ? each.name || 'another value' : each instanceof RegExp ? `${each}` : each;
  return JSON.stringify(value, readable) ?? 'absent';
}
