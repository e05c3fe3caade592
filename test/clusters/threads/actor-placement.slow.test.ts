/** Spawned actors that share a thread. The first group of tests runs on threads and in simulation. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, type SpawnedActor, type SpawnOptions } from '../../../src/index.ts';
import { patient, until } from './until.ts';

const probe = new URL('./probe-actor.ts', import.meta.url);
const short = { timeoutMs: 100 };
const pool = { thread: 'pool' };

const untilAlive = (cluster: Cluster, actor: SpawnedActor) =>
  until(cluster, () => actor.ask('value', true).catch(() => false));

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (_where, options) => {
  let cluster: Cluster;
  const spawned: SpawnedActor[] = [];

  beforeAll(async () => {
    cluster = await Cluster.start({ masters: 1, nodes: 2, ...options });
  });
  afterEach(async () => {
    await cluster.heal();
    await Promise.all(spawned.splice(0).map((actor) => actor.stop()));
  });
  afterAll(() => cluster.stop());

  /** Resolves with an actor that has heard its own name, which it forgets in a restart. */
  async function spawn(name: string, settings: SpawnOptions = {}): Promise<SpawnedActor> {
    const actor = await cluster.spawn(name, probe, settings);
    spawned.push(actor);
    actor.tell('hear', name);
    await actor.ask('heard', null, patient);
    return actor;
  }

  const expectUntouched = async (actor: SpawnedActor) => expect(await actor.ask('heard')).toEqual([actor.name]);

  test('actors with the same thread name share a thread, which ends with the last of them', async () => {
    const [a, b, other] = await Promise.all([spawn('a', pool), spawn('b', pool), spawn('c', { thread: 'other' })]);
    await cluster.kill('thread.pool');
    for (const actor of [a, b]) await expect(actor.ask('count')).rejects.toThrow(/noSuchActor|peerFailed/);
    await expectUntouched(other);
    await expect(spawn('d', pool)).rejects.toThrow('thread.pool is not running');
    await cluster.restart('thread.pool');
    expect(await other.ask('relay', ['b', 'heard'])).toEqual([]);
    await Promise.all([a.stop(), b.stop()]);
    await expect(cluster.kill('thread.pool')).rejects.toThrow('no member thread.pool');
  });

  test('the kill, pause, restart and stop of an actor leave its neighbour alone', async () => {
    const a = await spawn('a', pool);
    await a.kill();
    const b = await spawn('b', pool);
    await expect(b.ask('relay', ['a', 'count'])).rejects.toThrow('noSuchActor');
    await a.restart();
    expect(await b.ask('relay', ['a', 'heard'])).toEqual([]);
    await a.pause();
    await expect(a.ask('count', null, short)).rejects.toThrow('Timed out');
    await expectUntouched(b);
    await a.resume();
    expect(await a.ask('value', 1)).toBe(1);
    await a.stop();
    await expect(b.ask('relay', ['a', 'count'])).rejects.toThrow('noSuchActor');
    await expectUntouched(b);
  });

  test.each(['restart', 'escalate', { restartsMax: 1 }] as const)(
    'a crash with the supervision %o restarts only the actor',
    async (supervision) => {
      const [a, b] = await Promise.all([spawn('a', { supervision, ...pool }), spawn('b', pool)]);
      a.tell('crash', 'as told');
      await until(cluster, () => a.crashes.length > 0);
      await untilAlive(cluster, a);
      expect(await a.ask('heard')).toEqual([]);
      await expectUntouched(b);
    },
  );

  test('all actors reach a new one at once, even if its name was on another thread before', async () => {
    const askers = await Promise.all([spawn('near', pool), spawn('far', { thread: 'other' }), spawn('alone')]);
    for (const [round, settings] of [pool, { thread: 'other' }, {}, pool].entries()) {
      const moving = await cluster.spawn('moving', probe, { args: round, ...settings });
      const replies = await Promise.all(askers.map((asker) => asker.ask('relay', ['moving', 'args'], patient)));
      expect(replies).toEqual([round, round, round]);
      await moving.stop();
    }
  });

  test('an actor can join a thread while its last actor is stopped', async () => {
    const a = await spawn('a', pool);
    const [, b] = await Promise.all([a.stop(), spawn('b', pool)]);
    await expectUntouched(b);
  });

  test('the faults of a member reach its actors, and not those of another member with the same thread name', async () => {
    const [a, b, far] = await Promise.all([
      spawn('a', { member: 'node-0', ...pool }),
      spawn('b', { member: 'node-0', ...pool }),
      spawn('far', { member: 'node-1', ...pool }),
    ]);
    await cluster.isolate('node-0');
    expect(await a.ask('relay', ['b', 'heard'])).toEqual(['b']);
    await expect(a.ask('relay', ['far', 'count', 50])).rejects.toThrow('deadlineExceeded');
    await cluster.heal();
    await cluster.pause('node-0');
    await until(cluster, () => b.ask('value', false, short).catch(() => true));
    await expectUntouched(far);
    await cluster.resume('node-0');
    await cluster.kill('node-0');
    await expect(a.ask('count')).rejects.toThrow(/noSuchActor|peerFailed/);
    await cluster.restart('node-0');
    expect(await far.ask('relay', ['b', 'heard'], patient)).toEqual([]);
    await expectUntouched(far);
  });

  test('a thread name has the form of an actor name', async () => {
    await expect(spawn('a', { thread: 'node-0/kubelet' })).rejects.toThrow('the name of a thread must consist of');
  });
});

test('a program that retries a request without a pause does not starve its own timers', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const gone = await cluster.spawn('gone', probe);
  await gone.stop();
  const signal = AbortSignal.timeout(50);
  let failures = 0;
  while (!signal.aborted) await gone.ask('count').catch(() => (failures += 1));
  expect(failures).toBeGreaterThan(0);
});

describe('only in simulation', () => {
  const start = () => Cluster.start({ masters: 1, nodes: 1, simulated: { seed: 1 } });

  test('an actor that escalates repeatedly is given up, and its neighbour continues', async () => {
    await using cluster = await start();
    const a = await cluster.spawn('a', probe, { supervision: 'escalate', ...pool });
    const b = await cluster.spawn('b', probe, pool);
    b.tell('hear', 'before');
    for (let second = 0; second < 50; second += 1) {
      a.tell('crash', 'again');
      await cluster.sleep(1_000);
    }
    expect(a.crashes).toHaveLength(11);
    expect(await b.ask('heard')).toEqual(['before']);
  });

  test('the number of links grows with the number of actors, and not with its square', async () => {
    await using cluster = await start();
    const links = (): number =>
      cluster.inspection.universe?.threads().flatMap((thread) => thread.linkedPeers()).length ?? 0;
    const counts = [links()];
    for (const group of ['a', 'b']) {
      for (let index = 0; index < 20; index += 1) await cluster.spawn(`${group}-${index}`, probe);
      counts.push(links());
    }
    const [before = 0, first = 0, second = 0] = counts;
    expect(first).toBeGreaterThan(before);
    expect(second - first).toBe(first - before);
    await cluster.actor('a-0').stop();
    expect(cluster.inspection.universe?.directory.threadOf('a-0')).toBeUndefined();
  });

  test('a fault plan kills and restarts one actor of a shared thread', async () => {
    await using cluster = await start();
    const [a, b] = await Promise.all([cluster.spawn('a', probe, pool), cluster.spawn('b', probe, pool)]);
    for (const actor of [a, b]) actor.tell('hear', 'before');
    const { faults } = await cluster.faults.run({ steps: [{ kill: 'actor a', for: '1s' }] });
    expect(faults).toMatchObject([{ targets: ['a'], prevented: null }]);
    expect(await Promise.all([a.ask('heard'), b.ask('heard')])).toEqual([[], ['before']]);
  });

  test('a fork has the actors of a shared thread, and restarts one that has escalated', async () => {
    await using cluster = await start();
    const a = await cluster.spawn('a', probe, { supervision: 'escalate', ...pool });
    (await cluster.spawn('b', probe, pool)).tell('hear', 'before');
    a.tell('crash', 'once');
    while (a.crashes.length === 0) await cluster.sleep(1);
    await using fork = await cluster.fork();
    await untilAlive(fork, fork.actor('a'));
    const c = await fork.spawn('c', probe, pool);
    expect(await c.ask('relay', ['b', 'heard'])).toEqual(['before']);
  });
});
