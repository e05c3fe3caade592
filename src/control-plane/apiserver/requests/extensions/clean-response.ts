/**
 * Checks the responses of extension API servers to the cluster's own actors. Controllers rely on the types of fields,
 * but a server may send anything. So controllers receive only the metadata that they need, with each field of its
 * correct type. If a response is not an object, they receive an error. External clients receive every response
 * unchanged.
 */

import { utf8, utf8Text } from '../../../../base/bytes.ts';
import {
  entriesOf,
  fieldOf,
  isJsonObject,
  itemsOf,
  type Json,
  type JsonObject,
  quoted,
} from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import type { Verb } from '../../../../kubernetes/api/request.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';
import { jsonIn } from './discovered-resources.ts';
import { unreachable } from './refused-response.ts';

const texts: ReadonlySet<string> = new Set(['name', 'namespace', 'uid', 'resourceVersion', 'deletionTimestamp']);
const referenceTexts = ['apiVersion', 'kind', 'name', 'uid'];
const shownTextMax = 2_048;

/** Returns the object with the checked metadata only; null if it has no name. */
export function cleanObject(object: Json | undefined): JsonObject | null {
  const metadata = isJsonObject(object) ? fieldOf(object, 'metadata') : undefined;
  if (!isJsonObject(object) || !isJsonObject(metadata) || typeof fieldOf(metadata, 'name') !== 'string') return null;
  const { apiVersion, kind } = object;
  return { apiVersion: textOr(apiVersion), kind: textOr(kind), metadata: cleanMetadata(metadata) };
}

/** Returns the checked reply. Throws StatusError if it is not an object, or not a list of objects. */
export function cleanResponse(verb: Verb, response: ApiResponse): ApiResponse {
  const tree = jsonIn(response.bytes);
  const none = unreachable('the response is not an object');
  if (verb === 'list') {
    // A server in Go sends null for an empty list.
    const items = tree === undefined ? undefined : (fieldOf(tree, 'items') ?? []);
    if (!Array.isArray(items)) throw none;
    return withTree(response, { metadata: {}, items: items.flatMap((item) => cleanObject(item) ?? []) });
  }
  const object = cleanObject(tree);
  // The garbage collector compares the uid. Without a uid, it would conclude that the owner is gone.
  if (verb === 'get') {
    if (object === null || fieldOf(object['metadata'] as JsonObject, 'uid') === undefined) throw none;
    return withTree(response, object);
  }
  const deleted = itemsOf(tree?.['items']).flatMap((item) => cleanObject(item) ?? []);
  return withTree(response, { ...(object ?? { metadata: {} }), items: deleted });
}

/**
 * Returns the error for a response that refuses a request but contains no valid Status; null if it contains one. Models
 * client-go rest/request.go newUnstructuredResponseError.
 */
export function cleanRefusal({ status, bytes }: ApiResponse): StatusError | null {
  const tree = jsonIn(bytes);
  if (tree !== undefined && fieldOf(tree, 'kind') === 'Status' && fieldOf(tree, 'code') === status) return null;
  const said = quoted(utf8Text(bytes.subarray(0, shownTextMax)).trim());
  const message = `an error on the server (${said}) has prevented the request from succeeding`;
  return new StatusError(status, '', message);
}

function cleanMetadata(metadata: JsonObject): JsonObject {
  const finalizers = itemsOf(metadata['finalizers']).filter((each) => typeof each === 'string');
  const ownerReferences = itemsOf(metadata['ownerReferences']).filter(
    (each) => isJsonObject(each) && referenceTexts.every((name) => typeof fieldOf(each, name) === 'string'),
  );
  return {
    ...Object.fromEntries(entriesOf(metadata).filter(([name, value]) => texts.has(name) && typeof value === 'string')),
    ...(finalizers.length === 0 ? {} : { finalizers }),
    ...(ownerReferences.length === 0 ? {} : { ownerReferences }),
  };
}

function textOr(value: Json | undefined): string {
  return typeof value === 'string' ? value : '';
}

function withTree(response: ApiResponse, tree: JsonObject): ApiResponse {
  return { ...response, contentType: 'application/json', bytes: utf8(jsonText(tree)) };
}
