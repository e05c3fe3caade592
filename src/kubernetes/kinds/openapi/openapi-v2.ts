/**
 * OpenAPI v2 for kubectl before 1.29: one document for all kinds, made from the v3 documents.
 *
 * Version 2 has fewer features. References cannot have other fields next to them. A value that can have one of several
 * types is declared as a string, as in Kubernetes.
 * Models k8s.io/kube-openapi pkg/openapiconv and apiextensions-apiserver pkg/controller/openapi/{builder,v2}.
 */

import type { Sliced } from '../../../base/slices.ts';
import { sliceBytes } from '../../../base/slices.ts';
import { entriesOf, fieldOf, isJsonObject, itemsOf, type Json, type JsonObject } from '../../api/json/json.ts';

const referenceStart = '#/components/schemas/';
const embedded = 'x-kubernetes-embedded-resource';
const typeNames: ReadonlySet<Json> = new Set(['apiVersion', 'kind']);
/** The schema keywords that version 2 and its readers support, in addition to all `x-` extensions. */
const schemaKeys: ReadonlySet<string> = new Set([
  'type',
  'format',
  'title',
  'description',
  'required',
  'enum',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'uniqueItems',
  'pattern',
]);

/** Returns one document for all `documents` of version 3. If two schemas have the same name, the first is used. */
export function* openapiV2(documents: Iterable<JsonObject>): Sliced<JsonObject> {
  const paths: JsonObject = {};
  const definitions: JsonObject = {};
  for (const document of documents) {
    for (const [path, item] of entriesOf(document['paths'])) paths[path] = pathOf(item);
    const components = document['components'];
    for (const [name, schema] of entriesOf(isJsonObject(components) ? components['schemas'] : undefined)) {
      definitions[name] ??= schemaOf(schema);
    }
    yield sliceBytes;
  }
  return { swagger: '2.0', info: { title: 'Kubernetes', version: 'unversioned' }, paths, definitions };
}

function schemaOf(schema: Json): JsonObject {
  if (!isJsonObject(schema)) return {};
  const target = referenceOf(schema);
  if (target !== undefined) return { ...descriptionOf(schema), ...extensionsOf(schema), $ref: target };
  const result: JsonObject = {};
  for (const [key, value] of Object.entries(schema)) {
    if (schemaKeys.has(key) || key.startsWith('x-')) result[key] = value;
  }
  // Only schemas of built-in types consist of nothing but `oneOf`.
  if (schema['oneOf'] !== undefined && !Object.keys(schema).some((key) => key === 'type' || key.startsWith('x-'))) {
    result['type'] = 'string';
  }
  const { items, additionalProperties, properties } = schema;
  if (isJsonObject(additionalProperties)) result['additionalProperties'] = schemaOf(additionalProperties);
  if (isOpen(schema)) return untyped(result);
  if (items !== undefined) result['items'] = schemaOf(items);
  else if (schema['type'] === 'array') delete result['type'];
  if (isJsonObject(properties)) {
    result['properties'] = Object.fromEntries(entriesOf(properties).map(([name, each]) => [name, schemaOf(each)]));
    setRequired(
      result,
      itemsOf(schema['required']).filter((name) => !isNullable(properties[String(name)])),
    );
  }
  if (isNullable(additionalProperties)) delete result['required'];
  return result;
}

/**
 * Returns whether a value can be null or have unknown fields. The schema must then be omitted, because old readers
 * refuse null and unknown fields if there is a type.
 */
function isOpen(schema: JsonObject): boolean {
  return isNullable(schema) || schema['x-kubernetes-preserve-unknown-fields'] === true;
}

function isNullable(schema: Json | undefined): boolean {
  return isJsonObject(schema) && schema['nullable'] === true;
}

/**
 * Returns a schema without a type. The schema of a whole object keeps its type and kinds, by which clients find it, and
 * nothing else.
 */
function untyped(schema: JsonObject): JsonObject {
  const rest = { ...schema };
  delete rest['type'];
  const kinds = rest['x-kubernetes-group-version-kind'];
  if (kinds !== undefined) return { type: 'object', 'x-kubernetes-group-version-kind': kinds };
  setRequired(
    rest,
    itemsOf(rest['required']).filter((name) => rest[embedded] !== true || !typeNames.has(name)),
  );
  return rest;
}

function setRequired(schema: JsonObject, names: readonly Json[]): void {
  if (names.length > 0) schema['required'] = [...names];
  else delete schema['required'];
}

/** Returns the target of a reference. The reference is either in the schema itself or the only part of `allOf`. */
function referenceOf(schema: JsonObject): string | undefined {
  const { allOf, $ref } = schema;
  const [only] = Array.isArray(allOf) && allOf.length === 1 ? allOf : [];
  const target = $ref ?? (isJsonObject(only ?? null) ? fieldOf(only as JsonObject, '$ref') : undefined);
  return typeof target === 'string' ? target.replace(referenceStart, '#/definitions/') : undefined;
}

function descriptionOf({ description }: JsonObject): JsonObject {
  return description === undefined ? {} : { description };
}

function extensionsOf(object: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([key]) => key.startsWith('x-')));
}

function pathOf(item: Json): JsonObject {
  const result: JsonObject = {};
  for (const [key, value] of entriesOf(item)) {
    result[key] = key === 'parameters' ? itemsOf(value).map(parameterOf) : operationOf(value);
  }
  return result;
}

function operationOf(operation: Json): JsonObject {
  if (!isJsonObject(operation)) return {};
  const { tags = [], operationId = '', parameters, requestBody, responses } = operation;
  const [[type = '*/*', media] = []] = entriesOf(
    isJsonObject(requestBody ?? null) ? contentOf(requestBody) : undefined,
  );
  const body = media === undefined ? [] : [{ in: 'body', name: 'body', required: true, schema: mediaSchema(media) }];
  return {
    tags,
    operationId,
    ...(media === undefined ? {} : { consumes: [type] }),
    produces: ['application/json'],
    parameters: [...body, ...itemsOf(parameters).map(parameterOf)],
    responses: Object.fromEntries(entriesOf(responses).map(([code, reply]) => [code, responseOf(reply)])),
    ...extensionsOf(operation),
  };
}

function parameterOf(parameter: Json): JsonObject {
  if (!isJsonObject(parameter)) return {};
  const { schema, ...rest } = parameter;
  return { ...rest, ...(isJsonObject(schema ?? null) ? (schema as JsonObject) : {}) };
}

function responseOf(reply: Json): JsonObject {
  const description = isJsonObject(reply) ? (reply['description'] ?? '') : '';
  const [[, media] = []] = entriesOf(contentOf(reply));
  return media === undefined ? { description } : { description, schema: mediaSchema(media) };
}

function mediaSchema(media: Json): JsonObject {
  return schemaOf(isJsonObject(media) ? (media['schema'] ?? null) : null);
}

function contentOf(owner: Json | undefined): Json | undefined {
  return isJsonObject(owner) ? owner['content'] : undefined;
}
