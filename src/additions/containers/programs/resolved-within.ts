/**
 * Resolves paths on this machine that can contain symbolic links from a container.
 * Models kubernetes pkg/volume/util/subpath, which prevents containers from reaching files of the machine through a
 * link in a volume (CVE-2017-1002101).
 */

import { lstatSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import { nameOnMachine } from '../../../platform/system/file-names.ts';

/**
 * Returns the real path of `path` below `base`, without symbolic links. Parts at the end of the path that do not exist
 * are kept. Returns null if `base` does not exist, or if a link is broken or leads outside.
 */
export function resolvedWithin(base: string, path: ContainerPath): string | null {
  const start = targetOf(base);
  if (start === null) return null;
  let location = start;
  for (const part of path.parts) {
    location = join(location, nameOnMachine(part));
    if (lstatSync(location, { throwIfNoEntry: false })?.isSymbolicLink() !== true) continue;
    const target = targetOf(location);
    if (target === null || (target !== start && !target.startsWith(start + sep))) return null;
    location = target;
  }
  return location;
}

function targetOf(link: string): string | null {
  try {
    return realpathSync(link);
  } catch {
    return null;
  }
}
