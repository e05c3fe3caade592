/** A new process takes the compiled files of packages from the disk, and only if they are current and its own. */
import { execFile } from 'node:child_process';
import { chownSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { linkPackages, temporaryProject, writeFiles } from './projects.ts';

test('the cache of a package is used until its file changes, and a damaged or foreign entry is not', async () => {
  const folder = temporaryProject({
    'node_modules/menu/package.json': '{ "type": "module", "exports": "./index.js" }',
    'node_modules/menu/index.js': 'export const drink = "tea";',
    'test.mjs': `import { drink } from 'menu';
      export default { kubernetes: false, seconds: 0.1, setup: () => console.log(drink), workloads: [] };`,
    'main.mjs': `import { stress } from 'threemaster/lab';
      await stress({ module: 'test.mjs', simulated: { seed: 1 } });`,
  });
  linkPackages(folder, 'threemaster');
  const drink = async () => (await promisify(execFile)(process.execPath, ['main.mjs'], { cwd: folder })).stdout.trim();
  const cache = join(folder, 'node_modules/.cache/threemaster');
  const entries = () => readdirSync(cache).map((name) => join(cache, name));
  const edit = (change: (text: string) => string) => {
    for (const entry of entries()) writeFileSync(entry, change(readFileSync(entry, 'utf8')));
  };

  expect(await drink()).toBe('tea');
  edit((text) => text.replace('tea', 'gin'));
  expect(await drink()).toBe('gin');
  if (process.geteuid?.() === 0) {
    for (const entry of entries()) chownSync(entry, 1, 1);
    expect(await drink()).toBe('tea');
  }
  edit(() => '');
  expect(await drink()).toBe('tea');
  writeFiles(folder, { 'node_modules/menu/index.js': 'export const drink = "rum";' });
  expect(await drink()).toBe('rum');
}, 120_000);
