/**
 * Writes the files of a volume such as a ConfigMap in a simulation, so that they all change at once. The files go to a
 * new folder, and the symbolic link `..data` is then pointed at that folder. Each name in the volume is a symbolic link
 * through `..data`. Models kubernetes pkg/volume/util/atomic_writer.go.
 */
import type { VolumeContent } from '../../../../kubernetes/ports/programs-port.ts';
import { addLink, type FolderInode, type Inode } from '../../../../runtime/sim/disk/inode.ts';
import { makeFolders, partsOf, putFile } from './project-files.ts';

type Files = Extract<VolumeContent, { readonly type: 'files' }>['files'];

const dataLink = '..data';
const written = new WeakMap<FolderInode, { readonly files: Files; readonly count: number }>();

export function projectFiles(root: FolderInode, files: Files, nowMs: number): void {
  const last = written.get(root);
  if (last !== undefined && areSame(last.files, files)) return;
  const count = (last?.count ?? 0) + 1;
  written.set(root, { files, count });
  const time = new Date(nowMs).toISOString().slice(0, 19).replace(/\D/g, '_');
  const fresh = `..${time}.${count}`;
  const names = new Set(files.map(({ path }) => partsOf(path)[0] ?? ''));
  for (const name of root.children.keys()) if (!names.has(name)) root.children.delete(name);
  const folder = makeFolders(root, [fresh]);
  for (const { path, bytes, mode } of files) putFile(folder, path, bytes, nowMs, mode);
  addLink(root, dataLink, nowMs, fresh);
  for (const name of names) if (!root.children.has(name)) addLink(root, name, nowMs, `${dataLink}/${name}`);
}

export function isProjected(root: FolderInode): boolean {
  return written.has(root);
}

/** Returns the folder that has the current files of a volume. A `subPath` stays with it, and so sees no update. */
export function currentFolderOf(root: FolderInode): FolderInode {
  const link: Inode | undefined = written.has(root) ? root.children.get(dataLink) : undefined;
  return link?.type === 'link' ? makeFolders(root, [link.target]) : root;
}

function areSame(left: Files, right: Files): boolean {
  const isKept = ({ path, mode, bytes }: Files[number], index: number): boolean => {
    const other = right[index];
    return other?.path === path && other.mode === mode && Buffer.compare(bytes, other.bytes) === 0;
  };
  return left.length === right.length && left.every(isKept);
}
