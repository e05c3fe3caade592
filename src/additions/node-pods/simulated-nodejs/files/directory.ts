/** What `fs.opendir` returns in a simulated process. The real class checks its options and whether it is closed. */
import fs, { type Dirent } from 'node:fs';
import type { Callback } from '../../../../platform/nodejs/scopes/timer-functions.ts';

const RealDirectory = fs.Dir as unknown as new (
  handle: object,
  path: string,
  options: object,
) => Pick<fs.Dir, 'path'> & { readSync(): unknown; closeSync(): void };
const emptyHandle = { read: () => null, close() {} };

export class Directory extends RealDirectory {
  readonly #entries: Iterator<Dirent>;
  #isClosed = false;
  #pendingCount = 0;

  constructor(path: string, options: object, entries: readonly Dirent[]) {
    super(emptyHandle, path, options);
    this.#entries = entries.values();
  }

  override readSync(): Dirent | null {
    this.#refuseIfBusy();
    return this.#read();
  }

  override closeSync(): void {
    this.#refuseIfBusy();
    this.#close();
  }

  read(callback?: Callback): Promise<unknown> | undefined {
    return this.#later(() => this.#read(), callback);
  }

  close(callback?: Callback): Promise<unknown> | undefined {
    return this.#later(() => this.#close(), callback);
  }

  async *entries(): AsyncGenerator {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator {
    return this.entries();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isClosed) await this.close();
  }

  #read(): Dirent | null {
    super.readSync();
    return this.#entries.next().value ?? null;
  }

  #close(): void {
    super.closeSync();
    this.#isClosed = true;
  }

  #refuseIfBusy(): void {
    if (this.#pendingCount === 0) return;
    const message = 'Cannot do synchronous work on directory handle with concurrent asynchronous operations';
    throw Object.assign(new Error(message), { code: 'ERR_DIR_CONCURRENT_OPERATION' });
  }

  #later(run: () => unknown, callback: Callback | undefined): Promise<unknown> | undefined {
    // Node.js throws its own error for anything else.
    if (callback !== undefined && typeof callback !== 'function') fs.Dir.prototype.close.call(this as never, callback);
    this.#pendingCount += 1;
    const result = new Promise((resolve) => process.nextTick(resolve)).then(() => {
      this.#pendingCount -= 1;
      return run();
    });
    if (callback === undefined) return result;
    result.then(
      (value) => process.nextTick(callback, null, value),
      (error) => process.nextTick(callback, error),
    );
    return undefined;
  }
}
