/** The contract of `store.update`, case by case. ../simulated/updates.slow.test.ts generates faults. */
import { expect, test } from 'vitest';
import { Cluster, isAbsent, type KeyValue, putKey, textOf } from '../../../src/index.ts';

const start = () => Cluster.start({ masters: 3, kubernetes: false, simulated: { seed: 1 } });
const increment = (found: KeyValue | undefined) => String(found ? Number(textOf(found)) + 1 : 1);
const valueOf = async ({ store }: Cluster) => textOf(await store.get('key'));
const late = { steps: [{ delay: 'program', oneWay: true, by: '7s', for: '100ms' }] };

test('an update creates a missing key, keeps the lease of an existing one, and resolves with what it wrote', async () => {
  await using cluster = await start();
  const { store } = cluster;
  expect(await store.update('key', increment)).toEqual(await store.get('key'));
  const lease = await store.grantLease(60);
  await store.put('key', '5', { lease });
  const written = await store.update('key', async ({ value }) => new Uint8Array([...value, 255]));
  expect(written).toEqual(await store.get('key'));
  expect(written).toMatchObject({ lease, value: new Uint8Array([53, 255]) });
});

test('a key that was deleted and created again with the same value is a conflict', async () => {
  await using cluster = await start();
  const { store } = cluster;
  const seen = [];
  const revisions = [await store.put('key', '1')];
  await store.update('key', async (found) => {
    if (seen.push(found.modRevision) === 1) {
      await store.delete('key');
      revisions.push(await store.put('key', '1'));
    }
    return increment(found);
  });
  expect(seen).toEqual(revisions);
});

test('many concurrent updates all count, with one write each', async () => {
  await using cluster = await start();
  let changes = 0;
  const counted = (found) => ((changes += 1), increment(found));
  await Promise.all(Array.from({ length: 200 }, () => cluster.store.update('key', counted)));
  expect(await valueOf(cluster)).toBe('200');
  expect(changes).toBe(200);
});

test.for([
  ['store', 0, '1'],
  ['store', 3, '3'],
  ['lock', 0, '1'],
  ['lock', 3, '3'],
] as const)('a late write of %s.update is indeterminate, and after %i others leaves %s', async ([by, others, left]) => {
  await using cluster = await start();
  const writer = by === 'store' ? cluster.store : await cluster.acquireLock('job', { ttlSeconds: 60 });
  const afterRead = (found) => {
    void cluster.faults.run(late);
    return cluster.sleep(10).then(() => increment(found));
  };
  await expect(writer.update('key', afterRead)).rejects.toMatchObject({ name: 'StoreRequestError', definite: false });
  for (let count = 0; count < others; count += 1) await writer.update('key', increment);
  await cluster.sleep(3_000);
  expect(await valueOf(cluster)).toBe(left);
});

test('an update that has written nothing fails definitely, and says why', async () => {
  await using cluster = await start();
  const { store } = cluster;
  const failure = (change) => store.update('key', change, { timeoutMs: 500 }).catch((error) => error);
  const own = new RangeError('no funds');
  expect(await failure(() => Promise.reject(own))).toBe(own);
  for (const wrong of [() => 1, () => {}, 'text'])
    expect(await failure(wrong)).toMatchObject({ code: 'invalidRequest', message: expect.stringContaining('change') });
  expect(await failure(() => cluster.sleep(600).then(() => 'x'))).toMatchObject({ code: 'timeout', definite: true });
  expect(await store.get('key')).toBeUndefined();

  const overtaken = () => store.put('key', 'rival').then(() => cluster.sleep(200).then(() => 'x'));
  expect(await failure(overtaken)).toMatchObject({ code: 'conflict', definite: true });
  expect(await valueOf(cluster)).toBe('rival');

  const lock = await cluster.acquireLock('job');
  await expect(lock.update('key', 'text' as never)).rejects.toMatchObject({ code: 'invalidRequest' });
  const deposed = () => store.delete(lock.fence.key).then(() => 'x');
  await expect(lock.update('key', deposed)).rejects.toMatchObject({ code: 'lockLost', definite: true });
  expect([await valueOf(cluster), lock.signal.aborted]).toEqual(['rival', true]);

  for (const master of cluster.masters()) await cluster.pause(master);
  expect(await failure(increment)).toMatchObject({ code: 'deadlineExceeded', definite: true });
});

test('a transaction needs no failure branch', async () => {
  await using cluster = await start();
  const take = () => cluster.store.transaction({ compares: [isAbsent('key')], success: [putKey('key', 'ann')] });
  expect([await take(), await take()]).toMatchObject([{ succeeded: true }, { succeeded: false, results: [] }]);
});

test('a change that never ends times out, and does not hold up the later updates of its key', async () => {
  await using cluster = await start();
  const { store } = cluster;
  let calls = 0;
  const hanging = store.update('key', async () => {
    if (++calls > 1) return new Promise<never>(() => {});
    await store.put('key', '1');
    return 'stale';
  });
  const failure = hanging.catch((error) => error);
  await cluster.sleep(6_000);
  expect(await failure).toMatchObject({ name: 'StoreRequestError', definite: true });
  await Promise.all([1, 2, 3].map(() => store.update('key', increment)));
  expect(await valueOf(cluster)).toBe('4');
});
