/**
 * Removes a set of field paths from an object. Server-side apply uses it to prune fields that an applier no longer
 * sends. Models structured-merge-diff typed/remove.go and fieldpath/set.go EnsureNamedFieldsAreMembers.
 */
import { isJsonObject, type Json, type JsonObject, setField } from '../json/json.ts';
import { branchOf, type FieldSet, isMember, leaf } from './field-set.ts';
import { fieldElement, fieldNameOf, itemElement, selfMark } from './path-element.ts';
import {
  deducedShape,
  fieldShape,
  isAtomic,
  type ListShape,
  type MapShape,
  resolveShape,
  type TypeShape,
} from './type-shape.ts';

/** What is left of a list or object that loses its last member. */
export type Remainder = 'empty' | 'null';

/**
 * Returns `value` without the fields of the set. Atomic values are removed only as a whole. The result shares branches
 * with `value`.
 */
export function removeFields(shape: TypeShape, value: Json, set: FieldSet, remainder: Remainder = 'empty'): Json {
  const resolved = resolveShape(shape, value);
  if (isAtomic(resolved)) return value;
  let kept: Json[] | JsonObject;
  if (Array.isArray(value) && resolved.type === 'list') kept = removeItems(resolved, value, set, remainder);
  else if (isJsonObject(value) && resolved.type === 'map') kept = removeMembers(resolved, value, set, remainder);
  else return value;
  return remainder === 'null' && Object.keys(kept).length === 0 ? null : kept;
}

function removeItems(shape: ListShape, items: readonly Json[], set: FieldSet, remainder: Remainder): Json[] {
  const kept: Json[] = [];
  for (const item of items) {
    const branch = set[itemElement(shape, item)];
    if (branch === undefined) kept.push(item);
    else if (!isMember(branch)) kept.push(removeFields(shape.item, item, branch, remainder));
  }
  return kept;
}

function removeMembers(shape: MapShape, value: JsonObject, set: FieldSet, remainder: Remainder): JsonObject {
  const kept: JsonObject = {};
  for (const name of Object.keys(value)) {
    const own = value[name] as Json;
    const branch = set[fieldElement(name)];
    if (branch === undefined) setField(kept, name, own);
    else if (!isMember(branch)) setField(kept, name, removeFields(fieldShape(shape, name), own, branch, remainder));
  }
  return kept;
}

/**
 * Returns the set with the structs that contain its members: for `.spec.strategy.type` it adds `.spec.strategy`.
 * Otherwise a set contains a struct only if the struct is empty.
 */
export function withNamedFields(shape: TypeShape, set: FieldSet): FieldSet {
  const map = shape.type === 'map' ? shape : undefined;
  const list = shape.type === 'list' ? shape : undefined;
  const result: Record<string, FieldSet> = {};
  for (const [element, branch] of Object.entries(set)) {
    if (element === selfMark) continue;
    const name = fieldNameOf(element);
    const named = name === undefined ? undefined : map?.field(name);
    const below = named ?? (name === undefined ? list?.item : map?.others) ?? deducedShape;
    const inner = withNamedFields(below, branch) as Record<string, FieldSet>;
    result[element] = branchOf(isMember(branch) || named !== undefined, inner) ?? leaf;
  }
  return result;
}
