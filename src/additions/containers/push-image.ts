/**
 * Implements pushing an image by name for the cluster's API: it decides which registry and which credentials the name
 * stands for, and pushes there. This module is imported on first use.
 */

import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { Credential, ImageContent, PushedImage } from '../../node/images/content.ts';
import { type ImageReference, parseReference } from '../../node/images/reference.ts';
import { push } from './image-store/image-push.ts';

/**
 * Pushes an image. `registry` is used if the name contains no registry. `owner` is the user name and password of the
 * registry's owner.
 */
export async function pushTo(
  registry: string | null,
  name: string,
  content: ImageContent,
  owner: Credential | null,
): Promise<PushedImage> {
  const { reference, image, credentials } = destinationOfImage(registry, name, owner);
  const [own] = credentials;
  return { image, imageId: await push(reference, { ...(own === undefined ? {} : { credentials: own }), ...content }) };
}

/** Returns where an image is pushed to. The owner's credentials are only for the owner's registry. */
export function destinationOfImage(
  registry: string | null,
  name: string,
  owner: Credential | null,
): { readonly reference: ImageReference; readonly image: string; readonly credentials: readonly Credential[] } {
  const isWhole = parseReference(name) !== null;
  if (!isWhole && registry === null) {
    throw new ClusterOptionsError(
      `${JSON.stringify(name)} names no registry, and the cluster has none of its own: start it with registry: true, or with --registry`,
    );
  }
  const image = isWhole ? name : `${registry}/${name}`;
  const reference = parseReference(image);
  if (reference === null) throw new ClusterOptionsError(`${JSON.stringify(name)} is not a valid image name`);
  const isOwn = registry !== null && owner !== null && onThisMachine(reference.registry) === onThisMachine(registry);
  return { reference, image, credentials: isOwn ? [owner] : [] };
}

/** Normalizes the address of a registry, because `localhost` and `127.0.0.1` lead to the same one. */
export function onThisMachine(registry: string): string {
  return registry.replace(/^localhost:/, '127.0.0.1:');
}
