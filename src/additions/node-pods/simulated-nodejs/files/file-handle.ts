/** What `fs.promises.open` returns in a simulated process. */
import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { Readable } from 'node:stream';
import type { Callback } from '../../../../platform/nodejs/scopes/timer-functions.ts';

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
        const syscall = sameNames.includes(name) ? name : `f${name}`;
        if (this.fd === -1) return Promise.reject(Object.assign(new Error('file closed'), { code: 'EBADF', syscall }));
        const result = call(syscall, this.fd, ...args);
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
    return this.#module.createReadStream('', { ...options, fd: this as never });
  }

  createWriteStream(options?: object): fs.WriteStream {
    return this.#module.createWriteStream('', { ...options, fd: this as never });
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  readableWebStream(): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose: false }));
  }
}

/** Returns the options with which a real stream uses the methods of a handle. */
export function streamOptionsOf(handle: FileHandle): object {
  const through =
    (name: string) =>
    (_fd: number, ...args: unknown[]): void => {
      const done = args.pop() as Callback;
      (Reflect.get(handle, name) as (...args: unknown[]) => Promise<object | undefined>).apply(handle, args).then(
        (result) => process.nextTick(done, null, ...Object.values(result ?? {})),
        (error) => process.nextTick(done, error),
      );
    };
  const calls = Object.fromEntries(['read', 'write', 'writev', 'close'].map((name) => [name, through(name)]));
  return { fd: handle.fd, fs: { ...calls, fsync: through('sync') } };
}
