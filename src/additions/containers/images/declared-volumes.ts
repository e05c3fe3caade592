/** The volumes that an image declares with VOLUME. Models containerd internal/cri/server volumeMounts. */
import { cleanParts } from './file-tree.ts';
import { imageVolumesMax } from './limits.ts';
import type { ImageConfig } from './manifest.ts';

/**
 * Returns the paths of the volumes that a container needs in addition to the mounts of its pod. Throws an error with a
 * message for users if the image declares too many.
 */
export function declaredVolumes(
  { description }: ImageConfig,
  mounts: readonly { readonly containerPath: string }[],
): readonly string[] {
  const declared = Object.keys(description?.Volumes ?? {}).map((path) => `/${cleanParts(path).join('/')}`);
  const mounted = new Set(['/', ...mounts.map(({ containerPath }) => containerPath)]);
  const paths = [...new Set(declared)].filter((path) => !mounted.has(path));
  if (paths.length <= imageVolumesMax) return paths;
  throw new Error(`the image declares ${paths.length} volumes, more than ${imageVolumesMax}`);
}
