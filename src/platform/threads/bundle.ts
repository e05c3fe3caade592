/**
 * Loads the bundles of actors. A bundle is one script, because V8 can cache the compiled code of scripts, but not that
 * of modules. Bundles share the files of their parts; see scripts/bundle-parts.ts.
 */
import { isAscii } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { codeCachePath, writeCodeCache } from './code-cache.ts';

/** For `importModule` see src/platform/io/user-modules/load-module.ts. */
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
  const bytes = Buffer.concat([head, ...files.map((file) => readFileSync(join(folder, 'parts', file))), tail]);
  const cachePath = codeCachePath(filename, bytes);
  const cachedData = contentOf(cachePath);
  // Decoding UTF-8 takes longer, and such a string is in the heap of each thread.
  const text = bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');
  const script = new Script(text, { filename, ...(cachedData === undefined ? {} : { cachedData }) });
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
    return readFileSync(path);
  } catch {
    return undefined;
  }
}
