/**
 * Reads an image from a registry, and describes the files of an archive with it. Like those of `docker save`, it has
 * the OCI layout and also the manifest.json of Docker. `docker load`, `podman load` and skopeo accept it. Models
 * opencontainers/image-spec image-layout.md and moby/moby image/tarexport. It is written as a flow: a generator that
 * yields requests and is resumed with the responses.
 */
import { utf8 } from '../../../base/bytes.ts';
import { hexOf, isDigest } from '../../../node/images/digest.ts';
import { parseObject } from '../../../node/images/json-object.ts';
import { type ImageReference, manifestNameOf } from '../../../node/images/reference.ts';
import { authorized, type NoResponse, type RegistryReply, type RegistryRequest, responseText } from './exchange.ts';
import { indexDepthMax } from './limits.ts';
import { chooseManifest, type ImageManifest, linuxManifests, parseManifest } from './manifest.ts';
import { indexType, manifestTypes } from './media-types.ts';
import type { RegistryEndpoint } from './upload-flow.ts';

export type SaveStep =
  | { readonly type: 'request'; readonly request: RegistryRequest }
  /**
   * Downloads the content of a file into the archive. If the status is not 200, the response is returned to the flow.
   */
  | {
      readonly type: 'blob';
      readonly request: RegistryRequest;
      readonly path: string;
      readonly digest: string;
      readonly sizeBytes: number;
    }
  | { readonly type: 'file'; readonly path: string; readonly bytes: Uint8Array };

export type SaveResponse = RegistryReply | { readonly type: 'stored' };

type SaveFlow<Result> = Generator<SaveStep, Result, SaveResponse>;

export interface SavedImage {
  readonly type: 'saved';
  readonly digest: string;
  /** The name that the image has in the archive. Null if it was chosen by its digest. */
  readonly name: string | null;
}

interface Save {
  readonly place: RegistryEndpoint;
  readonly base: string;
  /** The architecture of this machine. It decides which image of an index is the one in manifest.json. */
  readonly architecture: string;
  /** Digests of files that the archive has. */
  readonly written: Set<string>;
}

interface Saved {
  readonly type: 'manifest';
  readonly digest: string;
  readonly mediaType: string;
  readonly sizeBytes: number;
  /** The image for manifest.json. Null if the manifest is none of an image, but of an attestation. */
  readonly image: ImageManifest | null;
}

/** Saves an image with all its platforms. The message in the outcome is for users. */
export function* saveImage(
  place: RegistryEndpoint,
  reference: ImageReference,
  architecture: string,
): SaveFlow<SavedImage | NoResponse> {
  const { repository, tag } = reference;
  const save = { place, base: `${place.url}${repository}`, architecture, written: new Set<string>() };
  const top = yield* saveManifest(save, manifestNameOf(reference), 0);
  if (top.type === 'failed') return top;
  if (top.image === null) return failed(`${top.digest} is no image`);
  const name = tag === null ? null : `${repository.replace(/^library\//, '')}:${tag}`;
  const { digest, mediaType, sizeBytes, image } = top;
  const annotations = {
    'io.containerd.image.name': `docker.io/${repository.includes('/') ? '' : 'library/'}${repository}:${tag}`,
    'org.opencontainers.image.ref.name': tag,
  };
  const descriptor = { mediaType, digest, size: sizeBytes, ...(tag === null ? {} : { annotations }) };
  const listed = {
    Config: pathOf(image.config.digest),
    RepoTags: name === null ? null : [name],
    Layers: image.layers.map((layer) => pathOf(layer.digest)),
  };
  yield jsonFile('index.json', { schemaVersion: 2, mediaType: indexType, manifests: [descriptor] });
  yield jsonFile('manifest.json', [listed]);
  yield jsonFile('oci-layout', { imageLayoutVersion: '1.0.0' });
  return { type: 'saved', digest, name };
}

function* saveManifest(save: Save, name: string, depth: number): SaveFlow<Saved | NoResponse> {
  const headers = { accept: manifestTypes.join(', ') };
  const { place, base, architecture } = save;
  const response = yield* ask(place, {
    type: 'request',
    request: { method: 'GET', url: `${base}/manifests/${name}`, headers },
  });
  if (response.type === 'stored') return failed('no response');
  if (response.type === 'failed') return response;
  if (response.status === 404) {
    const image = base.slice(place.url.length) + (name.includes(':') ? '@' : ':') + name;
    return failed(`${place.registry} has no image ${image}: \`threemaster image list\` shows those of the cluster`);
  }
  if (response.status !== 200) return failed(responseText(place.registry, response));
  const { digest, body } = response;
  if (name.includes(':') && name !== digest) return failed(`the manifest of ${name} is ${digest}`);
  const mediaType = response.headers['content-type'] ?? '';
  const parsed = parseManifest(body, mediaType);
  let image = parsed.type === 'image' ? parsed : null;
  if (parsed.type === 'index') {
    if (depth >= indexDepthMax) return failed('the index leads to more and more indexes');
    const chosen = linuxManifests(parsed, architecture)[0] ?? chooseManifest(parsed);
    for (const entry of parsed.entries) {
      const inner: Saved | NoResponse = yield* saveManifest(save, entry.digest, depth + 1);
      if (inner.type === 'failed') return inner;
      if (entry === chosen) image = inner.image;
    }
  } else {
    const problem = yield* saveBlobs(save, body);
    if (problem !== null) return problem;
  }
  if (!save.written.has(digest)) yield { type: 'file', path: pathOf(digest), bytes: body };
  save.written.add(digest);
  return { type: 'manifest', digest, mediaType, sizeBytes: body.length, image };
}

/** Saves the configuration and the layers of a manifest. Those of an attestation are no layers, and are saved, too. */
function* saveBlobs({ place, base, written }: Save, manifest: Uint8Array): SaveFlow<NoResponse | null> {
  const { config, layers } = parseObject(manifest) ?? {};
  for (const each of [config, ...(Array.isArray(layers) ? (layers as unknown[]) : [])]) {
    const { digest, size: sizeBytes } = (each ?? {}) as { readonly digest?: unknown; readonly size?: unknown };
    if (typeof digest !== 'string' || !isDigest(digest) || typeof sizeBytes !== 'number') {
      return failed('the manifest has a part without a digest or a size');
    }
    if (written.has(digest)) continue;
    const request: RegistryRequest = { method: 'GET', url: `${base}/blobs/${digest}`, headers: {} };
    const response = yield* ask(place, { type: 'blob', request, path: pathOf(digest), digest, sizeBytes });
    if (response.type === 'failed') return response;
    if (response.type === 'response') return failed(responseText(place.registry, response));
    written.add(digest);
  }
  return null;
}

type AskStep = Extract<SaveStep, { readonly request: RegistryRequest }>;

function ask({ session }: RegistryEndpoint, step: AskStep): Generator<AskStep, SaveResponse, SaveResponse> {
  return authorized<AskStep, SaveResponse>(session, step, (request) => ({ type: 'request', request }));
}

function pathOf(digest: string): string {
  return `blobs/sha256/${hexOf(digest)}`;
}

function jsonFile(path: string, value: object): SaveStep {
  return { type: 'file', path, bytes: utf8(JSON.stringify(value)) };
}

function failed(message: string): NoResponse {
  return { type: 'failed', message };
}
