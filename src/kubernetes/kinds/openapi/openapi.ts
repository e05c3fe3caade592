/**
 * OpenAPI v3: an index, and one document for each group version, made from the tables of kinds.
 *
 * The URL of a document contains a hash, so that clients can cache the document forever. The hash is computed from the
 * content, so kubectl notices every change of the tables and of the code. To compute all hashes takes about 100 ms,
 * once, for the first request of the index. The documents are not kept, because clients read only a few.
 */

import { RunningHash } from '../../../base/hash.ts';
import type { Sliced } from '../../../base/slices.ts';
import { sliceBytes } from '../../../base/slices.ts';
import { apiVersionOf, type GroupVersion } from '../../api/group-version.ts';
import type { JsonObject } from '../../api/json/json.ts';
import { packageOf, type Schemas } from '../decoding/schema.ts';
import type { KindRegistry, ResourceInfo } from '../registry.ts';
import { type Descriptions, noDescriptions } from './descriptions.ts';
import { builtInPatchTypes, pathsOf, rootOf } from './openapi-operations.ts';
import { ComponentSchemas } from './openapi-schema.ts';

/** Returns the document of a group version, or undefined if no resource of it is served. */
export function openapiDocument(
  registry: KindRegistry,
  schemas: Schemas,
  groupVersion: GroupVersion,
  descriptions: Descriptions = noDescriptions,
): JsonObject | undefined {
  const resources = registry.resourcesOf(groupVersion);
  if (resources.length === 0) return undefined;
  const paths = pathsOf(groupVersion, resources, {
    patchTypes: builtInPatchTypes,
    hasSchema: (kind) => schemas.kind(kind) !== undefined,
  });
  return openapiOf(paths, componentsOf(schemas, resources, descriptions));
}

/** Makes a document from its paths and schemas. */
export function openapiOf(paths: JsonObject, schemas: JsonObject): JsonObject {
  return {
    openapi: '3.0.0',
    info: { title: 'Kubernetes', version: 'unversioned' },
    paths,
    components: { schemas },
  };
}

/** Returns the hashes of all documents by their paths below `/openapi/v3/`, in the order of discovery. */
export function* openapiHashes(
  registry: KindRegistry,
  schemas: Schemas,
  descriptions: Descriptions = noDescriptions,
): Sliced<ReadonlyMap<string, string>> {
  const hashes = new Map<string, string>();
  for (const groupVersion of versionsOf(registry)) {
    const hash = new RunningHash();
    hash.addText(JSON.stringify(openapiDocument(registry, schemas, groupVersion, descriptions)));
    hashes.set(rootOf(groupVersion).slice(1), hash.digest().toUpperCase());
    yield sliceBytes;
  }
  return hashes;
}

/** Returns the index at `/openapi/v3`, with links to all documents. */
export function openapiIndex(hashes: ReadonlyMap<string, string>): JsonObject {
  const paths = [...hashes].map(([path, hash]) => [path, { serverRelativeURL: `/openapi/v3/${path}?hash=${hash}` }]);
  return { paths: Object.fromEntries(paths) };
}

function versionsOf(registry: KindRegistry): readonly GroupVersion[] {
  const distinct = new Map(registry.resources.map((info) => [apiVersionOf(info), info]));
  return [...distinct.values()];
}

function componentsOf(schemas: Schemas, resources: readonly ResourceInfo[], descriptions: Descriptions): JsonObject {
  const components = new ComponentSchemas(schemas, descriptions);
  for (const info of resources) {
    components.add(`${packageOf(info.group)}.${info.version}.${info.kind}`, [info]);
    if (info.verbs.includes('list')) components.addList(info);
    for (const { kind } of info.subresources) {
      const struct = `${packageOf(kind.group)}.${kind.version}.${kind.kind}`;
      if (schemas.struct(struct) !== undefined) components.add(struct, [kind]);
    }
  }
  return components.result();
}
