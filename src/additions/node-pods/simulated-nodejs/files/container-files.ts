/**
 * The file system as one simulated process (the program of a pod in a simulation) sees it: its root folder with the
 * mounted volumes, and the system calls that create, rename and remove entries.
 */

import { isAbsolute, resolve } from 'node:path';
import { utf8, utf8Text } from '../../../../base/bytes.ts';
import type { ProjectPlace } from '../../../../kubernetes/ports/container-thread.ts';
import { foldersAround, isWithin, withoutAlias } from '../../../../platform/nodejs/project-paths.ts';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { addLink, type FolderInode, holds, type Inode } from '../../../../runtime/sim/disk/inode.ts';
import type { SystemCalls } from '../../../../runtime/sim/disk/system-calls.ts';
import { Volume } from '../../../../runtime/sim/disk/volume.ts';
import { rootUser } from '../../../shell/interpreter/tool.ts';
import { ContainerUser, type FileUse } from '../../container/container-user.ts';
import { imageFilesOf } from '../../container/image-files.ts';
import { makeFolders, ProjectFiles, partsOf, putFile } from './project-files.ts';
import { currentFolderOf } from './projected-files.ts';

interface Mounted {
  readonly volume: Volume;
  readonly isReadOnly: boolean;
}

/** Where a path leads. Its folder exists. */
export interface Located extends Mounted {
  /** The real path, without symbolic links, `.` and `..`. */
  readonly path: string;
  readonly folder: FolderInode;
  readonly name: string;
  readonly node: Inode | undefined;
}

export type Found<Node = Inode> = Located & { readonly node: Node };

/** A failed system call. Its message is a code such as ENOENT. */
export class Errno extends Error {}

const linksMax = 40;
/** The root and /dev have the device numbers up to this one. */
export const ownDevices = 2;

export class ContainerFiles {
  workingDirectory = '/';
  isRootReadOnly = false;
  umask = 0o022;
  user = new ContainerUser(rootUser, null);
  readonly calls: SystemCalls;
  readonly #root: Volume;
  /** By path. */
  readonly #mounts: Map<string, Mounted & { readonly node: Inode }>;
  /** By path. A volume around the project, such as one at /tmp, does not hide it. */
  readonly #wayToProject: Map<string, Inode>;
  readonly #nowMs: () => number;
  #project: ProjectFiles | undefined;
  #place: ProjectPlace | undefined;
  #firstDirectory = '/';

  /** With `other`, these are the same files for another process. */
  constructor(calls: SystemCalls, nowMs: () => number, other?: ContainerFiles) {
    const layer = (device: number): Volume =>
      new Volume({ device, medium: 'layer', nowMs, createdAtMs: calls.wallMs() });
    this.calls = calls;
    this.#nowMs = nowMs;
    this.#root = other ? other.#root : layer(1);
    this.#mounts = other ? other.#mounts : new Map();
    this.#wayToProject = other ? other.#wayToProject : new Map();
    if (other !== undefined) return;
    for (const name of ['tmp', 'root']) makeFolders(this.root, [name]);
    this.mount('/dev', layer(ownDevices), '', false);
  }

  get root(): FolderInode {
    return this.#root.root;
  }

  get mountPaths(): readonly string[] {
    return [...this.#mounts.keys()];
  }

  /** Returns the same files for a further process of the container. */
  forProcess(calls: SystemCalls, workingDirectory = this.#firstDirectory): ContainerFiles {
    const files = new ContainerFiles(calls, this.#nowMs, this);
    files.#project = this.#project;
    files.#place = this.#place;
    files.user = this.user;
    return Object.assign(files, { workingDirectory: resolve(workingDirectory), isRootReadOnly: this.isRootReadOnly });
  }

  /** Sets the working directory of the container, and creates it. */
  enter(path: string): void {
    this.workingDirectory = path;
    this.#firstDirectory = path;
    this.#makeWorkingDirectory(this.#place === undefined ? path : withoutAlias(path, this.#place));
  }

  /** Shows the project, and enters the working directory. A volume below the alias is mounted in the project. */
  showProject(place: ProjectPlace): void {
    const { folder, alias, workingDirectory } = place;
    const mounts = [...this.#mounts];
    this.#mounts.clear();
    if (alias !== null) {
      const parts = partsOf(alias);
      const name = parts.pop() ?? '';
      const parent = makeFolders(this.root, parts);
      parent.children.delete(name);
      addLink(parent, name, 0, folder);
    }
    for (const [path, mounted] of mounts) this.#attach(withoutAlias(resolve(path), place), mounted);
    this.#project = new ProjectFiles(this.root, place);
    this.#place = place;
    for (const path of foldersAround(folder))
      this.#wayToProject.set(keyOf(path), makeFolders(this.root, partsOf(path)));
    for (const { path, text, mode } of unscoped(() => imageFilesOf(place)?.additions(mounts.map(([at]) => at))) ?? []) {
      if (text === undefined) makeFolders(this.root, partsOf(path));
      else putFile(this.root, path, utf8(text), 0, mode);
    }
    this.enter(workingDirectory);
  }

  mount(path: string, volume: Volume, subPath: string, isReadOnly: boolean): void {
    const inner = partsOf(subPath);
    const top = inner.length === 0 ? volume.root : currentFolderOf(volume.root);
    const node = makeFolders(top, inner.slice(0, -1)).children.get(inner.at(-1) ?? '') ?? makeFolders(top, inner);
    this.#attach(path, { node, volume, isReadOnly });
  }

  /** Returns the paths of the volumes that contain a path. */
  mountsAround(path: string): readonly string[] {
    const key = `${keyOf(path)}/`;
    return this.mountPaths.filter((mount) => key.startsWith(`${mount}/`)).map((mount) => resolve(mount));
  }

  /** Shows a file of the machine outside of the project, or its whole package. */
  reveal(path: string, isInPackage: boolean): void {
    this.#project?.reveal(path, isInPackage);
  }

  /** Returns whether a file is an unchanged copy of one on the machine. */
  isCopyOfHostFile(node: Inode): boolean {
    return this.#project?.isUnchanged(node) === true;
  }

  /** With `follows` false, a link at the end of the path is not followed. */
  locate(path: string, follows = true): Located {
    if (path === '') throw new Errno('ENOENT');
    const own = isAbsolute(path) ? path : `${this.workingDirectory}/${path}`;
    // The alias is a link, but a copy can hide a file of the folder to which that leads.
    if (this.#place?.copies?.some((copy) => isWithin(resolve(own), copy.path)))
      return this.#walk(withoutAlias(resolve(own), this.#place), follows);
    return this.#walk(own, follows);
  }

  #walk(path: string, follows: boolean): Located {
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
    const names = partsOf(path);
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
    return this.textIfFile(path) ?? '';
  }

  textIfFile(path: string): string | null {
    try {
      const { node } = this.find(path);
      return node.type === 'file' ? utf8Text(node.bytes.subarray(0, node.size)) : null;
    } catch {
      return null;
    }
  }

  createFile(at: Located, mode: number): Found {
    return this.add(at, at.folder.device.newFile(this.calls.wallMs(), mode));
  }

  createFolder(at: Located, mode: number): void {
    this.add(at, at.folder.device.newFolder(this.calls.wallMs(), mode));
  }

  add(at: Located, node: Inode): Found {
    if (at.node !== undefined) throw new Errno('EEXIST');
    if (node.device !== at.folder.device) throw new Errno('EXDEV');
    const volume = this.writable(at, 'create');
    // A folder needs a block, while an empty file only needs an inode.
    if (node.type === 'folder' && this.calls.isFull(volume)) throw new Errno('ENOSPC');
    this.calls.link(volume, { type: 'create', path: at.path }, [[at.folder, at.name, node]]);
    return { ...at, node };
  }

  remove(at: Found, isFolder: boolean): void {
    const volume = this.writable(at, 'unlink');
    this.#checkReplaceable(at, isFolder);
    this.calls.link(volume, { type: 'delete', path: at.path }, [[at.folder, at.name, undefined]]);
  }

  rename(from: Found, to: Located): void {
    if (from.node === to.node) return;
    if (from.volume !== to.volume) throw new Errno('EXDEV');
    if (this.#mounts.has(from.path)) throw new Errno('EBUSY');
    if (holds(from.node, to.folder)) throw new Errno('EINVAL');
    this.#checkReplaceable(to, from.node.type === 'folder');
    this.writable(from, 'unlink');
    this.calls.link(this.writable(to, 'unlink'), { type: 'rename', path: `${from.path} to ${to.path}` }, [
      [from.folder, from.name, undefined],
      [to.folder, to.name, from.node],
    ]);
  }

  /** Returns the volume of a path, if the process may change it. */
  writable({ volume, isReadOnly, path }: Located, use: FileUse): Volume {
    if (isReadOnly) throw new Errno('EROFS');
    const code = volume === this.#root ? unscoped(() => this.user.refusal(path, use)) : null;
    if (code !== null) throw new Errno(code);
    return volume;
  }

  #attach(path: string, mounted: Mounted & { readonly node: Inode }): void {
    const parts = partsOf(path);
    if (mounted.node.type === 'folder') makeFolders(this.root, parts);
    else makeFolders(this.root, parts.slice(0, -1)).children.set(parts.at(-1) ?? '', mounted.node);
    this.#mounts.set(keyOf(path), mounted);
  }

  /** Creates the working directory and its missing parents, also in a volume. */
  #makeWorkingDirectory(path: string): void {
    for (const folder of foldersAround(path).toReversed()) {
      const at = this.#walk(folder, true);
      if (at.node === undefined) makeFolders(at.folder, [at.name]);
    }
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
    const node = folder.children.get(name);
    const way = node === undefined && volume !== this.#root ? this.#wayToProject.get(path) : undefined;
    const child = {
      path,
      folder,
      name,
      node: node ?? way,
      volume: way === undefined ? volume : this.#root,
      isReadOnly: way === undefined ? isReadOnly : this.isRootReadOnly,
      ...this.#mounts.get(path),
    };
    if (child.node === undefined) return child;
    this.#project?.load(child.node);
    this.calls.observe(child.volume, child.node);
    return child;
  }
}

function keyOf(path: string): string {
  return `/${partsOf(path).join('/')}`;
}
