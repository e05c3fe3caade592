/** A full store in simulation, with the default history. */
import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { buildRequest } from '../../../../src/cluster/api/build-request.ts';
import { Cluster, type ClusterOptions, putKey } from '../../../../src/index.ts';
import { fill, fillings, fits, mostBytes, quotaBytes, testFullStore } from '../../../support/cases/full-store.ts';
import leadingActor from '../../../support/cases/leading-actor.ts';

const simulated = { seed: 1 };

function start(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ kubernetes: false, store: { quotaBytes }, simulated, ...options });
}

testFullStore({ simulated });

test.for(Object.keys(fillings))('a store that is full of %s has room after its cure and a restart', async (kind) => {
  await using cluster = await start({ masters: 3 });
  const cure = await fillings[kind](cluster);
  await cure();
  for (const master of cluster.masters()) await cluster.kill(master);
  for (const master of cluster.masters()) await cluster.restart(master);
  await cluster.sleep(21_000);
  await cluster.store.put('next', 'x'.repeat(850_000));
});

test('leases that expire make room', async () => {
  await using cluster = await start({ store: { quotaBytes: 100_000 } });
  expect(await fill(() => cluster.store.grantLease(5))).toBe(352);
  await cluster.sleep(6_000);
  expect(await mostBytes(cluster)).toBe(0);
  await cluster.store.grantLease(5);
});

test('a put that keeps its value counts with that value', async () => {
  await using cluster = await start();
  await cluster.store.put('a', 'x'.repeat(600_000));
  const success = [{ ...putKey('a', ''), ignoreValue: true }];
  await expect(cluster.store.transaction({ compares: [], success })).rejects.toMatchObject({
    code: 'noSpace',
    definite: true,
    message: expect.stringContaining('it has 0.6 MB of 1.0 MB, and the write needs 600257 bytes; delete'),
  });
});

test('a write that can never fit does not shorten the history', async () => {
  await using cluster = await start();
  for (const value of 'ab') await cluster.store.put('a', value);
  expect(await fits(cluster.store.put('a', 'x'.repeat(quotaBytes)))).toBe(false);
  await cluster.sleep(60_000);
  expect((await cluster.storeStatuses())[0].compactRevision).toBe(0);
});

test('nodes and leaders stay alive although their heartbeats exceed the reserve', async () => {
  await using cluster = await start({ kubernetes: true, masters: 1, nodes: 1, profile: 'kubernetes' });
  await cluster.store.put('fill/all', 'x'.repeat(quotaBytes - 5_000 - (await mostBytes(cluster))));
  await cluster.sleep(120_000);
  expect(await mostBytes(cluster)).toBeGreaterThan(quotaBytes);
  await cluster.waitFor('node/node-0', 'Ready', { timeoutMs: 100 });
  expect((await cluster.status()).leaders).toMatchObject({ controllers: 'master-0', scheduler: 'master-0' });
});

test('an actor goes on competing in a full store, and wins when there is room', async () => {
  await using cluster = await start();
  const former = await cluster.winElection('chief', 'former');
  await cluster.spawn('standby', leadingActor, { supervision: { restartsMax: 1 } });
  await cluster.store.put('fill/all', 'x'.repeat(quotaBytes - 5_000));
  await former.release();
  await cluster.sleep(120_000);
  expect(await firstValueFrom(cluster.leaderOf$('chief'))).toBeNull();
  await cluster.store.delete('fill/all');
  await cluster.sleep(22_000);
  expect(await firstValueFrom(cluster.leaderOf$('chief'))).toMatch(/standby$/);
});

test('an actor cannot mark its own requests to a replica as those of the cluster', async () => {
  await using cluster = await start();
  const actor = await cluster.spawn('direct', leadingActor);
  await cluster.store.put('fill/all', 'x'.repeat(quotaBytes - 5_000));
  const put = { type: 'transaction', transaction: { compares: [], success: [putKey('a', '')], failure: [] } };
  const grant = { type: 'leaseGrant', id: 0, ttlSeconds: 60 };
  for (const request of [put, grant]) {
    expect(await actor.ask('pass', request)).toMatchObject({ error: { code: 'noSpace' } });
    const marked = { ...request, [request === put ? 'isVital' : 'isReserved']: true };
    await expect(actor.ask('pass', marked)).rejects.toThrow("only the cluster's own components");
  }
});

test('a client cannot repeat the steps of a deletion to write beyond the quota', async () => {
  await using cluster = await start({ kubernetes: true, nodes: 0 });
  const { api } = cluster;
  const spec = { nodeName: 'absent', terminationGracePeriodSeconds: 1_000, containers: [{ name: 'a', image: 'web' }] };
  const finalizers = Array.from({ length: 200 }, (_, index) => `a.io/f${index}`);
  for (const name of ['grace', 'evicted'])
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'held', finalizers } });
  await cluster.store.put('fill/all', 'x'.repeat(quotaBytes - 5_000 - (await mostBytes(cluster))));
  await api.delete('pod/grace');
  await api.evict('pod/evicted');
  await api.delete('configmap/held');
  await api.evict('pod/grace');
  const shorten = (gracePeriodSeconds: number) => api.delete('pod/grace', { body: { gracePeriodSeconds } });
  const pods = { group: '', version: 'v1', resource: 'pods', isNamespaced: true } as never;
  const evict = (deleteOptions: object) => {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'evicted' }, deleteOptions };
    return api.request(
      buildRequest('create', pods, { namespace: 'default' }, { name: 'evicted', subresource: 'eviction', body }),
    );
  };
  const keep = (count: number) => api.patch('configmap/held', { metadata: { finalizers: finalizers.slice(0, count) } });
  const tinySteps = [shorten(999), evict({ gracePeriodSeconds: 999 }), keep(199)];
  expect(await Promise.all(tinySteps.map(fits))).toEqual([false, false, false]);
  for (const seconds of [30, 1, 0]) await shorten(seconds);
  await evict({ gracePeriodSeconds: 0 });
  for (const count of [3, 2, 1, 0]) await keep(count);
  for (const object of ['pod/grace', 'pod/evicted', 'configmap/held']) await cluster.waitForDeleted(object);
});

const template = {
  metadata: { labels: { app: 'a' } },
  spec: { restartPolicy: 'Always', containers: [{ name: 'a', image: 'web', command: ['sleep', '3600'] }] },
};
const selector = { matchLabels: template.metadata.labels };
const owners = {
  Job: {
    apiVersion: 'batch/v1',
    spec: { template: { ...template, spec: { ...template.spec, restartPolicy: 'Never' } } },
  },
  Deployment: { apiVersion: 'apps/v1', spec: { selector, template } },
  StatefulSet: { apiVersion: 'apps/v1', spec: { selector, template } },
};
const removals = {
  delete: ({ api }: Cluster, pod: string) => api.delete(pod, { namespace: 'a' }),
  evict: ({ api }: Cluster, pod: string) => api.evict(pod, { namespace: 'a' }),
  owner: ({ api }: Cluster, _pod: string, kind: string) =>
    api.delete(`${kind.toLowerCase()}/a`, { namespace: 'a', body: { propagationPolicy: 'Foreground' } }),
  namespace: ({ api }: Cluster) => api.delete('namespace/a'),
};

test.for(Object.keys(owners).flatMap((kind) => Object.keys(removals).map((removal) => [kind, removal])))(
  'in a full store, the pod of a %s goes away by: %s',
  async ([kind, removal]) => {
    await using cluster = await start({ kubernetes: true, nodes: 1 });
    await cluster.apply([
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'a' } },
      { kind, metadata: { name: 'a', namespace: 'a' }, ...owners[kind] },
      {
        apiVersion: 'policy/v1',
        kind: 'PodDisruptionBudget',
        metadata: { name: 'a', namespace: 'a' },
        spec: { selector, minAvailable: 0 },
      },
    ]);
    await cluster.waitFor('pdb/a', ({ status }) => status?.disruptionsAllowed === 1, { namespace: 'a' });
    await cluster.sleep(1_000);
    const [{ metadata, status }] = await cluster.api.list('pods', { namespace: 'a' });
    expect(status.phase).toBe('Running');
    await cluster.store.put('fill/all', 'x'.repeat(quotaBytes - 5_000 - (await mostBytes(cluster))));
    await removals[removal](cluster, `pod/${metadata.name}`, kind);
    await cluster.waitForDeleted(`pod/${metadata.name}`, { namespace: 'a', timeoutMs: 60_000 });
    expect(await fits(cluster.store.put('a', ''))).toBe(false);
  },
);
