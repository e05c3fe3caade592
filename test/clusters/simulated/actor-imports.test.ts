/** Loading code takes real time, which a simulated cluster must not see. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { linkPackages, temporaryProject } from '../../platform/io/user-modules/projects.ts';

test('an import() in an actor takes no virtual time, even if it compiles a file and loads a slow shared package', async () => {
  const folder = temporaryProject({
    'package.json': '{ "threemaster": { "sharedPackages": ["slow"] } }',
    'node_modules/slow/index.mjs': 'await new Promise((resolve) => setTimeout(resolve, 20)); export default 1;',
    'plugin.ts': `export { default } from 'slow/index.mjs';`,
    'actor.ts': `import { defineActor } from 'threemaster';
      export default defineActor(import.meta.url, ({ nowMs }) => ({
        asks: {
          async load(name: string) {
            const startMs = nowMs();
            return { value: (await import(name)).default, tookMs: nowMs() - startMs };
          },
        },
      }));`,
  });
  linkPackages(folder, 'threemaster');
  const cluster = await Cluster.start({ masters: 1, nodes: 0, controllers: [], simulated: { seed: 1 } });
  onTestFinished(() => cluster.stop());
  const actor = await cluster.spawn('loader', join(folder, 'actor.ts'));
  expect(await actor.ask('load', './plugin.js')).toEqual({ value: 1, tookMs: 0 });
});
