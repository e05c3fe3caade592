/**
 * Loads a bundle, which is the built code of the actors for one type of thread, such as `master` or `node`. Bundles
 * share code, so NAME.json lists the part files of a bundle, and they are concatenated here (see
 * scripts/bundle-parts.ts). The result runs as one script, because V8's code cache works for scripts but not for ES
 * modules.
 */
import { isAscii } from 'node:buffer';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { codeCachePath, writeCodeCache } from './code-cache.ts';

/** The function that wraps a bundle. `importModule` stands in for `import()`, which a cached script cannot use. */
type Start = (
  parts: Record<string, unknown>,
  require: NodeJS.Require,
  bundleUrl: string,
  importModule: (url: string) => Promise<unknown>,
) => void;

/** The parts were modules, so they are strict: writes to frozen objects must throw. */
const head = Buffer.from("(function (__parts, require, bundleUrl, importModule) { 'use strict';\n");
const tail = Buffer.from('})');

/**
 * Runs a bundle in `#workers/`, and returns its exports. Each call makes a new copy of its state. If there is no usable
 * code cache, `onUncached` gets a function that writes one, with the code that has been compiled until its call.
 */
export function runBundle(name: string, onUncached: (writeCache: () => void) => void): unknown {
  const require = createRequire(import.meta.url);
  const folder = dirname(require.resolve('#workers/worker-entry'));
  const filename = join(folder, name);
  const files = JSON.parse(readFileSync(`${filename}.json`, 'utf8')) as readonly string[];
  const bytes = readBriefly([head, ...files.map((file) => join(folder, 'parts', file)), tail]);
  const cachePath = codeCachePath(filename, bytes);
  const cachedData = contentOf(cachePath);
  // Decoding UTF-8 takes longer, and such a string is in the heap of each thread.
  const text = bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');
  const script = new Script(text, { filename, ...(cachedData === undefined ? {} : { cachedData }) });
  release(bytes);
  if (cachedData !== undefined) release(cachedData);
  const parts: Record<string, unknown> = {};
  const start = script.runInThisContext() as Start;
  start(
    parts,
    createRequire(filename),
    pathToFileURL(filename).href,
    (specifier) => import(/* @vite-ignore */ specifier),
  );
  if (cachedData === undefined || script.cachedDataRejected === true)
    onUncached(() => writeCodeCache(cachePath, script));
  return parts[`${name}.js`];
}

function contentOf(path: string): Buffer | undefined {
  try {
    return readBriefly([path]);
  } catch {
    return undefined;
  }
}

/**
 * Joins files and bytes in memory that `release` returns to the system at once. An ordinary buffer stays until a full
 * collection, and then the C library keeps it: 10 MB for each master.
 */
function readBriefly(sources: readonly (string | Buffer)[]): Buffer {
  const lengths = sources.map((source) => (typeof source === 'string' ? statSync(source).size : source.length));
  const maxByteLength = lengths.reduce((sum, length) => sum + length, 0);
  const bytes = Buffer.from(new ArrayBuffer(maxByteLength, { maxByteLength }), 0, maxByteLength);
  let at = 0;
  for (const [index, source] of sources.entries()) {
    const part = bytes.subarray(at, at + (lengths[index] ?? 0));
    if (typeof source === 'string') fill(part, source);
    else part.set(source);
    at += part.length;
  }
  return bytes;
}

function fill(part: Buffer, path: string): void {
  const file = openSync(path, 'r');
  try {
    for (let at = 0, read = 0; at < part.length; at += read) {
      read = readSync(file, part, at, part.length - at, at);
      if (read === 0) throw new Error(`${path} has changed while it was read`);
    }
  } finally {
    closeSync(file);
  }
}

function release(bytes: Buffer): void {
  (bytes.buffer as ArrayBuffer).resize(0);
}
