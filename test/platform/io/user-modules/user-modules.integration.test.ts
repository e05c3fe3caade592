/** The loader of the user's modules, with projects in temporary folders. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { compileModule } from '../../../../src/platform/io/user-modules/compile.ts';
import { instantiateModule } from '../../../../src/platform/io/user-modules/instantiate.ts';
import { type Files, temporaryProject } from './projects.ts';

function project(files: Files) {
  const folder = temporaryProject(files);
  const compile = () => compileModule(join(folder, 'main.ts'));
  return { folder, compile, load: async () => (await instantiateModule(await compile())).exports['default'] };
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

test('any file of a compiled module can be instantiated: a user file each time with only its imports, a package once', async () => {
  const { folder, compile } = project({
    'node_modules/shared/index.js': `module.exports = require('./inner.js');`,
    'node_modules/shared/inner.js': 'exports.state = {};',
    'child.ts': 'export const state = {};',
    'main.ts': `import './child.js'; import 'shared'; throw new Error('the parent has run');`,
  });
  const compiled = await compile();
  writeFileSync(join(folder, 'child.ts'), 'not compiled again');
  const stateAt = async (file: string) =>
    (await instantiateModule({ ...compiled, url: pathToFileURL(join(folder, file)).href })).exports['state'];
  expect(await stateAt('child.ts')).not.toBe(await stateAt('child.ts'));
  for (const file of ['node_modules/shared/index.js', 'node_modules/shared/inner.js'])
    expect(await stateAt(file)).toSatisfy((state) => state instanceof Object);
  expect(await stateAt('node_modules/shared/inner.js')).toBe(await stateAt('node_modules/shared/inner.js'));
});

test('a type can be exported again, and an ES module has `require` and `__dirname`', async () => {
  const { folder, load } = project({
    'package.json': '{ "type": "module" }',
    'plan.ts': 'export interface Plan {}\nexport const size = 1;',
    'barrel.ts': `export { Plan, size } from './plan.js';`,
    'main.ts': `import { size } from './barrel.js'; export default [size, __dirname, require('node:path').posix.sep];`,
  });
  expect(await load()).toEqual([1, folder, '/']);
});
