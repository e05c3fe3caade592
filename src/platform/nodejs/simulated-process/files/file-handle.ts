/** What `fs.promises.open` returns in a simulated container. */
import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { Readable } from 'node:stream';

type Call = (name: string, ...args: unknown[]) => Promise<unknown>;

const sameNames = ['read', 'readv', 'write', 'writev', 'readFile', 'writeFile', 'appendFile'];
const prefixedNames = ['stat', 'sync', 'datasync', 'truncate', 'chmod', 'chown', 'utimes'];

export class FileHandle extends EventEmitter {
  fd: number;
  readonly #call: Call;
  readonly #module: typeof fs;
  readonly #pending = new Set<Promise<unknown>>();

  constructor(fd: number, call: Call, module: typeof fs) {
    super();
    this.fd = fd;
    this.#call = call;
    this.#module = module;
    for (const name of [...sameNames, ...prefixedNames])
      Reflect.set(this, name, (...args: unknown[]) => {
        const result = call(sameNames.includes(name) ? name : `f${name}`, this.fd, ...args);
        this.#pending.add(result);
        return result.finally(() => this.#pending.delete(result));
      });
  }

  /** Waits for the calls that are underway. */
  async close(): Promise<void> {
    const { fd } = this;
    if (fd === -1) return;
    this.fd = -1;
    this.emit('close');
    await Promise.allSettled(this.#pending);
    await this.#call('close', fd);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  createReadStream(options?: object): fs.ReadStream {
    return this.#module.createReadStream('', this.#streamOptions(options));
  }

  createWriteStream(options?: object): fs.WriteStream {
    return this.#module.createWriteStream('', this.#streamOptions(options));
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  readableWebStream(): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose: false }));
  }

  #streamOptions(options: object | undefined): object {
    const close = (_: number, done: (error?: unknown) => void): unknown => this.close().then(done, done);
    return { ...options, fd: this.fd, fs: { ...this.#module, close } };
  }
}
