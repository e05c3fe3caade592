/** Where the compiled code of modules is cached, and when it is not. */
import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';
import { temporaryProject } from '../io/user-modules/projects.ts';

const isRoot = process.geteuid?.() === 0;
const nobody = 65_534;

/** Makes a package that is laid out like ours. `run` returns the folder of the cache that its program has used. */
function installation() {
  const folder = temporaryProject({
    'package.json': '{ "type": "module", "imports": { "#workers/worker-entry": "./workers/entry.js" } }',
    'workers/entry.js': 'console.log((await import("node:module")).getCompileCacheDir() ?? "");',
    'main.js': '(await import("./cache.js")).enableCompileCache(); await import("#workers/worker-entry");',
  });
  buildSync({ entryPoints: ['src/platform/nodejs/compile-cache.ts'], outfile: join(folder, 'cache.js') });
  const run = (env = {}): string => execFileSync(process.execPath, ['main.js'], { cwd: folder, env }).toString().trim();
  return { run, bundles: join(folder, 'workers'), cache: join(folder, 'workers/modules.cache') };
}

test('the cache is in the installation and private', () => {
  const { run, cache } = installation();
  expect(run().includes('modules.cache')).toBe(true);
  expect(existsSync(cache)).toBe(true);
  expect(readdirSync(cache, { recursive: true }).length).toBeGreaterThan(1);
  if (process.geteuid !== undefined) expect(statSync(cache).mode & 0o077).toBe(0);
});

test.for(['NODE_DISABLE_COMPILE_CACHE', 'NODE_COMPILE_CACHE', 'NODE_V8_COVERAGE'])('%s has priority', (name) => {
  const { run, cache } = installation();
  run({ [name]: '1' });
  expect(existsSync(cache)).toBe(false);
});

test.for(['bundles', 'cache'] as const)('there is no cache if another user owns the folder of the %s', (name) => {
  const { run, ...folders } = installation();
  mkdirSync(folders[name], { recursive: true });
  if (isRoot) chownSync(folders[name], nobody, nobody);
  expect(run() === '').toBe(isRoot);
});
