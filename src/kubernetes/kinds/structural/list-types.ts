/**
 * Finds duplicates in lists of the types `set` and `map`. Models apiextensions-apiserver pkg/apiserver/schema/listtype.
 */
import { at, duplicate, type FieldError, invalid } from '../../api/field-error.ts';
import { fieldOf, isJsonObject, type Json, sortedJson } from '../../api/json/json.ts';
import { membersOf, type StructuralSchema } from './schema.ts';

export function validateListTypes(value: Json, schema: StructuralSchema, path = ''): FieldError[] {
  if (!schema.hasUniqueItems) return [];
  const own = Array.isArray(value) ? duplicates(value, schema, path) : [];
  return own.concat([...membersOf(value, schema, path)].flatMap((member) => validateListTypes(...member)));
}

/** Returns a string that identifies an item in a list of the type `map`. */
export function itemKey(schema: StructuralSchema, item: Json): string {
  return sortedJson(keyFields(schema, item));
}

/** Reports each repeated item once, at its second place. */
function duplicates(list: readonly Json[], schema: StructuralSchema, path: string): FieldError[] {
  const isMap = schema.listType === 'map';
  if (!isMap && schema.listType !== 'set') return [];
  const odd = isMap ? list.findIndex((item) => item !== null && !isJsonObject(item)) : -1;
  if (odd >= 0) return [invalid(at(path, odd), list[odd], 'must be an object for an array of list-type map')];
  const counts = new Map<string, number>();
  return list.flatMap((item, index) => {
    const identity = isMap ? keyFields(schema, item) : item;
    const key = sortedJson(identity);
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count === 2 ? [duplicate(at(path, index), identity)] : [];
  });
}

function keyFields({ listMapKeys }: StructuralSchema, item: Json): Json {
  if (!isJsonObject(item)) return {};
  const present = listMapKeys.filter((key) => Object.hasOwn(item, key)).sort();
  return Object.fromEntries(present.map((key) => [key, fieldOf(item, key) ?? null]));
}
