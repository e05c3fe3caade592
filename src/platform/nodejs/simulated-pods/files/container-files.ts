/** The files of one simulated container: its root with its mounts, and the system calls that change their names. */
import { isAbsolute } from 'node:path';
import {
  addFile,
  holds,
  type MemoryFile,
  type MemoryFolder,
  type MemoryNode,
  memoryFolder,
  writeAt,
} from '../../../../programs/shell/memory-tree.ts';
import { makeFolders, ProjectFiles, partsOf } from './project-files.ts';
import { Volume } from './volume.ts';

interface Mounted {
  readonly volume: Volume;
  readonly isReadOnly: boolean;
}

/** Where a path leads. Its folder exists. */
export interface Located extends Mounted {
  /** Without links and dots. */
  readonly path: string;
  readonly folder: MemoryFolder;
  readonly name: string;
  readonly node: MemoryNode | undefined;
}

export type Found<Node = MemoryNode> = Located & { readonly node: Node };

/** A failed system call. Its message is a code such as ENOENT. */
export class Errno extends Error {}

const linksMax = 40;

export class ContainerFiles {
  workingDirectory = '/';
  isRootReadOnly = false;
  readonly wallMs: () => number;
  readonly #root: Volume;
  /** By path. */
  readonly #mounts = new Map<string, Mounted & { readonly node: MemoryNode }>();
  #project: ProjectFiles | undefined;

  constructor(wallMs: () => number) {
    this.wallMs = wallMs;
    this.#root = new Volume(wallMs);
    for (const name of ['tmp', 'root']) makeFolders(this.root, [name]);
    this.mount('/dev', new Volume(wallMs), '', false);
  }

  get root(): MemoryFolder {
    return this.#root.root;
  }

  showProject(module: string): void {
    this.#project = new ProjectFiles(this.root, module);
  }

  mount(path: string, volume: Volume, subPath: string, isReadOnly: boolean): void {
    const inner = partsOf(subPath);
    const node =
      makeFolders(volume.root, inner.slice(0, -1)).children.get(inner.at(-1) ?? '') ?? makeFolders(volume.root, inner);
    makeFolders(this.root, partsOf(path));
    this.#mounts.set(`/${partsOf(path).join('/')}`, { node, volume, isReadOnly });
  }

  /** With `follows` false, a link at the end of the path is not followed. */
  locate(path: string, follows = true): Located {
    if (path === '') throw new Errno('ENOENT');
    this.#project?.expect(path);
    const { root: node } = this;
    const top: Located = {
      path: '',
      folder: node,
      name: '',
      node,
      volume: this.#root,
      isReadOnly: this.isRootReadOnly,
    };
    const names = partsOf(isAbsolute(path) ? path : `${this.workingDirectory}/${path}`);
    const trail: Located[] = [];
    for (let links = 0, name = names.shift(); name !== undefined; name = names.shift()) {
      const next = this.#child(trail.at(-1) ?? top, name);
      if (name === '..') trail.pop();
      else if (next.node?.type === 'link' && (follows || names.length > 0)) {
        links += 1;
        if (links > linksMax) throw new Errno('ELOOP');
        if (isAbsolute(next.node.target)) trail.length = 0;
        names.unshift(...partsOf(next.node.target));
      } else trail.push(next);
    }
    return trail.at(-1) ?? { ...top, path: '/' };
  }

  find(path: string, follows = true): Found {
    const located = this.locate(path, follows);
    if (located.node === undefined) throw new Errno('ENOENT');
    return located as Found;
  }

  /** Returns the content of a file, or an empty string if there is none. */
  text(path: string): string {
    try {
      const { node } = this.find(path);
      return node.type === 'file' ? Buffer.from(node.bytes.subarray(0, node.size)).toString() : '';
    } catch {
      return '';
    }
  }

  createFile(at: Located, mode: number): Found {
    const { store } = at.folder;
    return this.add(at, { type: 'file', store, bytes: new Uint8Array(0), size: 0, mode, modifiedAtMs: this.wallMs() });
  }

  createFolder(at: Located, mode: number): void {
    this.add(at, memoryFolder(at.folder.store, this.wallMs(), mode));
  }

  add(at: Located, node: MemoryNode): Found {
    if (at.node !== undefined) throw new Errno('EEXIST');
    if (node.store !== at.folder.store) throw new Errno('EXDEV');
    writable(at).link(`the creation of ${at.path}`, [[at.folder, at.name, node]], node);
    return { ...at, node };
  }

  remove(at: Found, isFolder: boolean): void {
    this.#checkReplaceable(at, isFolder);
    writable(at).link(`the deletion of ${at.path}`, [[at.folder, at.name, undefined]]);
  }

  rename(from: Found, to: Located): void {
    if (from.node === to.node) return;
    if (from.volume !== to.volume) throw new Errno('EXDEV');
    if (this.#mounts.has(from.path)) throw new Errno('EBUSY');
    if (holds(from.node, to.folder)) throw new Errno('EINVAL');
    this.#checkReplaceable(to, from.node.type === 'folder');
    writable(from);
    writable(to).link(`the rename of ${from.path} to ${to.path}`, [
      [from.folder, from.name, undefined],
      [to.folder, to.name, from.node],
    ]);
  }

  #checkReplaceable({ node, path }: Located, isFolder: boolean): void {
    if (node === undefined) return;
    if ((node.type === 'folder') !== isFolder) throw new Errno(isFolder ? 'ENOTDIR' : 'EISDIR');
    if (this.#mounts.has(path) || path === '/') throw new Errno('EBUSY');
    if (node.type === 'folder' && node.children.size > 0) throw new Errno('ENOTEMPTY');
  }

  #child({ node: folder, path: parent, volume, isReadOnly }: Located, name: string): Located {
    if (folder?.type !== 'folder') throw new Errno(folder === undefined ? 'ENOENT' : 'ENOTDIR');
    const path = `${parent}/${name}`;
    const child = {
      path,
      folder,
      name,
      node: folder.children.get(name),
      volume,
      isReadOnly,
      ...this.#mounts.get(path),
    };
    if (child.node !== undefined) this.#project?.load(child.node);
    return child;
  }
}

export function writable({ volume, isReadOnly }: Mounted): Volume {
  if (isReadOnly) throw new Errno('EROFS');
  return volume;
}

/** Writes a file of the kubelet, which is durable at once. */
export function putFile(root: MemoryFolder, path: string, bytes: Uint8Array, nowMs: number, mode?: number): void {
  const parts = partsOf(path);
  const name = parts.pop() ?? '';
  writeAt(addFile(makeFolders(root, parts), name, nowMs, mode) as MemoryFile, 0, bytes, nowMs);
}
