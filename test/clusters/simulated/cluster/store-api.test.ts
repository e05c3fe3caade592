/** The API of the store and its locks in simulation, with the promises that need faults or much time. */
import { lastValueFrom, toArray } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Cluster, type ClusterOptions, readKey } from '../../../../src/index.ts';
import { first, testStoreApi } from '../../../support/cases/store-api.ts';
import watchingActor from '../../../support/cases/watching-actor.ts';

function start(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ masters: 3, kubernetes: false, simulated: { seed: 1 }, ...options });
}

function keysOf(cluster: Cluster, options = {}): { readonly keys: string[] } & Disposable {
  const keys: string[] = [];
  const watch = cluster.store.watch('job/', 0, options).subscribe(({ keyValue }) => keys.push(keyValue.key));
  return { keys, [Symbol.dispose]: () => watch.unsubscribe() };
}

describe('in a healthy cluster', () => testStoreApi(() => ({ simulated: { seed: 1 } })));

describe('a watch from now on', () => {
  test.for([
    ['readIndex', {}],
    ['local', {}],
    ['readIndex', { replica: 'master-2/store' }],
  ] as const)('emits no earlier write at a lagging replica; readMode %s, %j', async ([readMode, options]) => {
    await using cluster = await start(readMode === 'local' ? { readMode } : {});
    await cluster.waitForNewLeader('master-2');
    await cluster.disturb({ from: '*', to: 'master-2', delayMinMs: 40, delayMaxMs: 40 });
    await cluster.store.put('job/before', '', { replica: 'master-0/store' });
    await cluster.heal();
    cluster.store.prefer('master-2/store' as never);
    using seen = keysOf(cluster, options);
    await cluster.store.put('job/after', '', { replica: 'master-0/store' });
    await cluster.sleep(3_000);
    expect(seen.keys).toEqual(['job/after']);
  });

  test.for([1, 2, 3, 4, 5, 6, 7, 8])('misses no write of its client on a bad network; seed %i', async (seed) => {
    await using cluster = await start({ simulated: { seed } });
    await cluster.disturb({ from: '*', to: '*', delayMinMs: 0, delayMaxMs: 30, drop: 0.1, duplicate: 0.1 });
    const put = (key: string) => cluster.store.put(key, '', { timeoutMs: 500 }).catch(() => null);
    const rounds = [];
    for (let round = 0; round < 10; round += 1) {
      const before = await put(`job/${round}/before`);
      const seen = keysOf(cluster);
      rounds.push({ round, before, seen, after: await put(`job/${round}/after`) });
    }
    await cluster.heal();
    await cluster.sleep(10_000);
    expect(rounds.some(({ before, after }) => before !== null && after !== null)).toBe(true);
    for (const { round, before, after, seen } of rounds) {
      seen[Symbol.dispose]();
      if (before !== null) expect(seen.keys).not.toContain(`job/${round}/before`);
      if (after !== null) expect(seen.keys).toContain(`job/${round}/after`);
    }
  });

  const failovers = ['kill', 'pause', 'isolate'].flatMap((fault) =>
    ['fast', 'kubernetes'].map((each) => [fault, each]),
  );
  test.for(failovers)('misses no write of another client during a %s of the leader; %s', async ([fault, profile]) => {
    await using cluster = await start({ profile });
    const actor = await cluster.spawn('writer', watchingActor);
    await cluster.store.put('job/before', '');
    await cluster[fault]('master-0');
    using seen = keysOf(cluster);
    actor.tell('flood', 'job/after/');
    await cluster.sleep(30_000);
    const { keyValues } = await cluster.store.range({ start: 'job/after/', end: 'job/after0' });
    expect(keyValues.length).toBeGreaterThan(0);
    expect(seen.keys.toSorted()).toEqual(keyValues.map(({ key }) => key));
  });

  test('holds back the writes of its client without a majority, and they fail definitely', async () => {
    await using cluster = await start();
    for (const master of ['master-1', 'master-2']) await cluster.pause(master);
    using seen = keysOf(cluster);
    const startMs = cluster.nowMs();
    await expect(cluster.store.put('job/a', '', { timeoutMs: 300 })).rejects.toMatchObject({ definite: true });
    expect(cluster.nowMs() - startMs).toBeCloseTo(300, -1);
    await cluster.sleep(20_000);
    for (const master of ['master-1', 'master-2']) await cluster.resume(master);
    await cluster.store.put('job/b', '');
    await cluster.sleep(3_000);
    expect(seen.keys).toEqual(['job/b']);
  });

  test('stays at its replica while nothing is written', async () => {
    await using cluster = await start();
    using seen = keysOf(cluster);
    const places = new Set<string>();
    for (let second = 0; second < 10; second += 1) {
      await cluster.sleep(1_000);
      places.add((await cluster.storeStatuses()).map(({ watchers }) => watchers).join());
    }
    expect([[...places], seen.keys]).toEqual([['1,0,0'], []]);
  });

  test.for([true, false])(
    'errors when its chosen replica dies, and completes at a stop; begun: %s',
    async (isBegun) => {
      await using cluster = await start({ masters: 1 });
      if (!isBegun) await cluster.pause('master-0');
      const pinned = first(1, cluster.store.watch('job/', 0, { replica: 'master-0/store' })).catch(({ name }) => name);
      const resuming = lastValueFrom(cluster.store.watch('job/').pipe(toArray()));
      await cluster.sleep(100);
      await cluster.kill('master-0');
      expect(await pinned).toBe('StreamEndedError');
      await cluster.stop();
      expect(await resuming).toEqual([]);
    },
  );
});

test('an empty store is at revision 1, and a read-only transaction is not written to the log', async () => {
  await using cluster = await start({ masters: 1 });
  expect(await cluster.store.revision()).toBe(1);
  const [{ lastIndex }] = await cluster.storeStatuses();
  await cluster.store.transaction({ compares: [], success: [readKey('a')] });
  expect(await cluster.storeStatuses()).toMatchObject([{ lastIndex, revision: 1, isFull: false, trouble: null }]);
});

test('a replica that is cut off serves only serializable reads, and a request ends after 5 s', async () => {
  await using cluster = await start();
  await cluster.partition(['master-2'], ['master-0', 'master-1']);
  await cluster.store.put('a', '');
  const there = { replica: 'master-2/store' };
  const { query } = readKey('a');
  expect(await cluster.store.request({ type: 'range', query, serializable: true }, 'range', there)).toMatchObject({
    count: 0,
  });
  const { store } = cluster;
  const reads = [
    () => store.get('a', there),
    () => store.range(query.range, there),
    () => store.revision(there),
    () => store.transaction({ compares: [], success: [readKey('a')] }, there),
  ];
  for (const read of reads) {
    const startMs = cluster.nowMs();
    await expect(read()).rejects.toMatchObject({ name: 'StoreRequestError' });
    expect(cluster.nowMs() - startMs).toBeCloseTo(5_000, -2);
  }
});

test('a lease lasts for its TTL after the last renewal', async () => {
  await using cluster = await start();
  const lease = await cluster.store.grantLease(5);
  await cluster.store.put('a', '', { lease });
  await cluster.sleep(4_000);
  await cluster.store.keepLease(lease);
  await cluster.sleep(4_900);
  expect(await cluster.store.get('a')).toBeDefined();
  await cluster.sleep(500);
  expect(await cluster.store.get('a')).toBeUndefined();
});

test('a revision is kept for five minutes, and is gone after ten', async () => {
  await using cluster = await start({ masters: 1 });
  await cluster.sleep(290_000);
  const revision = await cluster.store.put('a', '1');
  await cluster.store.put('a', '2');
  await cluster.sleep(299_000);
  expect(await first(1, cluster.store.watch('a', revision))).toHaveLength(1);
  await cluster.sleep(301_000);
  await expect(first(1, cluster.store.watch('a', revision))).rejects.toMatchObject({ code: 'compacted' });
});

test('replicas have equal digests at a revision, which tell revisions apart', async () => {
  await using cluster = await start();
  const revisions = [await cluster.store.put('a', '1'), await cluster.store.put('a', '2')];
  await cluster.sleep(100);
  const digestAt = async (master: string, revision: number) =>
    (await cluster.store.request({ type: 'hash', revision }, 'hash', { replica: `${master}/store` })).digest;
  expect(await digestAt('master-1', 0)).toBe(await digestAt('master-2', revisions[1]));
  expect(await digestAt('master-1', 0)).not.toBe(await digestAt('master-1', revisions[0]));
});

test('a holder that is cut off learns of its loss while the store still keeps the lock for it', async () => {
  await using cluster = await start();
  const lock = await cluster.acquireLock('job', { ttlSeconds: 3 });
  await cluster.isolate('program');
  await first(1, lock.lost$);
  await cluster.heal();
  expect(await cluster.store.get(lock.fence.key)).toBeDefined();
});
