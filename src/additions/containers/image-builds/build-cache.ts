/** Keeps the layers of builds, so that the next build repeats only what has changed. */
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { hexOf } from '../../../node/images/digest.ts';
import { hashOf } from '../image-store/content-hash.ts';
import type { StoredLayer } from './layer-writer.ts';

/** The layers that were not used for the longest time are removed if all are larger than this. */
const cacheBytesMax = 10 * 1024 * 1024 * 1024;

export class BuildCache {
  readonly #folder: string;
  readonly #isRead: boolean;

  /** With `isRead` false, all steps are repeated, and their layers replace the former ones. */
  private constructor(folder: string, isRead: boolean) {
    this.#folder = folder;
    this.#isRead = isRead;
  }

  static async open(folder: string, isRead: boolean): Promise<BuildCache> {
    for (const name of ['layers', 'steps', 'mounts']) {
      await mkdir(join(folder, name), { recursive: true, mode: 0o700 });
    }
    return new BuildCache(folder, isRead);
  }

  get layers(): string {
    return join(this.#folder, 'layers');
  }

  /** Returns the file for a layer, which may not exist. */
  fileOf(digest: string): string {
    return join(this.layers, hexOf(digest));
  }

  mount(id: string): string {
    return resolve(this.#folder, 'mounts', hashOf(id));
  }

  /** Returns the layer of a step. Null if the step changes nothing, and undefined if it is not known. */
  async find(step: object): Promise<StoredLayer | null | undefined> {
    if (!this.#isRead) return undefined;
    const file = this.#stepFile(step);
    const text = await readFile(file, 'utf8').catch(() => null);
    if (text === null) return undefined;
    const layer = JSON.parse(text) as Omit<StoredLayer, 'file'> | null;
    if (layer === null) return null;
    const found = this.fileOf(layer.digest);
    const now = new Date();
    const isThere = await utimes(found, now, now).then(
      () => true,
      () => false,
    );
    return isThere ? { ...layer, file: found } : undefined;
  }

  async save(step: object, layer: StoredLayer | null): Promise<void> {
    const file = this.#stepFile(step);
    // The folder can be moved, so the path of the layer is left out.
    const text = JSON.stringify(layer, (name, value: unknown) => (name === 'file' ? undefined : value));
    await writeFile(`${file}.draft`, text, { mode: 0o600 });
    await rename(`${file}.draft`, file);
  }

  /** Removes old layers until the rest is small enough. */
  async prune(): Promise<void> {
    const files = await Promise.all(
      (await readdir(this.layers)).map(async (name) => {
        const path = join(this.layers, name);
        const { size, mtimeMs } = await stat(path);
        return { path, size, mtimeMs };
      }),
    );
    let bytes = 0;
    for (const { path, size } of files.toSorted((left, right) => right.mtimeMs - left.mtimeMs)) {
      bytes += size;
      if (bytes > cacheBytesMax) await rm(path, { force: true });
    }
  }

  #stepFile(step: object): string {
    return join(this.#folder, 'steps', hashOf(JSON.stringify(step)));
  }
}
