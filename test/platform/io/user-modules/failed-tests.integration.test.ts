/** The pages of failed tests. Method: Vitest runs tests that fail, in a project that has the built package. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { tracePageIn } from '../../../support/trace-page.ts';
import { linkPackages, temporaryProject } from './projects.ts';

const tests = `import { clusterTest, fuzzTest } from 'threemaster/vitest';
  import { expect, vi } from 'vitest';
  vi.useFakeTimers();
  const small = { masters: 1, nodes: 0, controllers: [], scheduler: false };
  const simulated = clusterTest({ ...small, simulated: { seed: 1 } });
  const password = ['hunter', 2].join('');
  async function lamp({ cluster }) {
    const metadata = { name: 'login', annotations: { copy: password } };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password } });
    await cluster.api.patch('secret/login', { stringData: { password: password + password } });
    await cluster.api.get('secret/login');
    await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'lamp' }, data: { is: 'off' } });
    expect((await cluster.api.get('configmap/lamp')).data.is).toBe('on');
  }
  simulated('simulated', lamp);
  simulated('stopped', async ({ cluster }) => { await cluster.stop(); throw new Error('too late'); });
  simulated('passes', () => {});
  simulated.fails('is meant to fail', lamp);
  clusterTest(small)('threads', lamp);
  const run = async ({ cluster }) => expect(await cluster.store.get('key')).toBeDefined();
  fuzzTest('灯'.repeat(90), () => ({ ...small, seconds: 0.5, workloads: [{ run, rate: 10 }] }), { runs: 1 });`;

test('failed tests print the path of their page, which has their line and no value of a Secret', async () => {
  const folder = temporaryProject({
    'package.json': '{ "type": "module" }',
    'vitest.config.js': 'export default { test: { server: { deps: { external: [/dist/] } } } };',
    'lamp.test.js': tests,
  });
  linkPackages(folder, 'threemaster', 'vitest');
  const running = promisify(execFile)(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], { cwd: folder });
  const { stdout, stderr } = await running.catch((failure) => failure);
  const paths = [...stderr.matchAll(/Open the trace in a browser: (.*\.html)/g)].map(([, path]) => path);
  expect(paths, stdout + stderr).toHaveLength(4);
  expect(readdirSync(join(folder, 'test-results/lamp.test.js'))).toHaveLength(4);
  const [simulated, stopped, threads, fuzzed] = paths.map((path) =>
    tracePageIn(readFileSync(join(folder, path), 'utf8')),
  );

  expect(simulated).toMatchObject({ title: 'Failed: simulated', line: 'lamp.test.js:13', notes: [] });
  expect(simulated?.problem).toContain("expected 'off' to be 'on'");
  const causes = simulated?.rows.filter(({ isCause }) => isCause).map(({ text }) => text);
  expect(causes).toContainEqual(expect.stringMatching(/^create configmaps\/default\/lamp/));
  const secrets = new Map(simulated?.histories)
    .get('secrets/default/login')
    ?.map(({ value }) => JSON.parse(value ?? '').data);
  expect(secrets).toEqual(['(hidden value 2)', '(hidden value 3)']);
  expect(JSON.stringify(simulated)).not.toMatch(new RegExp(`hunter2|${btoa('hunter')}`));

  expect(stopped?.notes).toEqual([expect.stringContaining('no messages: the cluster has been stopped')]);
  expect(threads).toMatchObject({ line: 'lamp.test.js:13', notes: [expect.stringContaining('option simulated')] });
  expect(fuzzed?.line).toBe('lamp.test.js:20');
  expect(fuzzed?.rows.filter(({ isCause }) => isCause).map(({ text }) => text)).toContain('get key');
}, 180_000);

test('the crash of an actor fails its test, unless a fault explains it or the test accepts it', async () => {
  const folder = temporaryProject({
    'package.json': '{ "type": "module" }',
    'vitest.config.js': 'export default { test: { server: { deps: { external: [/dist/] } } } };',
    'worker.js': `import { defineActor } from 'threemaster';
      export default defineActor(import.meta.url, ({ store }) => ({
        tells: { count: (job) => job.items.length, save: () => store.put('job', 'done', { timeoutMs: 100 }) },
      }));`,
    'worker.test.js': `import { stress } from 'threemaster/lab';
      import { clusterTest } from 'threemaster/vitest';
      import { expect } from 'vitest';
      import worker from './worker.js';
      const options = { kubernetes: false, masters: 1, simulated: { seed: 1 } };
      const telling = (type, isPaused) => async ({ cluster }) => {
        const actor = await cluster.spawn('worker', worker);
        if (isPaused) await cluster.pause('master-0');
        actor.tell(type, {});
        await cluster.sleep(1000);
      };
      clusterTest(options)('bug', telling('count'));
      clusterTest(options)('bug during a fault', telling('count', true));
      clusterTest(options)('timeout during a fault', telling('save', true));
      clusterTest(options, { accept: ['actor worker crashed with TypeError'] })('accepted bug', telling('count'));
      clusterTest(options)('caught expectation', async ({ cluster }) => {
        const run = () => Promise.allSettled([(async () => expect(1).toBe(2))()]);
        const { text } = await stress(cluster, { seconds: 1, workloads: [{ run, rate: 2 }] });
        expect(text).toMatch(/^UNKNOWN.*swallowed an assertion.*expected 1 to be 2/s);
      });`,
  });
  linkPackages(folder, 'threemaster', 'vitest');
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--reporter', 'json', '--outputFile', 'results.json'];
  await promisify(execFile)(process.execPath, args, { cwd: folder }).catch((failure) => failure);
  const [{ assertionResults }] = JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8')).testResults;
  const failed = assertionResults.filter(({ status }) => status !== 'passed');
  expect(assertionResults).toHaveLength(5);
  expect(failed.map(({ title }) => title)).toEqual(['bug', 'bug during a fault']);
  expect(failed[0].failureMessages.join()).toMatch(/crashed with TypeError.*worker\.js:3.*accept: /s);
});
