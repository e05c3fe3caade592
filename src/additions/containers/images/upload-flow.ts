/**
 * Pushes images part by part, so that no layer has to fit into memory. Also lists the images in a registry. The flows
 * yield requests, and are resumed with the responses.
 * Models opencontainers/distribution-spec "Pushing a blob in chunks" and "Content Discovery".
 */

import { parseObject } from '../../../node/images/json-object.ts';
import type { ArchivedManifest, ImageName } from './archived-images.ts';
import {
  authorized,
  isDowngrade,
  locationOf,
  type NoResponse,
  type RegistryReply,
  type RegistryRequest,
  type RegistryResponse,
  type RegistrySession,
  responseText,
} from './exchange.ts';
import { manifestTypes } from './media-types.ts';

type RequestStep = { readonly type: 'request'; readonly request: RegistryRequest };

export type UploadStep =
  | RequestStep
  /** Asks for the next part of the blob. The response is empty at the end. */
  | { readonly type: 'read' };

export type UploadResponse = RegistryReply | { readonly type: 'part'; readonly bytes: Uint8Array };

type Flow<Step, Result> = Generator<Step, Result, UploadResponse>;

/** A registry with the URL of its API, which ends in `/v2/`. */
export interface RegistryEndpoint {
  readonly registry: string;
  readonly url: string;
  readonly session: RegistrySession;
}

/**
 * Uploads a blob, unless the repository has it. If another repository has it, the registry copies it from `source`.
 * Returns null when it is stored.
 */
export function* uploadBlob(
  endpoint: RegistryEndpoint,
  repository: string,
  digest: string,
  source: string | null,
): Flow<UploadStep, NoResponse | null> {
  const base = `${endpoint.url}${repository}/blobs/`;
  const known = yield* ask(endpoint, { method: 'HEAD', url: `${base}${digest}`, headers: {} });
  if (known.type === 'failed') return known;
  if (known.status === 200) return null;
  const start = `${base}uploads/`;
  const mount = source === null ? '' : `?mount=${digest}&from=${encodeURIComponent(source)}`;
  const opened = yield* ask(endpoint, { method: 'POST', url: `${start}${mount}`, headers: {} });
  if (!isDone(opened)) return refused(endpoint, opened);
  if (opened.status === 201) return null;
  let url = locationOf(start, opened.headers['location'] ?? '');
  if (isDowngrade(start, url)) return failed(`${start} sends on to ${url}, without TLS`);
  for (let sizeBytes = 0; ;) {
    const part = yield { type: 'read' };
    if (part.type !== 'part') return failed('a part of the blob cannot be read');
    if (part.bytes.length === 0) break;
    const end = sizeBytes + part.bytes.length;
    const headers = { 'content-type': 'application/octet-stream', 'content-range': `${sizeBytes}-${end - 1}` };
    const written = yield* ask(endpoint, { method: 'PATCH', url, headers, body: part.bytes });
    if (!isDone(written)) return refused(endpoint, written);
    url = locationOf(url, written.headers['location'] ?? url);
    sizeBytes = end;
  }
  const query = `${url.includes('?') ? '&' : '?'}digest=${encodeURIComponent(digest)}`;
  const stored = yield* ask(endpoint, { method: 'PUT', url: `${url}${query}`, headers: {} });
  return isDone(stored) ? null : refused(endpoint, stored);
}

/** Pushes the manifests of an image whose blobs are stored. Returns the digest of the image. */
export function* uploadManifests(
  endpoint: RegistryEndpoint,
  { repository, tag }: ImageName,
  manifests: readonly ArchivedManifest[],
): Flow<RequestStep, { readonly type: 'stored'; readonly digest: string } | NoResponse> {
  let stored = '';
  for (const { digest, mediaType, bytes } of manifests) {
    const url = `${endpoint.url}${repository}/manifests/${digest ?? tag}`;
    const response = yield* ask(endpoint, { method: 'PUT', url, headers: { 'content-type': mediaType }, body: bytes });
    if (!isDone(response)) return refused(endpoint, response);
    stored = response.headers['docker-content-digest'] ?? '';
  }
  return { type: 'stored', digest: stored };
}

/** An image in a registry. */
export interface ListedImage extends ImageName {
  readonly digest: string;
  /** The size of the layers and the configuration. For several platforms, the size of all of them. */
  readonly sizeBytes: number;
}

/** Lists the images of a registry by name. */
export function* listImages(
  endpoint: RegistryEndpoint,
): Flow<RequestStep, { readonly type: 'listed'; readonly images: readonly ListedImage[] } | NoResponse> {
  const repositories = yield* listNames(endpoint, `${endpoint.url}_catalog`, 'repositories');
  if ('type' in repositories) return repositories;
  const images: ListedImage[] = [];
  for (const repository of repositories) {
    const tags = yield* listNames(endpoint, `${endpoint.url}${repository}/tags/list`, 'tags');
    if ('type' in tags) return tags;
    for (const tag of tags) {
      const found = yield* measure(endpoint, repository, tag);
      if (found.type === 'failed') return found;
      images.push({ repository, tag, digest: found.digest, sizeBytes: found.sizeBytes });
    }
  }
  return { type: 'listed', images };
}

function* listNames(
  endpoint: RegistryEndpoint,
  first: string,
  field: 'repositories' | 'tags',
): Flow<RequestStep, readonly string[] | NoResponse> {
  const names: string[] = [];
  for (let url: string | null = first; url !== null;) {
    const response: RegistryReply = yield* ask(endpoint, { method: 'GET', url, headers: {} });
    if (!isDone(response)) return refused(endpoint, response);
    const { [field]: page } = parseObject(response.body) ?? {};
    names.push(...(Array.isArray(page) ? (page as unknown[]).map(String) : []));
    const next: string | undefined = /<([^>]+)>;\s*rel="?next"?/.exec(response.headers['link'] ?? '')?.[1];
    url = next === undefined ? null : locationOf(url, next);
  }
  return names;
}

type Measured = { readonly type: 'measured'; readonly digest: string; readonly sizeBytes: number };

function* measure(
  endpoint: RegistryEndpoint,
  repository: string,
  reference: string,
): Flow<RequestStep, Measured | NoResponse> {
  const url = `${endpoint.url}${repository}/manifests/${reference}`;
  const response = yield* ask(endpoint, { method: 'GET', url, headers: { accept: manifestTypes.join(', ') } });
  if (!isDone(response)) return refused(endpoint, response);
  const { config, layers = [], manifests = [] } = parseObject(response.body) ?? {};
  let sizeBytes = 0;
  for (const part of [config, ...(layers as unknown[])]) sizeBytes += Number((part as Sized | undefined)?.size ?? 0);
  for (const each of manifests as Sized[]) {
    const inner: Measured | NoResponse = yield* measure(endpoint, repository, each.digest);
    if (inner.type === 'failed') return inner;
    sizeBytes += inner.sizeBytes;
  }
  return { type: 'measured', digest: response.digest, sizeBytes };
}

interface Sized {
  readonly digest: string;
  readonly size: number;
}

function* ask({ session }: RegistryEndpoint, request: RegistryRequest): Flow<RequestStep, RegistryReply> {
  const asStep = (each: RegistryRequest): RequestStep => ({ type: 'request', request: each });
  const response = yield* authorized<RequestStep, UploadResponse>(session, asStep(request), asStep);
  return response.type === 'part' ? failed('no response') : response;
}

function isDone(response: RegistryReply): response is RegistryResponse {
  return response.type === 'response' && response.status >= 200 && response.status < 300;
}

function refused({ registry }: RegistryEndpoint, response: RegistryReply): NoResponse {
  return response.type === 'failed' ? response : failed(responseText(registry, response));
}

function failed(message: string): NoResponse {
  return { type: 'failed', message };
}
