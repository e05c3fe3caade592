/** Resizes one Tenant and deletes another. Run it with `threemaster lab fuzz`, or pass it to `exploreCrashes`. */
import assert from 'node:assert/strict';
import { type Cluster, textOf } from 'threemaster';
import type { LabTest } from 'threemaster/lab';
import { crdOf } from './crds.ts';
import controller from './tenant.ts';

const tenant = (name: string, shards: number) => ({
  apiVersion: 'example.com/v1',
  kind: 'Tenant',
  metadata: { name },
  spec: { shards },
});

export async function openAccounts({ store }: Cluster): Promise<number> {
  const { keyValues } = await store.range({ start: 'account/', end: 'account0' });
  return keyValues.filter((account) => textOf(account) === 'open').length;
}

export default {
  cluster: { nodes: 0, scheduler: false, controllers: ['garbage-collector'] },
  controller,
  setup: (cluster) => cluster.apply(crdOf('Tenant')),
  async scenario(cluster) {
    await cluster.apply([tenant('a', 2), tenant('b', 1)]);
    await cluster.sleep(1_500);
    await cluster.apply(tenant('a', 1));
    await cluster.api.delete('tenant/b');
  },
  async check(cluster) {
    const names = async (kind: string, selector = '') =>
      (await cluster.api.list(kind, { selector })).map(({ metadata }) => metadata.name);
    assert.deepEqual(await names('tenants'), ['a']);
    assert.deepEqual(await names('configmaps', 'tenant'), ['a-0']);
    assert.equal(await openAccounts(cluster), 1, 'an account has no tenant');
  },
} satisfies LabTest;
