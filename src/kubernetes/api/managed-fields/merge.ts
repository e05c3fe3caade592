/**
 * The merge step of server-side apply: merges the applied configuration into the live object. The fields of the
 * configuration replace those of the object, and all other fields are kept. List items with keys are merged with the
 * items that have the same keys.
 * Models structured-merge-diff typed/merge.go.
 */
import { fieldOf, isJsonObject, type Json, type JsonObject, setField } from '../json/json.ts';
import { itemElement } from './path-element.ts';
import { fieldShape, isAtomic, type ListShape, type MapShape, resolveShape, type TypeShape } from './type-shape.ts';

/** Returns the merged value. It can share branches with both arguments. */
export function mergeConfiguration(shape: TypeShape, live: Json, configuration: Json): Json {
  if (configuration === null) return withoutValue(shape, live);
  const resolved = resolveShape(shape, configuration);
  if (isAtomic(resolved)) return configuration;
  if (resolved.type === 'list') {
    return Array.isArray(live) && Array.isArray(configuration)
      ? mergeLists(resolved, live, configuration)
      : configuration;
  }
  if (resolved.type === 'map' && isJsonObject(live) && isJsonObject(configuration)) {
    return mergeMaps(resolved, live, configuration);
  }
  return configuration;
}

/**
 * Merges null, which is the value of an empty block such as `labels:`. It adds nothing to a map or list, and replaces
 * only values that have one owner as a whole, and empty ones.
 */
function withoutValue(shape: TypeShape, live: Json): Json {
  if (typeof live !== 'object' || live === null) return null;
  const isEmpty = Object.keys(live).length === 0 && !(shape.type === 'map' && shape.isNeverEmpty === true);
  return isEmpty || isAtomic(resolveShape(shape, live)) ? null : live;
}

function mergeMaps(shape: MapShape, live: JsonObject, configuration: JsonObject): JsonObject {
  const merged: JsonObject = { ...live };
  for (const name of Object.keys(configuration)) {
    const own = fieldOf(live, name);
    const other = configuration[name] as Json;
    setField(merged, name, own === undefined ? other : mergeConfiguration(fieldShape(shape, name), own, other));
  }
  return merged;
}

/**
 * Merges two lists. The items of the configuration keep their order, and so do the items that only the live list has.
 * New items follow the live items that come before the next common one.
 *
 * Example: live [a b c d], configuration [d x b]: a and c stay before d, b follows x. Result [a c d x b].
 */
function mergeLists(shape: ListShape, live: readonly Json[], configuration: readonly Json[]): Json[] {
  const wanted = configuration.map((item) => ({ item, element: itemElement(shape, item) }));
  const present = live.map((item) => ({ item, element: itemElement(shape, item) }));
  // Items with equal keys are replaced, not merged.
  const byElement = new Map<string, Json>();
  for (const { element, item } of present) byElement.set(element, byElement.has(element) ? null : item);
  const wantedElements = new Set(wanted.map(({ element }) => element));
  const merged: Json[] = [];
  let next = 0;
  const passOwn = (end: string | undefined): void => {
    for (; next < present.length; next += 1) {
      const { element, item } = present[next] as (typeof present)[number];
      if (element === end) return;
      if (!wantedElements.has(element)) merged.push(item);
    }
  };
  const shared = wanted.filter(({ element }) => byElement.has(element)).map(({ element }) => element);
  let passed = 0;
  passOwn(shared[0]);
  for (const { item, element } of wanted) {
    const own = byElement.get(element);
    merged.push(own === undefined ? item : mergeConfiguration(shape.item, own, item));
    if (own === undefined) continue;
    passed += 1;
    passOwn(shared[passed]);
  }
  return merged;
}
