/**
 * Locks and elections of user code continue when replicas die or are cut off. No client can write after it has lost its
 * lock or leadership.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { Cluster, type LockHandle } from '../../../src/index.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';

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
] as const)('a waiter for a %s fails over when the store leader suffers a %s', async (what, fault, pauseMs) => {
  await using cluster = await start(2);
  const first = await contests[what](cluster, 'ann');
  let second: LockHandle | null = null;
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
});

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

test('a fenced write is rejected once the lock is lost', async () => {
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

test("observers see an election's leader across replica failures", async () => {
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

test('a lock is kept although renewal replies are late', async () => {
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

const holds = {
  acquireLock: (cluster: Cluster, options = {}) => cluster.acquireLock('x', options),
  tryLock: (cluster: Cluster, options = {}) => cluster.tryLock('x', options),
  winElection: (cluster: Cluster, options = {}) => cluster.winElection('x', 'ann', options),
};

test.each(Object.keys(holds).flatMap((call) => [0, 700, 1_900, 4_100].map((afterMs) => [call, afterMs])))(
  'the holder from %s is cut off after %i ms, and is notified before the next one takes over',
  async (call, afterMs) => {
    await using cluster = await start(7);
    const { cluster: holder } = cluster.inspection.openClient({ name: 'client-0' });
    const held = await holds[call](holder, { ttlSeconds: 6 });
    const order: string[] = [];
    held.lost$.subscribe(() => order.push('lost$'));
    const next = (call === 'winElection' ? holds.winElection : holds.acquireLock)(cluster);
    await cluster.sleep(afterMs);
    void cluster.faults.run({ steps: [{ isolate: 'client-0', for: '20s' }] });
    await next;
    order.push('next');
    held.lost$.subscribe(() => order.push('late subscriber'));
    expect(order).toEqual(['lost$', 'next', 'late subscriber']);
    expect(held.signal.reason).toMatchObject({ code: 'lockLost', message: expect.stringContaining('renewed in time') });
    await expect(held.put('key', 'late')).rejects.toMatchObject({ code: 'lockLost', definite: true });
  },
);

test('a reply that arrives after its lease has expired grants nothing', async () => {
  await using cluster = await start(8);
  const { cluster: late } = cluster.inspection.openClient({ name: 'client-0' });
  const first = await cluster.acquireLock('x');
  let second: LockHandle | null = null;
  const waiting = late.acquireLock('x', { ttlSeconds: 1 }).then((held) => (second = held));
  await cluster.sleep(100);
  // The store makes the waiter the holder, but its reply is slow.
  await cluster.disturb({ from: '*', to: 'main', delayMinMs: 20, delayMaxMs: 20 });
  await first.release();
  await cluster.sleep(10);
  await cluster.pause('client-0');
  await cluster.sleep(100);
  const third = await cluster.acquireLock('x');
  await cluster.resume('client-0');
  await cluster.sleep(2_000);
  expect(second).toBeNull();
  await third.release();
  expect((await waiting).fence.createRevision).toBeGreaterThan(third.fence.createRevision);
});

test('the signal of a lock is aborted by a release, a refused write and the end of the cluster', async () => {
  const cluster = await start(9);
  const [released, refused, stopped] = await Promise.all(['a', 'b', 'c'].map((name) => cluster.acquireLock(name)));
  const lost: string[] = [];
  for (const [name, held] of Object.entries({ released, refused, stopped }))
    held.lost$.subscribe(() => lost.push(name));
  await released.release();
  await cluster.store.delete(refused.fence.key);
  await expect(refused.put('key', 'value')).rejects.toMatchObject({ code: 'lockLost' });
  expect([released, refused, stopped].map(({ signal }) => signal.aborted)).toEqual([true, true, false]);
  await cluster.stop();
  expect([stopped.signal.aborted, lost]).toEqual([true, ['refused', 'stopped']]);
});

test('waiters keep their order through an outage that is longer than their leases', async () => {
  await using cluster = await start(10);
  const first = await cluster.acquireLock('x', { ttlSeconds: 60 });
  const order: number[] = [];
  const waiters = [];
  for (const number of [0, 1, 2, 3]) {
    const waiter = cluster.acquireLock('x', { ttlSeconds: 2 });
    waiters.push(waiter.then((held) => (order.push(number), held.release())));
    await cluster.sleep(130);
  }
  await cluster.faults.run({ steps: [{ kill: 'every master', for: '10s' }] });
  await first.release();
  await Promise.all(waiters);
  expect(order).toEqual([0, 1, 2, 3]);
});

test('candidates lead in the order of their calls, and other elections and keys are not affected', async () => {
  await using cluster = await start(11);
  const names = ['ann', 'bob', 'cy', 'di'];
  const leaving = new AbortController();
  const [ann, bob, cy, di] = names.map((name) =>
    cluster.winElection('x/y', name, name === 'bob' ? { signal: leaving.signal } : {}),
  );
  await cluster.sleep(100);
  await cluster.winElection('x', 'other', { timeoutMs: 100 });
  const { keyValues } = await cluster.store.range({ start: 'election/', end: 'election0' });
  expect(keyValues.map(({ key }) => key)).toEqual(['election/x', 'election/x/y']);
  leaving.abort(new Error('left'));
  await expect(bob).rejects.toThrow('left');
  await (await ann).release();
  await (await cy).release();
  await di;
  expect(await cluster.store.get('election/x/y')).toMatchObject({ value: utf8('di') });
});

test('a candidate waits for a leader that has not queued, as that of an earlier release', async () => {
  await using cluster = await start(12);
  const lease = await cluster.store.grantLease(60);
  await cluster.store.put('election/x', 'former', { lease });
  await expect(cluster.winElection('x', 'ann', { timeoutMs: 3_000 })).rejects.toThrow('Timed out');
  const waiting = cluster.winElection('x', 'bob', { timeoutMs: 1_000 });
  await cluster.sleep(500);
  await cluster.store.revokeLease(lease);
  expect((await waiting).fence.key).toBe('election/x');
});

test.each(['lock', 'election'] as const)(
  'a waiter gets a %s although its watch has lost the deletion',
  async (what) => {
    await using cluster = await start(13);
    const first = await contests[what](cluster, 'ann');
    const waiting = contests[what](cluster, 'bob');
    await cluster.sleep(20_000);
    await cluster.disturb({ from: '*', to: 'main', drop: 1 });
    const releasing = first.release();
    await cluster.sleep(50);
    await cluster.heal();
    const healedMs = cluster.nowMs();
    await Promise.all([waiting, releasing]);
    expect(cluster.nowMs() - healedMs).toBeLessThan(5_500);
  },
);

test('a hundred callers at once get the lock in order, although every third one gives up before it has joined', async () => {
  await using cluster = await start(14);
  const leaving = new AbortController();
  const order: number[] = [];
  const numbers = Array.from({ length: 100 }, (_, number) => number);
  const callers = numbers.map((number) =>
    cluster
      .acquireLock('x', number % 3 === 0 ? { signal: leaving.signal } : {})
      .then((held) => (order.push(number), held.release())),
  );
  leaving.abort();
  await Promise.allSettled(callers);
  expect(order).toEqual(numbers.filter((number) => number % 3 !== 0));
});
