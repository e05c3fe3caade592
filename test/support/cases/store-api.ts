/** The promises of docs/reference/api/store.md that hold in simulation, on threads and with an external etcd. */
import { firstValueFrom, lastValueFrom, type Observable, take, toArray } from 'rxjs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  Cluster,
  type ClusterOptions,
  type Compare,
  deleteKey,
  isAbsent,
  putKey,
  readKey,
  type StoreClient,
  textOf,
  valueIs,
} from '../../../src/index.ts';
import { rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import watchingActor from './watching-actor.ts';

export function first<Item>(count: number, items$: Observable<Item>): Promise<Item[]> {
  return firstValueFrom(items$.pipe(take(count), toArray()));
}

const only = (key: string) => ({ start: key, end: `${key}\0` });

export function testStoreApi(options: () => ClusterOptions): void {
  let cluster: Cluster;
  let store: StoreClient;
  const read = async (key: string) => store.get(key).then((found) => found && textOf(found));
  const holds = async (compare: Compare) => (await store.transaction({ compares: [compare], success: [] })).succeeded;

  beforeAll(async () => {
    cluster = await Cluster.start({ masters: 3, nodes: 0, controllers: [], scheduler: false, ...options() });
    store = cluster.store;
  });
  afterAll(() => cluster?.stop());

  test('put, get and delete report revisions, versions and existence', async () => {
    expect(await store.get('one')).toBeUndefined();
    const createRevision = await store.put('one', 'é');
    expect(await read('one')).toBe('é');
    const modRevision = await store.put('one', new Uint8Array([0, 255]));
    const value = new Uint8Array([0, 255]);
    expect(await store.get('one')).toEqual({ key: 'one', value, createRevision, modRevision, version: 2, lease: 0 });
    expect(await store.revision({ replica: 'master-2/store' })).toBeGreaterThanOrEqual(modRevision);
    expect([await store.delete('one'), await store.delete('one')]).toEqual([true, false]);
    const again = await store.put('one', '');
    expect(await store.get('one')).toMatchObject({ createRevision: again, version: 1 });
  });

  test('a range includes its start but not its end, in ascending order', async () => {
    for (const key of ['\xffc', '\xff\xff', '\xffa', '\xffb']) await store.put(key, '');
    const keys = async (end: string | null) =>
      (await store.range({ start: '\xffa', end })).keyValues.map(({ key }) => key);
    expect(await keys('\xffc')).toEqual(['\xffa', '\xffb']);
    expect(await keys(null)).toEqual(['\xffa', '\xffb', '\xffc', '\xff\xff']);
    expect(await keys('\xffa')).toEqual([]);
  });

  test('a transaction runs one branch at one revision, or nothing', async () => {
    const success = [putKey('t/a', '1'), putKey('t/b', '2'), deleteKey('t/none')];
    const claim = { compares: [isAbsent('t/a')], success, failure: [readKey('t/b')] };
    const { revision, succeeded, results } = await store.transaction(claim);
    expect([succeeded, results[2]]).toEqual([true, { type: 'deleteRange', deleted: 0, previous: [] }]);
    expect(await store.get('t/a')).toMatchObject({ modRevision: revision });
    expect(await store.transaction(claim)).toMatchObject({
      succeeded: false,
      results: [{ range: { keyValues: [{ key: 't/b', modRevision: revision }] } }],
    });
    const half = [deleteKey('t/a'), putKey('t/c', '', { lease: 12_345 as never })];
    const refusal = { name: 'StoreRequestError', code: 'leaseNotFound', definite: true };
    await expect(store.transaction({ compares: [], success: half })).rejects.toMatchObject(refusal);
    expect(await read('t/a')).toBe('1');
  });

  test('a compare holds for every key of its range, and an absent key has zeros but no value', async () => {
    await store.transaction({ compares: [], success: [putKey('c/a', '1'), putKey('c/b', '2')] });
    const both = { ...valueIs('c/a', '1'), range: { start: 'c/', end: 'c0' } };
    expect([await holds(valueIs('c/a', '1')), await holds(both)]).toEqual([true, false]);
    expect(await holds({ ...both, operator: '<', operand: new Uint8Array([0x33]) })).toBe(true);
    for (const type of ['version', 'createRevision', 'modRevision', 'lease'] as const)
      expect(await holds({ type, range: only('c/none'), operator: '=', operand: 0 }), type).toBe(true);
    for (const operator of ['=', '!=', '<', '>'] as const)
      expect(await holds({ ...valueIs('c/none', ''), operator }), operator).toBe(false);
  });

  test('a put can keep the value or the lease of a key, and operations return previous versions', async () => {
    const lease = await store.grantLease(60);
    await store.put('k', 'old', { lease });
    const run = (fields: object, key = 'k') =>
      store.transaction({ compares: [], success: [{ ...putKey(key, 'new'), ...fields }] });
    expect((await run({ ignoreLease: true, previous: true })).results).toMatchObject([{ previous: { version: 1 } }]);
    expect([await read('k'), (await store.get('k'))?.lease]).toEqual(['new', lease]);
    await run({ ignoreValue: true, value: new Uint8Array([1]) });
    expect([await read('k'), (await store.get('k'))?.lease]).toEqual(['new', 0]);
    await run({ ignoreLease: true, lease });
    expect(await store.get('k')).toMatchObject({ lease: 0 });
    for (const fields of [{ ignoreValue: true }, { ignoreLease: true }])
      await expect(run(fields, 'none')).rejects.toMatchObject({ code: 'keyNotFound', definite: true });
    const { results } = await store.transaction({ compares: [], success: [{ ...deleteKey('k'), previous: true }] });
    expect(results).toMatchObject([{ deleted: 1, previous: [{ version: 4 }] }]);
  });

  test('a lease has its TTL, can be renewed, and takes its keys with it', async () => {
    const lease = await store.grantLease(60);
    await store.transaction({ compares: [], success: [putKey('l/a', '', { lease }), putKey('l/b', '', { lease })] });
    await store.keepLease(lease);
    const { grantedTtlSeconds, keys } = await store.request(
      { type: 'leaseTimeToLive', id: lease, withKeys: true },
      'leaseTimeToLive',
    );
    expect([grantedTtlSeconds, keys.toSorted()]).toEqual([60, ['l/a', 'l/b']]);
    await store.revokeLease(lease);
    expect((await store.range({ start: 'l/', end: 'l0' })).count).toBe(0);
    for (const call of ['keepLease', 'revokeLease'] as const)
      await expect(store[call](lease)).rejects.toMatchObject({ code: 'leaseNotFound', definite: true });
    const chosen = { type: 'leaseGrant', id: 77 as never, ttlSeconds: 60 } as const;
    expect(await store.request(chosen, 'leaseGranted')).toMatchObject({ id: 77, ttlSeconds: 60 });
  });

  test('a raw request resolves with its reply, or rejects with the error of the store', async () => {
    const request = { type: 'range', query: rangeQuery(only('none')), serializable: true } as const;
    expect(await store.request(request, 'range')).toMatchObject({ count: 0, more: false });
    await expect(store.request({ type: 'compact', revision: 1e9 as never }, 'compacted')).rejects.toMatchObject({
      code: 'futureRevision',
    });
  });

  test('events have the new and the previous version, live and from the history', async () => {
    const before = await store.put('w/lamp', 'dim');
    const dim = await store.get('w/lamp');
    const live = first(3, store.watch('w/'));
    await store.put('w/lamp', 'bright');
    const bright = await store.get('w/lamp');
    const { revision } = await store.transaction({ compares: [], success: [deleteKey('w/lamp'), putKey('w0', '')] });
    await store.put('w/lamp', 'new');
    const tombstone = { value: new Uint8Array(), createRevision: 0, modRevision: revision, version: 0, lease: 0 };
    const events = [
      { type: 'put', keyValue: bright, previous: dim },
      { type: 'delete', keyValue: { key: 'w/lamp', ...tombstone }, previous: bright },
      { type: 'put', keyValue: await store.get('w/lamp'), previous: null },
    ];
    expect(await live).toEqual(events);
    expect(await first(3, store.watch(only('w/lamp'), before + 1, { replica: 'master-1/store' }))).toEqual(events);
  });

  test('an actor gets previous versions, too', async () => {
    await store.put('actor/lamp', 'dim');
    const actor = await cluster.spawn('watcher', watchingActor);
    expect(await actor.ask('watchOwnWrites', 'actor/lamp')).toEqual([
      ['put', 'dim'],
      ['delete', 'bright'],
    ]);
  });

  test('a watch from now on lies between the writes before and after it, at any replica', async () => {
    for (let round = 0; round < 30; round += 1) {
      const [here, there] = [round, round + 1].map((index) => ({ replica: `master-${index % 3}/store` }));
      await store.put('now/before', '', there);
      const events = first(1, store.watch('now/', 0, round % 2 === 0 ? here : {}));
      await Promise.all([store.put('now/after', '', there), store.get('now/after')]);
      await store.put('now/last', '');
      expect((await events)[0].keyValue.key).toBe('now/after');
    }
  });

  test('a compaction ends watches from earlier revisions, and removes the previous version', async () => {
    const revisions = [await store.put('old', '1'), await store.put('old', '2'), await store.put('old', '3')];
    await store.request({ type: 'compact', revision: revisions[1] }, 'compacted');
    await expect(first(1, store.watch('old', revisions[0]))).rejects.toMatchObject({ code: 'compacted' });
    const events = await first(2, store.watch('old', revisions[1]));
    expect(events.map(({ previous }) => previous && textOf(previous))).toEqual([null, '2']);
  });

  test('a handle writes as the store does, and its fence names its key', async () => {
    await using lock = await cluster.acquireLock('writes');
    const { createRevision, lease } = (await store.get(lock.fence.key)) ?? {};
    expect(createRevision).toBe(lock.fence.createRevision);
    const timeToLive = await store.request({ type: 'leaseTimeToLive', id: lease, withKeys: false }, 'leaseTimeToLive');
    expect(timeToLive.grantedTtlSeconds).toBe(5);
    const modRevision = await lock.put('h', '1');
    expect(await store.get('h')).toMatchObject({ modRevision });
    expect(await lock.update('h', (found) => `${found && textOf(found)}2`)).toEqual(await store.get('h'));
    expect(await lock.transaction({ compares: [valueIs('h', '12')], success: [deleteKey('h')] })).toMatchObject({
      succeeded: true,
      results: [{ deleted: 1 }],
    });
  });

  test.for(['put', 'update', 'transaction'] as const)(
    '%s of a lost lock writes nothing, and reports the loss',
    async (call) => {
      const lock = await cluster.acquireLock('lost');
      await store.delete(lock.fence.key);
      const writes = {
        put: () => lock.put('lost', ''),
        update: () => lock.update('lost', () => ''),
        transaction: () => lock.transaction({ compares: [valueIs('lost', '')], failure: [putKey('lost', '')] }),
      };
      await expect(writes[call]()).rejects.toMatchObject({ code: 'lockLost', definite: true });
      expect(await store.get('lost')).toBeUndefined();
      expect(await lastValueFrom(lock.lost$.pipe(toArray()))).toHaveLength(1);
      expect(lock.signal.reason).toMatchObject({ name: 'StoreRequestError', code: 'lockLost' });
    },
  );

  test('a release aborts the signal, only completes lost$, and ends the writes', async () => {
    const lock = await cluster.winElection('released', 'ann');
    expect(await firstValueFrom(cluster.leaderOf$('released'))).toBe('ann');
    await lock.release();
    expect(lock.signal.reason).toMatchObject({ name: 'StoreRequestError', code: 'lockLost' });
    await expect(lock.put('released', '')).rejects.toMatchObject({ code: 'lockLost' });
    expect(await lastValueFrom(lock.lost$.pipe(toArray()))).toEqual([]);
    expect(await firstValueFrom(cluster.leaderOf$('released'))).toBeNull();
  });

  test('an observer sees each leader, however briefly it leads', async () => {
    const seen = first(21, cluster.leaderOf$('brief'));
    await first(1, cluster.leaderOf$('brief'));
    for (let round = 0; round < 10; round += 1) await (await cluster.winElection('brief', `${round}`)).release();
    expect(await seen).toEqual([null, ...Array.from({ length: 10 }, (_, round) => [`${round}`, null]).flat()]);
  });

  test('a wait for a lock ends with its timeout, or with the reason of its signal', async () => {
    const held = await cluster.acquireLock('busy');
    await expect(cluster.acquireLock('busy', { timeoutMs: 50 })).rejects.toMatchObject({ name: 'WaitTimeoutError' });
    const ending = new AbortController();
    const waiting = cluster.acquireLock('busy', { signal: ending.signal });
    ending.abort('enough');
    await expect(waiting).rejects.toBe('enough');
    await expect(cluster.acquireLock('busy', { ttlSeconds: 0 })).rejects.toThrow('time to live of 0 s');
    await held.release();
  });
}
