/**
 * Pulls an image: finds the manifest by name, then the configuration and the layers. Each is checked against its
 * digest. This is a flow: it yields requests and layers to download and unpack, and is resumed with the results.
 * Models opencontainers/distribution-spec "Pull".
 */
import type { Credential } from '../../../node/images/content.ts';
import { type ImageReference, imageIdOf, manifestNameOf, registryUrl } from '../../../node/images/reference.ts';
import {
  authorized,
  type NoResponse,
  type RegistryReply,
  type RegistryRequest,
  type RegistryResponse,
  type RegistrySession,
  responseText,
  sessionOf,
} from './exchange.ts';
import { indexDepthMax, indexEntriesMax, manifestBytesMax } from './limits.ts';
import {
  chooseManifest,
  hasPlatform,
  type ImageConfig,
  type ImageIndex,
  type ImageManifest,
  type InvalidInput,
  isForLinux,
  type LayerDescriptor,
  linuxManifests,
  parseConfig,
  parseManifest,
} from './manifest.ts';
import { manifestTypes } from './media-types.ts';

export type PullStep =
  | { readonly type: 'request'; readonly request: RegistryRequest }
  /**
   * Downloads and unpacks a layer, unless it exists already. `diffId` is the digest of the uncompressed layer. If the
   * status is not 200, the response is returned to the flow.
   */
  | {
      readonly type: 'layer';
      readonly request: RegistryRequest;
      readonly layer: LayerDescriptor;
      readonly diffId: string;
    };

export type PullResponse = RegistryReply | { readonly type: 'stored' };

export interface PulledImage {
  readonly type: 'pulled';
  /** The name of the image with the digest of its manifest. */
  readonly imageId: string;
  readonly config: ImageConfig;
  /** The digests of the layers, the lowest first. */
  readonly layers: readonly string[];
  /** The compressed size in the registry. */
  readonly sizeBytes: number;
}

export type PullOutcome = PulledImage | NoResponse;

type PullFlow<Result> = Generator<PullStep, Result, PullResponse>;

interface Pull {
  readonly reference: ImageReference;
  readonly base: string;
  readonly session: RegistrySession;
  readonly architecture: string | null;
}

/**
 * Pulls an image. The message in the outcome is for users. `architecture` is that of the machine if the image runs as a
 * Linux container, and null if any platform will do.
 */
export function* pullImage(
  reference: ImageReference,
  credentials: readonly Credential[],
  architecture: string | null = null,
): PullFlow<PullOutcome> {
  const { registry, repository } = reference;
  const base = `${registryUrl(registry)}${repository}`;
  const session = sessionOf(credentials, `repository:${repository}:pull`, base);
  const pull = { reference, base, session, architecture };
  const found = yield* findManifest(pull, manifestNameOf(reference), 0);
  if (found.type === 'failed') return found;
  const { manifest, digest } = found;
  const config = yield* fetchConfig(pull, manifest);
  if (config.type === 'failed') return config;
  const { diffIds } = config.config;
  if (diffIds.length !== manifest.layers.length) {
    return failed(`the image has ${manifest.layers.length} layers, its configuration names ${diffIds.length}`);
  }
  for (const [index, layer] of manifest.layers.entries()) {
    const outcome = yield* fetchLayer(pull, layer, diffIds[index] ?? '');
    if (outcome !== null) return outcome;
  }
  const sizes = [manifest.config, ...manifest.layers].map(({ sizeBytes }) => sizeBytes);
  return {
    type: 'pulled',
    imageId: imageIdOf(reference, digest),
    config: config.config,
    layers: manifest.layers.map((layer) => layer.digest),
    sizeBytes: sizes.reduce((sum, bytes) => sum + bytes, 0),
  };
}

type FoundManifest =
  /** `digest` identifies the image. It belongs to the manifest or index that was requested first. */
  { readonly type: 'found'; readonly manifest: ImageManifest; readonly digest: string } | NoResponse;

function* findManifest(pull: Pull, name: string, depth: number): PullFlow<FoundManifest> {
  const { reference, base } = pull;
  const headers = { accept: manifestTypes.join(', ') };
  const response = yield* ask(pull, { method: 'GET', url: `${base}/manifests/${name}`, headers });
  if (response.type === 'failed') return response;
  if (response.status !== 200) return failed(refusalText(reference, name, response));
  const expected = name.includes(':') ? name : (response.headers['docker-content-digest'] ?? response.digest);
  if (expected !== response.digest) {
    return failed(`the manifest of ${name} is ${response.digest}, which is not the digest ${expected}`);
  }
  const manifest = parseManifest(response.body, response.headers['content-type'] ?? '');
  if (manifest.type === 'invalid') return invalidImage(manifest);
  if (manifest.type === 'image') return { type: 'found', manifest, digest: response.digest };
  if (depth >= indexDepthMax) return failed('the index leads to more and more indexes');
  const inner = yield* findInIndex(pull, manifest, depth + 1);
  return inner.type === 'found' ? { ...inner, digest: response.digest } : inner;
}

function* findInIndex(pull: Pull, index: ImageIndex, depth: number): PullFlow<FoundManifest> {
  const { architecture } = pull;
  if (architecture === null) {
    const chosen = chooseManifest(index);
    return chosen === null ? failed('the index names no image') : yield* findManifest(pull, chosen.digest, depth);
  }
  for (const entry of linuxManifests(index, architecture).slice(0, indexEntriesMax)) {
    const found = yield* findManifest(pull, entry.digest, depth);
    if (hasPlatform(entry)) return found;
    // The platform is optional in an index. Then it is in the configuration of the image.
    if (found.type === 'failed') continue;
    const config = yield* askForConfig(pull, found.manifest);
    if (config.type === 'response' && config.status === 200 && isForLinux(config.body, architecture)) return found;
  }
  return failed(`no image for linux/${architecture} in the index`);
}

function refusalText({ registry, repository }: ImageReference, name: string, response: RegistryResponse): string {
  const text = responseText(registry, response);
  if (response.status === 404)
    return `${registry}/${repository}${name.includes(':') ? '@' : ':'}${name}: not found: ${text}`;
  return response.status === 401 || response.status === 403 ? `authorization failed: ${text}` : text;
}

function* fetchConfig(
  pull: Pull,
  { config }: ImageManifest,
): PullFlow<{ readonly type: 'config'; readonly config: ImageConfig } | NoResponse> {
  if (config.sizeBytes > manifestBytesMax) return failed(`the configuration has more than ${manifestBytesMax} bytes`);
  const response = yield* askForConfig(pull, { config });
  if (response.type === 'failed') return response;
  if (response.status !== 200) return failed(responseText(pull.reference.registry, response));
  if (response.digest !== config.digest) {
    return failed(`the configuration is ${response.digest}, which is not the digest ${config.digest}`);
  }
  const parsed = parseConfig(response.body);
  return 'type' in parsed ? invalidImage(parsed) : { type: 'config', config: parsed };
}

function askForConfig(pull: Pull, { config }: Pick<ImageManifest, 'config'>): PullFlow<RegistryReply> {
  return ask(pull, { method: 'GET', url: `${pull.base}/blobs/${config.digest}`, headers: {} });
}

/** Returns null if the layer is available. */
function* fetchLayer(pull: Pull, layer: LayerDescriptor, diffId: string): PullFlow<NoResponse | null> {
  const request: RegistryRequest = { method: 'GET', url: `${pull.base}/blobs/${layer.digest}`, headers: {} };
  const step: PullStep = { type: 'layer', request, layer, diffId };
  const response = yield* authorized<PullStep, PullResponse>(pull.session, step, asStep);
  if (response.type === 'stored') return null;
  return response.type === 'failed' ? response : failed(responseText(pull.reference.registry, response));
}

function* ask({ session }: Pull, request: RegistryRequest): PullFlow<RegistryReply> {
  const response = yield* authorized<PullStep, PullResponse>(session, asStep(request), asStep);
  return response.type === 'stored' ? failed('no response') : response;
}

function asStep(request: RegistryRequest): PullStep {
  return { type: 'request', request };
}

function invalidImage({ message }: InvalidInput): NoResponse {
  return failed(message);
}

function failed(message: string): NoResponse {
  return { type: 'failed', message };
}
