/**
 * The files, folders and symbolic links of the simulated file system as processes see them, which is the state of the
 * page cache. The functions here change them without a record, so no crash undoes that. A change that can be lost goes
 * through `Volume`.
 */
import { assert } from '../../../base/assert.ts';

/** A disk writes a sector completely or not at all. */
export const sectorBytes = 512;
/** The unit in which Linux caches a file and writes it back. */
export const pageBytes = 4_096;

/** What `chmod`, `chown` and `utimes` set. */
export interface Attributes {
  mode: number;
  uid: number;
  gid: number;
  accessedAtMs: number;
  modifiedAtMs: number;
}

interface Metadata extends Attributes {
  readonly device: Device;
  /** Unique on its device. */
  readonly number: number;
  /** The number of names that it has. A file without one lives on while it is open. */
  nameCount: number;
  /** The `ctime`: when its content, its attributes or its names last changed. */
  changedAtMs: number;
  readonly createdAtMs: number;
}

export interface Content {
  /** Only the first `size` bytes are used, and the others are zero. */
  bytes: Uint8Array;
  size: number;
}

export interface FileInode extends Metadata, Content {
  readonly type: 'file';
}

export interface FolderInode extends Metadata {
  readonly type: 'folder';
  readonly children: Map<string, Inode>;
}

export interface LinkInode extends Metadata {
  readonly type: 'link';
  readonly target: string;
}

export type Inode = FileInode | FolderInode | LinkInode;

/** Creates the inodes of one file system, without a name. */
export class Device {
  readonly number: number;
  #lastInode = 1;

  constructor(number: number) {
    this.number = number;
  }

  newFile(nowMs: number, mode = 0o644): FileInode {
    return { type: 'file', bytes: new Uint8Array(0), size: 0, ...this.#metadata(nowMs, mode) };
  }

  newFolder(nowMs: number, mode = 0o755): FolderInode {
    return { type: 'folder', children: new Map(), ...this.#metadata(nowMs, mode) };
  }

  newLink(nowMs: number, target: string): LinkInode {
    return { type: 'link', target, ...this.#metadata(nowMs, 0o777) };
  }

  #metadata(nowMs: number, mode: number): Metadata {
    this.#lastInode += 1;
    const times = { accessedAtMs: nowMs, modifiedAtMs: nowMs, changedAtMs: nowMs, createdAtMs: nowMs };
    return { device: this, number: this.#lastInode, nameCount: 0, mode, uid: 0, gid: 0, ...times };
  }
}

/** Gives a name to an inode, or removes the name. */
export function setEntry(folder: FolderInode, name: string, inode: Inode | undefined): void {
  const former = folder.children.get(name);
  if (former !== undefined) former.nameCount -= 1;
  assert(former === undefined || former.nameCount >= 0, 'an inode counts its names', { name });
  if (inode === undefined) folder.children.delete(name);
  else folder.children.set(name, inode);
  if (inode !== undefined) inode.nameCount += 1;
}

export function addFile(folder: FolderInode, name: string, nowMs: number, mode?: number): FileInode {
  return added(folder, name, folder.device.newFile(nowMs, mode));
}

export function addFolder(folder: FolderInode, name: string, nowMs: number): FolderInode {
  return added(folder, name, folder.device.newFolder(nowMs));
}

export function addLink(folder: FolderInode, name: string, nowMs: number, target: string): LinkInode {
  return added(folder, name, folder.device.newLink(nowMs, target));
}

function added<Added extends Inode>(folder: FolderInode, name: string, inode: Added): Added {
  setEntry(folder, name, inode);
  folder.modifiedAtMs = inode.createdAtMs;
  return inode;
}

/** Returns `st_nlink`. A folder is also named by its own `.`, and by the `..` of each folder in it. */
export function linkCountOf(inode: Inode): number {
  if (inode.type !== 'folder' || inode.nameCount === 0) return inode.nameCount;
  return 2 + [...inode.children.values()].filter(({ type }) => type === 'folder').length;
}

/** Returns whether `inode` is `folder` or contains it. Paths cannot tell, because a folder can have several mounts. */
export function holds(inode: Inode, folder: FolderInode): boolean {
  return (
    inode === folder || (inode.type === 'folder' && [...inode.children.values()].some((one) => holds(one, folder)))
  );
}

export function writeAt(content: Content, at: number, bytes: Uint8Array): void {
  if (at + bytes.length > content.size) resize(content, at + bytes.length);
  content.bytes.set(bytes, at);
}

/** Cuts a file, or extends it with zeros. */
export function resize(content: Content, size: number): void {
  assert(Number.isSafeInteger(size) && size >= 0, 'a size is a number of bytes', { size });
  if (size > content.bytes.length) {
    const grown = new Uint8Array(Math.max(size, 2 * content.bytes.length));
    grown.set(content.bytes.subarray(0, content.size));
    content.bytes = grown;
  }
  content.bytes.fill(0, size, content.size);
  content.size = size;
}

/** Returns the numbers of the sectors or pages that a range of bytes touches. */
export function unitsOf(at: number, length: number, unitBytes: number): readonly number[] {
  const first = Math.floor(at / unitBytes);
  const count = length === 0 ? 0 : Math.ceil((at + length) / unitBytes) - first;
  return Array.from({ length: count }, (_, index) => first + index);
}
