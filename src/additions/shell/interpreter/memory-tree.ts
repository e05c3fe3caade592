/**
 * The files, folders and symbolic links of an in-memory file system, which the built-in shell uses for containers
 * without real files. Each belongs to a `MemoryStore`, a quota for the bytes and files of its tree.
 */
import { memoryBytesMax, memoryFilesMax } from './limits.ts';

export interface Room {
  readonly bytesMax: number;
  readonly filesMax: number;
}

/** The limits of a tree, and its current size. The size also counts for the outer store, if there is one. */
export class MemoryStore {
  readonly #room: Room;
  readonly #outer: MemoryStore | null;
  #bytes = 0;
  #files = 0;

  constructor(outer: MemoryStore | null = null, room: Partial<Room> = {}) {
    this.#room = { bytesMax: memoryBytesMax, filesMax: memoryFilesMax, ...room };
    this.#outer = outer;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get files(): number {
    return this.#files;
  }

  /**
   * Reserves memory, or releases it if the numbers are negative. Returns false and changes nothing if the limit would
   * be exceeded.
   */
  take(bytes: number, files: number): boolean {
    const isFull =
      (bytes > 0 && this.#bytes + bytes > this.#room.bytesMax) ||
      (files > 0 && this.#files + files > this.#room.filesMax);
    if (isFull || this.#outer?.take(bytes, files) === false) return false;
    this.#bytes += bytes;
    this.#files += files;
    return true;
  }

  /** Releases all memory, because the tree is no longer used. */
  release(): void {
    this.#outer?.take(-this.#bytes, -this.#files);
    this.#bytes = 0;
    this.#files = 0;
  }
}

export interface MemoryFolder {
  readonly type: 'folder';
  readonly store: MemoryStore;
  readonly children: Map<string, MemoryNode>;
  mode: number;
  modifiedAtMs: number;
}

export interface MemoryFile {
  readonly type: 'file';
  readonly store: MemoryStore;
  /** Only the first `size` bytes are used. */
  bytes: Uint8Array;
  size: number;
  mode: number;
  modifiedAtMs: number;
}

export interface MemoryLink {
  readonly type: 'link';
  readonly store: MemoryStore;
  readonly target: string;
  mode: number;
  modifiedAtMs: number;
}

export type MemoryNode = MemoryFolder | MemoryFile | MemoryLink;

/** Creates the root folder of a tree. It does not count as memory. */
export function memoryFolder(store: MemoryStore, modifiedAtMs: number, mode = 0o755): MemoryFolder {
  return { type: 'folder', store, children: new Map(), mode, modifiedAtMs };
}

const emptyContent = new Uint8Array(0);

/** Adds a new node to a folder. Returns undefined if the memory limit is reached. */
export function addFolder(folder: MemoryFolder, name: string, nowMs: number, mode = 0o755): MemoryFolder | undefined {
  return added(folder, name, nowMs, memoryFolder(folder.store, nowMs, mode));
}

export function addFile(folder: MemoryFolder, name: string, nowMs: number, mode = 0o644): MemoryFile | undefined {
  const { store } = folder;
  return added(folder, name, nowMs, { type: 'file', store, bytes: emptyContent, size: 0, mode, modifiedAtMs: nowMs });
}

export function addLink(folder: MemoryFolder, name: string, nowMs: number, target: string): MemoryLink | undefined {
  const { store } = folder;
  return added(folder, name, nowMs, { type: 'link', store, target, mode: 0o777, modifiedAtMs: nowMs });
}

/**
 * Returns whether `node` is `folder` or contains it. Paths cannot be compared, because a folder can be mounted in
 * several places.
 */
export function holds(node: MemoryNode, folder: MemoryFolder): boolean {
  const waiting = [node];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (next === folder) return true;
    if (next.type === 'folder') for (const child of next.children.values()) waiting.push(child);
  }
  return false;
}

function added<Node extends MemoryNode>(
  folder: MemoryFolder,
  name: string,
  nowMs: number,
  node: Node,
): Node | undefined {
  if (!folder.store.take(bytesIn(node), 1)) return undefined;
  folder.children.set(name, node);
  folder.modifiedAtMs = nowMs;
  return node;
}

/** Removes a node from its folder and releases the memory of its content. */
export function removeChild(folder: MemoryFolder, name: string, nowMs: number): void {
  const node = folder.children.get(name);
  if (node === undefined) return;
  folder.children.delete(name);
  folder.modifiedAtMs = nowMs;
  release(node);
}

function release(node: MemoryNode): void {
  node.store.take(-bytesIn(node), -1);
  if (node.type === 'folder') for (const child of node.children.values()) release(child);
}

/** Returns the number of bytes that a node uses in its store. */
function bytesIn(node: MemoryNode): number {
  if (node.type === 'folder') return 0;
  return node.type === 'file' ? node.size : node.target.length;
}

/** Writes at a position in a file. Returns false and writes nothing if the memory limit is reached. */
export function writeAt(file: MemoryFile, at: number, bytes: Uint8Array, nowMs: number): boolean {
  const end = at + bytes.length;
  if (end > file.size && !file.store.take(end - file.size, 0)) return false;
  if (end > file.bytes.length) {
    const grown = new Uint8Array(Math.max(end, 2 * file.bytes.length));
    grown.set(file.bytes.subarray(0, file.size));
    file.bytes = grown;
  }
  file.bytes.set(bytes, at);
  file.size = Math.max(file.size, end);
  file.modifiedAtMs = nowMs;
  return true;
}

export function truncate(file: MemoryFile, nowMs: number): void {
  file.store.take(-file.size, 0);
  file.bytes = emptyContent;
  file.size = 0;
  file.modifiedAtMs = nowMs;
}
