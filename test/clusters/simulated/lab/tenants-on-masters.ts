/** A test for `fuzz`: three replicas of the example `tenant` live on the masters, and share their faults. */
import assert from 'node:assert/strict';
import type { Cluster } from 'threemaster';
import type { LabTest } from 'threemaster/lab';
import { crdOf } from '../../../../examples/controllers/crds.ts';
import controller from '../../../../examples/controllers/tenant.ts';
import { openAccounts } from '../../../../examples/controllers/tenant-test.ts';

let changes = 0;

async function change({ cluster: { api } }: { cluster: Cluster }): Promise<void> {
  changes += 1;
  const name = `tenant-${changes % 3}`;
  const tenant = { apiVersion: 'example.com/v1', kind: 'Tenant', metadata: { name }, spec: { shards: changes % 4 } };
  const done = changes % 5 === 0 ? api.delete(`tenant/${name}`) : api.apply(tenant);
  // The Tenant can be gone, or on its way out.
  await done.catch((error) => assert([404, 409].includes(error.status?.code), error));
}

export default {
  masters: 3,
  nodes: 0,
  scheduler: false,
  controllers: ['garbage-collector'],
  async setup(cluster) {
    await cluster.apply(crdOf('Tenant'));
    for (const index of [0, 1, 2]) await cluster.spawn(`tenants-${index}`, controller, { member: `master-${index}` });
  },
  workloads: [{ run: change, rate: 5 }],
  settleMs: 60_000,
  async check(cluster) {
    const { api } = cluster;
    const tenants = await api.list('tenants');
    const wanted = tenants.flatMap(({ metadata, spec }) =>
      Array.from({ length: spec.shards }, (_, index) => `${metadata.name}-${index}`),
    );
    const shards = await api.list('configmaps', { selector: 'tenant' });
    assert.deepEqual(
      shards.map(({ metadata }) => metadata.name),
      wanted,
    );
    for (const { metadata, status } of tenants) assert.equal(status?.observedGeneration, metadata.generation);
    assert.equal(await openAccounts(cluster), tenants.length);
  },
} satisfies LabTest;
