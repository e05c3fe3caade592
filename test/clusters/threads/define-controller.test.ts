/** A controller from `defineController` on threads. Its details are tested in simulation. */
import { expect, test } from 'vitest';
import { crdOf } from '../../../examples/controllers/crds.ts';
import controller, { type Tenant } from '../../../examples/controllers/tenant.ts';
import { openAccounts } from '../../../examples/controllers/tenant-test.ts';
import { Cluster } from '../../../src/index.ts';

test('a standby continues the work of a killed leader, and the Lease names it', async () => {
  await using cluster = await Cluster.start({ nodes: 0, scheduler: false, controllers: ['garbage-collector'] });
  await cluster.apply(crdOf('Tenant'));
  const replicas = [await cluster.spawn('first', controller), await cluster.spawn('second', controller)];
  const resize = async (shards: number): Promise<string> => {
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Tenant', metadata: { name: 'a' }, spec: { shards } });
    return (await cluster.waitFor<Tenant>('tenant/a', ({ status }) => status?.shards === shards)).status?.by ?? '';
  };
  const former = await resize(2);
  await cluster.kill(former);
  const leader = await resize(1);
  expect(leader).not.toBe(former);
  expect(await cluster.api.list('configmaps', { selector: 'tenant' })).toHaveLength(1);
  await cluster.waitFor('lease/tenant-controller', ({ spec }) => spec.holderIdentity === leader, {
    namespace: 'kube-system',
  });

  await cluster.api.delete('tenant/a');
  await cluster.waitForDeleted('configmap/a-0');
  expect(await openAccounts(cluster)).toBe(0);
  expect(replicas.flatMap(({ crashes }) => crashes)).toEqual([]);
});
