/**
 * Loads npm packages and built-in modules for users' code through Node.js itself, once for each thread. Our own module
 * loader uses this for imports that it does not evaluate anew on each actor start.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { Link, StaticImport } from '../../../runtime/ports/modules-port.ts';
import { emptyScope, scopes } from '../../nodejs/scopes/scope.ts';
import { asNamespace, type Exports } from './interop.ts';
import { loadModule } from './load-module.ts';

const library = 'threemaster';
const startContext = AsyncLocalStorage.snapshot();
const nativeRequire = createRequire(import.meta.url);
const imported = new Map<string, Exports>();
const views = new Map<string, Exports>();
let provided: Exports | undefined;

/**
 * Registers exports of `threemaster` that this thread has already loaded. A file that imports only these names gets
 * them without loading the whole library again.
 */
export function provideExports(exports: Exports): void {
  provided = exports;
}

/** Returns what an `import` of a package gives, or undefined if `importPackage` must be awaited first. */
export function loadedPackage(link: Link | StaticImport): Exports | undefined {
  if (isProvided(link)) return provided;
  return link.loader === 'import' ? imported.get(link.url) : requiredNamespace(link);
}

export async function importPackage({ specifier, url }: Link): Promise<Exports> {
  const loaded = (await outsideOfActors(() => loadModule(url))) as Exports;
  const exports = specifier === library && provided !== undefined ? { ...loaded, ...provided } : loaded;
  imported.set(url, exports);
  return exports;
}

export function requirePackage({ url }: Link): unknown {
  return outsideOfActors(() => nativeRequire(url.startsWith('file:') ? fileURLToPath(url) : url));
}

/** Returns what an `import` of a package gives where nothing can be awaited. */
export function requiredNamespace(link: Link): Exports {
  const view = views.get(link.url) ?? asNamespace(requirePackage(link));
  views.set(link.url, view);
  return view;
}

/**
 * Loads a package outside the current actor's scope, because it outlives the actor and its timers and errors must not
 * belong to that actor. An empty scope is used instead of none, so that a global which the package captures, such as
 * the `Date` that `V1MicroTime` of @kubernetes/client-node extends, is still simulated for later callers.
 */
function outsideOfActors<T>(load: () => T): T {
  return scopes.getStore() === undefined ? startContext(load) : startContext(() => scopes.run(emptyScope, load));
}

function isProvided(link: Link | StaticImport): boolean {
  if (link.specifier !== library || !('names' in link) || link.exportsAll) return false;
  return link.names.every((name) => provided !== undefined && Object.hasOwn(provided, name));
}
