/**
 * Pushes an image: first the blobs that the registry does not have, then the manifest. This is a flow: a generator that
 * yields HTTP requests and is resumed with the responses, so it does no I/O itself. Models
 * opencontainers/distribution-spec "Push".
 */
import { utf8 } from '../../../base/bytes.ts';
import type { Credential } from '../../../node/images/content.ts';
import { type ImageReference, imageIdOf, manifestNameOf, registryUrl } from '../../../node/images/reference.ts';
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
  sessionOf,
} from './exchange.ts';
import type { ImageConfig } from './manifest.ts';
import { configType, layerGzipType, manifestType } from './media-types.ts';

interface Blob {
  readonly digest: string;
  readonly bytes: Uint8Array;
  /** Absent for a layer that is compressed with gzip. */
  readonly mediaType?: string;
}

export interface NewImage {
  readonly config: Blob;
  /** The lowest layer first. */
  readonly layers: readonly Blob[];
}

interface PushStep {
  readonly request: RegistryRequest;
}

type PushFlow<Result> = Generator<PushStep, Result, RegistryReply>;

export type PushOutcome = { readonly type: 'pushed'; readonly imageId: string } | NoResponse;

/** Encodes the configuration of an image, by default for the runtime `worker`. */
export function configBytes(
  image: ImageConfig,
  { os, architecture }: { readonly os: string; readonly architecture: string } = {
    os: 'javascript',
    architecture: 'any',
  },
): Uint8Array {
  const { entrypoint, command, env, workingDirectory, user, stopSignal, description, diffIds } = image;
  return utf8(
    JSON.stringify({
      os,
      architecture,
      config: {
        ...(entrypoint.length === 0 ? {} : { Entrypoint: entrypoint }),
        ...(command.length === 0 ? {} : { Cmd: command }),
        Env: env.map(({ name, value }) => `${name}=${value}`),
        WorkingDir: workingDirectory === '' ? '/' : workingDirectory,
        ...(user === undefined ? {} : { User: user }),
        ...(stopSignal === undefined ? {} : { StopSignal: stopSignal }),
        ...description,
      },
      rootfs: { type: 'layers', diff_ids: diffIds },
    }),
  );
}

/** A blob that is described without its bytes. */
export interface StoredBlob {
  readonly digest: string;
  readonly sizeBytes: number;
  /** As in `Blob`. */
  readonly mediaType?: string;
}

/** Encodes the manifest of an image. */
export function manifestBytes({ config, layers }: NewImage): Uint8Array {
  const sized = ({ bytes, ...rest }: Blob): StoredBlob => ({ ...rest, sizeBytes: bytes.length });
  return manifestOf(sized(config), layers.map(sized));
}

export function manifestOf(config: StoredBlob, layers: readonly StoredBlob[]): Uint8Array {
  const describe = (mediaType: string, blob: StoredBlob): object => ({
    mediaType,
    digest: blob.digest,
    size: blob.sizeBytes,
  });
  return utf8(
    JSON.stringify({
      schemaVersion: 2,
      mediaType: manifestType,
      config: describe(configType, config),
      layers: layers.map((layer) => describe(layer.mediaType ?? layerGzipType, layer)),
    }),
  );
}

/** Pushes an image. The message in the outcome is for users. */
export function* pushImage(
  reference: ImageReference,
  image: NewImage,
  credentials: readonly Credential[],
): PushFlow<PushOutcome> {
  const { registry, repository } = reference;
  const base = `${registryUrl(registry)}${repository}`;
  const session = sessionOf(credentials, `repository:${repository}:pull,push`, base);
  const refuse = (response: RegistryReply): NoResponse =>
    response.type === 'failed' ? response : { type: 'failed', message: responseText(registry, response) };
  for (const blob of [...image.layers, image.config]) {
    const response = yield* pushBlob(session, base, blob);
    if (!isDone(response)) return refuse(response);
  }
  const response = yield* ask(session, {
    method: 'PUT',
    url: `${base}/manifests/${manifestNameOf(reference)}`,
    headers: { 'content-type': manifestType },
    body: manifestBytes(image),
  });
  if (!isDone(response)) return refuse(response);
  const digest = response.headers['docker-content-digest'] ?? reference.digest;
  if (digest === null) return { type: 'failed', message: `${registry} did not say what it stored` };
  return { type: 'pushed', imageId: imageIdOf(reference, digest) };
}

function* pushBlob(session: RegistrySession, base: string, { digest, bytes }: Blob): PushFlow<RegistryReply> {
  const known = yield* ask(session, { method: 'HEAD', url: `${base}/blobs/${digest}`, headers: {} });
  if (known.type === 'failed' || known.status === 200) return known;
  const start = `${base}/blobs/uploads/`;
  const opened = yield* ask(session, { method: 'POST', url: start, headers: {} });
  if (!isDone(opened)) return opened;
  const location = locationOf(start, opened.headers['location'] ?? '');
  if (isDowngrade(start, location)) return { type: 'failed', message: `${start} sends on to ${location}, without TLS` };
  return yield* ask(session, {
    method: 'PUT',
    url: `${location}${location.includes('?') ? '&' : '?'}digest=${encodeURIComponent(digest)}`,
    headers: { 'content-type': 'application/octet-stream' },
    body: bytes,
  });
}

function ask(session: RegistrySession, request: RegistryRequest): PushFlow<RegistryReply> {
  return authorized<PushStep, RegistryReply>(session, { request }, (other) => ({ request: other }));
}

function isDone(response: RegistryReply): response is RegistryResponse {
  return response.type === 'response' && response.status >= 200 && response.status < 300;
}
