/**
 * The append-only file (AOF) of the Redis stand-in, for `appendonly yes`. It has each command that changed data, in the
 * Redis protocol, and is replayed at the next start. Unlike in Redis, it is never rewritten, so it only grows.
 */
import type { FileHandle } from 'node:fs/promises';
import type { ContainerFiles } from '../../../node-pods/container/container-files.ts';
import type { Database } from './database.ts';
import { Decoder, encode, type Reply } from './resp.ts';

const name = 'appendonly.aof';

export class AppendOnlyFile {
  readonly #file: FileHandle;
  #database = 0;
  #waiting = '';
  #writing: Promise<void> | null = null;

  private constructor(file: FileHandle) {
    this.#file = file;
  }

  /**
   * Opens the file in `folder`, and repeats its commands with `perform`. If the server was killed while it wrote, the
   * last command is incomplete, and is removed.
   */
  static async open(
    files: ContainerFiles,
    folder: string,
    perform: (words: readonly string[]) => void,
  ): Promise<AppendOnlyFile> {
    const place = files.at(folder);
    const file = await place.open(name, 'a');
    const decoder = new Decoder();
    const former = await place.open(name, 'r');
    for await (const bytes of former.createReadStream()) {
      decoder.push(bytes as Uint8Array);
      for (let words = decoder.next(); words !== undefined; words = decoder.next()) {
        perform((words as readonly Reply[]).map(String));
      }
    }
    if (decoder.waiting > 0) await file.truncate((await file.stat()).size - decoder.waiting);
    const opened = new AppendOnlyFile(file);
    // The file may end in any database, so the next command must be preceded by a SELECT.
    opened.#database = Number.NaN;
    return opened;
  }

  /** Adds a command that has changed the database with the number `index`. */
  add(index: number, database: Database, words: readonly string[]): void {
    if (index !== this.#database) this.#waiting += encode(['SELECT', String(index)], 2);
    this.#database = index;
    this.#waiting += encode(words, 2);
    // A relative expiry such as `EX 60` would restart when the file is replayed, so the absolute time is added.
    for (const key of words.slice(1)) {
      const left = database.leftMs(key);
      if (typeof left === 'number') this.#waiting += encode(['PEXPIREAT', key, String(Date.now() + left)], 2);
    }
    this.#writing ??= this.#write();
  }

  /** Resolves when everything has been written. */
  async close(): Promise<void> {
    await this.#writing;
    await this.#file.close();
  }

  async #write(): Promise<void> {
    while (this.#waiting !== '') {
      const text = this.#waiting;
      this.#waiting = '';
      await this.#file.appendFile(text, 'latin1');
    }
    this.#writing = null;
  }
}
