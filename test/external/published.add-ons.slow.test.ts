/** `bcrypt` and `argon2` run in a pod in simulation. PUBLISHED is as in published.slow.test.ts. */
import { execFile } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { linkPackages, temporaryProject } from '../platform/io/user-modules/projects.ts';

const installed = process.env['PUBLISHED'];
const program = `import assert from 'node:assert/strict';
  import { createRequire } from 'node:module';
  const require = createRequire(import.meta.url), published = createRequire(process.env.PUBLISHED + '/');
  const bcrypt = published('bcrypt'), argon2 = published('argon2');
  async function timed(work) {
    let ticks = 0;
    const timer = setInterval(() => ticks++, 5), began = performance.now();
    const hash = await work();
    clearInterval(timer);
    return { hash, ms: performance.now() - began, ticks };
  }
  const calls = {
    promise: await timed(() => bcrypt.hash('sesame', 10)),
    callback: await timed(() => new Promise((resolve) => bcrypt.hash('sesame', 10, (_, hash) => resolve(hash)))),
    sync: await timed(() => bcrypt.hashSync('sesame', 10)),
    argon2: await timed(() => argon2.hash('sesame')),
  };
  const cheap = await timed(() => bcrypt.hash('sesame', 4));
  assert(await bcrypt.compare('sesame', cheap.hash) && !bcrypt.compareSync('other', cheap.hash));
  assert(await argon2.verify(calls.argon2.hash, 'sesame') && !(await argon2.verify(calls.argon2.hash, 'other')));
  await assert.rejects(bcrypt.hash('sesame', 'no salt'), /Invalid salt/);
  await assert.rejects(argon2.hash('sesame', { salt: Buffer.alloc(1) }), /too short/);
  assert.throws(() => require('./unlisted.node').get_rounds(cheap.hash), /native add-on/);
  console.log(JSON.stringify({ calls, cheap }));`;
const driver = `import { Cluster } from 'threemaster';
  const simulated = { seed: Number(process.argv[2]) };
  const cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images: { app: './app.mjs' }, simulated });
  const env = [{ name: 'PUBLISHED', value: process.env.PUBLISHED }];
  const spec = { restartPolicy: 'Never', containers: [{ name: 'app', image: 'app', env }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec });
  await cluster.waitFor('pod/app', ({ status }) => ['Succeeded', 'Failed'].includes(status?.phase));
  console.log(await cluster.podLog('pod/app') + cluster.traceHash());
  await cluster.stop();`;

test.runIf(installed)(
  'hashes are right, take simulated time, and repeat in a new process',
  async () => {
    const published = createRequire(`${resolve(installed)}/`);
    const cwd = temporaryProject({ 'app.mjs': program, 'driver.mjs': driver });
    linkPackages(cwd, 'threemaster');
    copyFileSync(published('node-gyp-build').path(dirname(published.resolve('bcrypt'))), join(cwd, 'unlisted.node'));
    const env = { ...process.env, PUBLISHED: resolve(installed) };
    const run = async (seed: number): Promise<string> =>
      (await promisify(execFile)(process.execPath, ['driver.mjs', String(seed)], { cwd, env })).stdout;
    const output = await run(1);
    expect(output).toMatch(/^\{"calls"/);
    const { calls, cheap } = JSON.parse(output.split('\n')[0]);
    for (const [name, { hash, ms, ticks }] of Object.entries<typeof cheap>(calls)) {
      const isRight =
        name === 'argon2' ? published(name).verify(hash, 'sesame') : published('bcrypt').compare('sesame', hash);
      expect(await isRight, name).toBe(true);
      expect(ms, name).toBeGreaterThan(40);
      expect(ticks === 0, name).toBe(name === 'sync');
    }
    expect(cheap.ms).toBeLessThan(10);
    expect(await run(1)).toBe(output);
    const other = await run(2);
    expect(other).toMatch(/^\{"calls"/);
    for (const { hash } of Object.values<typeof cheap>(calls)) expect(other).not.toContain(hash);
  },
  300_000,
);
