/** Popular packages work in an actor, and repeat exactly in simulation. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { type Files, linkPackages, temporaryProject } from '../../io/user-modules/projects.ts';
import { runProbes } from './run-probes.mjs';

const bare = { kubernetes: false, masters: 1, log: () => {} } as const;

function project(files: Files, ...packages: string[]): string {
  const folder = temporaryProject({ 'package.json': '{ "type": "module" }', ...files });
  linkPackages(folder, 'threemaster', ...packages);
  return folder;
}

test('20 packages work on threads, even after their actor has crashed in the middle of their work', async () => {
  const { results, crashes } = await runProbes({});
  expect(Object.keys(results)).toHaveLength(20);
  expect(crashes).toEqual(['crash', 'crash']);
});

test('a seed gives them the same values beside other simulations, a second time, and in a new process', async () => {
  const runSeed = (seed: number) => runProbes({ simulated: { seed } });
  const inNewProcess = promisify(execFile)(process.execPath, [join(import.meta.dirname, 'run-probes.mjs'), 'print']);
  const first = await runSeed(1);
  const [second, other] = await Promise.all([runSeed(1), runSeed(2)]);
  expect(first.crashes).toEqual(['crash', 'crash']);
  expect(second).toEqual(first);
  expect(JSON.parse((await inNewProcess).stdout)).toEqual(first);
  expect(other.results.uuid).not.toEqual(first.results.uuid);
  expect(first.results.uuid[1]).not.toEqual(first.results.uuid[0]);
});

test('undici keeps its timeouts after the actor that first used them has crashed', async () => {
  const server = createServer(() => {}).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  const actorFile = `import { defineActor } from 'threemaster';
    import { request } from 'undici';
    export default defineActor(import.meta.url, () => ({
      asks: { get: (url) => request(url, { headersTimeout: 100 }).catch((error) => error.code) },
      tells: { crash() { throw new Error('crash'); } },
    }));`;
  await using cluster = await Cluster.start(bare);
  const actor = await cluster.spawn('client', join(project({ 'actor.js': actorFile }, 'undici'), 'actor.js'));
  const get = () => actor.ask('get', `http://127.0.0.1:${server.address().port}`, { timeoutMs: 60_000 });
  expect(await get()).toBe('UND_ERR_HEADERS_TIMEOUT');
  actor.tell('crash');
  await expect.poll(() => actor.crashes.length).toBe(1);
  expect(await get()).toBe('UND_ERR_HEADERS_TIMEOUT');
});

const counting = {
  'node_modules/counter/index.js': `const { next } = require('./state'); exports.next = next;`,
  'node_modules/counter/state.js': 'let count = 0; exports.next = () => ++count;',
  'node_modules/counter/state.ts': 'throw new Error("Node.js does not load this file");',
  'actor.js': `import { next } from 'counter';
    import { defineActor } from 'threemaster';
    export default defineActor(import.meta.url, () => ({ asks: { next } }));`,
};

async function countsIn(folder: string): Promise<unknown[]> {
  await using cluster = await Cluster.start({ ...bare, simulated: { seed: 1 } });
  const count = async (name: string) => (await cluster.spawn(name, join(folder, 'actor.js'))).ask('next');
  return [await count('a'), await count('b')];
}

test.each([
  ['start afresh on each thread', [], [1, 1, 1, 1]],
  ['keep their state if package.json shares them', ['counter'], [1, 2, 3, 4]],
])('the packages of simulated actors %s', async (_, sharedPackages, counts) => {
  const manifest = JSON.stringify({ type: 'module', threemaster: { sharedPackages } });
  const folder = project({ ...counting, 'package.json': manifest, 'node_modules/counter/package.json': '{}' });
  expect([await countsIn(folder), await countsIn(folder)].flat()).toEqual(counts);
});

test('a wrong list of shared packages is refused', async () => {
  const manifest = JSON.stringify({ type: 'module', threemaster: { sharedPackages: 'counter' } });
  await expect(countsIn(project({ ...counting, 'package.json': manifest }))).rejects.toThrow(
    /sharedPackages in .*package.json must be a list of package names.* but is "counter"/,
  );
});

test('the top-level code of a test module and its packages come from the seed, too', async () => {
  const testFile = `import _ from 'lodash';
    const name = [_.uniqueId(), crypto.randomUUID(), Date.now()].join();
    const ready = new Promise((resolve) => setTimeout(resolve, 100));
    async function run() { await ready; throw new Error(name); }
    export default { kubernetes: false, masters: 1, seconds: 0.2, workloads: [{ run, rate: 1 }] };`;
  const module = join(project({ 'test.js': testFile }, 'lodash'), 'test.js');
  const errorOf = async (seed: number) =>
    (await stress({ module, simulated: { seed } })).findings.find(({ outcome }) => outcome === 'violated')?.details[0];
  const first = await errorOf(1);
  expect(first).toMatch(/^Error: 1,[-\w]{36},1700000000000$/);
  expect(await errorOf(1)).toBe(first);
  expect(await errorOf(2)).not.toBe(first);
});
