/**
 * The volumes that an image declares with VOLUME. Each container gets its own folders there, with what the image has at
 * these paths, and can write to them although its root is read-only. Models opencontainers/image-spec conversion.md.
 */

import { chmodSync, closeSync, fstatSync, mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import type { StoredImage } from '../image-store/image-store.ts';
import { declaredVolumes } from '../images/declared-volumes.ts';
import type { BindMount } from '../oci/specification.ts';
import { openWithin, pathOfOpen } from '../programs/open-within.ts';
import { throughLinks } from '../programs/root-files.ts';
import type { NodeNamespaces } from './node-namespaces.ts';

const folderMode = 0o755;

/**
 * Creates the folders below `folder`, except for paths at which the pod mounts something. Rejects with a message for
 * users.
 */
export async function makeImageVolumes(
  node: NodeNamespaces,
  folder: string,
  { config, root }: StoredImage,
  mounts: readonly BindMount[],
): Promise<readonly BindMount[]> {
  // A link can lead to the root, which is no place for a volume.
  const paths = declaredVolumes(config, mounts).filter((path) => !throughLinks(root, ContainerPath.of(path)).isRoot);
  const copies: string[] = [];
  const volumes = paths.map((containerPath, index): BindMount => {
    const source = join(folder, String(index));
    mkdirSync(source, { recursive: true });
    chmodSync(source, folderMode);
    const file = openWithin(root, containerPath, { isRoot: true });
    const made = { containerPath, source, isReadOnly: false };
    if (file === null) return made;
    // Nothing can change the files of an image, so its path stays right.
    if (fstatSync(file).isDirectory()) copies.push(realpathSync(pathOfOpen(file)), source);
    closeSync(file);
    return made;
  });
  const script = 'while [ $# -gt 0 ]; do cp -a --reflink=auto "$1/." "$2"; shift 2; done';
  if (copies.length > 0) await node.run(script, copies);
  return volumes;
}
