/**
 * Creates the request to a conversion webhook and checks its response. A webhook can change all fields except for those
 * that identify the object. In the metadata, it can change only labels and annotations. Models apiextensions-apiserver
 * pkg/apiserver/conversion/webhook_converter.go.
 */

import { must } from '../../../../base/assert.ts';
import { formatFieldErrors } from '../../../../kubernetes/api/field-error.ts';
import { goType } from '../../../../kubernetes/api/json/go-values.ts';
import {
  cloneJson,
  equalJson,
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  quoted,
} from '../../../../kubernetes/api/json/json.ts';
import type { StringMap } from '../../../../kubernetes/api/object-meta.ts';
import { validateLabels } from '../../../../kubernetes/api/selectors/label-selector.ts';
import { decodePart } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { Schemas } from '../../../../kubernetes/kinds/decoding/schema.ts';
import { validateAnnotations } from '../../../../kubernetes/kinds/object-meta-rules.ts';
import { typeOf } from './review-type.ts';

export const conversionReviewVersions: readonly string[] = ['v1', 'v1beta1'];

const group = 'apiextensions.k8s.io';
const schemas = new Schemas(`apiextensions.v1.ConversionReview|kind s o;apiVersion s o;response @ConversionResponse p o
apiextensions.v1.ConversionResponse|uid s;convertedObjects []j;result @meta.v1.Status
meta.v1.Status|status s o;message s o`);

/** Returns the request. Does not change `objects`. */
export function conversionReview(
  uid: string,
  version: string,
  objects: readonly JsonObject[],
  desiredAPIVersion: string,
): JsonObject {
  const request = { uid, desiredAPIVersion, objects: [...objects] };
  return { kind: 'ConversionReview', apiVersion: `${group}/${version}`, request };
}

interface ConversionResponse {
  readonly uid: string;
  readonly convertedObjects?: readonly Json[];
  readonly result: { readonly status?: string; readonly message?: string };
}

/**
 * Returns the converted objects in the order of `objects`, or an error message. The message continues a sentence whose
 * subject is the webhook.
 */
export function convertedObjects(
  review: JsonObject,
  uid: string,
  version: string,
  objects: readonly JsonObject[],
  apiVersion: string,
): readonly JsonObject[] | string {
  const struct = must(schemas.struct('apiextensions.v1.ConversionReview'), 'the schema of ConversionReview');
  const { object, problem } = decodePart(review, struct, '', schemas);
  if (problem !== undefined) return `failed: ${problem}`;
  const response = object['response'] as ConversionResponse | undefined;
  const refusal = refusalOf(object, response, uid, version);
  if (response === undefined || refusal !== null) return `failed: ${refusal}`;
  const { convertedObjects: converted = [] } = response;
  if (converted.length !== objects.length) return `returned ${converted.length} objects, expected ${objects.length}`;
  const results: JsonObject[] = [];
  for (const [index, original] of objects.entries()) {
    const result = checked(original, converted[index] as Json, apiVersion);
    if (typeof result === 'string') {
      return objects.length === 1
        ? `returned invalid object: ${result}`
        : `returned invalid converted object at index ${index}: ${result}`;
    }
    results.push(result);
  }
  return results;
}

function refusalOf(
  review: JsonObject,
  response: ConversionResponse | undefined,
  uid: string,
  version: string,
): string | null {
  const expected = `${group}/v1, Kind=ConversionReview`;
  const type = typeOf(review);
  if (version === 'v1' && type !== expected) return `expected webhook response of ${expected}, got ${type}`;
  if (response === undefined) return 'no response provided';
  const { status = '', message = '' } = response.result;
  if (version === 'v1' && response.uid !== uid)
    return `expected response.uid=${quoted(uid)}, got ${quoted(response.uid)}`;
  if (status === 'Success') return null;
  return message === '' ? `response.result.status was '${status}', not 'Success'` : message;
}

/** Returns the checked object, or an error message. */
function checked(original: JsonObject, converted: Json, apiVersion: string): JsonObject | string {
  if (!isJsonObject(converted)) return `invalid type ${goType(converted)}`;
  const { apiVersion: actual = '', kind = '' } = converted;
  if (actual !== apiVersion) return `invalid groupVersion (expected ${apiVersion}, received ${actual})`;
  if (kind !== original['kind']) return `invalid kind (expected ${original['kind']}, received ${kind})`;
  const metadata = fieldOf(converted, 'metadata');
  if (metadata === undefined) return 'missing metadata in converted object';
  if (!isJsonObject(metadata)) return `invalid metadata of type ${goType(metadata)} in converted object`;
  // Server-side apply also converts parts of objects, which may have no metadata.
  const own = cloneJson((original['metadata'] ?? {}) as JsonObject);
  for (const [name, title] of identity) {
    const { [name]: before = '' } = own;
    const { [name]: after = '' } = metadata;
    if (before !== after) return `must have the same ${title}: ${before} != ${after}`;
  }
  for (const name of ['labels', 'annotations']) {
    const texts = metadata[name] ?? null;
    const problem = texts === null ? null : stringMapProblem(texts, own[name], name);
    if (problem !== null) return problem;
    if (texts === null) delete own[name];
    else own[name] = texts;
  }
  return { ...converted, metadata: own };
}

const identity = [
  ['name', 'name'],
  ['namespace', 'namespace'],
  ['uid', 'UID'],
] as const;

function stringMapProblem(texts: Json, before: Json | undefined, name: string): string | null {
  if (!isJsonObject(texts)) return `invalid metadata.${name} of type ${goType(texts)} in converted object`;
  const odd = Object.entries(texts).find(([, value]) => typeof value !== 'string');
  if (odd !== undefined) {
    return `metadata.${name}[${odd[0]}] must be a string, but is ${goType(odd[1])} in converted object`;
  }
  if (equalJson(texts, before)) return null;
  const errors =
    name === 'labels'
      ? validateLabels(texts as StringMap, 'metadata.labels')
      : validateAnnotations(texts as StringMap, 'metadata.annotation');
  return errors.length === 0 ? null : formatFieldErrors(errors);
}
