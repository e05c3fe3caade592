/** What taking a lock, waiting for it and handing it on cost, in log entries and messages. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const contests = {
  lock: (cluster, _, ttlSeconds = 600) => cluster.acquireLock('x', { ttlSeconds }),
  election: (cluster, index, ttlSeconds = 600) => cluster.winElection('x', `candidate-${index}`, { ttlSeconds }),
};
const handovers = 5;

/** Returns the log entries, and the messages to the program with their bytes, while `work` runs. */
async function costOf(cluster, work) {
  const before = (await cluster.status()).commitIndex;
  const cost = { messages: 0, bytes: 0 };
  const counting = cluster.messages$.subscribe(({ to, bytes }) => {
    if (!to.startsWith('main')) return;
    cost.messages += 1;
    cost.bytes += bytes;
  });
  await work();
  counting.unsubscribe();
  return { ...cost, entries: (await cluster.status()).commitIndex - before };
}

const start = () => Cluster.start({ masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } });
const leasesOf = async (cluster) => (await cluster.store.request({ type: 'leaseList' }, 'leases')).ids;

async function costsWith(acquire, waiters) {
  await using cluster = await start();
  const queue = [];
  const joining = await costOf(cluster, async () => {
    for (let index = 0; index <= waiters; index += 1) queue.push(acquire(cluster, index));
    for (const waiter of queue) waiter.catch(() => {});
    await cluster.sleep(200);
  });
  // The polls of waiters have their longest interval after this time, and the next ones follow at about 12 s.
  const waiting = await costOf(cluster, () => cluster.sleep(9_000));
  const handing = await costOf(cluster, async () => {
    for (const held of queue.slice(0, handovers)) await (await held).release();
    await queue[handovers];
    await cluster.sleep(100);
  });
  return { joining, waiting, handing };
}

test.each(Object.keys(contests))('the waiters of a %s cost the same in a queue of 10 and of 200', async (name) => {
  const [few, many] = [await costsWith(contests[name], 10), await costsWith(contests[name], 200)];
  expect(many.joining.bytes / 200).toBeLessThan((1.2 * few.joining.bytes) / 10);
  expect(many.waiting.bytes / 200).toBeLessThan((1.2 * few.waiting.bytes) / 10);
  expect([few.waiting.entries, many.waiting.entries]).toEqual([0, 0]);
  expect(few.handing.entries).toBe(name === 'lock' ? handovers : 2 * handovers);
  expect(many.handing.entries).toBe(few.handing.entries);
  expect(many.handing.messages).toBeLessThan(1.2 * few.handing.messages);
  expect(many.handing.bytes).toBeLessThan(1.2 * few.handing.bytes);
});

test.each(Object.keys(contests))('a free %s costs three commits, and two in quick succession', async (name) => {
  await using cluster = await start();
  const single = () => costOf(cluster, async () => (await contests[name](cluster, 0, 5)).release());
  const before = await leasesOf(cluster);
  expect((await single()).entries).toBe(3);
  expect(await leasesOf(cluster)).toEqual(before);
  const often = await costOf(cluster, async () => {
    for (let round = 0; round < 100; round += 1) await (await contests[name](cluster, 0, 5)).release();
  });
  expect(often.entries).toBeLessThanOrEqual(2 * 100 + 8);
  expect(await leasesOf(cluster)).toHaveLength(before.length + 1);
  await cluster.sleep(100);
  expect((await single()).entries).toBe(3);
});

test('a lock in quick succession has its own TTL, and a new fence', async () => {
  await using cluster = await start();
  const fences = new Set();
  for (const ttlSeconds of [...Array(12).fill(5), ...Array(12).fill(60), 5]) {
    await using lock = await cluster.acquireLock('x', { ttlSeconds });
    const { lease: id } = await cluster.store.get(lock.fence.key);
    const lease = await cluster.store.request({ type: 'leaseTimeToLive', id, withKeys: false }, 'leaseTimeToLive');
    expect(lease.grantedTtlSeconds).toBe(ttlSeconds);
    fences.add(lock.fence.key);
  }
  expect(fences.size).toBe(25);
});

test('callers get a lock in the order of their calls, at any pace, and take few leases in vain', async () => {
  await using cluster = await start();
  const before = await leasesOf(cluster);
  const order = [];
  const callers = [];
  for (let index = 0; index < 200; index += 1) {
    callers.push(cluster.acquireLock('x').then((lock) => order.push(index) && lock.release()));
    if (index % 3 === 0) await cluster.sleep(index % 7);
  }
  await Promise.all(callers);
  expect(order).toEqual(callers.map((_, index) => index));
  expect((await leasesOf(cluster)).length - before.length).toBeLessThan(40);
});

const once = async (cluster, name, ttlSeconds) => (await cluster.acquireLock(name, { ttlSeconds })).release();

test.each([
  ['attempts at a taken lock', (cluster) => cluster.tryLock('taken', { ttlSeconds: 60 }), 1],
  [
    'pairs of locks',
    (cluster) =>
      once(cluster, 'a', 60)
        .then(() => once(cluster, 'b', 60))
        .then(() => cluster.sleep(100)),
    0,
  ],
  ['locks with alternating TTLs', (cluster, round) => once(cluster, 'a', 59 + (round % 2)), 0],
  ['locks with a long TTL', (cluster) => once(cluster, 'a', 3_600), 0],
])('%s leave at most one spare lease behind', async (_, use, left) => {
  await using cluster = await start();
  await cluster.acquireLock('taken');
  const before = await leasesOf(cluster);
  for (let round = 0; round < 50; round += 1) await use(cluster, round);
  await cluster.sleep(100);
  expect(await leasesOf(cluster)).toHaveLength(before.length + left);
});

test('the signal of a released lock is aborted, also if it is first read afterwards', async () => {
  await using cluster = await start();
  const lock = await cluster.acquireLock('x');
  await lock.release();
  expect(lock.signal.reason).toMatchObject({ code: 'lockLost' });
});

test('API servers get the events of other keys once a tick', async () => {
  await using cluster = await start();
  let items = 0;
  cluster.messages$.subscribe(({ from, to }) => {
    if (from.endsWith('/store') && to.includes('/api')) items += 1;
  });
  const startMs = cluster.nowMs();
  for (let index = 0; index < 300; index += 1) await cluster.store.put('key', 'value');
  const ticks = Math.ceil((cluster.nowMs() - startMs) / 10) + 1;
  expect(ticks).toBeLessThan(200);
  expect(items).toBeGreaterThan(ticks);
  // Three servers get an item in each tick, and a few more when they probe the store.
  expect(items).toBeLessThan(3.5 * ticks);
});
