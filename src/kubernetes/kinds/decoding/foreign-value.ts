/**
 * Reads objects that a real kube-apiserver has stored in etcd: protobuf for built-in kinds, and JSON for others. The
 * result is JSON as Threemaster stores it, in which only kind and apiVersion stand before metadata.
 */
import { utf8, utf8Text } from '../../../base/bytes.ts';
import { parseApiVersion } from '../../api/group-version.ts';
import { isJsonObject, type JsonObject } from '../../api/json/json.ts';
import { jsonText, readJson } from '../../api/json/json-text.ts';
import { decodeObject } from './decode.ts';
import { decodeProtobuf } from './decode-protobuf.ts';
import type { Schemas } from './schema.ts';

const ownOpening = /^\{"(?:kind|apiVersion)":"[^"]*","(?:kind|apiVersion)":"[^"]*","metadata":\{"/;
const openingBytes = 512;
const openBrace = 0x7b;
const lineEnd = 0x0a;
const unknownKind = { group: '', version: '', kind: '' };

/** Returns the object, or null if it cannot be read: it is encrypted, or its kind is not known in this version. */
export function readStoredValue(value: Uint8Array, schemas: Schemas): Uint8Array | null {
  const json = value.at(-1) === lineEnd ? value.subarray(0, -1) : value;
  if (json[0] === openBrace && ownOpening.test(utf8Text(json.subarray(0, openingBytes)))) return json;
  try {
    return utf8(jsonText(json[0] === openBrace ? reordered(json) : decoded(value, schemas)));
  } catch {
    return null;
  }
}

function decoded(value: Uint8Array, schemas: Schemas): object {
  const tree = decodeProtobuf(value, unknownKind, schemas);
  const groupVersion = parseApiVersion(String(tree['apiVersion']));
  return decodeObject(tree, { ...unknownKind, ...groupVersion, kind: String(tree['kind']) }, schemas, 'Ignore').object;
}

/** Go sorts the fields of custom resources by name. */
function reordered(json: Uint8Array): JsonObject {
  const tree = readJson(utf8Text(json));
  if (!isJsonObject(tree) || !isJsonObject(tree['metadata'] ?? null))
    throw new TypeError('not an object of Kubernetes');
  const { kind = '', apiVersion = '', metadata = {}, ...rest } = tree;
  return { kind, apiVersion, metadata, ...rest };
}
