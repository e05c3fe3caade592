/** Builds an actor of these tests into a module that a cluster can import. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { onTestFinished } from 'vitest';

/** Returns the URL of the module. It is deleted after the test. */
export async function builtActor(source: URL): Promise<URL> {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-actor-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const outfile = join(folder, 'actor.mjs');
  await build({ entryPoints: [fileURLToPath(source)], outfile, format: 'esm', bundle: true });
  return pathToFileURL(outfile);
}
