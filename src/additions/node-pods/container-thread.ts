/**
 * The entry point of the worker thread that runs one container of the runtime `worker`. It loads the container's
 * preloads and its main module, and compiles them first if they are TypeScript.
 */
import { createRequire, runMain } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { makeConnectionsSafe } from '../../platform/nodejs/sockets/safe-connections.ts';
import { runContainer } from '../shell/stand-ins/container-main.ts';

const typeScript = /\.[cm]?tsx?$/;

makeConnectionsSafe();
runContainer(async (url, { preloads, preloadFolder }) => {
  for (const { type, specifier } of preloads) await preload(type, specifier, join(preloadFolder, 'preload'));
  // A container has a thread of its own, so plain JavaScript gets fresh module-level state without being compiled.
  return typeScript.test(url) ? importCompiled(url, true) : importAsMain(url);
});

async function preload(type: 'require' | 'import', specifier: string, parent: string): Promise<unknown> {
  if (type === 'require' && !typeScript.test(specifier)) return createRequire(parent)(specifier);
  const { resolveLink } = await import('../../platform/io/user-modules/resolve.ts');
  const { url } = resolveLink(specifier, pathToFileURL(parent).href, type);
  return typeScript.test(url) ? importCompiled(url, false) : import(url);
}

async function importCompiled(url: string, isMain: boolean): Promise<object> {
  const { compileModule } = await import('../../platform/io/user-modules/compile.ts');
  const { stopCompiler } = await import('../../platform/io/user-modules/esbuild.ts');
  const { instantiateModule } = await import('../../platform/io/user-modules/instantiate.ts');
  return (await instantiateModule(await compileModule(url).finally(stopCompiler), isMain)).exports;
}

/** Runs a file as `node FILE` does. The import then finds that instance. */
function importAsMain(url: string): Promise<object> {
  if (/^file:[^?#]*$/.test(url)) runMain(fileURLToPath(url));
  return import(url);
}
