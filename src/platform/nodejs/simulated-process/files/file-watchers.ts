/** `fs.watch` and `fs.watchFile` of a simulated container. Both poll, which costs no real time. */
import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import { basename, join } from 'node:path';
import type { Callback } from '../../scopes/timer-functions.ts';
import { encoded, pathOf } from './fs-values.ts';

interface WatchOptions {
  readonly interval?: number;
  readonly persistent?: boolean;
  readonly recursive?: boolean;
  readonly signal?: AbortSignal;
}

const watchIntervalMs = 50;
const watchFileIntervalMs = 5_007;

class Watcher extends EventEmitter {
  readonly #timer: NodeJS.Timeout;

  constructor(poll: () => void, { interval, persistent = true, signal }: WatchOptions, listener: unknown) {
    super();
    this.#timer = setInterval(poll, interval);
    if (!persistent) this.unref();
    if (typeof listener === 'function') this.on('change', listener as Callback);
    signal?.addEventListener('abort', () => this.close());
  }

  ref(): this {
    this.#timer.ref();
    return this;
  }

  unref(): this {
    this.#timer.unref();
    return this;
  }

  close(): void {
    clearInterval(this.#timer);
    process.nextTick(() => this.emit('close'));
  }
}

export function watchFunctions(own: typeof fs): object {
  const polled = new Map<string, Watcher>();
  const statsOf = (path: string): Partial<fs.Stats> =>
    own.statSync(path, { throwIfNoEntry: false }) ?? { ino: 0, size: 0, mtimeMs: 0, mtime: new Date(0) };
  const versionOf = ({ ino, size, mtimeMs }: Partial<fs.Stats>): string => [ino, size, mtimeMs].join();
  const optionsIn = ([first]: unknown[]): WatchOptions => (typeof first === 'object' ? { ...first } : {});

  /** As with inotify, a watch stays with the file or folder that its path first led to, and ends with that. */
  function watch(given: unknown, ...rest: unknown[]): Watcher {
    const { recursive = false, ...options } = optionsIn(rest);
    const watched = own.statSync(pathOf(given));
    const path = own.realpathSync(pathOf(given));
    const title = basename(pathOf(given));
    const scan = (): ReadonlyMap<string, Partial<fs.Stats>> => {
      const names = watched.isDirectory() ? own.readdirSync(path, { recursive, encoding: 'utf8' }) : [''];
      return new Map(names.map((name) => [name || title, own.lstatSync(join(path, name))]));
    };
    let last = scan();
    let isGone = false;
    const poll = (): void => {
      if (isGone) return;
      const before = last;
      isGone = statsOf(path).ino !== watched.ino;
      last = isGone ? new Map() : scan();
      if (isGone && !watched.isDirectory()) watcher.emit('change', 'change', encoded(title, rest[0]));
      for (const name of new Set([...before.keys(), ...last.keys()])) {
        const former = before.get(name) ?? {};
        const current = last.get(name) ?? {};
        if (versionOf(former) !== versionOf(current))
          watcher.emit('change', former.ino === current.ino ? 'change' : 'rename', encoded(name, rest[0]));
      }
    };
    const watcher = new Watcher(poll, { ...options, interval: watchIntervalMs }, rest.at(-1));
    return watcher;
  }

  function watchFile(given: unknown, ...rest: unknown[]): Watcher {
    const path = pathOf(given);
    let last = statsOf(path);
    const poll = (): void => {
      const before = last;
      last = statsOf(path);
      if (versionOf(last) !== versionOf(before)) watcher.emit('change', last, before);
    };
    const watcher = polled.get(path) ?? new Watcher(poll, { interval: watchFileIntervalMs, ...optionsIn(rest) }, null);
    polled.set(path, watcher);
    return watcher.on('change', rest.at(-1) as Callback);
  }

  function unwatchFile(given: unknown, listener?: Callback): void {
    const watcher = polled.get(pathOf(given));
    if (listener !== undefined && watcher?.off('change', listener).listenerCount('change') !== 0) return;
    watcher?.close();
    polled.delete(pathOf(given));
  }

  return { watch, watchFile, unwatchFile };
}
