/** What the clients of a simulated store see at a failover, with a read lease, and when the store is full. */
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';

function start(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 }, ...options });
}

const faults = ['kill', 'pause', 'isolate'] as const;

test.for(
  faults.flatMap(
    (fault) =>
      [
        [fault, 0],
        [fault, 3],
      ] as const,
  ),
)('a watch has each event once after a %s of its master, with %i events before', async ([fault, before]) => {
  await using cluster = await start();
  await cluster.store.put('job/earlier', '');
  const seen: string[] = [];
  const watch = cluster.store.watch('job/').subscribe(({ keyValue }) => seen.push(keyValue.key));
  const keys = ['job/a', 'job/b', 'job/c', 'job/d', 'job/e'];
  for (const key of keys.slice(0, before)) await cluster.store.put(key, '');
  await cluster[fault]('master-0');
  for (const key of keys.slice(before)) await cluster.store.put(key, '', { replica: 'master-1/store' });
  await cluster.sleep(10_000);
  watch.unsubscribe();
  expect(seen).toEqual(keys);
});

test('a quiet watch continues after the history from its start was compacted', async () => {
  await using cluster = await start();
  const seen: string[] = [];
  const watch = cluster.store.watch('job/').subscribe(({ keyValue }) => seen.push(keyValue.key));
  for (const value of 'abc') await cluster.store.put('other', value);
  await cluster.store.request({ type: 'compact', revision: await cluster.store.revision() }, 'compacted');
  await cluster.sleep(1_000);
  await cluster.kill('master-0');
  await cluster.store.put('job/a', '');
  await cluster.sleep(1_000);
  watch.unsubscribe();
  expect(seen).toEqual(['job/a']);
});

test('a write to a full store fails at once with its cause', async () => {
  await using cluster = await start({ store: { quotaBytes: 500_000 } });
  const beganMs = cluster.nowMs();
  const large = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'large' }, data: { a: 'x'.repeat(500_000) } };
  await expect(cluster.api.create(large)).rejects.toThrow('database space exceeded: the store is full');
  expect(cluster.nowMs() - beganMs).toBeLessThan(100);
});

test('a resumed leader does not answer from a lease that has ended during its pause', async () => {
  await using cluster = await start({ readMode: 'lease' });
  await cluster.store.put('a', 'old');
  await cluster.store.get('a');
  await cluster.pause('master-0');
  await cluster.isolate('master-0');
  await cluster.store.put('a', 'new', { replica: 'master-1/store' });
  const read = cluster.store.get('a', { replica: 'master-0/store', timeoutMs: 500 }).catch(() => 'no answer');
  await cluster.sleep(10);
  await cluster.resume('master-0');
  expect(await read).toBe('no answer');
});

test('a resumed follower helps no election while the lease that it has just granted lasts', async () => {
  await using cluster = await start({ readMode: 'lease', timing: { heartbeatMs: 40, electionTimeoutMs: 400 } });
  const cutFromLeader = async (forMs: number, ...masters: string[]): Promise<void> => {
    await cluster.disturb(
      ...masters.flatMap((end) => [
        { from: 'master-0', to: end, drop: 1 },
        { from: end, to: 'master-0', drop: 1 },
      ]),
    );
    await cluster.sleep(forMs);
  };
  await cluster.sleep(500);
  await cluster.pause('master-1');
  await cutFromLeader(3_000, 'master-1');
  await cutFromLeader(330, 'master-1', 'master-2');
  await cutFromLeader(90, 'master-2');
  await cluster.resume('master-1');
  await cluster.sleep(3);
  await cutFromLeader(0, 'master-1', 'master-2');
  await expect(cluster.store.put('a', 'new', { replica: 'master-1/store', timeoutMs: 250 })).rejects.toThrow();
});

test('with local reads, a leader that is cut off answers reads, but renews no lease', async () => {
  await using cluster = await start({ readMode: 'local', checkQuorum: false });
  const lease = await cluster.store.grantLease(60);
  await cluster.isolate('master-0');
  const there = { replica: 'master-0/store', timeoutMs: 200 };
  expect(await cluster.store.get('a', there)).toBeUndefined();
  await expect(cluster.store.keepLease(lease, there)).rejects.toMatchObject({ name: 'StoreRequestError' });
});
