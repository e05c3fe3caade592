/**
 * Keeps the list of host paths that stay shared with the nodes because an earlier version of Threemaster used them. The
 * list is stored in `cluster.json` in the data directory.
 */
import { existsSync } from 'node:fs';
import type { FormerHostPaths } from '../../cluster/topology/data-folder.ts';

export class KeptHostPaths implements FormerHostPaths {
  /** Undefined until they are known. */
  saved: readonly string[] | undefined;
  readonly #write: () => Promise<void>;

  /** `write` writes the file, with `saved` in it. */
  constructor(saved: readonly string[] | undefined, write: () => Promise<void>) {
    this.saved = saved;
    this.#write = write;
  }

  existing(): readonly string[] | null {
    return this.saved?.filter((path) => existsSync(path)) ?? null;
  }

  save(paths: readonly string[]): Promise<void> {
    this.saved = paths.filter((path) => existsSync(path));
    return this.#write();
  }
}
