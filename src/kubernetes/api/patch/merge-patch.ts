/**
 * JSON Merge Patch (RFC 7386): objects are merged field by field, null removes a field, and any other value replaces
 * it. As in Kubernetes, null fields of the objects in a list are dropped, too, unless the list replaces an object.
 */
import { fieldOf, isJsonObject, type Json, type JsonObject, setField } from '../json/json.ts';

/** Returns the patched value. It shares unchanged parts with `target`. Neither argument is changed. */
export function applyMergePatch(target: Json | undefined, patch: Json): Json {
  if (Array.isArray(patch) && !isJsonObject(target)) return patch.map((item) => applyMergePatch(undefined, item));
  if (!isJsonObject(patch)) return patch;
  const result: JsonObject = {};
  if (isJsonObject(target)) {
    for (const name of Object.keys(target)) {
      if (fieldOf(patch, name) !== null) setField(result, name, target[name] as Json);
    }
  }
  for (const name of Object.keys(patch)) {
    const change = patch[name] as Json;
    if (change !== null) setField(result, name, applyMergePatch(fieldOf(result, name), change));
  }
  return result;
}
