/**
 * Responds to requests for discovery, OpenAPI, version and health. Documents are created on first use, and kept with
 * their ETag until the served resources change.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { RunningHash } from '../../../../base/hash.ts';
import type { Sliced } from '../../../../base/slices.ts';
import { copied, sliceBytes } from '../../../../base/slices.ts';
import { httpDate } from '../../../../base/time.ts';
import { trimRight } from '../../../../base/trim-right.ts';
import { parseApiVersion } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { slicedJson } from '../../../../kubernetes/api/json/sliced-json.ts';
import { methodNotServed, notServed } from '../../../../kubernetes/api/status-errors.ts';
import { type DiscoveryForm, negotiateDiscovery } from '../../../../kubernetes/http/negotiation.ts';
import {
  type AggregatedVersion,
  aggregatedContentType,
  aggregatedDocument,
  coreVersionsDocument,
  groupDocument,
  groupListDocument,
  resourceListDocument,
} from '../../../../kubernetes/kinds/discovery.ts';
import { openapiV2Bytes } from '../../../../kubernetes/kinds/openapi/openapi-v2-protobuf.ts';
import { openapiV3Bytes } from '../../../../kubernetes/kinds/openapi/openapi-v3-protobuf.ts';
import type { KindRegistry } from '../../../../kubernetes/kinds/registry.ts';
import type { ApiResponse, NonResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices, SlicedWork } from '../../../../runtime/actor/sliced-work.ts';
import {
  configurationPath,
  issuerConfiguration,
  keySet,
  keySetContentType,
  keysPath,
} from '../../access/tokens/issuer.ts';
import { jsonContentType } from '../../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../environment.ts';
import { withAggregatedGroups, withGroups, withVersions } from '../extensions/merged-discovery.ts';
import { metricsPage } from '../metrics/metrics-page.ts';
import { healthMetrics, healthOf, isHealthPath, plainText } from './health.ts';
import { OpenapiDocuments } from './openapi-documents.ts';
import { versionDocument } from './version.ts';

const healthMetricsPath = '/metrics/slis';

/**
 * The media types of OpenAPI in protobuf: first the name in requests, then the name in replies. They differ because
 * Go's parser of media types rejects the `@` in replies.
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
  readonly #documents = new Map<string, SlicedWork<Document>>();
  readonly #openapi: OpenapiDocuments;
  /** The epochs of the catalog and the extensions for which the documents were created. */
  #epoch = '';

  constructor(environment: RequestEnvironment) {
    this.#environment = environment;
    this.#openapi = new OpenapiDocuments(environment);
  }

  /**
   * Responds to a request. Throws StatusError NotFound for an unknown path, and NotAcceptable for an unknown format.
   */
  *respond(request: NonResourceRequest): Flow<ApiResponse> {
    const path = request.path === '/' ? '/' : trimRight(request.path, '/');
    const { verb = 'get' } = request;
    if (verb !== 'get' && verb !== 'head') yield* this.#refuseVerb(path);
    if (isHealthPath(path)) return yield* healthOf(this.#environment, path, request);
    if (path === '/metrics') return plainText(200, metricsPage(this.#environment));
    if (path === healthMetricsPath) return yield* healthMetrics(this.#environment);
    const document = yield* this.#document(path, formOf(path, request.accept));
    const cacheHeaders = yield* this.#cacheHeaders(path, request.parameters['hash']);
    const headers = { ETag: document.etag, Vary: 'Accept', ...cacheHeaders };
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
  *#cacheHeaders(path: string, hash: string | undefined): Flow<Readonly<Record<string, string>>> {
    if (hash === undefined || (yield* inSlices(this.#openapi.hashAt(path))) !== hash) return {};
    const expires = httpDate((this.#environment.stamp.wallMs + yearMs) as WallMs);
    return { 'Cache-Control': 'public, immutable', Expires: expires };
  }

  *#document(path: string, form: DocumentForm): Flow<Document> {
    const { catalog, extensions } = this.#environment;
    const epoch = `${catalog.epoch}/${extensions.epoch}`;
    if (epoch !== this.#epoch) this.#documents.clear();
    this.#epoch = epoch;
    const key = `${path} ${form}`;
    const work = this.#documents.get(key) ?? new SlicedWork(this.#make(path, form));
    this.#documents.set(key, work);
    try {
      return yield* work.result();
    } catch (error: unknown) {
      // Clients can ask for any number of paths that do not exist.
      this.#documents.delete(key);
      throw error;
    }
  }

  *#make(path: string, form: DocumentForm): Sliced<Document> {
    const bytes = isOpenapi(path) ? yield* this.#openapiBytes(path, form) : this.#bytes(path, form);
    const hash = new RunningHash();
    for (let start = 0; start < bytes.length; start += sliceBytes) {
      const part = bytes.subarray(start, start + sliceBytes);
      hash.addBytes(part);
      yield copied(part.length);
    }
    return { bytes, contentType: contentTypeOf(path, form), etag: `"${hash.digest()}"` };
  }

  *#openapiBytes(path: string, form: DocumentForm): Sliced<Uint8Array> {
    const tree = yield* this.#openapi.tree(path);
    if (tree === undefined) throw notServed();
    if (form !== 'protobuf') return yield* slicedJson(tree, 3);
    return path === '/openapi/v2' ? yield* openapiV2Bytes(tree) : openapiV3Bytes(tree);
  }

  #bytes(path: string, form: DocumentForm): Uint8Array {
    const tree = form === 'v2' || form === 'v2beta1' ? this.#aggregated(path as '/api', form) : this.#tree(path);
    if (tree === undefined) throw notServed();
    return utf8(textOf(path, tree));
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

  /** Refuses verbs other than get and head. Throws StatusError MethodNotAllowed, or NotFound for an unknown path. */
  *#refuseVerb(path: string): Flow<never> {
    const isPage = isHealthPath(path) || path === '/metrics' || path === healthMetricsPath;
    if (!isPage) yield* this.#document(path, formOf(path, 'application/json'));
    throw methodNotServed();
  }
}

function isOpenapi(path: string): boolean {
  return path.startsWith('/openapi/');
}

/** Returns the text of a document. Discovery documents end with a line break, as objects do. Other documents do not. */
function textOf(path: string, tree: object): string {
  return path.startsWith('/api') ? `${jsonText(tree)}\n` : jsonText(tree);
}

/** Returns the format of the response. Throws StatusError NotAcceptable for an unknown format. */
function formOf(path: string, accept: string): DocumentForm {
  if (protobufTypesOf(path).some((name) => accept.includes(name))) return 'protobuf';
  if (!isNegotiated(path) || (path === keysPath && accept.includes(keySetContentType))) return 'json';
  const form = negotiateDiscovery(accept);
  return path === '/api' || path === '/apis' ? form : 'json';
}

/**
 * Returns false for the lists of paths and for unknown paths, which get the same response whatever a client accepts.
 */
function isNegotiated(path: string): boolean {
  return /^\/(apis?(\/|$)|openapi\/(v2$|v3\/))/.test(path) || ['/version', configurationPath, keysPath].includes(path);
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
