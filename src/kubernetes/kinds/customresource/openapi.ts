/**
 * OpenAPI documents of custom kinds. They contain the schemas from the CustomResourceDefinitions, including the
 * descriptions, so that `kubectl explain` can show them.
 * Models apiextensions-apiserver pkg/controller/openapi/builder.
 */

import { RunningHash } from '../../../base/hash.ts';
import type { GroupVersion } from '../../api/group-version.ts';
import { entriesOf, fieldOf, isJsonObject, itemsOf, type Json, type JsonObject } from '../../api/json/json.ts';
import type { Schemas } from '../decoding/schema.ts';
import { type Descriptions, noDescriptions } from '../openapi/descriptions.ts';
import { openapiOf } from '../openapi/openapi.ts';
import { customPatchTypes, pathsOf } from '../openapi/openapi-operations.ts';
import { ComponentSchemas, componentName, componentOfKind, kindEntry, reference } from '../openapi/openapi-schema.ts';
import type { CustomVersion } from './version.ts';

const metadata: JsonObject = {
  default: {},
  description: "Standard object's metadata.",
  allOf: [reference(componentName('meta.v1.ObjectMeta'))],
};

/** Returns the fields of all objects. They have the same descriptions as in built-in kinds. */
function commonFields(descriptions: Descriptions): JsonObject {
  const [, texts = {}] = descriptions['apiextensions.v1.CustomResourceDefinition'] ?? [];
  const field = (name: string): JsonObject => {
    const description = texts[name];
    return { ...(description === undefined ? {} : { description }), type: 'string' };
  };
  return { apiVersion: field('apiVersion'), kind: field('kind'), metadata };
}

/** Returns the document of a group version that has only custom kinds. */
export function customDocument(
  groupVersion: GroupVersion,
  versions: readonly CustomVersion[],
  schemas: Schemas,
  descriptions: Descriptions = noDescriptions,
): JsonObject {
  const components = new ComponentSchemas(schemas, descriptions);
  const common = commonFields(descriptions);
  components.add('meta.v1.ObjectMeta');
  for (const version of versions) {
    components.addTree(componentOfKind(version.info), schemaOf(version, common));
    components.addList(version.info);
    for (const { kind } of version.info.subresources) {
      if (kind.group === 'autoscaling') components.add('autoscaling.v1.Scale', [kind]);
    }
  }
  const infos = versions.map(({ info }) => info);
  const paths = pathsOf(groupVersion, infos, { patchTypes: customPatchTypes, hasSchema: () => true });
  return openapiOf(paths, components.result());
}

/**
 * Returns the hash of such a document. It is computed from the generations of the CustomResourceDefinitions, which is
 * faster than hashing their content.
 */
export function customHash(versions: readonly CustomVersion[]): string {
  const hash = new RunningHash();
  for (const { info, epoch, isTerminating } of versions) {
    hash.addText(`${info.resource} ${info.kind} ${epoch} ${isTerminating} 4;`);
  }
  return hash.digest().toUpperCase();
}

function schemaOf(version: CustomVersion, common: JsonObject): JsonObject {
  const tree = version.schemaTree();
  const properties = fieldOf(tree, 'properties');
  const own = isJsonObject(properties) ? properties : {};
  for (const inner of Object.values(own)) unfold(inner, common);
  const selectable = version.selectable.map(({ label }) => ({ fieldPath: label }));
  return {
    ...tree,
    properties: { ...own, ...common },
    'x-kubernetes-group-version-kind': [kindEntry(version.info)],
    ...(selectable.length === 0 ? {} : { 'x-kubernetes-selectable-fields': selectable }),
  };
}

/**
 * Spells out two extensions for readers that know only OpenAPI: an int-or-string gets its types, and an embedded object
 * the fields of all objects (apiVersion, kind, metadata). The caller must own the tree.
 */
function unfold(schema: Json | undefined, common: JsonObject): void {
  if (!isJsonObject(schema)) return;
  const { items, additionalProperties, properties } = schema;
  for (const [, inner] of entriesOf(properties)) unfold(inner, common);
  unfold(items, common);
  unfold(additionalProperties, common);
  if (schema['x-kubernetes-int-or-string'] === true && schema['allOf'] === undefined) {
    schema['anyOf'] ??= [{ type: 'integer' }, { type: 'string' }];
  }
  if (schema['x-kubernetes-embedded-resource'] !== true) return;
  schema['properties'] = { ...(isJsonObject(properties) ? properties : {}), ...common };
  schema['required'] = [...new Set([...itemsOf(schema['required']), 'kind', 'apiVersion'])];
}
