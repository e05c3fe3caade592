/**
 * Sets of field paths, which record what a manager owns in `metadata.managedFields`. A set is the JSON tree of FieldsV1
 * itself, so reading a set from an object costs nothing. Sets are immutable and can share branches. Their elements are
 * always in the order of FieldsV1, so that equal sets have equal strings.
 *
 *   {"f:spec": {"f:replicas": {}, "f:selector": {".": {}, "f:app": {}}}}
 *   .spec.replicas, .spec.selector, .spec.selector.app
 *
 * A branch without children is a member of the set. A branch with children is a member if it has the mark `.`. The root
 * is not a member: `{}` as a root is the empty set.
 * Models structured-merge-diff fieldpath/set.go and serialize.go.
 */
import { isJsonObject, type Json } from '../json/json.ts';
import { compareElements, parseElement, selfMark } from './path-element.ts';

export interface FieldSet {
  readonly [element: string]: FieldSet;
}

/**
 * As a root, this is the empty set. As a branch, it is a member without children. It must not be changed. It is not
 * frozen, because JSON.stringify takes five times as long for frozen objects.
 */
export const leaf: FieldSet = {};
export const noFields = leaf;

/** The maximum length of a path, because functions on sets are recursive. */
const depthMax = 500;

export function isEmptySet(set: FieldSet): boolean {
  for (const _element in set) return false;
  return true;
}

/** Returns whether the path to `branch` is in the set. `branch` must not be a root. */
export function isMember(branch: FieldSet): boolean {
  return Object.hasOwn(branch, selfMark) || isEmptySet(branch);
}

/**
 * Returns a branch, or null if it is empty. `below` must not have the mark, and the caller must not use it afterwards.
 */
export function branchOf(isItselfIn: boolean, below: Record<string, FieldSet>): FieldSet | null {
  if (isEmptySet(below)) return isItselfIn ? leaf : null;
  return isItselfIn ? { [selfMark]: leaf, ...below } : below;
}

export function unionOf(left: FieldSet, right: FieldSet): FieldSet {
  if (isEmptySet(left)) return right;
  if (isEmptySet(right)) return left;
  return uniteBelow(left, right);
}

/** Returns the members of `left` that are not in `right`. Children of members of `right` are kept. */
export function differenceOf(left: FieldSet, right: FieldSet): FieldSet {
  return intersects(left, right) ? subtractBelow(left, right) : left;
}

export function intersectionOf(left: FieldSet, right: FieldSet): FieldSet {
  return intersectBelow(left, right);
}

/** Returns whether the sets have a common path. */
export function intersects(left: FieldSet, right: FieldSet): boolean {
  for (const element in right) {
    const other = left[element];
    if (element === selfMark || other === undefined) continue;
    const branch = right[element] as FieldSet;
    if (isMember(other) && isMember(branch)) return true;
    if (intersects(other, branch)) return true;
  }
  return false;
}

/** Returns whether `whole` contains every path of `part`. */
export function covers(whole: FieldSet, part: FieldSet): boolean {
  for (const element in part) {
    if (element === selfMark) continue;
    const branch = part[element] as FieldSet;
    const other = whole[element];
    if (other === undefined || (isMember(branch) && !isMember(other)) || !covers(other, branch)) return false;
  }
  return true;
}

/** Returns all paths. The members of a branch come before the paths below them. */
export function pathsOf(set: FieldSet): readonly (readonly string[])[] {
  const paths: (readonly string[])[] = [];
  const visit = (branch: FieldSet, path: readonly string[]): void => {
    const entries = Object.entries(branch).filter(([element]) => element !== selfMark);
    for (const [element, below] of entries) if (isMember(below)) paths.push([...path, element]);
    for (const [element, below] of entries) visit(below, [...path, element]);
  };
  visit(set, []);
  return paths;
}

/** Returns the set of these paths. */
export function setOfPaths(paths: readonly (readonly string[])[]): FieldSet {
  return paths.reduce<FieldSet>(
    (set, path) =>
      unionOf(
        set,
        path.reduceRight((below, each) => ({ [each]: below }), leaf),
      ),
    noFields,
  );
}

/**
 * Sorts the elements of a set as in FieldsV1. The branches must be sorted already. Returns the set itself if it is
 * sorted.
 */
export function inOrder(set: Record<string, FieldSet>): Record<string, FieldSet> {
  const elements = Object.keys(set);
  for (let index = 1; index < elements.length; index += 1) {
    if (compareElements(elements[index - 1] as string, elements[index] as string) <= 0) continue;
    const result: Record<string, FieldSet> = {};
    for (const element of elements.sort(compareElements)) result[element] = set[element] as FieldSet;
    return result;
  }
  return set;
}

/** Parses FieldsV1 from a client. Returns undefined if it is invalid. */
export function parseFieldSet(json: Json | undefined): FieldSet | undefined {
  if (json === undefined || json === null) return noFields;
  return parseBelow(json, 0);
}

function parseBelow(json: Json, depth: number): FieldSet | undefined {
  if (!isJsonObject(json) || depth > depthMax) return undefined;
  const set: Record<string, FieldSet> = {};
  for (const [text, value] of Object.entries(json)) {
    const element = text === selfMark ? text : parseElement(text);
    const below = element === undefined ? undefined : parseBelow(value, depth + 1);
    if (element === undefined || below === undefined) return undefined;
    if (element === selfMark && depth === 0) continue;
    set[element] = below;
  }
  return inOrder(set);
}

function uniteBelow(left: FieldSet, right: FieldSet): FieldSet {
  const below: Record<string, FieldSet> = { ...left };
  for (const element in right) {
    const own = left[element];
    const other = right[element] as FieldSet;
    below[element] = own === undefined || own === other ? other : uniteBranches(own, other);
  }
  return inOrder(below);
}

function uniteBranches(left: FieldSet, right: FieldSet): FieldSet {
  const isItselfIn = isMember(left) || isMember(right);
  const united = uniteBelow(left, right);
  return isItselfIn && !isEmptySet(united) && !Object.hasOwn(united, selfMark)
    ? { [selfMark]: leaf, ...united }
    : united;
}

function subtractBelow(left: FieldSet, right: FieldSet): FieldSet {
  const below: Record<string, FieldSet> = {};
  for (const element in left) {
    if (element === selfMark) continue;
    const own = left[element] as FieldSet;
    const other = right[element];
    const rest = other === undefined ? own : branchOf(isMember(own) && !isMember(other), subtractBelow(own, other));
    if (rest !== null) below[element] = rest;
  }
  return below;
}

function intersectBelow(left: FieldSet, right: FieldSet): FieldSet {
  const below: Record<string, FieldSet> = {};
  for (const element in left) {
    const own = left[element] as FieldSet;
    const other = right[element];
    if (element === selfMark || other === undefined) continue;
    const rest = branchOf(isMember(own) && isMember(other), intersectBelow(own, other));
    if (rest !== null) below[element] = rest;
  }
  return below;
}
