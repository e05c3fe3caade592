/** The loader of the user's modules, with projects in temporary folders. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { compileModule } from '../../../src/platform/io/user-modules/compile.ts';
import { instantiateModule } from '../../../src/platform/io/user-modules/instantiate.ts';

function project(files: Readonly<Record<string, string>>) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'my (project) ')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return { folder, load: async () => (await instantiateModule(await compileModule(join(folder, 'main.ts')))).default };
}

test('ordinary TypeScript is loaded, and each file knows its own place', async () => {
  const { folder, load } = project({
    'tsconfig.json': '{ "compilerOptions": { "paths": { "lib/*": ["./lib/*"] } } }',
    'lib/job.ts': 'export class Job { constructor(readonly place = import.meta.dirname) {} }\nexport interface Plan {}',
    'lib/index.ts': '#!/usr/bin/env node\nexport enum State { Done = 3 }',
    'lib/old.cjs': `exports.name = require('node:path').basename(__filename);`,
    'data.json': '{ "size": 2 }',
    'main.ts': `import { Job, Plan } from './lib/job.js';
      import { State } from 'lib/index';
      import { name } from './lib/old.cjs';
      import path from 'node:path';
      import data from './data.json' with { type: 'json' };
      { await using nothing = null; }
      export default [new Job().place, State.Done, name, data.size, path.posix.sep, (await import('./lib')).State[3]];`,
  });
  expect(await load()).toEqual([join(folder, 'lib'), 3, 'old.cjs', 2, '/', 'Done']);
});

test('each instance has new variables in all own modules and shares packages, and an edit counts', async () => {
  const counter = (first: number) => `let count = ${first}; export const next = () => count++;`;
  const { folder, load } = project({
    'node_modules/shared/package.json': '{ "type": "module", "exports": { "import": "./counter.js" } }',
    'node_modules/shared/counter.js': counter(1),
    'own.mjs': counter(1),
    'main.ts': `import { next } from './own.mjs'; import * as shared from 'shared';
      export default [next(), shared.next()].join();`,
  });
  expect([await load(), await load()]).toEqual(['1,1', '1,2']);
  writeFileSync(join(folder, 'own.mjs'), counter(50));
  expect(await load()).toBe('50,3');
});

test('errors name the line of the source', async () => {
  const { folder, load } = project({
    'lib/fail.ts': `interface Unused {}\n\nthrow new Error('here');`,
    'main.ts': `import './lib/fail.js';`,
  });
  await expect(load()).rejects.toMatchObject({ stack: expect.stringContaining(`${join(folder, 'lib/fail.ts')}:3:7`) });
  await expect(project({ 'main.ts': `\nimport './none.js';` }).load()).rejects.toThrow('main.ts:2: Could not resolve');
});
