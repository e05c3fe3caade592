/**
 * A tree of the files of an image or of a build folder, by their paths, in which symbolic links can be followed. The
 * image builder uses it to find the files that COPY and ADD name.
 */
import { targetOf } from './image-path.ts';
import { linksMax } from './limits.ts';

/** Paths do not begin with a slash. */
export interface TreeFile {
  readonly path: string;
  readonly type: 'directory' | 'file' | 'symlink';
  /** The target of a symbolic link. */
  readonly target?: string;
}

export class FileTree<File extends TreeFile = TreeFile> {
  readonly #files: ReadonlyMap<string, File>;

  constructor(files: readonly File[]) {
    this.#files = new Map(files.map((file) => [file.path, file]));
  }

  find(path: string): File | undefined {
    return this.#files.get(path);
  }

  all(): Iterable<File> {
    return this.#files.values();
  }

  isFolder(path: string): boolean {
    return path === '' || this.#files.get(path)?.type === 'directory';
  }

  /**
   * Follows the links in a path, but not that of its last part if `keepsLast`. Parts that do not exist stay as they
   * are. Returns null if the links lead out of the tree, or in circles.
   */
  resolve(path: string, keepsLast = false): string | null {
    let found: readonly string[] = [];
    const waiting = partsOf(path);
    let links = 0;
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      const next: readonly string[] = [...found, part];
      const file = this.#files.get(next.join('/'));
      if (file?.type !== 'symlink' || (keepsLast && waiting.length === 0)) {
        found = next;
        continue;
      }
      links += 1;
      const target = targetOf(found, file.target ?? '');
      if (target === null || links > linksMax) return null;
      waiting.unshift(...target);
      found = [];
    }
    return found.join('/');
  }
}

/** Returns the parts of a path from the root, without `..`. Nothing leads above the root. */
export function cleanParts(path: string): readonly string[] {
  const found: string[] = [];
  for (const part of partsOf(path)) {
    if (part === '..') found.pop();
    else found.push(part);
  }
  return found;
}

/** Returns the parts of a path. `.` and empty parts are left out. */
export function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}
