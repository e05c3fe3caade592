/**
 * Writes the files that the cluster adds to the root folder of a container, such as /etc/hosts, and resolves paths in
 * that folder without letting the symbolic links of an image lead out of it.
 */

import { existsSync, lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import type { ContainerFile } from '../../../kubernetes/ports/programs-port.ts';
import { ContainerPath, type MountPoint, mountAt } from '../../../platform/system/container-path.ts';
import { linksMax } from './limits.ts';
import { resolvedWithin } from './resolved-within.ts';

/**
 * Replaces existing files instead of changing them, because files of an image can be shared with other containers.
 * Rejects if a path names the root, as `/..` does: the whole folder would be replaced.
 */
export async function writeRootFiles(root: string, files: readonly ContainerFile[]): Promise<void> {
  for (const { path, text, head = '', machineFile } of files) {
    const clean = ContainerPath.of(path);
    if (clean.isRoot) throw new Error(`${JSON.stringify(path)} is not a file`);
    const folder = throughLinks(root, clean.parent).below(root);
    const file = clean.from(clean.parent).below(folder);
    await mkdir(folder, { recursive: true });
    await rm(file, { recursive: true, force: true });
    await writeFile(file, `${head}${machineFile === undefined ? '' : machineText(machineFile)}${text}`);
  }
}

function machineText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // Some systems do not have this file.
    return '';
  }
}

/**
 * Resolves the symbolic links of an image in a container path, such as `/var/run`. Paths for which `isMounted` returns
 * true are not resolved.
 */
export function throughLinks(
  root: string,
  containerPath: ContainerPath,
  isMounted = (_path: ContainerPath): boolean => false,
): ContainerPath {
  const waiting = [...containerPath.parts];
  let at = ContainerPath.root;
  for (let part = waiting.shift(), links = 0; part !== undefined; part = waiting.shift()) {
    at = at.join(part);
    if (isMounted(at)) return at.join(waiting.join('/'));
    const host = at.below(root);
    if (lstatSync(host, { throwIfNoEntry: false })?.isSymbolicLink() !== true) continue;
    links += 1;
    if (links > linksMax) throw new Error(`${containerPath.text} leads through too many links`);
    const target = readlinkSync(host);
    at = target.startsWith('/') ? ContainerPath.root : at.parent;
    waiting.unshift(...target.split('/').filter((each) => each !== '' && each !== '.'));
  }
  return at;
}

/** Creates a folder that does not exist, in the root or in a volume. No link can lead it elsewhere. */
export async function makeWorkingDirectory(
  root: string,
  wanted: ContainerPath,
  mounts: readonly MountPoint[],
): Promise<void> {
  const path = throughLinks(root, wanted, (each) => mounts.some(({ containerPath }) => containerPath.equals(each)));
  const mount = mountAt(path, mounts);
  const location =
    mount === undefined ? path.below(root) : resolvedWithin(mount.source, path.from(mount.containerPath));
  if (location !== null && !existsSync(location)) await mkdir(location, { recursive: true });
}
