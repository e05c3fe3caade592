/** The thread of one container of the runtime `worker`. */
import { runMain } from 'node:module';
import { fileURLToPath } from 'node:url';
import { makeConnectionsSafe } from '../platform/nodejs/sockets/safe-connections.ts';
import { runContainer } from './stand-ins/container-main.ts';

makeConnectionsSafe();
runContainer(async (url) => {
  // A container has a thread of its own, so its variables are new without a compiler.
  if (!/\.[cm]?tsx?$/.test(url)) return importAsMain(url);
  const { compileModule } = await import('../platform/io/user-modules/compile.ts');
  const { stopCompiler } = await import('../platform/io/user-modules/esbuild.ts');
  const { instantiateModule } = await import('../platform/io/user-modules/instantiate.ts');
  return (await instantiateModule(await compileModule(url).finally(stopCompiler), true)).exports;
});

/** Runs a file as `node FILE` does. The import then finds that instance. */
function importAsMain(url: string): Promise<object> {
  if (/^file:[^?#]*$/.test(url)) runMain(fileURLToPath(url));
  return import(url);
}
