/** Witnesses for the known bugs of API servers and controllers. Each resolves with what it has seen. */
import type { V1ConfigMap } from '@kubernetes/client-node';
import type { Cluster, NewObject } from 'threemaster';
import { delayFollower } from './late-follower.ts';

export const apiWitnesses = {
  async 'stale-api'(cluster: Cluster): Promise<string> {
    await cluster.api.create(configMap('light', { color: 'red' }));
    const { leader, follower } = await delayFollower(cluster);
    await cluster.apiOf(leader).update(configMap('light', { color: 'green' }));
    const { data } = await cluster.apiOf(follower).get<V1ConfigMap>('configmap/light');
    return `after a change to green, the light is ${data?.['color']}`;
  },

  async 'own-writes'(cluster: Cluster): Promise<string> {
    const created = counterOf(cluster, 'pods', 'ADDED');
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
    const spec = { replicas: 5, selector: { matchLabels: labels }, template };
    await cluster.api.create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
    await cluster.sleep(2_000);
    return `a Deployment of 5 gets ${created.count} pods`;
  },

  async 'unseen-deletion'(cluster: Cluster): Promise<string> {
    const deleted = counterOf(cluster, 'configmaps', 'DELETED');
    await cluster.sleep(100);
    for (let page = 0; page < 20; page += 1) {
      await cluster.api.create(configMap(`page-${page}`));
      await cluster.api.delete(`configmap/page-${page}`);
    }
    await cluster.sleep(1_000);
    return `a watch shows ${deleted.count} of 20 deletions`;
  },

  async 'lost-update'(cluster: Cluster): Promise<string> {
    const free = await cluster.api.create(configMap('seat'));
    const updates = await Promise.allSettled(
      ['ann', 'bob'].map((customer) => cluster.api.update({ ...free, data: { customer } })),
    );
    return `of 2 updates of the same version, the API accepts ${updates.filter(({ status }) => status === 'fulfilled').length}`;
  },

  async 'old-owner'(cluster: Cluster): Promise<string> {
    const { uid = '' } = (await cluster.api.create(configMap('site'))).metadata;
    await cluster.api.delete('configmap/site');
    await cluster.api.create(configMap('site'));
    await cluster.sleep(100);
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'site', uid }];
    await cluster.api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'volume', ownerReferences } });
    await cluster.sleep(5_000);
    const isKept = (await cluster.api.list('secrets')).length > 0;
    return `the volume of a deleted site, whose name is used again, is ${isKept ? 'kept' : 'deleted'}`;
  },
};

function configMap(name: string, data: Readonly<Record<string, string>> = {}): NewObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

/** Counts the events of one type from now on. */
function counterOf(cluster: Cluster, resource: string, type: string): { readonly count: number } {
  const counter = { count: 0 };
  cluster.api.watch(resource).subscribe((event) => {
    if (event.type === type) counter.count += 1;
  });
  return counter;
}
