/**
 * Node.js' cache of compiled modules. It lies in the installation, beside the code cache of the bundles, because the
 * default folder is in the temporary directory, where another user can create it.
 */
import { mkdirSync, statSync } from 'node:fs';
import Module, { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** With these, the user has configured the cache, or measures coverage, which cached code makes less precise. */
const overriding = ['NODE_COMPILE_CACHE', 'NODE_DISABLE_COMPILE_CACHE', 'NODE_V8_COVERAGE'];

/** Caches the modules that this thread loads from now on. Node.js writes them when the thread ends. */
export function enableCompileCache(): void {
  if (overriding.some((name) => process.env[name])) return;
  const bundles = dirname(createRequire(import.meta.url).resolve('#workers/worker-entry'));
  const folder = join(bundles, 'modules.cache');
  try {
    // The owner of the installation could not remove a folder that root has made in it.
    if (!isOwn(bundles)) return;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    if (isOwn(folder)) Module.enableCompileCache(folder);
  } catch {
    // If the installation is read-only, each start compiles the code.
  }
}

function isOwn(path: string): boolean {
  const { uid } = statSync(path);
  return uid === (process.geteuid?.() ?? uid);
}
