/**
 * Makes an image from files and pushes it to a registry over HTTP. The commands and the API that push or build images
 * use it. What to request is decided in `../images`.
 */
import type { Credential, ImageContent } from '../../../node/images/content.ts';
import { type ImageReference, imageIdOf, registryUrl } from '../../../node/images/reference.ts';
import { sessionOf } from '../images/exchange.ts';
import { manifestType } from '../images/media-types.ts';
import { configBytes, manifestOf, type NewImage, pushImage, type StoredBlob } from '../images/push-flow.ts';
import { signalNumber, signalProblem } from '../images/stop-signal.ts';
import { uploadBlob, uploadManifests } from '../images/upload-flow.ts';
import { digestOf, packLayer } from './image-archive.ts';
import { request } from './registry-client.ts';
import { mustSucceed, type ReadPart, runUpload, withParts } from './upload.ts';

/** Pushes an image and resolves with its name, including the digest. Rejects with the error of the registry. */
export async function push(reference: ImageReference, content: ImageContent): Promise<string> {
  const { layers: below = [], entrypoint = [], command = [], env = {}, workingDirectory = '/', credentials } = content;
  const { files, directory, removed, user, stopSignal } = content;
  if (stopSignal !== undefined && signalNumber(stopSignal) === null) {
    throw new Error(`stopSignal ${signalProblem(stopSignal)}`);
  }
  const isAny = files !== undefined || directory !== undefined || removed !== undefined;
  const layers = await Promise.all([...below, ...(isAny ? [content] : [])].map(packLayer));
  const config = configBytes({
    entrypoint,
    command,
    workingDirectory,
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    ...(user === undefined ? {} : { user }),
    ...(stopSignal === undefined ? {} : { stopSignal }),
    diffIds: layers.map(({ diffId }) => diffId),
  });
  const image = { config: { digest: digestOf(config), bytes: config }, layers };
  return pushBlobs(reference, image, credentials === undefined ? [] : [credentials]);
}

async function pushBlobs(
  reference: ImageReference,
  image: NewImage,
  credentials: readonly Credential[],
): Promise<string> {
  const flow = pushImage(reference, image, credentials);
  const { signal } = new AbortController();
  let next = flow.next();
  while (next.done !== true) next = flow.next(await request(next.value.request, signal));
  return mustSucceed(next.value).imageId;
}

/** Pushes an image whose layers are in files, like `push`. `config` is its configuration. */
export async function pushLayers(
  reference: ImageReference,
  {
    config,
    layers,
  }: { readonly config: Uint8Array; readonly layers: readonly (StoredBlob & { readonly file: string })[] },
  credentials: readonly Credential[],
): Promise<string> {
  const { registry, repository, tag } = reference;
  const url = registryUrl(registry);
  const session = sessionOf(credentials, `repository:${repository}:pull,push`, url);
  const endpoint = { registry, url, session };
  const store = async (digest: string, read: ReadPart): Promise<void> => {
    const problem = await runUpload(uploadBlob(endpoint, repository, digest, null), read);
    if (problem !== null) throw new Error(problem.message);
  };
  for (const { digest, file } of layers) await withParts(file, (read) => store(digest, read));
  const parts = [config];
  const digest = digestOf(config);
  await store(digest, async () => parts.shift() ?? new Uint8Array(0));
  const bytes = manifestOf({ digest, sizeBytes: config.length }, layers);
  const name = { repository, tag: tag ?? 'latest' };
  const stored = mustSucceed(
    await runUpload(uploadManifests(endpoint, name, [{ digest: null, mediaType: manifestType, bytes }])),
  );
  return imageIdOf(reference, stored.digest);
}
