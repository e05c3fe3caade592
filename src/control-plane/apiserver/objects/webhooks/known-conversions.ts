/** The conversions that a webhook has already made. */
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';

/** The objects that a webhook has converted, by `conversionKey`. */
export type KnownConversions = ReadonlyMap<string, JsonObject>;

export function conversionKey(object: JsonObject, apiVersion: string): string {
  return `${apiVersion} ${jsonText(object)}`;
}
