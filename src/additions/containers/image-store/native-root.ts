/**
 * Creates the root file system of an image for Linux containers, once for each image. Containers mount it read-only,
 * with a folder of their own above it for their changes. Owners, permissions and times are those of the layers, which
 * needs root.
 *
 * The first image with a layer takes the contents of its files, and leaves symbolic links to them in the layer. Other
 * images copy them. So each file has as many names as in its image: some programs refuse files with more.
 */
import {
  chmodSync,
  chownSync,
  constants,
  copyFileSync,
  lchownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import type { TreeEntry } from '../images/image-tree.ts';
import type { NativeAttributes } from '../images/layer-entry.ts';
import { millisecondsPerSecond } from './image-archive.ts';
import type { WrittenTree } from './image-work.ts';

export interface NativeRootTask {
  /** The file with the merged tree. */
  readonly tree: string;
  /** Afterwards it is complete, or does not exist. */
  readonly root: string;
}

/** Two calls must not work on the same layers at once. */
export function makeNativeRoot({ tree, root }: NativeRootTask): void {
  const { layers, entries } = JSON.parse(readFileSync(tree, 'utf8')) as WrittenTree;
  const draft = `${root}.draft`;
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft, { recursive: true, mode: 0o755 });
  /** The first path of each content. The other ones are links to it. */
  const placed = new Map<string, string>();
  const taken: (readonly [content: string, path: string])[] = [];
  for (const entry of entries) {
    const path = join(draft, entry.path);
    if (entry.type === 'directory') mkdirSync(path, { mode: entry.mode });
    else if (entry.type === 'symlink') symlinkSync(entry.written, path);
    else {
      const content = join(layers[entry.layer] ?? '', String(entry.content));
      const first = placed.get(content);
      const isTaken = first === undefined && lstatSync(content).isSymbolicLink();
      if (isTaken) copyFileSync(content, path, constants.COPYFILE_FICLONE);
      else linkSync(first ?? content, path);
      if (first === undefined) placed.set(content, path);
      if (first === undefined && !isTaken) taken.push([content, entry.path]);
    }
    if (entry.type !== 'symlink') setAttributes(path, entry);
    else {
      changeOwner(lchownSync, path, entry.native);
      setTime(path, entry.native);
    }
  }
  // New files have changed the times of their folders.
  for (const entry of entries.toReversed()) {
    if (entry.type === 'directory') setTime(join(draft, entry.path), entry.native);
  }
  renameSync(draft, root);
  for (const [content, path] of taken) {
    symlinkSync(join(root, path), `${content}.link`);
    renameSync(`${content}.link`, content);
  }
}

function setAttributes(path: string, { mode, native }: Exclude<TreeEntry, { type: 'symlink' }>): void {
  // A change of the owner clears the bit for set-user-id, so the permissions come last.
  changeOwner(chownSync, path, native);
  chmodSync(path, native?.mode ?? mode);
  setTime(path, native);
}

/** A user namespace can lack the owner. Then the file belongs to root. */
function changeOwner(change: typeof chownSync, path: string, native: NativeAttributes | undefined): void {
  try {
    change(path, native?.uid ?? 0, native?.gid ?? 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
  }
}

function setTime(path: string, native: NativeAttributes | undefined): void {
  // Node.js takes a negative number for the current time, but not a date before 1970.
  const modifiedAt = new Date((native?.modifiedAt ?? 0) * millisecondsPerSecond);
  lutimesSync(path, modifiedAt, modifiedAt);
}
