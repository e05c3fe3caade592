/**
 * Sets the defaults of a structural schema in absent fields. It is idempotent. If null is not allowed and there is a
 * default, null counts as absent.
 * Models apiextensions-apiserver pkg/apiserver/schema/defaulting/algorithm.go and prune.go.
 */
import { cloneJson, fieldOf, isJsonObject, type Json, type JsonObject, setField } from '../../api/json/json.ts';
import { fieldSchema, type StructuralSchema } from './schema.ts';

/** Sets defaults in an object that the caller owns. Returns whether anything has changed. */
export function applyDefaults(value: Json, schema: StructuralSchema): boolean {
  if (!schema.hasDefaults) return false;
  if (Array.isArray(value)) return schema.items !== undefined && fillItems(value, schema.items);
  return isJsonObject(value) && fillFields(value, schema);
}

function fillItems(list: Json[], schema: StructuralSchema): boolean {
  let isChanged = false;
  for (const [index, item] of list.entries()) {
    const filled = orDefault(item, schema) ?? null;
    if (filled !== item) list[index] = filled;
    if (applyDefaults(filled, schema) || filled !== item) isChanged = true;
  }
  return isChanged;
}

function fillFields(object: JsonObject, schema: StructuralSchema): boolean {
  let isChanged = false;
  const isMap = typeof schema.additionalProperties === 'object';
  for (const name of isMap ? Object.keys(object) : schema.properties.keys()) {
    const own = fieldSchema(schema, name);
    if (own?.hasDefaults !== true) continue;
    const value = fieldOf(object, name);
    const filled = orDefault(value, own);
    if (filled === undefined) continue;
    if (filled !== value) setField(object, name, filled);
    if (applyDefaults(filled, own) || filled !== value) isChanged = true;
  }
  return isChanged;
}

function orDefault(value: Json | undefined, schema: StructuralSchema): Json | undefined {
  const isAbsent = value === undefined || (value === null && !schema.isNullable);
  return isAbsent && schema.default !== undefined ? cloneJson(schema.default) : value;
}
