/**
 * Goal: only the selected controllers run, on every leading master. Method: the effects of the other controllers do not
 * occur.
 */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

const simulated = { seed: 3 };
const spec = `
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: main, image: web }] }
`;

test('a disabled controller stays disabled after a failover', async () => {
  await using cluster = await Cluster.start({ masters: 3, simulated, controllers: ['*', '-deployment-controller'] });
  await cluster.apply(`apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: left }\n${spec}`);
  await cluster.kill((await cluster.status()).leaders.controllers ?? '');
  await cluster.apply(`apiVersion: apps/v1\nkind: ReplicaSet\nmetadata: { name: done }\n${spec}`);
  await cluster.waitFor(
    'replicaset/done',
    (set) => (set as { status?: { readyReplicas?: number } }).status?.readyReplicas === 2,
  );
  await cluster.sleep(10_000);
  const sets = await cluster.api.list('replicasets');
  expect(sets.map(({ metadata }) => metadata.name)).toEqual(['done']);
});

test('with no controllers, the API is served and nothing is reconciled', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated, controllers: [] });
  await cluster.apply(`apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: left }\n${spec}`);
  await cluster.sleep(5_000);
  expect(await cluster.api.list('replicasets')).toEqual([]);
  expect((await cluster.api.get('deployment/left'))['status']).toEqual({});
});

test('rejects an unknown controller and a value that is not a list', async () => {
  await expect(Cluster.start({ simulated, controllers: ['*', '-jobs'] })).rejects.toThrow(
    'not "-jobs"; the controllers are',
  );
  await expect(Cluster.start({ simulated, controllers: '*' as never })).rejects.toThrow('must be a list, not');
});
