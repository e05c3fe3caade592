/**
 * Strategic merge patch: a merge patch that also merges lists, by keys from the schema, and supports directives.
 *
 * Directives: `$patch: replace | delete` in a map or an item, `$retainKeys` for unions, `$deleteFromPrimitiveList/x`
 * for lists of scalars, `$setElementOrder/x` for the order of a list. Lists without the merge strategy are replaced.
 * The schema is a parameter, so that custom kinds can use their own. merge-order.ts computes the order of lists.
 * Models apimachinery pkg/util/strategicpatch/patch.go mergeMap and mergeSlice.
 */
import { cloneJson, fieldOf, isJsonObject, type Json, type JsonObject, setField } from '../json/json.ts';
import { jsonText } from '../json/json-text.ts';
import { badRequest } from '../status-errors.ts';
import { type Identity, identityOf, orderMerged } from './merge-order.ts';

/** The part of a field's schema that a patch needs. */
export interface PatchField {
  readonly strategies: readonly PatchStrategy[];
  /** The field that identifies the items of a merged list. Absent for lists of scalars. */
  readonly mergeKey?: string;
  /** The shape of the value, of its items or of its map values. Absent for scalars and for free-form JSON. */
  readonly shape?: PatchShape;
}

export type PatchStrategy = 'merge' | 'replace' | 'retainKeys';

export interface PatchShape {
  /** Returns the schema of a field, or undefined for an unknown field. */
  field(name: string): PatchField | undefined;
}

export const deletePrefix = '$deleteFromPrimitiveList/';
export const orderPrefix = '$setElementOrder/';
const plainField: PatchField = { strategies: [] };

/** Returns the patched object. Neither argument is changed. Throws StatusError BadRequest for an invalid directive. */
export function applyStrategicMergePatch(target: JsonObject, patch: JsonObject, shape: PatchShape): JsonObject {
  return mergeObjects(target, patch, shape);
}

function mergeObjects(target: JsonObject, patch: JsonObject, shape: PatchShape | undefined): JsonObject {
  const directive = fieldOf(patch, '$patch');
  if (directive === 'delete') return {};
  if (directive === 'replace')
    return cloneJson(Object.fromEntries(Object.entries(patch).filter(([name]) => name !== '$patch')));
  if (directive !== undefined) throw unknownDirective(directive);
  const result = retained(target, patch);
  for (const name of Object.keys(patch)) {
    if (name === '$retainKeys') continue;
    if (name.startsWith(orderPrefix) || name.startsWith(deletePrefix)) continue;
    const field = shape?.field(name) ?? plainField;
    const change = patch[name] as Json;
    const merged = mergeValue(fieldOf(result, name), change, field, name, patch);
    if (merged === null) delete result[name];
    else setField(result, name, merged);
  }
  applyListDirectives(result, patch, shape);
  return result;
}

/** Returns null if the field is removed. */
function mergeValue(before: Json | undefined, change: Json, field: PatchField, name: string, patch: JsonObject): Json {
  if (isJsonObject(change) && isJsonObject(before)) {
    return field.strategies.includes('replace') ? cloneJson(change) : mergeObjects(before, change, field.shape);
  }
  if (Array.isArray(change)) checkOrder(change, field, name, orderOf(patch, name));
  // Kubernetes stores no empty list, so it has nothing to merge with.
  if (!Array.isArray(change) || !Array.isArray(before) || before.length === 0) return newValue(change);
  const order = orderOf(patch, name);
  if (field.strategies.includes('merge')) return mergeLists(before, change, field, name, order);
  return order === undefined ? cloneJson(change) : orderMerged(change.map(cloneJson), order, before, field.mergeKey);
}

/** Throws StatusError BadRequest unless the items of a list with an order have their keys, and are in that order. */
function checkOrder(
  change: readonly Json[],
  { mergeKey }: PatchField,
  name: string,
  order: readonly Json[] = [],
): void {
  if (order.length === 0) return;
  const identify = (item: Json): Identity =>
    mergeKey !== undefined && isJsonObject(item) ? keyed(item, mergeKey, name) : identityOf(item, undefined);
  const ordered = order.map(identify);
  let next = 0;
  for (const item of change.filter((each) => !hasDirective(each))) {
    next = ordered.indexOf(identify(item), next) + 1;
    if (next === 0) throw badRequest(`invalid patch format: the order of ${name} doesn't match ${orderPrefix}${name}`);
  }
}

/** Returns a value that has nothing to be merged with. Objects with `$patch` are dropped from it. */
function newValue(change: Json): Json {
  if (Array.isArray(change)) return change.filter((item) => !hasDirective(item)).map(newValue);
  if (!isJsonObject(change)) return change;
  if (hasDirective(change)) return null;
  const result: JsonObject = {};
  for (const [name, value] of Object.entries(change)) {
    const kept = newValue(value);
    if (kept !== null) setField(result, name, kept);
  }
  return result;
}

function hasDirective(value: Json): boolean {
  return isJsonObject(value) && Object.hasOwn(value, '$patch');
}

/**
 * Applies the directives for lists that are not in the patch themselves: deletions of scalars, and the order of items.
 */
function applyListDirectives(result: JsonObject, patch: JsonObject, shape: PatchShape | undefined): void {
  for (const directive of Object.keys(patch)) {
    if (!directive.startsWith(deletePrefix)) continue;
    const name = directive.slice(deletePrefix.length);
    const list = fieldOf(result, name);
    const unwanted = listOf(patch[directive] as Json, directive);
    if (!Array.isArray(list)) continue;
    const identities = new Set(unwanted.map((item) => identityOf(item, undefined)));
    const kept = list.filter((item) => !identities.has(identityOf(item, undefined)));
    // Like each merge, this brings items with the same key together.
    const mergeKey = shape?.field(name)?.mergeKey;
    setField(result, name, mergeKey === undefined ? kept : orderMerged(kept, [], list, mergeKey));
  }
  for (const directive of Object.keys(patch)) {
    if (!directive.startsWith(orderPrefix)) continue;
    const name = directive.slice(orderPrefix.length);
    const list = fieldOf(result, name);
    if (!Array.isArray(list) || fieldOf(patch, name) !== undefined) continue;
    const field = shape?.field(name) ?? plainField;
    if (!field.strategies.includes('merge')) continue;
    setField(result, name, orderMerged(list, listOf(patch[directive] as Json, directive), list, field.mergeKey));
  }
}

function mergeLists(
  before: readonly Json[],
  change: readonly Json[],
  field: PatchField,
  name: string,
  order: readonly Json[] | undefined,
): Json[] {
  const { mergeKey, shape } = field;
  if (mergeKey === undefined || !change.every(isJsonObject)) {
    const merged = [...new Map([...before, ...change].map((item) => [identityOf(item, undefined), item])).values()];
    return orderMerged(merged, order ?? change, before, undefined);
  }
  const removed = new Set<Identity>();
  const plain: JsonObject[] = [];
  let isReplacement = false;
  for (const item of change) {
    const directive = fieldOf(item, '$patch');
    if (directive === 'replace') isReplacement = true;
    else if (directive === 'delete') removed.add(keyed(item, mergeKey, name));
    else if (directive === undefined) plain.push(item);
    else if (directive === 'merge') throw badRequest('merging lists cannot yet be specified in the patch');
    else throw unknownDirective(directive);
  }
  if (isReplacement) return plain.map(newValue);
  const items = before.filter((item) => !removed.has(identityOf(item, mergeKey)));
  mergeItems(items, plain, mergeKey, name, shape);
  return orderMerged(items, order ?? plain, before, mergeKey);
}

/**
 * Merges each change into the first item with the same key, or appends the change as a new item. A stored list can have
 * duplicate keys, such as two ports with the same number and different protocols. The other items with that key are not
 * changed.
 */
function mergeItems(
  items: Json[],
  changes: readonly JsonObject[],
  mergeKey: string,
  name: string,
  shape: PatchShape | undefined,
): void {
  const positions = new Map<Identity, number>();
  for (const [index, item] of items.entries()) {
    const identity = identityOf(item, mergeKey);
    if (!positions.has(identity)) positions.set(identity, index);
  }
  for (const change of changes) {
    const identity = keyed(change, mergeKey, name);
    const index = positions.get(identity) ?? items.length;
    const existing = items[index];
    items[index] = isJsonObject(existing) ? mergeObjects(existing, change, shape) : cloneJson(change);
    positions.set(identity, index);
  }
}

function keyed(item: JsonObject, mergeKey: string, name: string): Identity {
  if (fieldOf(item, mergeKey) === undefined) {
    throw badRequest(`map: ${jsonText(item)} does not contain declared merge key: ${mergeKey} (in ${name})`);
  }
  return identityOf(item, mergeKey);
}

function orderOf(patch: JsonObject, name: string): readonly Json[] | undefined {
  const order = fieldOf(patch, orderPrefix + name);
  return order === undefined ? undefined : listOf(order, orderPrefix + name);
}

/**
 * Removes all fields from the target that `$retainKeys` does not name. Returns a shallow copy that the caller can
 * change.
 */
function retained(target: JsonObject, patch: JsonObject): JsonObject {
  const directive = fieldOf(patch, '$retainKeys');
  const kept = directive === undefined ? undefined : new Set(listOf(directive, '$retainKeys'));
  const isStray = (name: string): boolean => !name.startsWith('$') && patch[name] !== null && kept?.has(name) === false;
  if (Object.keys(patch).some(isStray)) throw badRequest('invalid patch format of retainKeys');
  const result: JsonObject = {};
  for (const name of Object.keys(target)) {
    if (kept === undefined || kept.has(name)) setField(result, name, target[name] as Json);
  }
  return result;
}

function listOf(value: Json, directive: string): readonly Json[] {
  if (!Array.isArray(value)) throw badRequest(`invalid patch format: the value of ${directive} must be a list`);
  return value;
}

function unknownDirective(directive: Json): Error {
  return badRequest(`unknown patch type found: ${String(directive)}`);
}
