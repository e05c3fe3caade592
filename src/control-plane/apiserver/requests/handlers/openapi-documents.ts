/**
 * Builds the OpenAPI v2 and v3 documents of an API server, for built-in kinds, custom kinds and extension API servers.
 * The documents are large, so the methods are generators (`Sliced`) that pause now and then to let other requests run.
 * Only the hashes of the built-in groups are cached here.
 */

import { RunningHash } from '../../../../base/hash.ts';
import type { Sliced } from '../../../../base/slices.ts';
import { sliceBytes } from '../../../../base/slices.ts';
import type { GroupVersion } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { customDocument, customHash } from '../../../../kubernetes/kinds/customresource/openapi.ts';
import { CustomVersion } from '../../../../kubernetes/kinds/customresource/version.ts';
import {
  openapiDocument,
  openapiHashes,
  openapiIndex,
  openapiOf,
} from '../../../../kubernetes/kinds/openapi/openapi.ts';
import { rootOf } from '../../../../kubernetes/kinds/openapi/openapi-operations.ts';
import { openapiV2 } from '../../../../kubernetes/kinds/openapi/openapi-v2.ts';
import type { RequestEnvironment } from '../environment.ts';
import { withDocuments } from '../extensions/merged-discovery.ts';

export class OpenapiDocuments {
  readonly #environment: RequestEnvironment;
  #builtInHashes: ReadonlyMap<string, string> | undefined;

  constructor(environment: RequestEnvironment) {
    this.#environment = environment;
  }

  /** Returns the document at a path that begins with `/openapi/`; undefined if there is none. */
  *tree(path: string): Sliced<JsonObject | undefined> {
    if (path === '/openapi/v2') return yield* this.#v2();
    if (path === '/openapi/v3') return yield* this.#index();
    const groupVersion = groupVersionAt(path);
    if (groupVersion === undefined) return undefined;
    const parts: JsonObject[] = [];
    for (const part of this.#parts(groupVersion)) {
      if (parts.push(part) > 1) yield sliceBytes;
    }
    if (parts.length <= 1) return parts[0];
    const schemas = parts.map(({ components }) => (components as JsonObject)['schemas']);
    return openapiOf(Object.assign({}, ...parts.map(({ paths }) => paths)), Object.assign({}, ...schemas));
  }

  /** Returns the hash that the index has for the document at a path. */
  *hashAt(path: string): Sliced<string | undefined> {
    const groupVersion = groupVersionAt(path);
    if (groupVersion === undefined) return undefined;
    const custom = this.#customVersions(groupVersion);
    return custom.length > 0 ? customHash(custom) : (yield* this.#hashes()).get(rootOf(groupVersion).slice(1));
  }

  *#hashes(): Sliced<ReadonlyMap<string, string>> {
    const { catalog, schemas, openapiDescriptions } = this.#environment;
    this.#builtInHashes ??= yield* openapiHashes(catalog.builtInRegistry, schemas, openapiDescriptions.texts);
    return this.#builtInHashes;
  }

  *#index(): Sliced<JsonObject> {
    const { catalog, extensions } = this.#environment;
    const hashes = new Map(yield* this.#hashes());
    for (const groupVersion of catalog.customGroupVersions()) {
      hashes.set(rootOf(groupVersion).slice(1), customHash(this.#customVersions(groupVersion)));
    }
    return withDocuments(openapiIndex(hashes), extensions.known(), (extension) => {
      const document = extensions.schemas.documentOf(extension);
      if (document === undefined) return '';
      const hash = new RunningHash();
      hash.addText(JSON.stringify(document));
      return hash.digest().toUpperCase();
    });
  }

  *#v2(): Sliced<JsonObject> {
    const { registered, schemas } = this.#environment.extensions;
    return schemas.mergedInto(yield* openapiV2(this.#allParts()), registered.all());
  }

  *#allParts(): Iterable<JsonObject> {
    const { catalog } = this.#environment;
    const { builtInRegistry: registry } = catalog;
    const builtIn = registry
      .groups()
      .flatMap((group) => registry.versions(group).map((version) => ({ group, version })));
    for (const groupVersion of [...builtIn, ...catalog.customGroupVersions()]) yield* this.#parts(groupVersion);
  }

  /** Makes the v3 document of a group version. That of custom kinds comes as one document for each kind. */
  *#parts(groupVersion: GroupVersion): Iterable<JsonObject> {
    const { catalog, schemas, openapiDescriptions, extensions } = this.#environment;
    const extension = extensions.registered.find(groupVersion);
    const custom = extension === undefined ? this.#customVersions(groupVersion) : [];
    for (const version of custom) yield customDocument(groupVersion, [version], schemas, openapiDescriptions.texts);
    if (custom.length > 0) return;
    const document =
      extension === undefined
        ? openapiDocument(catalog.builtInRegistry, schemas, groupVersion, openapiDescriptions.texts)
        : extensions.schemas.documentOf(extension);
    if (document !== undefined) yield document;
  }

  /** The versions are sorted, because all API servers must compute the same hash. */
  #customVersions({ group, version }: GroupVersion): readonly CustomVersion[] {
    return [...this.#environment.catalog.customsOf(group)]
      .flatMap(({ served }) =>
        served.flatMap(({ info, custom }) => (info.version === version ? (custom?.version ?? []) : [])),
      )
      .sort((left, right) => (left.info.resource < right.info.resource ? -1 : 1));
  }
}

function groupVersionAt(path: string): GroupVersion | undefined {
  const [, core, group, version] = /^\/openapi\/v3\/(?:api\/([^/]+)|apis\/([^/]+)\/([^/]+))$/.exec(path) ?? [];
  if (core !== undefined) return { group: '', version: core };
  return group === undefined || version === undefined ? undefined : { group, version };
}
