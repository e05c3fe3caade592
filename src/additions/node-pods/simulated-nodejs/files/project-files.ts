/**
 * Lets the program of a pod in a simulation read the files of its project (the folder on the machine that stands for
 * its image) and of its packages, at the paths that they have on the machine. Each file is copied into the container's
 * in-memory file system at its first use. No other file of the machine can be seen.
 */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, join, resolve, sep } from 'node:path';
import type { ProjectPlace } from '../../../../kubernetes/ports/container-thread.ts';
import { isWithin, packageFolderOf } from '../../../../platform/nodejs/project-paths.ts';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { addFile, addFolder, type FolderInode, type Inode, writeAt } from '../../../../runtime/sim/disk/inode.ts';
import { isOmitted } from '../../projects/omitted-paths.ts';

export class ProjectFiles {
  readonly #root: FolderInode;
  readonly #project: string;
  readonly #place: ProjectPlace;
  readonly #unread = new WeakMap<Inode, string>();
  readonly #copies = new WeakSet<Inode>();
  readonly #shown = new Set<string>();

  constructor(root: FolderInode, place: ProjectPlace) {
    this.#root = root;
    this.#project = place.folder;
    this.#place = place;
    this.#show(place.folder);
  }

  /** Shows a file that the loader has found outside of the project, or its package, such as one of a workspace. */
  reveal(path: string, isInPackage: boolean): void {
    if (isWithin(path, this.#project) || [...this.#shown].some((shown) => isWithin(path, shown))) return;
    if (unscoped(() => privateFiles()(path))) return;
    const folder = isInPackage ? packageFolderOf(dirname(path)) : undefined;
    if (folder !== undefined) return this.#show(folder);
    const parent = makeFolders(this.#root, partsOf(dirname(path)));
    const file = parent.children.has(basename(path)) ? undefined : addFile(parent, basename(path), 0);
    if (file !== undefined) this.#copy(file, path);
  }

  isUnchanged(node: Inode): boolean {
    return this.#copies.has(node) && node.modifiedAtMs === 0;
  }

  /** Must be called with each path before it is resolved. Packages can be installed outside of the project. */
  expect(path: string): void {
    const [packages] = /^.*?[/\\]node_modules(?=[/\\])/.exec(path) ?? [];
    if (packages !== undefined && !this.#shown.has(packages) && !isWithin(packages, this.#project))
      this.#show(resolve(packages));
  }

  /** Must be called with each node before it is used. */
  load(node: Inode): void {
    const path = this.#unread.get(node);
    if (path === undefined) return;
    this.#unread.delete(node);
    if (node.type === 'file') writeAt(node, 0, readFileSync(path));
    else if (node.type === 'folder') unscoped(() => this.#list(node, path));
  }

  #show(path: string): void {
    this.#shown.add(path);
    if (existsSync(path)) this.#unread.set(makeFolders(this.#root, partsOf(path)), path);
  }

  #copy(node: Inode, path: string): void {
    this.#unread.set(node, path);
    this.#copies.add(node);
  }

  #list(folder: FolderInode, parent: string): void {
    const isPrivate = privateFiles();
    for (const entry of readdirSync(parent, { withFileTypes: true })) {
      const { name } = entry;
      const listed = join(parent, name);
      const known = folder.children.get(name);
      // A folder on the way to a mount is there before its files.
      const isPlaceholder = known?.type === 'folder' && !this.#copies.has(known);
      if ((known !== undefined && !isPlaceholder) || (entry.isSymbolicLink() && !existsSync(listed))) continue;
      const path = entry.isSymbolicLink() ? realpathSync(listed) : listed;
      const isOutside = !isWithin(path, this.#project) && !isWithin(path, parent) && !listed.includes('node_modules');
      if (isOutside || isPrivate(path) || isPrivate(listed) || isOmitted(listed, this.#place)) continue;
      const type = entry.isSymbolicLink() ? statSync(path) : entry;
      const node = type.isDirectory()
        ? (known ?? addFolder(folder, name, 0))
        : !known && type.isFile() && addFile(folder, name, 0);
      if (node) this.#copy(node, path);
    }
  }
}

/** Returns a test for the kubeconfigs of the user, and the hidden entries of the home folder. */
function privateFiles(): (path: string) => boolean {
  const listed = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const kubeconfigs = new Set(listed.map((path) => resolve(path)));
  const home = existsSync(homedir()) ? realpathSync(homedir()) : null;
  return (path) =>
    path.split(sep).includes('.kube') ||
    kubeconfigs.has(path) ||
    (dirname(path) === home && basename(path).startsWith('.'));
}

/** Returns the names in a path. One of Windows loses its drive. */
export function partsOf(path: string): string[] {
  const separated = sep === '/' ? path : path.replace(/^\w:/, '').replaceAll(sep, '/');
  return separated.split('/').filter((name) => name !== '' && name !== '.');
}

/** Returns the folder at a path, and creates what is missing. */
export function makeFolders(root: FolderInode, parts: readonly string[]): FolderInode {
  return parts.reduce((folder, name) => {
    const child = folder.children.get(name);
    return child?.type === 'folder' ? child : addFolder(folder, name, root.modifiedAtMs);
  }, root);
}

/** Writes a file of the kubelet, which is durable at once. */
export function putFile(root: FolderInode, path: string, bytes: Uint8Array, nowMs: number, mode?: number): void {
  const parts = partsOf(path);
  const name = parts.pop() ?? '';
  writeAt(addFile(makeFolders(root, parts), name, nowMs, mode), 0, bytes);
}
