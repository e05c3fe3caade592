/**
 * Decodes a custom resource from a client or from the store. Unknown fields are removed, and defaults are set. Fields
 * are in alphabetical order, as in Kubernetes, so that equal objects have equal bytes.
 * Models apiextensions-apiserver pkg/apiserver/customresource_handler.go schemaCoercingDecoder and
 * unstructuredDefaulter.
 */

import { must } from '../../../base/assert.ts';
import { formatFieldError, invalid } from '../../api/field-error.ts';
import { apiVersionOf } from '../../api/group-version.ts';
import {
  cloneJson,
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  jsonTypeOf,
  quoted,
  setField,
} from '../../api/json/json.ts';
import { jsonText } from '../../api/json/json-text.ts';
import type { AnyObject } from '../../api/object-meta.ts';
import { objectOf } from '../../api/object-tree.ts';
import type { FieldValidationMode } from '../../api/request.ts';
import { badRequest, invalidObject, unusable } from '../../api/status-errors.ts';
import { checkType, type Decoded, decodePart } from '../decoding/decode.ts';
import { builtInSchemas, type Schemas } from '../decoding/schema.ts';
import { applyDefaults } from '../structural/default.ts';
import { coerceEmbedded } from '../structural/embedded.ts';
import { pruneObject } from '../structural/prune.ts';
import type { CustomVersion } from './version.ts';

/**
 * Does the same as decodeObject for built-in kinds. Throws StatusError BadRequest. The result of a server-side
 * apply (`Applied`) is validated first, and pruned when it is stored.
 */
export function decodeCustom(
  tree: Json,
  version: CustomVersion,
  schemas: Schemas,
  validation: FieldValidationMode | 'Applied',
): Decoded<AnyObject> {
  const { info, schema } = version;
  if (!isJsonObject(tree)) {
    throw unusable(info, `json: cannot unmarshal ${jsonTypeOf(tree)} into Go value of type map[string]interface {}`);
  }
  checkPresent(tree, 'kind', 'Kind');
  checkPresent(tree, 'apiVersion', 'apiVersion');
  checkVersionAndKind(tree, version);
  const metadata = decodeMetadata(tree, version, schemas);
  const object: JsonObject = { kind: info.kind, apiVersion: apiVersionOf(info), metadata: metadata.object };
  for (const name of Object.keys(tree).sort()) {
    if (!Object.hasOwn(object, name)) setField(object, name, sorted(fieldOf(tree, name) as Json));
  }
  const pruned = (validation === 'Applied' ? [] : pruneObject(object, schema).unknown).map(
    (path) => `unknown field ${quoted(path)}`,
  );
  const coerced = validation === 'Applied' && schema.hasEmbedded ? cloneJson(object) : object;
  const embedded = coerceEmbedded(coerced, schema, '', { schemas, dropsMalformed: false });
  const isForValidation = validation === 'Applied' && embedded.problem?.field.endsWith('.metadata') === false;
  if (embedded.problem !== undefined && !isForValidation) throw unusable(info, formatFieldError(embedded.problem));
  const unknown = [...metadata.unknown, ...pruned, ...embedded.unknown];
  if (validation === 'Strict' && unknown.length > 0) {
    throw unusable(info, `strict decoding error: ${unknown.join(', ')}`);
  }
  return {
    object: objectOf(withDefaults(object, version, embedded.isChanged)),
    warnings: validation === 'Warn' ? unknown : [],
  };
}

/**
 * Updates a stored object to the current schema, because the CustomResourceDefinition may have changed since. The
 * caller must own the tree. Returns whether anything except the apiVersion has changed.
 */
export function coerceStored(object: JsonObject, { schema }: CustomVersion): boolean {
  const pruned = pruneObject(object, schema, true);
  const embedded = coerceEmbedded(object, schema, '', { schemas: builtInSchemas, dropsMalformed: true });
  return applyDefaults(object, schema) || pruned.isChanged || embedded.isChanged;
}

/** Throws StatusError BadRequest for another version, and Invalid for another kind. */
function checkVersionAndKind(tree: JsonObject, { info }: CustomVersion): void {
  const { kind = '', metadata } = tree;
  checkType({ ...tree, kind: info.kind }, info);
  if (kind === info.kind) return;
  const name = isJsonObject(metadata) ? String(metadata['name'] ?? '') : '';
  throw invalidObject({ group: info.group, kind: String(kind) }, name, [invalid('kind', kind, `must be ${info.kind}`)]);
}

function checkPresent(tree: JsonObject, name: string, title: string): void {
  const value = fieldOf(tree, name);
  if (typeof value === 'string' && value !== '') return;
  throw badRequest(`Object '${title}' is missing in '${jsonText(tree)}'`);
}

function decodeMetadata(tree: JsonObject, { info }: CustomVersion, schemas: Schemas): ReturnType<typeof decodePart> {
  const raw = fieldOf(tree, 'metadata') ?? {};
  if (!isJsonObject(raw)) {
    throw unusable(
      info,
      `json: cannot unmarshal ${jsonTypeOf(raw)} into Go struct field ObjectMeta.metadata of type v1.ObjectMeta`,
    );
  }
  const struct = must(schemas.struct('meta.v1.ObjectMeta'), 'the struct of metadata');
  const decoded = decodePart(raw, struct, 'metadata', schemas);
  if (decoded.problem !== undefined) throw unusable(info, decoded.problem);
  return decoded;
}

/**
 * Sets the defaults. New fields are added at the end, so the order is restored after that. It is also restored if
 * `isUnordered` is set.
 */
function withDefaults(object: JsonObject, { schema }: CustomVersion, isUnordered: boolean): JsonObject {
  if (!applyDefaults(object, schema) && !isUnordered) return object;
  const { kind, apiVersion, metadata, ...rest } = object;
  return { kind, apiVersion, metadata, ...(sorted(rest) as JsonObject) } as JsonObject;
}

/**
 * Returns a copy with fields in alphabetical order. Throws StatusError BadRequest for a number that exceeds the range
 * of a double, because JSON has no infinity.
 */
function sorted(value: Json): Json {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value === 'number' && !Number.isFinite(value)) {
    throw badRequest('json: cannot unmarshal number into Go value of type float64');
  }
  if (!isJsonObject(value)) return value;
  const copy: JsonObject = {};
  for (const name of Object.keys(value).sort()) setField(copy, name, sorted(value[name] as Json));
  return copy;
}
