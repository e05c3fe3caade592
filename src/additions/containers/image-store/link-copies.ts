/** Replaces the symbolic links of an image with copies of their targets, for systems without such links. */
import { cpSync, existsSync, statSync } from 'node:fs';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import type { TreeEntry } from '../images/image-tree.ts';

interface Link {
  readonly path: ContainerPath;
  readonly target: ContainerPath;
}

/** Links to folders with more such links would multiply the copies. */
const copiedFilesMax = 100_000;
const copiedBytesMax = 1024 ** 3;
/** How many links can lead to each other. */
const roundsMax = 8;

/**
 * `root` has the folders and files already. Links without a target are left out, and so are links to a folder that
 * contains them. Throws if there is too much to copy.
 */
export function copyLinkTargets(root: string, entries: readonly TreeEntry[]): void {
  const filter = boundedCopy();
  let waiting = entries.flatMap((entry): Link[] => {
    if (entry.type !== 'symlink') return [];
    const path = ContainerPath.of(entry.path);
    const target = path.parent.join(entry.target);
    return path.isWithin(target) ? [] : [{ path, target }];
  });
  for (let round = 1; round <= roundsMax; round += 1) {
    // A folder is copied after the links in it, unless they form a circle.
    const unfinished = new Set(round === roundsMax ? [] : waiting.flatMap(({ path }) => foldersOf(path)));
    waiting = waiting.filter(({ path, target }) => {
      if (unfinished.has(target.text) || !existsSync(target.below(root))) return true;
      cpSync(target.below(root), path.below(root), { recursive: true, filter });
      return false;
    });
  }
}

function foldersOf({ parent }: ContainerPath): string[] {
  return parent.isRoot ? [] : [parent.text, ...foldersOf(parent)];
}

function boundedCopy(): (source: string) => boolean {
  let files = 0;
  let bytes = 0;
  return (source) => {
    files += 1;
    bytes += statSync(source).size;
    if (files <= copiedFilesMax && bytes <= copiedBytesMax) return true;
    const limit = `${copiedFilesMax} files or ${copiedBytesMax} bytes`;
    throw new Error(`the symbolic links of the image lead to more than ${limit}, which this system would have to copy`);
  };
}
