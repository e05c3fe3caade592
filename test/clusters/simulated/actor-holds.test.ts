/** Locks and leaderships of spawned actors that are paused for longer than their leases. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

interface Owner {
  readonly data: { readonly by: string; readonly token: string };
}

test.each([
  ['lock$', 1],
  ['lock$', 2],
  ['leadership$', 1],
  ['leadership$', 2],
] as const)('%s, seed %i: an actor writes nothing after another one has taken over', async (args, seed) => {
  const holder = new URL('./holding-actor.ts', import.meta.url);
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed } });
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'owner' } });
  const actors = new Map<string, Awaited<ReturnType<Cluster['spawn']>>>();
  for (const name of ['alice', 'bob']) actors.set(name, await cluster.spawn(name, holder, { args }));
  const tokens: number[] = [];
  cluster.api.watch<Owner>('configmaps', { name: 'owner' }).subscribe(({ object: { data } }) => {
    if (data?.token !== undefined) tokens.push(Number(data.token));
  });
  await cluster.sleep(3_000);
  const ownerNow = async (): Promise<string> => (await cluster.api.get<Owner>('configmap/owner')).data.by;
  const first = await ownerNow();
  await cluster.pause(first, { forMs: 4_000 });
  await cluster.sleep(8_000);
  expect(await ownerNow()).not.toBe(first);
  expect(tokens).toEqual(tokens.toSorted((one, other) => one - other));
  expect(new Set(tokens).size).toBe(2);
  expect(await actors.get(first)?.ask<string[]>('refusals')).toEqual(expect.not.arrayContaining(['TypeError']));
});

test.each(['lock$', 'leadership$'])(
  '%s: a partitioned actor is notified before another one takes over',
  async (args) => {
    const holder = new URL('./holding-actor.ts', import.meta.url);
    await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 5 } });
    await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'owner' } });
    const alice = await cluster.spawn('alice', holder, { args });
    await cluster.waitFor<Owner>('configmap/owner', ({ data }) => data?.by === 'alice');
    const bob = await cluster.spawn('bob', holder, { args });
    await cluster.isolate('alice');
    await cluster.waitFor<Owner>('configmap/owner', ({ data }) => data.by === 'bob');
    await cluster.heal();
    const [, [lost, lostMs]] = await alice.ask('holds');
    const [[, heldMs]] = await bob.ask('holds');
    expect(lost).toBe('lost');
    expect(lostMs).toBeLessThan(heldMs);
  },
);

test('programs and actors wait for the same lock, and an actor releases it when it stops', async () => {
  const holder = new URL('./holding-actor.ts', import.meta.url);
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 3 } });
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'owner' } });
  const own = await cluster.acquireLock('job');
  const actor = await cluster.spawn('alice', holder, { args: 'lock$' });
  await cluster.sleep(3_000);
  expect((await cluster.api.get<Partial<Owner>>('configmap/owner')).data).toBe(undefined);
  await own.release();
  const releasedMs = cluster.nowMs();
  await cluster.waitFor<Owner>('configmap/owner', ({ data }) => data?.by === 'alice');
  expect(cluster.nowMs() - releasedMs).toBeLessThan(500);
  expect(await cluster.tryLock('job')).toBe(null);
  const stoppedMs = cluster.nowMs();
  await actor.stop();
  await (await cluster.acquireLock('job')).release();
  expect(cluster.nowMs() - stoppedMs).toBeLessThan(1_000);
});

test('an actor sends a tell to another actor', async () => {
  const holder = new URL('./holding-actor.ts', import.meta.url);
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 4 } });
  const options = { args: 'lock$' };
  const [alice, bob] = [await cluster.spawn('alice', holder, options), await cluster.spawn('bob', holder, options)];
  alice.tell('greet', 'bob');
  await cluster.sleep(100);
  expect(await bob.ask('greetings')).toEqual(['alice']);
});

test('a write under a lock fails after 5 s without a majority, and may have had its effect', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 6 } });
  const actor = await cluster.spawn('alice', new URL('./writing-actor.ts', import.meta.url));
  await cluster.sleep(1_000);
  for (const master of cluster.masters()) await cluster.pause(master);
  const startMs = cluster.nowMs();
  expect(await actor.ask('write', null, { timeoutMs: 300_000 })).toEqual({ name: 'HeldWriteError', definite: false });
  expect(cluster.nowMs() - startMs).toBeGreaterThan(4_900);
  expect(cluster.nowMs() - startMs).toBeLessThan(5_100);
});

/** An actor that notes when it gets and loses a hold, with the call and the options in its arguments. */
const observer = `data:text/javascript,${encodeURIComponent(`export default (context) => {
  const held = [];
  context[context.args[0]]('job', context.args[1]).subscribe({
    next: (hold) => held.push(hold !== null),
    error: ({ message }) => held.push(message),
  });
  return context.answers$('held', () => [held]);
};`)}`;

test('with the kubernetes profile, a leadership outlasts the failovers of the store', async () => {
  await using cluster = await Cluster.start({
    masters: 3,
    kubernetes: false,
    profile: 'kubernetes',
    simulated: { seed: 1 },
  });
  const actor = await cluster.spawn('leader', observer, { args: ['leadership$'] });
  await cluster.sleep(3_000);
  for (let round = 0; round < 24; round += 1) {
    const fault = ['kill', 'pause', 'isolate'][round % 3];
    await cluster.faults.run({ steps: [{ [fault]: 'leader', for: '12s' } as never] });
    await cluster.sleep(5_000 + 137 * round);
  }
  expect(await actor.ask('held')).toEqual([false, true]);
});

test.each(['lock$', 'leadership$'])('the ttlSeconds of %s say how long a paused holder keeps it', async (call) => {
  await using cluster = await Cluster.start({ kubernetes: false, simulated: { seed: 1 } });
  const spawn = (name: string, options: unknown) => cluster.spawn(name, observer, { args: [call, options] });
  const first = await spawn('first', { ttlSeconds: 8 });
  await cluster.sleep(500);
  // `mergeMap(lock$)` passes an index instead of options.
  const second = await spawn('second', 0);
  await first.pause();
  await cluster.sleep(7_000);
  expect(await second.ask('held')).toEqual([false]);
  await cluster.sleep(2_000);
  expect(await second.ask('held')).toEqual([false, true]);
  for (const wrong of [{ ttlSeconds: 0 }, { ttlSeconds: '5' }, { ttl: 5 }]) {
    const actor = await spawn('wrong', wrong);
    expect(await actor.ask('held')).toEqual([expect.stringContaining('ttlSeconds')]);
    await actor.stop();
  }
});
