/**
 * Stands in for the package thread-stream, with which pino runs a transport on another thread. The transport runs in
 * the container's own process instead, because pino waits for that thread with `Atomics.wait`.
 */
import { EventEmitter } from 'node:events';
import { isAbsolute } from 'node:path';
import type { Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';

interface StreamOptions {
  readonly filename: string;
  readonly workerData?: unknown;
}

interface Destination extends Writable {
  flushSync?(): void;
  flush?(done: (error?: unknown) => void): unknown;
}

export interface TransportHost {
  readonly importModule: (specifier: string) => Promise<unknown>;
  /** Takes what was logged for a transport that had not started when the process ended. */
  readonly rescue: (text: string) => void;
}

export function threadStreamClass(host: TransportHost): object {
  return class ThreadStream extends InProcessStream {
    constructor(options: StreamOptions) {
      super(options, host);
    }
  };
}

class InProcessStream extends EventEmitter {
  ready = false;
  closed = false;
  destroyed = false;
  writableEnded = false;
  readonly writableNeedDrain = false;
  readonly #early: string[] = [];
  #destination: Destination | undefined;

  constructor({ filename, workerData }: StreamOptions, { importModule, rescue }: TransportHost) {
    super();
    const atExit = (): void => rescue(this.#early.join(''));
    process.once('exit', atExit);
    importModule(isAbsolute(filename) ? pathToFileURL(filename).href : filename)
      .then((exports) => factoryOf(exports)({ ...structuredClone(workerData as object) }))
      .then(
        (destination) => {
          process.off('exit', atExit);
          this.#connect(destination);
        },
        (error: unknown) => this.#fail(error),
      );
  }

  get writable(): boolean {
    return !this.destroyed && !this.writableEnded;
  }

  write(data: string | Buffer): boolean {
    if (!this.writable) return false;
    if (this.#destination === undefined) this.#early.push(String(data));
    else this.#destination.write(String(data));
    return true;
  }

  flush(done: (error?: unknown) => void = () => {}): void {
    const destination = this.#destination;
    if (destination === undefined) this.once('ready', () => this.flush(done));
    else if (destination.flush?.length === 1) destination.flush(done);
    else setImmediate(done);
  }

  flushSync(): void {
    if (this.writable) this.#destination?.flushSync?.();
  }

  end(): void {
    if (this.writable) this.#destination?.end();
    this.writableEnded = true;
  }

  ref(): void {}

  unref(): void {}

  #connect(destination: Destination): void {
    this.#destination = destination;
    destination.on('error', (error) => this.#fail(error));
    destination.on('close', () => {
      this.closed = this.destroyed = true;
      this.emit('finish');
      this.emit('close');
    });
    for (const text of this.#early.splice(0)) destination.write(text);
    if (this.writableEnded) destination.end();
    this.ready = true;
    this.emit('ready');
  }

  #fail(error: unknown): void {
    this.destroyed = true;
    process.nextTick(() => this.emit('error', error));
  }
}

/** Code that was compiled to CommonJS has two levels of `default`. */
function factoryOf(exports: unknown): (options: object) => Promise<Destination> {
  const inner = (value: unknown): unknown =>
    typeof value === 'object' ? Reflect.get(Object(value), 'default') : value;
  return inner(inner(exports)) as (options: object) => Promise<Destination>;
}
