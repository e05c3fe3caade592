/** `fs.glob` on the files of a pod, through its own `node:fs`. Node.js itself matches the names. */
import type fs from 'node:fs';
import { basename, dirname, posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';

type Entry = string | fs.Dirent;
type Patterns = string | readonly string[];

interface GlobOptions {
  readonly cwd?: string | URL;
  readonly exclude?: readonly string[] | ((entry: Entry) => boolean);
  readonly withFileTypes?: boolean;
}

interface GlobFunctions {
  readonly globSync: (patterns: Patterns, options?: GlobOptions) => Entry[];
  readonly glob: (patterns: Patterns, options?: GlobOptions) => Promise<Entry[]>;
  readonly iterate: (patterns: Patterns, options?: GlobOptions) => AsyncGenerator<Entry>;
}

const magic = /[*?[{]|[+@!]\(/;

/** `wait` resolves when a thread of libuv's pool takes up a call. */
export function globFunctions(own: typeof fs, wait: () => Promise<void>): GlobFunctions {
  const globSync: GlobFunctions['globSync'] = (patterns, options) => new Search(own, options).find(patterns);
  const glob: GlobFunctions['glob'] = (patterns, options) => wait().then(() => globSync(patterns, options));
  async function* iterate(patterns: Patterns, options?: GlobOptions): AsyncGenerator<Entry> {
    yield* await glob(patterns, options);
  }
  return { globSync, glob, iterate };
}

class Search {
  readonly #own: typeof fs;
  readonly #options: GlobOptions;
  readonly #folder: string;
  readonly #found = new Set<string>();

  constructor(own: typeof fs, options: GlobOptions = {}) {
    this.#own = own;
    this.#options = options;
    this.#folder = options.cwd instanceof URL ? fileURLToPath(options.cwd) : (options.cwd ?? '.');
  }

  find(patterns: Patterns): Entry[] {
    for (const pattern of [patterns].flat().flatMap(alternativesOf))
      this.#walk(pattern.startsWith('/') ? '/' : '.', pattern.split(/\/+/).slice(pattern.startsWith('/') ? 1 : 0));
    return [...this.#found].flatMap((path) => (this.#options.withFileTypes ? (this.#entryAt(path) ?? []) : path));
  }

  #walk(path: string, [part, ...rest]: readonly string[]): void {
    if (part === undefined) return void this.#found.add(path);
    // A slash at the end of a pattern asks for a folder.
    if (part === '') return this.#statsOf(path, 'statSync')?.isDirectory() ? this.#walk(path, rest) : undefined;
    if (part === '**') this.#walk(path, rest);
    for (const name of magic.test(part) ? this.#namesIn(path).filter((each) => matches(each, part)) : [part]) {
      const child = posix.join(path, name);
      const stats = this.#statsOf(child, 'lstatSync');
      if (stats === undefined || this.#isExcluded(child)) continue;
      if (part === '**' && stats.isDirectory()) this.#walk(child, [part, ...rest]);
      else if (part !== '**' || rest.length === 0) this.#walk(child, rest);
    }
  }

  #isExcluded(path: string): boolean {
    const { exclude = [], withFileTypes } = this.#options;
    if (typeof exclude === 'function') return exclude((withFileTypes && this.#entryAt(path)) || path);
    return exclude.some((pattern) => matches(resolve(this.#folder, path), resolve(this.#folder, pattern)));
  }

  #namesIn(path: string): readonly string[] {
    return this.#statsOf(path, 'statSync')?.isDirectory() ? this.#own.readdirSync(resolve(this.#folder, path)) : [];
  }

  #statsOf(path: string, call: 'statSync' | 'lstatSync'): fs.Stats | undefined {
    try {
      return this.#own[call](resolve(this.#folder, path));
    } catch {
      return undefined;
    }
  }

  #entryAt(path: string): fs.Dirent | undefined {
    const whole = resolve(this.#folder, path);
    return this.#own.readdirSync(dirname(whole), { withFileTypes: true }).find(({ name }) => name === basename(whole));
  }
}

function matches(path: string, pattern: string): boolean {
  return unscoped(() => posix.matchesGlob(path, pattern));
}

/** Expands `{a,b}` first, because an alternative can contain a slash. */
function alternativesOf(pattern: string): readonly string[] {
  if (typeof pattern !== 'string') {
    const message = `The "patterns" argument must be of type string. Received ${typeof pattern}`;
    throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_TYPE' });
  }
  const [, before, choices, after] = /^(.*?)\{([^{}]*,[^{}]*)\}(.*)$/s.exec(pattern) ?? [];
  return choices === undefined
    ? [pattern]
    : choices.split(',').flatMap((each) => alternativesOf(before + each + after));
}
