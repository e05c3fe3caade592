/**
 * The error for an object that a webhook must convert, when the webhook's response is not known yet. Conversion is
 * synchronous, so it throws this error. `converting` then calls the webhook and repeats the conversion. A client
 * receives this error only if the code that converts cannot wait.
 */
import { apiVersionOf, type GroupVersion } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { StoredCustom } from '../catalog/custom-resources.ts';
import { typeOf } from './review-type.ts';

/** The objects that a webhook has converted, by `conversionKey`. */
export type KnownConversions = ReadonlyMap<string, JsonObject>;

export class ConversionNeeded extends StatusError {
  readonly custom: StoredCustom;
  readonly object: JsonObject;
  readonly apiVersion: string;

  constructor(custom: StoredCustom, object: JsonObject, to: GroupVersion) {
    super(500, '', `conversion webhook for ${typeOf(object)} failed: it cannot be asked here`);
    this.custom = custom;
    this.object = object;
    this.apiVersion = apiVersionOf(to);
  }
}

export function conversionKey(object: JsonObject, apiVersion: string): string {
  return `${apiVersion} ${jsonText(object)}`;
}
