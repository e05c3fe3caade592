/** `fs.watch` and `fs.watchFile` of a simulated process. Both poll, which costs no real time. */
import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import { basename, dirname, join, matchesGlob, resolve } from 'node:path';
import { isWithin } from '../../../../platform/nodejs/project-paths.ts';
import type { Callback } from '../../../../platform/nodejs/scopes/timer-functions.ts';
import { checkArguments, checkIgnored, refuseCallback } from './fs-checks.ts';
import { absentStats, encoded, pathOf } from './fs-values.ts';

type NamePattern = string | RegExp | ((name: string) => boolean);

interface WatchOptions {
  readonly ignore?: NamePattern | readonly NamePattern[] | null;
  readonly interval?: number;
  readonly persistent?: boolean;
  readonly recursive?: boolean;
  readonly signal?: AbortSignal;
  readonly throwIfNoEntry?: boolean;
}

const watchIntervalMs = 50;
const watchFileIntervalMs = 5_007;

class Watcher extends EventEmitter {
  isClosed = false;
  readonly #timer: NodeJS.Timeout;

  constructor(poll: () => void, { interval, persistent = true, signal }: WatchOptions, listener: unknown) {
    super();
    this.#timer = setInterval(poll, interval);
    if (!persistent) this.unref();
    if (typeof listener === 'function') this.on('change', listener as Callback);
    if (signal?.aborted) this.close();
    else signal?.addEventListener('abort', () => this.close());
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
    if (this.isClosed) return;
    this.isClosed = true;
    clearInterval(this.#timer);
    process.nextTick(() => this.emit('close'));
  }

  /** The watcher of `watchFile` calls `close` by this name. */
  stop(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    clearInterval(this.#timer);
    process.nextTick(() => this.emit('stop'));
  }
}

/** `beforeRemoval` gets a function for each watch, so that a file is seen even if it is gone before the next poll. */
export function watchFunctions(own: typeof fs, beforeRemoval: Set<(path: string) => void>): object {
  /** As with inotify, a watch stays with the file or folder that its path first led to, and ends with that. */
  function watch(given: unknown, ...rest: unknown[]): Watcher {
    const { recursive = false, throwIfNoEntry = true, ignore, ...options } = optionsIn(rest);
    checkIgnored(ignore);
    const ignored = [ignore ?? []].flat();
    const watched = own.statSync(given as string, { throwIfNoEntry });
    if (watched === undefined) return new Watcher(() => {}, { signal: AbortSignal.abort() }, null);
    const path = own.realpathSync(pathOf(given));
    const title = basename(pathOf(given));
    const scan = (): ReadonlyMap<string, Partial<fs.Stats>> => {
      const names = watched.isDirectory() ? own.readdirSync(path, { recursive, encoding: 'utf8' }) : [''];
      return new Map(names.map((name) => [name || title, own.lstatSync(join(path, name))]));
    };
    let last = scan();
    let isGone = false;
    const announce = (event: string, name: string): void => {
      if (isIgnored(name, ignored)) return;
      setImmediate(() => watcher.isClosed || watcher.emit('change', event, encoded(name, rest[0])));
    };
    const poll = (): void => {
      if (isGone) return;
      const before = last;
      isGone = statsOf(own, path).ino !== watched.ino;
      last = isGone ? new Map() : scan();
      if (isGone && !watched.isDirectory()) announce('change', title);
      for (const name of new Set([...before.keys(), ...last.keys()])) {
        const former = before.get(name) ?? {};
        const current = last.get(name) ?? {};
        if (versionOf(former) !== versionOf(current)) announce(former.ino === current.ino ? 'change' : 'rename', name);
      }
    };
    const watcher = new Watcher(poll, { ...options, interval: watchIntervalMs }, rest.at(-1));
    const pollIfInside = (removed: string): void => void (isWithin(resolve(removed), folder) && poll());
    const folder = resolve(pathOf(given));
    beforeRemoval.add(pollIfInside);
    return watcher.once('close', () => beforeRemoval.delete(pollIfInside));
  }

  return { watch, ...watchFileFunctions(own) };
}

function watchFileFunctions(own: typeof fs): object {
  const polled = new Map<string, Watcher>();

  function watchFile(given: unknown, ...rest: unknown[]): Watcher {
    checkArguments('stat', [given]);
    const path = pathOf(given);
    if (!rest.some((each) => typeof each === 'function')) refuseCallback('stat', [path]);
    let last = statsOf(own, path);
    // Node.js reports once that the file is missing.
    let isDue = last.ino === 0;
    const poll = (): void => {
      const before = last;
      last = statsOf(own, path);
      const hasChanged = isDue || versionOf(last) !== versionOf(before);
      isDue = false;
      if (hasChanged) watcher.emit('change', last, before);
    };
    if (isDue && !polled.has(path)) setImmediate(() => watcher.isClosed || poll());
    const watcher = polled.get(path) ?? new Watcher(poll, { interval: watchFileIntervalMs, ...optionsIn(rest) }, null);
    polled.set(path, watcher);
    return watcher.on('change', rest.at(-1) as Callback);
  }

  function unwatchFile(given: unknown, listener?: Callback): void {
    checkArguments('stat', [given]);
    const watcher = polled.get(pathOf(given));
    if (listener !== undefined && watcher?.off('change', listener).listenerCount('change') !== 0) return;
    watcher?.stop();
    polled.delete(pathOf(given));
  }

  return { watchFile, unwatchFile };
}

function statsOf(own: typeof fs, path: string): Partial<fs.Stats> {
  return own.statSync(path, { throwIfNoEntry: false }) ?? absentStats();
}

function versionOf({ ino, size, mtimeMs }: Partial<fs.Stats>): string {
  return [ino, size, mtimeMs].join();
}

function optionsIn([first]: readonly unknown[]): WatchOptions {
  return typeof first === 'object' ? { ...first } : {};
}

/** What is in an ignored folder is ignored too. */
function isIgnored(name: string, patterns: readonly NamePattern[]): boolean {
  return name !== '.' && (patterns.some((pattern) => matches(name, pattern)) || isIgnored(dirname(name), patterns));
}

/** A glob without a slash matches in every folder. */
function matches(name: string, pattern: NamePattern): boolean {
  if (typeof pattern === 'string') return matchesGlob(pattern.includes('/') ? name : basename(name), pattern);
  return typeof pattern === 'function' ? pattern(name) : pattern.test(name);
}
