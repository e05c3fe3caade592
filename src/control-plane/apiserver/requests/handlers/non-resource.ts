/**
 * Answers requests for discovery, OpenAPI, version and health. Documents are created on first use, and kept with their
 * ETag until the served resources change. The hashes of built-in groups are computed once.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { RunningHash } from '../../../../base/hash.ts';
import { httpDate } from '../../../../base/time.ts';
import { apiVersionOf, type GroupVersion, parseApiVersion } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { methodNotServed, notServed } from '../../../../kubernetes/api/status-errors.ts';
import { type DiscoveryForm, negotiateDiscovery } from '../../../../kubernetes/http/negotiation.ts';
import { customDocument, customHash } from '../../../../kubernetes/kinds/customresource/openapi.ts';
import type { CustomVersion } from '../../../../kubernetes/kinds/customresource/version.ts';
import {
  type AggregatedVersion,
  aggregatedContentType,
  aggregatedDocument,
  coreVersionsDocument,
  groupDocument,
  groupListDocument,
  resourceListDocument,
} from '../../../../kubernetes/kinds/discovery.ts';
import { openapiDocument, openapiHashes, openapiIndex } from '../../../../kubernetes/kinds/openapi/openapi.ts';
import { rootOf } from '../../../../kubernetes/kinds/openapi/openapi-operations.ts';
import { openapiV2 } from '../../../../kubernetes/kinds/openapi/openapi-v2.ts';
import { openapiV2Bytes } from '../../../../kubernetes/kinds/openapi/openapi-v2-protobuf.ts';
import { openapiV3Bytes } from '../../../../kubernetes/kinds/openapi/openapi-v3-protobuf.ts';
import type { KindRegistry } from '../../../../kubernetes/kinds/registry.ts';
import type { ApiResponse, NonResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import {
  configurationPath,
  issuerConfiguration,
  keySet,
  keySetContentType,
  keysPath,
} from '../../access/tokens/issuer.ts';
import { jsonContentType } from '../../objects/calls/answer.ts';
import type { RequestEnvironment } from '../environment.ts';
import { withAggregatedGroups, withDocuments, withGroups, withVersions } from '../extensions/merged-discovery.ts';
import { metricsPage } from '../metrics/metrics-page.ts';
import { healthMetrics, healthOf, isHealthPath, plainText } from './health.ts';
import { versionDocument } from './version.ts';

const healthMetricsPath = '/metrics/slis';

/**
 * The media types of OpenAPI in protobuf: first the name in requests, then the name in answers. They differ because
 * Go's parser of media types rejects the `@` in answers.
 */
const protobufTypes = {
  v2: [
    'application/com.github.proto-openapi.spec.v2@v1.0+protobuf',
    'application/com.github.proto-openapi.spec.v2.v1.0+protobuf',
  ],
  v3: [
    'application/com.github.proto-openapi.spec.v3@v1.0+protobuf',
    'application/com.github.proto-openapi.spec.v3.v1.0+protobuf',
  ],
} as const;

/** The formats of documents: JSON, two versions of aggregated discovery, and protobuf. */
type DocumentForm = DiscoveryForm | 'protobuf';

const yearMs = 365 * 24 * 3_600_000;

interface Document {
  readonly bytes: Uint8Array;
  readonly contentType: string;
  readonly etag: string;
}

export class NonResourcePaths {
  readonly #environment: RequestEnvironment;
  readonly #documents = new Map<string, Document>();
  #builtInHashes: ReadonlyMap<string, string> | undefined;
  #openapiHashes: ReadonlyMap<string, string> | undefined;
  /** The epochs of the catalog and the extensions for which the documents were created. */
  #epoch = '';

  constructor(environment: RequestEnvironment) {
    this.#environment = environment;
  }

  /** Answers a request. Throws StatusError NotFound for an unknown path, and NotAcceptable for an unknown format. */
  answer(request: NonResourceRequest): ApiResponse {
    const path = request.path === '/' ? '/' : request.path.replace(/\/+$/, '');
    const { verb = 'get' } = request;
    if (verb !== 'get' && verb !== 'head') this.#refuseVerb(path);
    if (isHealthPath(path)) return healthOf(this.#environment, path, request);
    if (path === '/metrics') return plainText(200, metricsPage(this.#environment));
    if (path === healthMetricsPath) return healthMetrics(this.#environment);
    this.#forgetOld();
    const form = formOf(path, request.accept);
    const key = `${path} ${form}`;
    const document = this.#documents.get(key) ?? this.#make(path, form);
    this.#documents.set(key, document);
    const headers = { ETag: document.etag, Vary: 'Accept', ...this.#cacheHeaders(path, request.parameters['hash']) };
    const isKnown = request.ifNoneMatch === document.etag;
    return {
      status: isKnown ? 304 : 200,
      contentType: document.contentType,
      bytes: isKnown ? new Uint8Array(0) : document.bytes,
      warnings: [],
      headers,
    };
  }

  /** Lets clients cache a document permanently if they request it with its current hash. */
  #cacheHeaders(path: string, hash: string | undefined): Readonly<Record<string, string>> {
    if (hash === undefined || this.#hashes().get(path.replace(/^\/openapi\/v3\//, '')) !== hash) return {};
    const expires = httpDate((this.#environment.stamp.wallMs + yearMs) as WallMs);
    return { 'Cache-Control': 'public, immutable', Expires: expires };
  }

  #forgetOld(): void {
    const { catalog, extensions } = this.#environment;
    const epoch = `${catalog.epoch}/${extensions.epoch}`;
    if (epoch === this.#epoch) return;
    this.#epoch = epoch;
    this.#documents.clear();
    this.#openapiHashes = undefined;
  }

  #hashes(): ReadonlyMap<string, string> {
    const { catalog, schemas, openapiDescriptions } = this.#environment;
    this.#builtInHashes ??= openapiHashes(catalog.builtInRegistry, schemas, openapiDescriptions.texts);
    this.#openapiHashes ??= new Map([...this.#builtInHashes, ...this.#customHashes()]);
    return this.#openapiHashes;
  }

  #customHashes(): readonly (readonly [string, string])[] {
    const groupVersions = new Map(this.#customVersions().map(({ info }) => [apiVersionOf(info), info]));
    return [...groupVersions.values()].map((groupVersion) => [
      rootOf(groupVersion).slice(1),
      customHash(this.#customVersions(groupVersion)),
    ]);
  }

  /** Returns the served versions of custom kinds: all of them, or those of one group and version. */
  #customVersions(of?: GroupVersion): readonly CustomVersion[] {
    const { catalog } = this.#environment;
    const versions = [...catalog.customs()].flatMap(({ served }) =>
      served.flatMap(({ custom }) => (custom === null ? [] : [custom.version])),
    );
    // Sort the versions, because all API servers must compute the same hash.
    versions.sort((left, right) => (left.info.resource < right.info.resource ? -1 : 1));
    return of === undefined ? versions : versions.filter(({ info }) => apiVersionOf(info) === apiVersionOf(of));
  }

  #make(path: string, form: DocumentForm): Document {
    const isAggregated = form === 'v2' || form === 'v2beta1';
    const tree = isAggregated ? this.#aggregated(path as '/api', form) : this.#tree(path);
    if (tree === undefined) throw notServed();
    const write = path === '/openapi/v2' ? openapiV2Bytes : openapiV3Bytes;
    const bytes = form === 'protobuf' ? write(tree as JsonObject) : utf8(textOf(path, tree));
    const hash = new RunningHash();
    hash.addBytes(bytes);
    return { bytes, contentType: contentTypeOf(path, form), etag: `"${hash.digest()}"` };
  }

  #aggregated(path: '/api' | '/apis', form: AggregatedVersion): JsonObject {
    const document = aggregatedDocument(this.#registry, path, form);
    if (path === '/api') return document;
    const items = withAggregatedGroups(document['items'] as JsonObject[], this.#environment.extensions.known());
    return { ...document, items };
  }

  get #registry(): RequestEnvironment['catalog']['registry'] {
    return this.#environment.catalog.registry;
  }

  #tree(path: string): object | undefined {
    const registry = this.#registry;
    const { extensions } = this.#environment;
    if (path === '/version') return versionDocument(this.#environment.features);
    if (path === configurationPath) return issuerConfiguration(this.#environment.settings);
    if (path === keysPath) return keySet(this.#environment.settings.tokenKey);
    if (path === '/')
      return {
        paths: [
          configurationPath,
          '/api',
          '/api/v1',
          '/apis',
          ...groupPaths(registry),
          '/healthz',
          '/livez',
          '/metrics',
          healthMetricsPath,
          keysPath,
          '/openapi/v2',
          '/openapi/v3',
          '/readyz',
          '/version',
        ],
      };
    if (path === '/openapi/v2') return this.#openapiV2();
    if (path === '/openapi/v3') return this.#openapiIndex();
    if (path.startsWith('/openapi/v3/')) return this.#openapi(path.split('/').slice(3));
    if (path === '/api') return coreVersionsDocument(registry, this.#environment.settings.address);
    if (path === '/apis') {
      const list = groupListDocument(registry);
      return { ...list, groups: withGroups(list['groups'] as JsonObject[], extensions.known()) };
    }
    const [, root, first = '', second = '', ...rest] = path.split('/');
    if (rest.length > 0) return undefined;
    if (root === 'api' && second === '') return resourceListDocument(registry, { group: '', version: first });
    if (root !== 'apis') return undefined;
    if (second === '') return withVersions(groupDocument(registry, first), extensions.known(first));
    const groupVersion = parseApiVersion(`${first}/${second}`);
    return groupVersion === undefined ? undefined : resourceListDocument(registry, groupVersion);
  }

  #openapiIndex(): object {
    const { extensions } = this.#environment;
    return withDocuments(openapiIndex(this.#hashes()), extensions.known(), (extension) => {
      const document = extensions.schemas.documentOf(extension);
      if (document === undefined) return '';
      const hash = new RunningHash();
      hash.addText(JSON.stringify(document));
      return hash.digest().toUpperCase();
    });
  }

  #openapiV2(): object {
    const documents = [...this.#hashes().keys()].map((path) => this.#openapi(path.split('/')));
    const { registered, schemas } = this.#environment.extensions;
    return schemas.mergedInto(openapiV2(documents as JsonObject[]), registered.all());
  }

  #openapi([root, first = '', second = '', ...rest]: readonly string[]): object | undefined {
    if (rest.length > 0) return undefined;
    const { schemas, openapiDescriptions, extensions } = this.#environment;
    const builtIn = (groupVersion: GroupVersion): object | undefined =>
      openapiDocument(this.#registry, schemas, groupVersion, openapiDescriptions.texts);
    if (root === 'api' && second === '') return builtIn({ group: '', version: first });
    if (root !== 'apis' || second === '') return undefined;
    const groupVersion = { group: first, version: second };
    const extension = extensions.registered.find(groupVersion);
    if (extension !== undefined) return extensions.schemas.documentOf(extension);
    const custom = this.#customVersions(groupVersion);
    if (custom.length > 0) return customDocument(groupVersion, custom, schemas, openapiDescriptions.texts);
    return builtIn(groupVersion);
  }

  /** Refuses verbs other than get and head. Throws StatusError MethodNotAllowed, or NotFound for an unknown path. */
  #refuseVerb(path: string): never {
    const isPage = isHealthPath(path) || path === '/metrics' || path === healthMetricsPath;
    if (isPage || this.#tree(path) !== undefined) throw methodNotServed();
    throw notServed();
  }
}

/** Returns the text of a document. Discovery documents end with a line break, as objects do. Other documents do not. */
function textOf(path: string, tree: object): string {
  return path.startsWith('/api') ? `${jsonText(tree)}\n` : jsonText(tree);
}

/** Returns the format of the answer. Throws StatusError NotAcceptable for an unknown format. */
function formOf(path: string, accept: string): DocumentForm {
  if (protobufTypesOf(path).some((name) => accept.includes(name))) return 'protobuf';
  const form = negotiateDiscovery(accept);
  return path === '/api' || path === '/apis' ? form : 'json';
}

/** Returns the protobuf media types of a path. Empty if the path has only JSON, such as the index of OpenAPI v3. */
function protobufTypesOf(path: string): readonly string[] {
  if (path === '/openapi/v2') return protobufTypes.v2;
  return path.startsWith('/openapi/v3/') ? protobufTypes.v3 : [];
}

function contentTypeOf(path: string, form: DocumentForm): string {
  if (form === 'protobuf') return protobufTypesOf(path)[1] ?? '';
  if (form !== 'json') return aggregatedContentType(form);
  return path === keysPath ? keySetContentType : jsonContentType;
}

function groupPaths(registry: KindRegistry): readonly string[] {
  const groups = registry.groups().filter((group) => group !== '');
  return groups
    .flatMap((group) => [`/apis/${group}`, ...registry.versions(group).map((version) => `/apis/${group}/${version}`)])
    .toSorted();
}
