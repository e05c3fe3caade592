/**
 * Locks and elections of user code continue when replicas die or are cut off. No client can write after it has lost its
 * lock or leadership.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { Cluster, type Held } from '../../src/index.ts';
import { putOperation } from '../../src/store/mvcc/transaction.ts';

function start(seed: number): Promise<Cluster> {
  return Cluster.start({ masters: 3, nodes: 0, controllers: [], simulated: { seed } });
}

const contests = {
  lock: (cluster: Cluster) => cluster.acquireLock('x'),
  election: (cluster: Cluster, candidate: string) => cluster.winElection('x', candidate),
} as const;

test.each([
  ['lock', 'kill', 0],
  ['lock', 'isolate', 500],
  ['election', 'kill', 500],
  ['election', 'isolate', 0],
] as const)(
  'who waits for a %s when the store’s leader suffers a %s goes on elsewhere',
  async (what, fault, pauseMs) => {
    await using cluster = await start(2);
    const first = await contests[what](cluster, 'ann');
    let second: Held | null = null;
    const waiting = contests[what](cluster, 'bob').then((held) => (second = held));
    await cluster.sleep(pauseMs);
    const leader = await cluster.leader();
    await cluster[fault](leader.name);
    await cluster.waitForNewLeader(leader);
    await cluster.sleep(3_000);
    expect(second).toBeNull();
    await first.release();
    await waiting;
    expect(second).not.toBeNull();
  },
);

test('a lock is tried without waiting, and a wait can be given up', async () => {
  await using cluster = await start(3);
  const first = await cluster.tryLock('x');
  expect(first).not.toBeNull();
  expect(await cluster.tryLock('x')).toBeNull();
  const ending = new AbortController();
  const waiting = cluster.acquireLock('x', { signal: ending.signal });
  const outcome = expect(waiting).rejects.toThrow('changed my mind');
  await cluster.sleep(100);
  ending.abort(new Error('changed my mind'));
  await outcome;
  await expect(cluster.winElection('y', 'ann', { signal: ending.signal })).rejects.toThrow('changed my mind');
  await first?.release();
  await cluster.sleep(100);
  expect(await cluster.tryLock('x')).not.toBeNull();
});

test('what is written with a lock is refused once the lock is lost', async () => {
  await using cluster = await start(4);
  const lock = await cluster.acquireLock('x', { ttlSeconds: 1 });
  const revision = await lock.put('key', 'mine');
  expect(await cluster.store.get('key')).toMatchObject({ modRevision: revision, value: utf8('mine') });
  const [name] = [
    { range: { start: 'key', end: 'key\0' }, type: 'value', operator: '=', operand: utf8('other') },
  ] as const;
  const failure = [putOperation('key', utf8('compared'))];
  expect(await lock.transaction({ compares: [name], failure })).toMatchObject({
    succeeded: false,
    results: [{ type: 'put' }],
  });
  await cluster.store.delete(lock.fence.key);
  await expect(lock.put('key', 'late')).rejects.toMatchObject({ code: 'lockLost', definite: true });
  expect(await cluster.store.get('key')).toMatchObject({ value: utf8('compared') });
});

test('the leader of an election is seen from outside, over the death of replicas', async () => {
  await using cluster = await start(5);
  const seen: (string | null)[] = [];
  const subscription = cluster.leaderOf$('boss').subscribe((name) => seen.push(name));
  await cluster.sleep(100);
  const ann = await cluster.winElection('boss', 'ann');
  await cluster.sleep(100);
  const leader = await cluster.leader();
  await cluster.isolate(leader.name);
  await cluster.waitForNewLeader(leader);
  await ann.release();
  await cluster.sleep(5_000);
  await cluster.winElection('boss', 'bob');
  await cluster.sleep(5_000);
  expect(seen).toEqual([null, 'ann', null, 'bob']);
  subscription.unsubscribe();
});

test('a wait ends with the cluster', async () => {
  const cluster = await start(6);
  await cluster.acquireLock('x');
  const waiting = expect(cluster.acquireLock('x')).rejects.toThrow();
  await cluster.sleep(100);
  await cluster.stop();
  await waiting;
});

test('a lock stays although the answers to its renewals are late', async () => {
  await using cluster = await start(5);
  const lock = await cluster.acquireLock('x', { ttlSeconds: 4 });
  let isLost = false;
  lock.lost$.subscribe(() => (isLost = true));
  await cluster.disturb({ from: '*', to: 'main', delayMinMs: 2_300, delayMaxMs: 2_300 });
  await cluster.sleep(30_000);
  await cluster.heal();
  expect(isLost).toBe(false);
  await lock.put('a', 'b');
});
