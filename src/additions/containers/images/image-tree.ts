/**
 * The files of an image, which result from applying its layers in order:
 *
 *   layer 1: app/, app/a, app/b      layer 2: app/.wh.a, app/b      the image: app/, app/b of layer 2
 *
 * This module decides which files exist, but copies no bytes. A file is identified by its layer and its number in that
 * layer. Symbolic links are followed inside the image, and never lead out of it.
 * Models opencontainers/image-spec layer.md "Applying Changesets".
 */
import { relativeLink, targetOf } from './image-path.ts';
import type { LayerEntry, NativeAttributes } from './layer-entry.ts';
import { linksMax } from './limits.ts';

type Parts = readonly string[];

interface Folder {
  readonly type: 'directory';
  mode: number;
  native?: NativeAttributes | undefined;
  readonly children: Map<string, Node>;
}

interface FileNode {
  readonly type: 'file';
  readonly mode: number;
  readonly layer: number;
  readonly content: number;
  readonly sizeBytes: number;
  readonly native?: NativeAttributes | undefined;
}

interface Link {
  readonly type: 'symlink';
  readonly target: string;
  readonly native?: NativeAttributes | undefined;
}

type Node = Folder | FileNode | Link;

/**
 * An entry to create. Folders come before their content. The `target` of a link is relative and inside the root, and
 * `written` is the target in the layer.
 */
export type TreeEntry =
  | {
      readonly type: 'directory';
      readonly path: string;
      readonly mode: number;
      readonly native?: NativeAttributes | undefined;
    }
  | ({ readonly path: string } & FileNode)
  | ({ readonly path: string; readonly written: string } & Link);

const folderMode = 0o755;

/** A layer cannot be applied to those below it. The message gives the reason. */
export class LayerError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'LayerError';
  }
}

export class ImageTree {
  readonly #root: Folder = { type: 'directory', mode: folderMode, children: new Map() };
  #layers = 0;

  /**
   * Applies a layer to the previous ones. Throws LayerError. Its whiteouts are processed first, because they only
   * affect the layers below.
   */
  add(entries: readonly LayerEntry[]): void {
    const layer = this.#layers;
    this.#layers += 1;
    for (const entry of entries) if (entry.type === 'opaque' || entry.type === 'whiteout') this.#hide(entry);
    for (const entry of entries) if (entry.type !== 'opaque' && entry.type !== 'whiteout') this.#place(entry, layer);
  }

  /** Returns all entries, sorted in each folder. */
  entries(): readonly TreeEntry[] {
    const found: TreeEntry[] = [];
    const visit = (folder: Folder, at: Parts): void => {
      for (const [name, node] of [...folder.children].sort(([left], [right]) => (left < right ? -1 : 1))) {
        const parts = [...at, name];
        const path = parts.join('/');
        if (node.type === 'file') found.push({ path, ...node });
        else if (node.type === 'directory') {
          found.push({ type: 'directory', path, mode: node.mode, native: node.native });
          visit(node, parts);
        } else {
          // Links that lead above the root were refused. A link can still do so if another link has moved its folder.
          // Then its target is the root.
          const target = relativeLink(at, targetOf(at, node.target) ?? []);
          found.push({ ...node, path, target, written: node.target });
        }
      }
    };
    visit(this.#root, []);
    return found;
  }

  #hide({ type, path }: Extract<LayerEntry, { type: 'opaque' | 'whiteout' }>): void {
    const name = type === 'whiteout' ? path.at(-1) : undefined;
    const found = this.#resolve(name === undefined ? path : path.slice(0, -1), false);
    if (found === null) return;
    if (name === undefined) found.folder.children.clear();
    else found.folder.children.delete(name);
  }

  #place(entry: Exclude<LayerEntry, { type: 'opaque' | 'whiteout' }>, layer: number): void {
    const name = entry.path.at(-1);
    if (name === undefined) {
      if (entry.type === 'directory') this.#root.mode = entry.mode;
      return;
    }
    const { folder, path } = this.#mustResolve(entry.path.slice(0, -1));
    switch (entry.type) {
      case 'directory': {
        const known = folder.children.get(name);
        const { mode, native } = entry;
        if (known?.type === 'directory') Object.assign(known, { mode, native });
        else folder.children.set(name, { type: 'directory', mode, native, children: new Map() });
        return;
      }
      case 'file': {
        const { mode, content, sizeBytes, native } = entry;
        folder.children.set(name, { type: 'file', mode, layer, content, sizeBytes, native });
        return;
      }
      case 'symlink':
        if (targetOf(path, entry.target) === null) {
          throw new LayerError(`the link ${JSON.stringify(entry.path.join('/'))} leads out of the image`);
        }
        folder.children.set(name, { type: 'symlink', target: entry.target, native: entry.native });
        return;
      case 'link': {
        const node = this.#find(entry.target);
        if (node === null || node.type === 'directory') {
          const names = [entry.path, entry.target].map((parts) => JSON.stringify(parts.join('/')));
          throw new LayerError(`the link ${names[0]} needs the file ${names[1]}, which is not there`);
        }
        folder.children.set(name, node);
        return;
      }
    }
  }

  #find(path: Parts): Node | null {
    const found = this.#resolve(path.slice(0, -1), false);
    return found?.folder.children.get(path.at(-1) ?? '') ?? null;
  }

  #mustResolve(path: Parts): { readonly folder: Folder; readonly path: Parts } {
    const found = this.#resolve(path, true);
    if (found === null) throw new LayerError(`${JSON.stringify(path.join('/'))} leads nowhere, or out of the image`);
    return found;
  }

  /**
   * Finds a folder and follows links. With `makes`, missing folders are created, and files on the path are replaced by
   * folders.
   */
  #resolve(path: Parts, makes: boolean): { readonly folder: Folder; readonly path: Parts } | null {
    let trail: { readonly name: string; readonly folder: Folder }[] = [];
    const waiting = [...path];
    let links = 0;
    const current = (): Folder => trail.at(-1)?.folder ?? this.#root;
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
      let node = current().children.get(name);
      if (node?.type === 'symlink') {
        links += 1;
        const target = targetOf(
          trail.map((each) => each.name),
          node.target,
        );
        if (links > linksMax || target === null) return null;
        waiting.unshift(...target);
        trail = [];
        continue;
      }
      if (node?.type !== 'directory') {
        if (!makes) return null;
        node = { type: 'directory', mode: folderMode, children: new Map() };
        current().children.set(name, node);
      }
      trail.push({ name, folder: node });
    }
    return { folder: current(), path: trail.map(({ name }) => name) };
  }
}
