/** Copies images between archives and registries, builds images, and lists a registry. Imported on first use. */

import { join, resolve } from 'node:path';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { Credential, PushedImage } from '../../node/images/content.ts';
import { parseReference } from '../../node/images/reference.ts';
import { dockerfileIn } from '../node-pods/projects/dockerfile-project.ts';
import { BuildCommandError, type OutputListener } from './image-builds/build-containers.ts';
import { buildImage } from './image-builds/image-build.ts';
import { endpointOf, listRegistry, loadArchive } from './image-store/archive-load.ts';
import { saveArchive } from './image-store/archive-save.ts';
import { destinationOfImage, onThisMachine } from './push-image.ts';

export { BuildCommandError };

/** The registry of a cluster, with the user name and password of its owner. */
export interface OwnRegistry {
  readonly registry: string;
  readonly owner: Credential | null;
}

export interface RegistryImage {
  /** The name for the field `image` of a container. */
  readonly image: string;
  readonly digest: string;
}

/** Loads the images of an archive into the registry. `name` replaces the name of the only image. */
export async function loadImages(
  { registry, owner }: OwnRegistry,
  file: string,
  name: string | null,
): Promise<readonly RegistryImage[]> {
  const loaded = await loadArchive(endpointOf(registry, owner), file, name);
  return loaded.map(({ repository, tag, digest }) => ({ image: `${registry}/${repository}:${tag}`, digest }));
}

/** What `threemaster image build` is given. */
export interface FolderBuild {
  readonly image: string;
  readonly directory: string;
  /** Null for `Dockerfile` in the directory. */
  readonly dockerfile: string | null;
  readonly arguments: Readonly<Record<string, string>>;
  /** The stage that becomes the image. Null for the last one. */
  readonly target: string | null;
  /** The network of RUN: that of the machine, or only loopback. */
  readonly network: 'host' | 'none';
  readonly usesCache: boolean;
}

/**
 * Builds an image from a Dockerfile. `own` is used if the name contains no registry. `cacheFolder` keeps the layers for
 * later builds, and `output` gets what the commands write. Rejects with BuildCommandError if one of them fails.
 */
export async function buildFolder(
  own: OwnRegistry | null,
  asked: FolderBuild,
  cacheFolder: string,
  output: OutputListener,
): Promise<PushedImage> {
  const { reference, credentials } = destinationOfImage(own?.registry ?? null, asked.image, own?.owner ?? null);
  const directory = resolve(asked.directory);
  const dockerfile = resolve(asked.dockerfile ?? dockerfileIn(directory) ?? join(directory, 'Dockerfile'));
  const request = { ...asked, directory, dockerfile, registry: own?.registry ?? null, cacheFolder, output };
  const imageId = await buildImage(reference, request, credentials);
  const { registry, repository, tag } = reference;
  return { image: `${registry}/${repository}:${tag ?? 'latest'}`, imageId };
}

/** Lists the images of the registry. */
export async function listImages({
  registry,
  owner,
}: OwnRegistry): Promise<readonly (RegistryImage & { readonly sizeBytes: number })[]> {
  const images = await listRegistry(endpointOf(registry, owner));
  return images.map(({ repository, tag, digest, sizeBytes }) => ({
    image: `${registry}/${repository}:${tag}`,
    digest,
    sizeBytes,
  }));
}

/**
 * Saves an image as an archive. `own` is used if the name contains no registry. Resolves with the name of the image in
 * the archive.
 */
export async function saveImage(
  own: OwnRegistry | null,
  name: string,
  file: string,
): Promise<{ readonly name: string | null; readonly digest: string }> {
  const isWhole = parseReference(name) !== null;
  if (!isWhole && own === null) {
    throw new ClusterOptionsError(`${JSON.stringify(name)} names no registry, and the cluster has none of its own`);
  }
  const reference = parseReference(isWhole ? name : `${own?.registry}/${name}`);
  if (reference === null) throw new ClusterOptionsError(`${JSON.stringify(name)} is not a valid image name`);
  const { registry, repository } = reference;
  const isOwn = own !== null && onThisMachine(registry) === onThisMachine(own.registry);
  const endpoint = endpointOf(registry, isOwn ? own.owner : null, `repository:${repository}:pull`);
  return saveArchive(endpoint, reference, file);
}
