/** Faults that clients notice in their requests: refused writes, a compacted history, and a lost connection. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { keys$, never, stress } from '../../../../src/lab.ts';
import { singleKey } from '../../../../src/store/mvcc/key-range.ts';
import { rangeQuery } from '../../../../src/store/mvcc/transaction.ts';

const options = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 5 } };
const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } };

test('refuseWrites refuses writes without an effect, and lets reads through', async () => {
  await using cluster = await Cluster.start(options);
  const running = cluster.faults.run({ steps: [{ refuseWrites: 'every master', chance: 1, for: '1s' }] });
  await cluster.sleep(100);
  await expect(cluster.api.create(configMap)).rejects.toMatchObject({ status: { code: 500 } });
  await expect(cluster.api.get('configmap/a')).rejects.toMatchObject({ status: { code: 404 } });
  await running;
  await cluster.api.create(configMap);
});

test('a pod says why it is not scheduled, although the first writes of the reason were refused', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: options.simulated });
  await cluster.pause('master-0/scheduler');
  const spec = { containers: [{ name: 'main', image: 'web' }] };
  await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec });
  const refusing = cluster.faults.run({ steps: [{ refuseWrites: 'every master', chance: 1, for: '2s' }] });
  await cluster.sleep(100);
  await cluster.resume('master-0/scheduler');
  await refusing;
  expect(JSON.stringify(await cluster.api.get('pod/a'))).not.toContain('Unschedulable');
  await cluster.waitFor('pod/a', (pod) => JSON.stringify(pod).includes('Unschedulable'), { timeoutMs: 15_000 });
});

test('compact discards the history', async () => {
  await using cluster = await Cluster.start(options);
  await cluster.store.put('a', '1');
  const revision = await cluster.store.revision();
  await cluster.store.put('a', '2');
  const { faults } = await cluster.faults.run({ steps: [{ compact: 'history' }] });
  expect(faults).toMatchObject([{ prevented: null }]);
  const query = rangeQuery(singleKey('a'), { revision });
  const old = cluster.store.request({ type: 'range', query, serializable: false }, 'range');
  await expect(old).rejects.toMatchObject({ code: 'compacted' });
});

test('compact leaves the changes that an invariant has not seen', async () => {
  const steps = [
    { pause: 'master-0', for: '1500ms' },
    { at: '1s', compact: 'history' },
  ] as const;
  const invariants = (cluster: Cluster) => ({ nothing: never(keys$(cluster, ''), () => false) });
  const verdict = await stress({
    ...options,
    seconds: 2,
    workloads: [{ run: 'registers', rate: 40 }],
    faults: { steps },
    invariants,
  });
  expect(verdict.outcome).toBe('ok');
});

test('a program that is cut off continues running, and loses its lock', async () => {
  await using cluster = await Cluster.start(options);
  const lock = await cluster.acquireLock('printer', { ttlSeconds: 1 });
  const running = cluster.faults.run({ steps: [{ isolate: 'program', for: '4s' }] });
  const beganMs = cluster.nowMs();
  await cluster.sleep(100);
  expect(cluster.nowMs() - beganMs).toBeLessThan(200);
  await expect(cluster.store.put('a', 'b', { timeoutMs: 500 })).rejects.toMatchObject({ definite: false });
  await running;
  expect(await cluster.store.get('a')).toBeUndefined();
  await expect(lock.put('user', 'ann')).rejects.toMatchObject({ code: 'lockLost' });
});

test('delayWatches delays events but no replies, and keeps their order past its end', async () => {
  await using cluster = await Cluster.start({ ...options, masters: 1 });
  const seen: string[] = [];
  const watch = cluster.api
    .watch$('configmaps', { selector: 'own' })
    .subscribe(({ object }) => seen.push(object.metadata.name));
  const create = (name: string) => cluster.api.create({ ...configMap, metadata: { name, labels: { own: '' } } });
  await cluster.sleep(100);
  const running = cluster.faults.run({ steps: [{ delayWatches: 'master-0', by: '900ms', for: '300ms' }] });
  await cluster.sleep(100);
  await create('a');
  await running;
  await create('b');
  await cluster.sleep(300);
  expect(seen).toEqual([]);
  await cluster.sleep(500);
  expect(seen).toEqual(['a', 'b']);
  watch.unsubscribe();
});
