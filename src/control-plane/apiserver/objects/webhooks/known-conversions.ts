/**
 * The results that a conversion webhook has already returned for a request. Conversion code is synchronous, so it looks
 * objects up here, by target apiVersion and content, instead of calling the webhook.
 */
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';

/** The objects that a webhook has converted, by `conversionKey`. */
export type KnownConversions = ReadonlyMap<string, JsonObject>;

export function conversionKey(object: JsonObject, apiVersion: string): string {
  return `${apiVersion} ${jsonText(object)}`;
}
