/** Pauses, slowdowns and forks that meet other life-cycle calls. */

import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { echoActor } from '../scenarios/lifecycle/history.ts';

const slowness = { runMs: 1, ofMs: 500 };

function start(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 }, ...options });
}

/** Starts a cluster that has the actor `echo` on master-2. */
async function startWithResident(): Promise<Cluster> {
  const cluster = await start();
  await cluster.spawn('echo', echoActor, { member: 'master-2', args: { first: 'hello' } });
  return cluster;
}

/** Tells from the replies of the actor `echo`. */
async function stateOfResident(cluster: Cluster): Promise<'running' | 'slow' | 'paused'> {
  const startMs = cluster.nowMs();
  for (let round = 0; round < 5; round += 1) {
    const reply = await cluster
      .actor('echo')
      .ask('heard', null, { timeoutMs: 2_000 })
      .catch(() => null);
    if (reply === null) return 'paused';
    await cluster.sleep(2);
  }
  return cluster.nowMs() - startMs > 100 ? 'slow' : 'running';
}

const calls = {
  pause: (cluster: Cluster) => cluster.pause('master-2'),
  briefPause: (cluster: Cluster) => cluster.pause('master-2', { forMs: 1_000 }),
  slow: (cluster: Cluster) => cluster.slow('master-2', slowness),
  briefSlow: (cluster: Cluster) => cluster.slow('master-2', { ...slowness, forMs: 1_000 }),
  resume: (cluster: Cluster) => cluster.resume('master-2'),
  restart: (cluster: Cluster) => cluster.restart('master-2'),
};

test.each([
  [['briefPause'], 'running'],
  [['briefSlow'], 'running'],
  [['briefPause', 'resume', 'pause'], 'paused'],
  [['briefPause', 'restart', 'pause'], 'paused'],
  [['briefSlow', 'pause'], 'paused'],
  [['briefSlow', 'slow'], 'slow'],
  [['briefPause', 'slow'], 'slow'],
] as const)('forMs ends only the fault of its own call, also in a fork: %j', async (names, state) => {
  await using cluster = await startWithResident();
  for (const name of names) await calls[name](cluster);
  await using fork = await cluster.fork();
  for (const each of [cluster, fork]) {
    await each.sleep(2_000);
    expect(await stateOfResident(each)).toBe(state);
  }
});

test.each([
  ['pause', 'paused'],
  ['slow', 'slow'],
] as const)('the actors of a removed member keep its %s until it is resumed', async (fault, state) => {
  await using cluster = await startWithResident();
  await calls[fault](cluster);
  await cluster.removeMaster('master-2');
  expect(await stateOfResident(cluster)).toBe(state);
  await cluster.resume('master-2');
  expect(await stateOfResident(cluster)).toBe('running');
});

test('the actors of a paused master that a recovery has replaced can be resumed with it', async () => {
  await using cluster = await startWithResident();
  await cluster.pause('master-2');
  for (const name of ['master-0', 'master-1']) await cluster.kill(name);
  await cluster.recover({ survivor: 'master-2' });
  await cluster.resume('master-2');
  expect(await stateOfResident(cluster)).toBe('running');
  await expect(cluster.resume('master-1')).rejects.toThrow('replaced');
});

test('a kill during a graceful restart hits at once, and the member then comes back', async () => {
  await using cluster = await start({ apiServer: { shutdownDelayMs: 5_000 } });
  const states = async () => new Set((await cluster.status()).masters[1]?.parts.map(({ state }) => state));
  const restart = cluster.restart('master-1', { graceful: true });
  await cluster.sleep(1_000);
  await cluster.kill('master-1');
  expect(await states()).toEqual(new Set(['down']));
  await restart;
  expect(await states()).toEqual(new Set(['running']));
});

test.each([
  ['a node is being added or removed', (cluster: Cluster) => cluster.removeNode('node-0')],
  ['a member is shutting down', (cluster: Cluster) => cluster.restart('master-1', { graceful: true })],
])('a fork, which could not finish the call, is refused while %s', async (why, call) => {
  await using cluster = await start({ nodes: 1 });
  const pending = call(cluster);
  await expect(cluster.fork()).rejects.toMatchObject({ code: 'busy', message: expect.stringContaining(why) });
  await pending;
  await using fork = await cluster.fork();
  expect(fork.nodes()).toEqual(cluster.nodes());
});
