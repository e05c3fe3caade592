/**
 * Makes the mounts of a `worker` or `process` container appear in its root folder. These runtimes cannot really mount
 * anything, so each mount becomes a link to the folder of its volume.
 */
import { lstatSync, statSync } from 'node:fs';
import { cp, link, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { ContainerPath, type MountPoint } from '../../../platform/system/container-path.ts';
import { system } from '../../../platform/system/system.ts';

interface LinkedMount extends MountPoint {
  readonly isReadOnly: boolean;
}

/**
 * Replaces what is at the path of a mount. A process reaches the volume through it. A worker knows its mounts, and only
 * has to see the name. Rejects with a message for users.
 */
export async function linkMount(root: string, mount: LinkedMount, isForProcess: boolean): Promise<void> {
  const { containerPath, source } = mount;
  if (containerPath.isRoot) throw new Error('a volume cannot be mounted at /');
  // A mount inside another mount gets no link. Worker programs know all mounts, but a process only sees the outer one.
  if (hasLinkOnWay(root, containerPath.parent)) return;
  const path = containerPath.below(root);
  await mkdir(containerPath.parent.below(root), { recursive: true });
  await rm(path, { recursive: true, force: true });
  if (system.hasSymbolicLinks) await symlink(source, path);
  else if (isForProcess) await linkWithoutRight(mount, path);
  else if (statSync(source).isDirectory()) await mkdir(path);
  else await writeFile(path, '');
}

/**
 * Links a volume on Windows without the right to make symbolic links. Every user can make junctions and hard links, but
 * only some file systems have them.
 */
async function linkWithoutRight({ containerPath, source, isReadOnly }: LinkedMount, path: string): Promise<void> {
  try {
    await (statSync(source).isDirectory() ? symlink(source, path, 'junction') : link(source, path));
    statSync(path);
  } catch (error) {
    // Writes to a copy would be lost without notice.
    if (isReadOnly) return cp(source, path, { recursive: true });
    const remedy = 'keep the volume and the data of the cluster on one NTFS drive, or use the runtime "worker"';
    throw new Error(`the volume at ${containerPath.text} cannot be linked (${(error as Error).message}): ${remedy}`, {
      cause: error,
    });
  }
}

function hasLinkOnWay(root: string, { parts }: ContainerPath): boolean {
  return parts.some((_, index) => {
    const path = ContainerPath.of(parts.slice(0, index + 1).join('/')).below(root);
    return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  });
}
