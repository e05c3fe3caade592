/** A client does not conflict with itself: its concurrent updates of a key are queued. */
import { expect, test } from 'vitest';
import { Cluster, type KeyValue, textOf } from '../../../src/index.ts';
import { expectAllCount, expectTrueOutcomes, increment, times } from '../../support/cases/updates/bursts.ts';

const start = (seed = 1) => Cluster.start({ masters: 3, kubernetes: false, simulated: { seed } });
const after = (cluster: Cluster, ms: number) => (found?: KeyValue) => cluster.sleep(ms).then(() => increment(found));

test('1,000 updates succeed in the order of their calls, although they take longer than the timeout', async () => {
  await using cluster = await start();
  const startMs = cluster.nowMs();
  const updates = times(1_000, () => cluster.store.update('key', increment));
  await expectAllCount(cluster, updates);
  expect((await Promise.all(updates)).map(textOf)).toEqual(times(1_000, (index) => String(index + 1)));
  expect(cluster.nowMs() - startMs).toBeGreaterThan(5_000);
});

test.each([0, 20, 300, 2_400, 4_500])(
  'updates whose changes take %i ms succeed among quick and fenced ones',
  async (ms) => {
    await using cluster = await start();
    const lock = await cluster.acquireLock('job');
    const ways = [
      () => cluster.store.update('key', after(cluster, ms)),
      () => cluster.store.update('key', increment),
      () => lock.update('key', increment),
    ];
    await expectAllCount(
      cluster,
      times(90, (index) => ways[index % 3]()),
    );
  },
);

test('a change that throws, hangs or waits for the queue affects only its own call', async () => {
  await using cluster = await start();
  const { store } = cluster;
  const own = new RangeError('no funds');
  const failure = (change) => store.update('key', change).catch((error) => error);
  const hanging = failure(() => new Promise(() => {}));
  const hurried = store.update('key', increment, { timeoutMs: 80 });
  const thrown = [failure(() => Promise.reject(own)), failure(() => JSON.parse('{'))];
  let inner: Promise<KeyValue> | undefined;
  const outer = store.update('key', async (found) => {
    await (inner ??= store.update('key', increment));
    return increment(found);
  });
  const others = times(20, () => store.update('key', increment));
  const startMs = cluster.nowMs();
  await outer;
  await expectAllCount(cluster, [hurried, outer, inner as Promise<KeyValue>, ...others]);
  expect(cluster.nowMs() - startMs).toBeLessThan(1_000);
  expect(await Promise.all(thrown)).toEqual([own, expect.any(SyntaxError)]);
  await cluster.sleep(5_000);
  expect(await hanging).toMatchObject({ code: 'timeout', definite: true });
});

test('a timeout of the caller limits the whole call, including its time in the queue', async () => {
  await using cluster = await start();
  const startMs = cluster.nowMs();
  const errors = await expectTrueOutcomes(
    cluster,
    times(300, () => cluster.store.update('key', increment, { timeoutMs: 500 })),
  );
  expect(cluster.nowMs() - startMs).toBeLessThan(550);
  expect(errors.at(-1)).toMatchObject({
    code: 'timeout',
    definite: true,
    message: expect.stringContaining('earlier updates'),
  });
});

test('a call with a very short timeout does not disturb the queue', async () => {
  await using cluster = await start();
  let changes = 0;
  const counted = (found?: KeyValue) => ((changes += 1), after(cluster, 5)(found));
  const updates = times(50, () => cluster.store.update('key', counted));
  await expect(cluster.store.update('key', increment, { timeoutMs: 1 })).rejects.toMatchObject({ code: 'timeout' });
  await expectAllCount(cluster, updates);
  expect(changes).toBe(50);
});

test('without a majority, the whole queue fails within one timeout', async () => {
  await using cluster = await start();
  const updates = times(300, () => cluster.store.update('key', increment));
  const settled = Promise.allSettled(updates);
  await updates[50];
  for (const master of ['master-0', 'master-1']) await cluster.pause(master);
  const startMs = cluster.nowMs();
  await settled;
  expect(cluster.nowMs() - startMs).toBeLessThan(5_100);
  for (const master of ['master-0', 'master-1']) await cluster.resume(master);
  expect((await expectTrueOutcomes(cluster, updates)).length).toBeGreaterThan(240);
});

test('updates that are pinned to a paused replica do not hold up the others', async () => {
  await using cluster = await start();
  const { name } = await cluster.leader();
  const follower = cluster.masters().findLast((master) => master !== name);
  await cluster.pause(follower);
  const pinned = Promise.allSettled(
    times(3, () => cluster.store.update('key', increment, { replica: `${follower}/store` })),
  );
  await expectAllCount(
    cluster,
    times(10, (index) => cluster.store.update('key', increment, index === 0 ? { timeoutMs: 1_000 } : {})),
  );
  expect(await pinned).toMatchObject(times(3, () => ({ reason: { definite: true } })));
});

test('a slow change runs at most twice, if the timeouts leave room for the queue', async () => {
  await using cluster = await start();
  let changes = 0;
  const counted = (found?: KeyValue) => ((changes += 1), after(cluster, 10_000)(found));
  await expectAllCount(
    cluster,
    times(10, () => cluster.store.update('key', counted, { timeoutMs: 200_000 })),
  );
  expect(changes).toBeLessThan(20);
});

test('a change that hangs in its retry does not hold up the others for ever', async () => {
  await using cluster = await start();
  const { store } = cluster;
  let changes = 0;
  const hangsLater = (found?: KeyValue) => ((changes += 1) === 1 ? after(cluster, 300)(found) : new Promise(() => {}));
  store.update('key', hangsLater as never, { timeoutMs: Infinity }).catch(() => {});
  const first = store.update('key', increment);
  await cluster.sleep(500);
  expect(changes).toBe(2);
  await expectAllCount(cluster, [first, store.update('key', increment)]);
});

test('a cluster that stops cancels the queue', async () => {
  const cluster = await start();
  const settled = Promise.allSettled(times(500, () => cluster.store.update('key', increment)));
  await cluster.sleep(50);
  await cluster.stop();
  expect((await settled).at(-1)).toMatchObject({ reason: { code: 'cancelled', definite: true } });
});
