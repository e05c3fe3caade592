/** Copies the images of an archive from `docker save` or `podman save` to a registry, for `threemaster image load`. */

import type { Credential } from '../../../node/images/content.ts';
import { registryUrl } from '../../../node/images/reference.ts';
import type { ArchivedImage, ImageName } from '../images/archived-images.ts';
import { findImages, nameInRegistry } from '../images/archived-images.ts';
import { sessionOf } from '../images/exchange.ts';
import { uploadPartBytes } from '../images/limits.ts';
import {
  type ListedImage,
  listImages,
  type RegistryEndpoint,
  uploadBlob,
  uploadManifests,
} from '../images/upload-flow.ts';
import { readContents, readPieces } from './archive-reader.ts';
import type { TarPiece } from './tar-pieces.ts';
import { mustSucceed, runUpload } from './upload.ts';

export interface LoadedImage extends ImageName {
  readonly digest: string;
}

type NamedImage = ArchivedImage & { readonly name: ImageName };

/** Returns a registry with the credentials of its owner. `scope` is the one for tokens. */
export function endpointOf(registry: string, owner: Credential | null, scope = 'registry:catalog:*'): RegistryEndpoint {
  const url = registryUrl(registry);
  return { registry, url, session: sessionOf(owner === null ? [] : [owner], scope, url) };
}

/**
 * Loads all images of an archive. `name` replaces the name of its only image. Rejects with a description if the archive
 * is no archive of images, or with the error of the registry.
 */
export async function loadArchive(
  endpoint: RegistryEndpoint,
  file: string,
  name: string | null,
): Promise<readonly LoadedImage[]> {
  const { entries, digests } = await readContents(file);
  const found = findImages(entries);
  if ('type' in found) throw new Error(`${file} cannot be loaded: ${found.message}`);
  const images = withNames(file, found, name);
  const repositories = repositoriesOf(images);
  const pieces = readPieces(file);
  let at = 0;
  for await (const piece of pieces) {
    if (piece.type !== 'entry') continue;
    const digest = digests[at] ?? '';
    at += 1;
    const needing = repositories.get(digest);
    // Only the first copy of a file is needed.
    repositories.delete(digest);
    await store(endpoint, digest, [...(needing ?? [])], new EntryBytes(pieces));
  }
  const loaded: LoadedImage[] = [];
  for (const image of images) {
    const { digest } = mustSucceed(await runUpload(uploadManifests(endpoint, image.name, image.manifests)));
    loaded.push({ ...image.name, digest });
  }
  return loaded;
}

/** Lists the images of a registry. Rejects with the error of the registry. */
export async function listRegistry(endpoint: RegistryEndpoint): Promise<readonly ListedImage[]> {
  return mustSucceed(await runUpload(listImages(endpoint))).images;
}

function withNames(file: string, images: readonly ArchivedImage[], name: string | null): readonly NamedImage[] {
  const [first, ...others] = images;
  if (name !== null) {
    const asked = nameInRegistry(name);
    if (asked === null) throw new Error(`--as ${JSON.stringify(name)} is not a valid image name such as shop/web:v1`);
    if (first === undefined || others.some(({ blobs }) => blobs.join() !== first.blobs.join())) {
      throw new Error(`${file} has ${images.length} images, and --as can name only one: leave it out`);
    }
    return [{ ...first, name: asked }];
  }
  return images.map((image) => {
    if (image.name !== null) return { ...image, name: image.name };
    throw new Error(`${file} has an image without a name: choose one with --as, such as --as shop/web:v1`);
  });
}

/** Returns the repositories that need each blob. */
function repositoriesOf(images: readonly NamedImage[]): Map<string, Set<string>> {
  const repositories = new Map<string, Set<string>>();
  for (const { name, blobs } of images) {
    for (const digest of blobs) {
      repositories.set(digest, (repositories.get(digest) ?? new Set()).add(name.repository));
    }
  }
  return repositories;
}

/** Uploads a blob to the first repository. The registry copies it to the others. */
async function store(
  endpoint: RegistryEndpoint,
  digest: string,
  repositories: readonly string[],
  content: EntryBytes,
): Promise<void> {
  const [first = null] = repositories;
  for (const repository of repositories) {
    const problem = await runUpload(uploadBlob(endpoint, repository, digest, repository === first ? null : first), () =>
      content.read(),
    );
    if (problem !== null) throw new Error(problem.message);
  }
  await content.skip();
}

/** The bytes of one entry of an archive. */
class EntryBytes {
  readonly #pieces: AsyncGenerator<TarPiece, void>;
  #hasEnded = false;

  constructor(pieces: AsyncGenerator<TarPiece, void>) {
    this.#pieces = pieces;
  }

  /** Resolves with the next part. It is empty at the end. */
  async read(): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for (let bytes = 0; bytes < uploadPartBytes && !this.#hasEnded;) {
      const part = await this.#next();
      parts.push(part);
      bytes += part.length;
    }
    return Buffer.concat(parts);
  }

  async skip(): Promise<void> {
    while (!this.#hasEnded) await this.#next();
  }

  async #next(): Promise<Uint8Array> {
    const { value } = await this.#pieces.next();
    if (value?.type === 'body') return value.data;
    this.#hasEnded = true;
    return new Uint8Array(0);
  }
}
