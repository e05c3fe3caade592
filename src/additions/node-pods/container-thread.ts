/**
 * The entry point of the worker thread that runs one container of the runtime `worker`. It loads the container's
 * preloads and its main module, and compiles them first if they are TypeScript.
 */
import { createRequire, runMain } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Resolver } from '../../kubernetes/ports/container-thread.ts';
import { makeConnectionsSafe } from '../../platform/nodejs/sockets/safe-connections.ts';
import { runContainer } from '../shell/stand-ins/container-main.ts';

const typeScript = /\.[cm]?tsx?$/;

makeConnectionsSafe();
runContainer(async (url, { preloads, preloadFolder, resolver }) => {
  for (const { type, specifier } of preloads) await preload(type, specifier, join(preloadFolder, 'preload'));
  // A container has a thread of its own, so plain JavaScript gets fresh module-level state without being compiled.
  if (resolver !== 'tsx' && !typeScript.test(url)) return importAsMain(url);
  return importCompiled(url, true, resolver);
});

async function preload(type: 'require' | 'import', specifier: string, parent: string): Promise<unknown> {
  if (type === 'require' && !typeScript.test(specifier)) return createRequire(parent)(specifier);
  const { resolveLink } = await import('../../platform/io/user-modules/resolve.ts');
  const { url } = resolveLink(specifier, pathToFileURL(parent).href, type);
  return typeScript.test(url) ? importCompiled(url, false) : import(url);
}

async function importCompiled(url: string, isMain: boolean, resolver: Resolver = 'hooks'): Promise<object> {
  const { compileModule } = await import('../../platform/io/user-modules/compile.ts');
  const { stopCompiler } = await import('../../platform/io/user-modules/esbuild.ts');
  const { instantiateModule } = await import('../../platform/io/user-modules/instantiate.ts');
  const { checkExactImports } = await import('./modules/exact-imports.ts');
  const compiled = await compileModule(url).finally(stopCompiler);
  if (compiled.script) checkExactImports(compiled.script, resolver);
  return (await instantiateModule(compiled, isMain)).exports;
}

/** Runs a file as `node FILE` does. The import then finds that instance. */
function importAsMain(url: string): Promise<object> {
  if (/^file:[^?#]*$/.test(url)) runMain(fileURLToPath(url));
  return import(url);
}
