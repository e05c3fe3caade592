/**
 * Computes the three-way patch of a client-side `kubectl apply`. It sets the fields in which the new manifest differs
 * from the live object, and removes those that were in the last applied manifest but are not in the new one. So the
 * fields and list items of other writers stay.
 * Models apimachinery pkg/util/strategicpatch and pkg/util/jsonmergepatch CreateThreeWayMergePatch.
 */
import { equalJson, fieldOf, isJsonObject, type Json, type JsonObject, setField } from '../json/json.ts';
import { identityOf } from './merge-order.ts';
import { deletePrefix, orderPrefix, type PatchField, type PatchShape } from './strategic-merge-patch.ts';

/** One value in the previous manifest, in the new one, and in the API. */
export interface Versions<Value> {
  readonly last: Value;
  readonly wanted: Value;
  readonly live: Value;
}

const noFields: PatchShape = { field: () => undefined };

/** Returns a strategic merge patch, or without a `shape` a JSON merge patch. It is empty if nothing changes. */
export function threeWayPatch({ last, wanted, live }: Versions<JsonObject>, shape: PatchShape | null): JsonObject {
  const patch: JsonObject = {};
  for (const name of Object.keys(last)) if (!Object.hasOwn(wanted, name)) setField(patch, name, null);
  for (const [name, value] of Object.entries(wanted)) {
    const before = fieldOf(last, name);
    const present = fieldOf(live, name);
    const field = shape?.field(name);
    // In a custom resource, null removes a field only when it is new in the manifest.
    if (value === null && before === null && shape === null) continue;
    if (equalJson(value, present) && equalJson(value, before)) continue;
    if (isJsonObject(value) && isJsonObject(present) && field?.strategies.includes('replace') !== true) {
      const versions = { last: isJsonObject(before) ? before : {}, wanted: value, live: present };
      const inner = shape === null ? threeWayPatch(versions, null) : structPatch(versions, field);
      if (Object.keys(inner).length > 0) setField(patch, name, inner);
    } else if (Array.isArray(value) && Array.isArray(present) && field?.strategies.includes('merge') === true) {
      Object.assign(
        patch,
        listPatch({ last: Array.isArray(before) ? before : [], wanted: value, live: present }, name, field),
      );
    } else if (!equalJson(value, present)) setField(patch, name, value);
  }
  return patch;
}

/** A union, such as the strategy of a Deployment, keeps only the fields of the manifest. */
function structPatch(versions: Versions<JsonObject>, field: PatchField | undefined): JsonObject {
  const patch = threeWayPatch(versions, field?.shape ?? noFields);
  if (field?.strategies.includes('retainKeys') !== true) return patch;
  const { wanted, live } = versions;
  const kept = Object.keys(wanted).filter((name) => wanted[name] !== null);
  const differs = Object.keys(patch).length > 0 || Object.keys(live).some((name) => !Object.hasOwn(wanted, name));
  return differs && kept.length > 0 ? { $retainKeys: kept, ...patch } : patch;
}

/** Returns the fields and directives for a list that the API server merges. */
function listPatch(versions: Versions<readonly Json[]>, name: string, field: PatchField): JsonObject {
  const { last, wanted, live } = versions;
  const { mergeKey } = field;
  const identify = (item: Json): string => identityOf(item, mergeKey);
  const wantedKeys = new Set(wanted.map(identify));
  const liveItems = new Map(live.map((item) => [identify(item), item]));
  const lastItems = new Map(last.map((item) => [identify(item), item]));
  const removed = last.filter((item) => !wantedKeys.has(identify(item)));
  const isInOrder = equalJson(wanted.map(identify), live.map(identify));
  if (mergeKey === undefined) {
    const added = wanted.filter((item) => !liveItems.has(identify(item)));
    return isInOrder
      ? {}
      : withoutEmpty({ [name]: added, [deletePrefix + name]: removed, [orderPrefix + name]: wanted });
  }
  if (wantedKeys.size < wanted.length || lastItems.size < last.length) return replacement(versions, name, field);
  const keyOf = (item: Json): JsonObject =>
    isJsonObject(item) && Object.hasOwn(item, mergeKey) ? { [mergeKey]: item[mergeKey] as Json } : {};
  const changed = wanted.flatMap((item) => {
    const patch = itemPatch(lastItems.get(identify(item)), item, liveItems.get(identify(item)), field);
    return patch === undefined ? [] : [isJsonObject(patch) ? { ...keyOf(item), ...patch } : patch];
  });
  const items = [...changed, ...removed.map((item) => ({ $patch: 'delete', ...keyOf(item) }))];
  return isInOrder && items.length === 0
    ? {}
    : withoutEmpty({ [name]: items, [orderPrefix + name]: wanted.map(keyOf) });
}

/** Returns undefined if the item needs no change. */
function itemPatch(last: Json | undefined, wanted: Json, live: Json | undefined, field: PatchField): Json | undefined {
  if (!isJsonObject(wanted) || !isJsonObject(live)) return wanted;
  const patch = structPatch({ last: isJsonObject(last) ? last : {}, wanted, live }, field);
  return Object.keys(patch).length > 0 ? patch : undefined;
}

/**
 * A patch cannot tell items with the same key apart, such as port 53 for TCP and for UDP. kubectl then changes or
 * deletes the wrong one. This replaces the items of the manifest instead, and keeps those of others.
 */
function replacement({ last, wanted, live }: Versions<readonly Json[]>, name: string, field: PatchField): JsonObject {
  const own = new Set([...last, ...wanted].map((item) => identityOf(item, field.mergeKey)));
  const isOwn = (item: Json): boolean => own.has(identityOf(item, field.mergeKey));
  const present = live.filter(isOwn);
  const isApplied = (item: Json, index: number): boolean => itemPatch(item, item, present[index], field) === undefined;
  if (equalJson(last, wanted) && present.length === wanted.length && wanted.every(isApplied)) return {};
  return { [name]: [...wanted, ...live.filter((item) => !isOwn(item)), { $patch: 'replace' }] };
}

function withoutEmpty(lists: Readonly<Record<string, readonly Json[]>>): JsonObject {
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)) as JsonObject;
}
