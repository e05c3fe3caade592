/** Whatever has filled the store, the cluster goes on, and deleting it makes room again. */
import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions, type LeaseId, putKey } from '../../../src/index.ts';
import { leaseIdFrom } from '../../../src/store/replica/reserved-leases.ts';

export const quotaBytes = 1_000_000;
export const deleteFill = { type: 'deleteRange', range: { start: 'fill/', end: 'fill0' }, previous: false } as const;

/** Resolves with false if the write is refused for lack of space. */
export function fits(write: Promise<unknown>): Promise<boolean> {
  return write.then(
    () => true,
    (error) => (/the store is full/.test(error.message) ? false : Promise.reject(error)),
  );
}

/** Writes, `writers` at a time, until a write is refused. Resolves with the number of accepted ones. */
export async function fill(write: (index: number) => Promise<unknown>, writers = 50): Promise<number> {
  for (let count = 0; count < 20_000; count += writers) {
    const outcomes = await Promise.all(Array.from({ length: writers }, (_, index) => fits(write(count + index))));
    if (outcomes.includes(false)) return count + outcomes.filter(Boolean).length;
  }
  throw new Error('the store never got full');
}

export async function until(cluster: Cluster, withinMs: number, isTrue: () => Promise<boolean>): Promise<void> {
  for (const endMs = cluster.nowMs() + withinMs; !(await isTrue()); await cluster.sleep(100))
    expect(cluster.nowMs(), `waiting until ${isTrue}`).toBeLessThan(endMs);
}

export async function mostBytes(cluster: Cluster): Promise<number> {
  return Math.max(...(await cluster.storeStatuses()).map(({ bytes }) => bytes));
}

/** Each fills the store, and resolves with the cure. */
export const fillings: Record<string, (cluster: Cluster) => Promise<() => Promise<unknown>>> = {
  async 'concurrent writers'({ store }) {
    await fill((index) => store.put(`fill/${index}`, 'x'.repeat(20_000)));
    return () => store.transaction({ compares: [], success: [deleteFill] });
  },
  async 'keys without values, which one lease ends'({ store }) {
    const lease = await store.grantLease(3_600);
    await fill((index) => store.put(`fill/${index}`.padEnd(2_000), '', { lease }));
    return () => store.revokeLease(lease);
  },
  async 'the history of one key'({ store }) {
    await fill(() => store.put('fill/one', 'x'.repeat(20_000)));
    return async () => {};
  },
  async 'values that leave a gap'({ store }) {
    await fill((index) => store.put(`fill/${index}`, 'x'.repeat(550_000)), 1);
    return () => store.delete('fill/0');
  },
  async leases({ store }) {
    const leases: LeaseId[] = [];
    await fill(async () => leases.push(await store.grantLease(3_600)), 200);
    return async () => {
      while (leases.length > 0) await Promise.all(leases.splice(0, 200).map((lease) => store.revokeLease(lease)));
    };
  },
};

/** On threads, `historyMs` shortens the wait for a compaction. */
export function testFullStore({ historyMs, ...options }: ClusterOptions & { readonly historyMs?: number }): void {
  const store = historyMs === undefined ? { quotaBytes } : { quotaBytes, historyMs };
  const start = (more: ClusterOptions) => Cluster.start({ masters: 3, store, ...options, ...more });
  const kinds = Object.keys(fillings).flatMap((kind) => [true, false].map((kubernetes) => [kind, kubernetes] as const));

  test.for(kinds)('a store that is full of %s has room after its cure; kubernetes: %s', async ([kind, kubernetes]) => {
    await using cluster = await start({ kubernetes, nodes: 0 });
    const cure = await fillings[kind](cluster);
    expect(await mostBytes(cluster)).toBeLessThanOrEqual(quotaBytes);
    await cure();
    // No write in the meantime may help the store.
    await until(cluster, 21_000, async () => (await mostBytes(cluster)) < 400_000);
    await cluster.store.put('next', 'x'.repeat(550_000));
  });

  test('a pod that has filled the store can be deleted, and the masters still elect their leaders', async () => {
    const images = { filler: 'test/support/fixtures/etcd-filler.mjs' };
    await using cluster = await start({ nodes: 1, serveEtcd: true, runtime: 'worker', images });
    const spec = { containers: [{ name: 'filler', image: 'filler' }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'filler' }, spec });
    await until(cluster, 60_000, async () => /space exceeded/.test(await cluster.podLog('filler').catch(String)));
    const leaderOf = (role: 'controllers' | 'scheduler') => firstValueFrom(cluster.roleLeader$(role));
    for (const role of ['controllers', 'scheduler'] as const) {
      const former = await leaderOf(role);
      await cluster.kill(`${former?.leader}/${role}`);
      await until(cluster, 20_000, async () => ![undefined, former?.leader].includes((await leaderOf(role))?.leader));
    }
    await cluster.api.delete('pod/filler');
    await cluster.waitForDeleted('pod/filler');
    await cluster.store.transaction({ compares: [], success: [deleteFill] });
    await until(cluster, 21_000, async () => (await mostBytes(cluster)) < 400_000);
    await cluster.store.put('next', 'x'.repeat(400_000));
  });

  test('no call of a client gets past a full store, except those that delete', async () => {
    await using cluster = await start({ nodes: 1, store: { quotaBytes } });
    const { api, store } = cluster;
    const held = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'held', finalizers: ['a.io/a', 'a.io/b'] } };
    await api.create(held);
    const lock = await cluster.acquireLock('held', { ttlSeconds: 2 });
    const lease = await store.grantLease(3_600);
    const ownLease = (await store.get('/threemaster/elections/scheduler'))?.lease;
    // More than the history that a compaction can free.
    await store.put('fill/all', 'x'.repeat(quotaBytes - 5_000 - (await mostBytes(cluster))));
    await api.delete('configmap/held');
    const transaction = { compares: [], success: [putKey('a', '')], failure: [] };
    const grant = { type: 'leaseGrant', id: leaseIdFrom(1, true), ttlSeconds: 60, isReserved: true } as const;
    const annotation = { metadata: { annotations: { a: 'b' } } };
    const writes = {
      session: store.put('a', '', { lease }),
      clusterLease: store.put('a', '', { lease: ownLease }),
      grant: store.grantLease(60),
      lock: cluster.acquireLock('a'),
      fenced: lock.put('a', ''),
      vital: store.request({ type: 'transaction', transaction, isVital: true }, 'transaction'),
      reserved: store.request(grant, 'leaseGranted'),
      lease: api.create({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'a' } }),
      node: api.patch('node/node-0', annotation),
      terminating: api.patch('configmap/held', annotation),
      growing: api.patch('configmap/held', { metadata: { finalizers: ['a.io/a'] }, data: { a: 'x'.repeat(1_000) } }),
    };
    const accepted = await Promise.all(
      Object.entries(writes).map(async ([name, write]) => (await fits(write)) && name),
    );
    expect(accepted.filter(Boolean)).toEqual([]);
    for (const finalizers of [['a.io/a'], []]) await api.patch('configmap/held', { metadata: { finalizers } });
    await cluster.waitForDeleted('configmap/held');
    await store.keepLease(lease);
    expect(lock.signal.aborted).toBe(false);
    await lock.release();
  });
}
