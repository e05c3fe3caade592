/** The limits and defaults that the API page of `ClusterOptions` promises. */
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';

const simulated = { seed: 1 };
const start = (options: ClusterOptions) => Cluster.start({ simulated, ...options });

test.for<ClusterOptions>([
  { masters: 0 },
  { masters: 8 },
  { nodes: -1 },
  { nodes: 5_001 },
  { mastersPerThread: 0 },
  { mastersPerThread: 8 },
  { name: 'Lab' },
  { adminToken: 'a'.repeat(7) },
  { adminToken: 'a'.repeat(257) },
  { adminToken: 'with a space' },
  { emulatedVersion: '1.32' },
  { emulatedVersion: '1.37' },
])('%j is refused in one line', async (options) => {
  const message = expect.stringMatching(/^.+$/);
  await expect(start(options)).rejects.toMatchObject({ name: 'ClusterOptionsError', message });
});

test('by default, a cluster has one master, and one node with 4 CPUs, 16 GiB and 110 pods', async () => {
  await using cluster = await start({});
  const nodes = await cluster.api.list('nodes');
  expect(cluster.masters()).toEqual(['master-0']);
  expect(nodes).toMatchObject([{ status: { capacity: { cpu: '4', memory: '16Gi', pods: '110' } } }]);
});

test('the list of machines starts again after its last profile', async () => {
  await using cluster = await start({ nodes: 3, machines: [{ capacity: { cpu: '1' } }, { capacity: { cpu: '2' } }] });
  expect((await cluster.api.list('nodes')).map(({ status }) => status.capacity.cpu)).toEqual(['1', '2', '1']);
});

test('without Kubernetes, the store works and the API fails with ClusterOptionsError', async () => {
  await using cluster = await start({ kubernetes: false, masters: 7, learners: 2 });
  await cluster.store.put('a', '');
  const [{ membership }] = await cluster.storeStatuses();
  expect(membership).toMatchObject({ voters: [1, 2, 3, 4, 5], learners: [6, 7] });
  await expect(async () => cluster.api.list('pods')).rejects.toMatchObject({ name: 'ClusterOptionsError' });
});

test('without the controller of service accounts, a pod in a new namespace is rejected', async () => {
  await using cluster = await start({ controllers: ['*', '-serviceaccount-controller'], nodes: 0 });
  await cluster.api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'a' } });
  const spec = { containers: [{ name: 'a', image: 'web' }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', namespace: 'a' }, spec };
  await expect(cluster.api.create(pod)).rejects.toThrow(/serviceaccount "default" not found/);
});

test('the store keeps a revision for five minutes', async () => {
  await using cluster = await start({ kubernetes: false });
  const compacted = async () => (await cluster.storeStatuses())[0].compactRevision;
  const first = await cluster.store.put('a', '1');
  await cluster.store.put('a', '2');
  await cluster.sleep(299_000);
  expect(await compacted()).toBeLessThanOrEqual(first);
  await cluster.sleep(302_000);
  expect(await compacted()).toBeGreaterThan(first);
});
