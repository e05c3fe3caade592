/** Gives each Tenant a ConfigMap for each shard, and an account outside of Kubernetes, which a finalizer closes. */
import { type ConfigMap, defineController, isAbsent, type KubernetesObject, putKey } from 'threemaster';

export interface Tenant extends KubernetesObject {
  spec: { shards: number };
  status?: { observedGeneration: number | undefined; shards: number; by: string };
}

export default defineController<{ tenants: Tenant; configmaps: ConfigMap }>(import.meta.url, {
  name: 'tenant-controller',
  kind: 'tenants',
  owns: ['configmaps'],
  finalizer: {
    name: 'example.com/account',
    async finalize(tenant, { store }) {
      // The key stays, because a write of `reconcile` that has timed out could still arrive and create it again.
      await store.put(`account/${tenant.metadata.uid}`, 'closed');
    },
  },
  async reconcile(tenant, { api, cache, store, name: replica }) {
    const { name = '', uid, generation } = tenant.metadata;
    await store.transaction({ compares: [isAbsent(`account/${uid}`)], success: [putKey(`account/${uid}`, 'open')] });

    const wanted = Array.from({ length: tenant.spec.shards }, (_, index) => `${name}-${index}`);
    for (const shard of wanted) {
      if (cache.get('configmaps', shard) !== undefined) continue;
      await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: shard, labels: { tenant: name } } });
    }
    for (const shard of cache.owned('configmaps')) {
      if (!wanted.includes(shard.metadata.name ?? '')) await api.delete(shard);
    }

    await api.updateStatus(tenant, { observedGeneration: generation, shards: wanted.length, by: replica });
  },
});
