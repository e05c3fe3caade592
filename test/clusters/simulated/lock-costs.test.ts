/** What waiting for a lock and handing it on cost, counted with a short and a long queue. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const contests = {
  lock: (cluster) => cluster.acquireLock('x', { ttlSeconds: 600 }),
  election: (cluster, index) => cluster.winElection('x', `candidate-${index}`, { ttlSeconds: 600 }),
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

async function costsWith(acquire, waiters) {
  await using cluster = await Cluster.start({
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    simulated: { seed: 1 },
  });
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
