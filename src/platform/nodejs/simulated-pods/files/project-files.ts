/**
 * Shows a simulated container the files of its project and of its packages, at the paths that they have on the machine.
 * Each is copied into the container's memory at its first use. Nothing else of the machine can be seen.
 */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve, sep } from 'node:path';
import {
  addFile,
  addFolder,
  type MemoryFolder,
  type MemoryNode,
  writeAt,
} from '../../../../programs/shell/memory-tree.ts';
import { unscoped } from '../../scopes/scope.ts';

export class ProjectFiles {
  readonly #root: MemoryFolder;
  readonly #project: string;
  readonly #unread = new WeakMap<MemoryNode, string>();
  readonly #shown = new Set<string>();

  /** The project is the folder of the nearest `package.json`, or else that of the module. */
  constructor(root: MemoryFolder, module: string) {
    const folder = dirname(realpathSync(module));
    this.#root = root;
    this.#project = packageFolderOf(folder) ?? folder;
    this.#show(this.#project);
  }

  /** Must be called with each path before it is resolved. Packages can be installed outside of the project. */
  expect(path: string): void {
    const [packages] = /^.*?[/\\]node_modules(?=[/\\])/.exec(path) ?? [];
    if (packages !== undefined && !this.#shown.has(packages) && !isWithin(packages, this.#project))
      this.#show(resolve(packages));
  }

  /** Must be called with each node before it is used. */
  load(node: MemoryNode): void {
    const path = this.#unread.get(node);
    if (path === undefined) return;
    this.#unread.delete(node);
    if (node.type === 'file') writeAt(node, 0, readFileSync(path), 0);
    else if (node.type === 'folder') unscoped(() => this.#list(node, path));
  }

  #show(path: string): void {
    this.#shown.add(path);
    if (existsSync(path)) this.#unread.set(makeFolders(this.#root, partsOf(path)), path);
  }

  #list(folder: MemoryFolder, parent: string): void {
    const kubeconfigs = new Set((process.env['KUBECONFIG'] ?? '').split(delimiter).map((path) => resolve(path)));
    const isHome = existsSync(homedir()) && parent === realpathSync(homedir());
    for (const entry of readdirSync(parent, { withFileTypes: true })) {
      const { name } = entry;
      const listed = join(parent, name);
      if (folder.children.has(name) || (entry.isSymbolicLink() && !existsSync(listed))) continue;
      const path = entry.isSymbolicLink() ? realpathSync(listed) : listed;
      const isOutside = !isWithin(path, this.#project) && !isWithin(path, parent) && !listed.includes('node_modules');
      if (isOutside || path.split(sep).includes('.kube') || kubeconfigs.has(path) || (isHome && name.startsWith('.')))
        continue;
      const type = entry.isSymbolicLink() ? statSync(path) : entry;
      const node = type.isDirectory() ? addFolder(folder, name, 0) : type.isFile() && addFile(folder, name, 0);
      if (node) this.#unread.set(node, path);
    }
  }
}

/** Returns the names in a path. One of Windows loses its drive. */
export function partsOf(path: string): string[] {
  const separated = sep === '/' ? path : path.replace(/^\w:/, '').replaceAll(sep, '/');
  return separated.split('/').filter((name) => name !== '' && name !== '.');
}

/** Returns the folder at a path, and creates what is missing. */
export function makeFolders(root: MemoryFolder, parts: readonly string[]): MemoryFolder {
  return parts.reduce((folder, name) => {
    const child = folder.children.get(name);
    return child?.type === 'folder' ? child : (addFolder(folder, name, root.modifiedAtMs) as MemoryFolder);
  }, root);
}

function packageFolderOf(folder: string): string | undefined {
  if (dirname(folder) === folder) return undefined;
  return existsSync(join(folder, 'package.json')) ? folder : packageFolderOf(dirname(folder));
}

function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder + sep);
}
