/** Life-cycle calls that overlap: a few seeds of the scenario `lifecycle`, and each sentence of the rule. */

import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { echoActor } from '../scenarios/lifecycle/history.ts';
import { runLifecycle } from '../scenarios/lifecycle/run.ts';

const bare = { masters: 3, nodes: 0, controllers: [], scheduler: false } as const;

function start(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ ...bare, simulated: { seed: 1 }, ...options });
}

async function nodeObjects(cluster: Cluster): Promise<readonly unknown[]> {
  return (await cluster.api.list('nodes')).map(({ metadata }) => metadata.name);
}

test.each([1, 2, 3, 4])('seed %i: calls take effect or are refused, and the cluster settles', async (seed) => {
  expect((await runLifecycle(seed)).violations).toEqual([]);
});

test('changes that are called together all succeed', async () => {
  await using cluster = await start({ masters: 1, nodes: 1 });
  const changes = () => [cluster.addMaster(), cluster.addNode(), cluster.removeNode('node-0')];
  await Promise.all([...changes(), ...changes()]);
  await cluster.ready();
  expect(cluster.masters()).toEqual(['master-0', 'master-1', 'master-2']);
  expect(await nodeObjects(cluster)).toEqual(['node-1', 'node-2']);
});

test.each([
  [['restart', 'kill'], 'down'],
  [['kill', 'restart'], 'running'],
  [['restart', 'pause'], 'paused'],
  [['restart', 'pause', 'resume'], 'running'],
] as const)('the calls %j of one member take effect in their order', async (calls, state) => {
  await using cluster = await start();
  await Promise.all(calls.map((call) => cluster[call]('master-1')));
  const { parts = [] } = (await cluster.status()).masters[1] ?? {};
  expect(new Set(parts.map((part) => part.state))).toEqual(new Set([state]));
});

test('the calls of a spawned actor take effect in their order, too', async () => {
  await using cluster = await start();
  const echo = await cluster.spawn('echo', echoActor, { args: { first: 'hello' } });
  await Promise.all([echo.restart(), echo.kill()]);
  await expect(echo.ask('heard', null, { timeoutMs: 100 })).rejects.toMatchObject({ name: 'AskFailedError' });
});

test('a restart does not wait for the change that needs its master', async () => {
  await using cluster = await start();
  for (const name of ['master-1', 'master-2']) await cluster.kill(name);
  await Promise.all([cluster.addMaster(), cluster.restart('master-1', { emulatedVersion: '1.35' })]);
  expect(cluster.masters()).toContain('master-3');
  expect(cluster.inspection.roster.optionsOf('master-1')).toMatchObject({ emulatedVersion: '1.35' });
});

test('a change does not keep a recovery waiting for the majority that it has lost', async () => {
  await using cluster = await start();
  for (const name of ['master-1', 'master-2']) await cluster.kill(name);
  const [added, recovered] = await Promise.allSettled([cluster.addMaster(), cluster.recover()]);
  expect(added).toMatchObject({ reason: { code: 'noQuorum', message: expect.stringContaining('a recovery') } });
  expect(recovered).toMatchObject({ value: { survivor: 'master-0' } });
});

test('a recovery leaves the actors on the old masters running', async () => {
  await using cluster = await start();
  const echo = await cluster.spawn('echo', echoActor, { member: 'master-0', args: { first: 'before' } });
  echo.tell('say', 'kept');
  for (const name of ['master-1', 'master-2']) await cluster.kill(name);
  await cluster.recover();
  expect(await echo.ask('heard')).toBe('kept');
});

test('the status shows a master that is killed while it leaves, and its restart finishes the removal', async () => {
  await using cluster = await start({ masters: 2 });
  const removal = cluster.removeMaster('master-1').catch((error: Error) => error);
  while (cluster.masters().includes('master-1')) await cluster.sleep(0.1);
  await cluster.kill('master-1');
  expect(await removal).toMatchObject({ code: 'timeout' });
  const { problems, notes } = await cluster.status();
  expect(problems).toMatchObject([{ commands: ['restart master-1'] }]);
  expect(notes).toEqual([expect.stringContaining('Restart or resume master-1')]);
  await cluster.restart('master-1');
  await cluster.removeMaster('master-1');
  expect((await cluster.status()).masters).toMatchObject([{ name: 'master-0', ready: true }]);
});

test.each([true, false])('with fence %s, a registration that outlives its node leaves no object', async (fence) => {
  await using cluster = await start({ fence });
  const messages = cluster.masters().map((to) => ({ from: 'node-0', to, delayMinMs: 500, delayMaxMs: 500 }));
  await cluster.disturb(...messages);
  await cluster.addNode();
  await cluster.sleep(100);
  const refused = firstValueFrom(cluster.inspection.marks$);
  await cluster.removeNode('node-0');
  await cluster.sleep(2_000);
  expect(await nodeObjects(cluster)).toEqual([]);
  expect(await refused).toMatchObject({ name: 'writeFenced' });
});

test.each(['master', 'store', 'cluster'])('a replica returns if its disk fault ends in a pause: %s', async (what) => {
  await using cluster = await start();
  const { name: leader } = await cluster.leader();
  const master = cluster.masters().find((name) => name !== leader) ?? '';
  const paused = { master, store: `${master}/store` }[what] ?? what;
  const plan = cluster.faults.run({ steps: [{ failingDisk: master, chance: 1, for: '2s' }] });
  await cluster.sleep(500);
  await cluster.store.put('key', 'value');
  await cluster.sleep(500);
  expect(await cluster.storeStatuses()).toHaveLength(2);
  await cluster.pause(paused);
  await plan;
  await cluster.resume(paused);
  await cluster.ready();
  expect(await cluster.storeStatuses()).toHaveLength(3);
});

test('a stop interrupts the calls that wait, and the plans that are about to begin', async () => {
  const cluster = await start({ nodes: 2, apiServer: { shutdownDelayMs: 60_000 } });
  for (const name of ['master-1', 'master-2']) await cluster.pause(name);
  const drain = (node: string) => cluster.faults.run({ steps: [{ drain: node, for: '10m' }] });
  const early = [
    drain('node-0'),
    cluster.restart('master-0/apiserver', { graceful: true }),
    cluster.removeNode('node-1'),
  ];
  await cluster.sleep(1_000);
  const outcomes: unknown[] = [];
  void Promise.allSettled([...early, drain('node-0')]).then((all) => outcomes.push(...all));
  const stopMs = cluster.nowMs();
  await cluster.stop();
  expect(cluster.nowMs() - stopMs).toBeLessThan(4_000);
  expect(outcomes).toMatchObject([
    { value: { isAborted: true } },
    { reason: { name: 'ClusterOptionsError' } },
    { reason: { name: 'StatusError' } },
    { value: { isAborted: true } },
  ]);
});
