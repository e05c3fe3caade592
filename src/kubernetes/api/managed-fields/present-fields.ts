/**
 * Converts a value into the set of field paths that its writer owns in `managedFields`. An update that adds a value
 * owns every field in it, including the enclosing structs. An apply owns the fields that it sets, but not the structs
 * around them.
 * Models structured-merge-diff typed/compare.go and tofieldset.go.
 */
import { isJsonObject, type Json, type JsonObject } from '../json/json.ts';
import { branchOf, type FieldSet, inOrder, leaf } from './field-set.ts';
import { fieldElement, itemElement, selfMark } from './path-element.ts';
import { fieldShape, isAtomic, type ListShape, type MapShape, resolveShape, type TypeShape } from './type-shape.ts';

/** Returns the branch for a new value: the value itself and all its fields. */
export function addedBranch(shape: TypeShape, value: Json): FieldSet {
  const resolved = resolveShape(shape, value);
  if (isAtomic(resolved) || typeof value !== 'object' || value === null) return leaf;
  const branch: Record<string, FieldSet> = {};
  if (Array.isArray(value)) {
    if (resolved.type !== 'list' || value.length === 0) return leaf;
    branch[selfMark] = leaf;
    for (const item of value) {
      const element = itemElement(resolved, item);
      branch[element] = Object.hasOwn(branch, element) ? leaf : addedBranch(resolved.item, item);
    }
    return inOrder(branch);
  }
  const names = Object.keys(value);
  if (resolved.type !== 'map' || names.length === 0) return leaf;
  branch[selfMark] = leaf;
  for (const name of names.sort()) {
    branch[fieldElement(name)] = addedBranch(fieldShape(resolved, name), value[name] as Json);
  }
  return branch;
}

/** Returns the fields that the applier of `value` owns. */
export function appliedFields(shape: TypeShape, value: Json): FieldSet {
  return appliedBranch(shape, value, false) ?? leaf;
}

/** Returns null if there are no fields. With `isClaimed`, the value itself is always a member. */
function appliedBranch(shape: TypeShape, value: Json, isClaimed: boolean): FieldSet | null {
  const resolved = resolveShape(shape, value);
  if (isAtomic(resolved)) return leaf;
  if (Array.isArray(value) && resolved.type === 'list') return branchOf(isClaimed, appliedItems(resolved, value));
  if (isJsonObject(value) && resolved.type === 'map') {
    const below = appliedMembers(resolved, value);
    return branchOf(isClaimed || Object.keys(value).length === 0, below);
  }
  return leaf;
}

function appliedItems(shape: ListShape, items: readonly Json[]): Record<string, FieldSet> {
  const below: Record<string, FieldSet> = {};
  for (const item of items) {
    const element = itemElement(shape, item);
    // Items with equal keys are owned as a whole.
    below[element] = Object.hasOwn(below, element) ? leaf : (appliedBranch(shape.item, item, true) ?? leaf);
  }
  return inOrder(below);
}

function appliedMembers(shape: MapShape, value: JsonObject): Record<string, FieldSet> {
  const below: Record<string, FieldSet> = {};
  for (const name of Object.keys(value).sort()) {
    const named = shape.field(name);
    const branch = appliedBranch(named ?? fieldShape(shape, name), value[name] as Json, named === undefined);
    if (branch !== null) below[fieldElement(name)] = branch;
  }
  return below;
}
