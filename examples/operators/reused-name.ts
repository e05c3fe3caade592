/**
 * A typical bug of operators: identifying objects only by their names. Each site has a volume. ConfigMaps represent
 * sites here, and Secrets represent volumes. A site is deleted and created again. Then the operator is restarted, and
 * an API server with an old cache reports that the first site is being deleted. So the operator deletes the volume of
 * the second site. Operators for Cassandra and ZooKeeper had this bug
 * (https://github.com/instaclustr/cassandra-operator/issues/402,
 * https://github.com/pravega/zookeeper-operator/issues/312).
 */
import type { V1ConfigMap, V1ObjectMeta } from '@kubernetes/client-node';
import { concat, concatMap, defer, filter, map, mergeAll } from 'rxjs';
import type { ApiClient, Cluster } from 'threemaster';
import type { Controller } from 'threemaster/lab';

type DeleteVolume = (api: ApiClient, site: V1ObjectMeta) => Promise<unknown>;

export const wrong: Controller = operator((api, { name }) => ignoring(404, api.delete(`secret/${name}-volume`)));

/** The volume refers to its site by the uid, which is never reused. */
export const right: Controller = operator(async (api, { uid }) => {
  for (const { metadata } of await api.list('secrets', { selector: `site=${uid}` }))
    await ignoring(404, api.delete(`secret/${metadata.name}`));
});

function operator(deleteVolume: DeleteVolume): Controller {
  const reconcile = async (api: ApiClient, { metadata: site = {} }: V1ConfigMap): Promise<void> => {
    if (site.deletionTimestamp === undefined) {
      const metadata = { name: `${site.name}-volume`, labels: { site: site.uid ?? '' } };
      await ignoring(409, api.create({ apiVersion: 'v1', kind: 'Secret', metadata }));
      return;
    }
    await deleteVolume(api, site);
    // With the uid, the request fails for another site with the same name.
    const done = { metadata: { uid: site.uid ?? '', finalizers: null } };
    await ignoring(404, ignoring(409, api.patch(`configmap/${site.name}`, done)));
  };
  return ({ api }) => {
    const selector = 'type=site';
    // Informers also start with the content of an API server's cache.
    const known$ = defer(() => api.list<V1ConfigMap>('configmaps', { selector, resourceVersion: '0' })).pipe(
      mergeAll(),
    );
    const changed$ = api.watch<V1ConfigMap>('configmaps', { selector }).pipe(
      filter(({ type }) => type === 'ADDED' || type === 'MODIFIED'),
      map(({ object }) => object),
    );
    return concat(known$, changed$)
      .pipe(concatMap((site) => reconcile(api, site)))
      .forEach(() => {});
  };
}

export async function scenario(cluster: Cluster): Promise<void> {
  const site = { name: 'shop', labels: { type: 'site' }, finalizers: ['example.com/volume'] };
  const open = async (): Promise<void> => {
    await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: site });
    await cluster.waitFor('secret/shop-volume', () => true);
  };
  await open();
  await cluster.api.delete('configmap/shop');
  await cluster.waitForDeleted('configmap/shop');
  await open();
  await cluster.api.patch('secret/shop-volume', { metadata: { annotations: { orders: '7' } } });
}

export async function check({ api }: Cluster): Promise<void> {
  const { metadata } = await api.get('secret/shop-volume');
  if (metadata.annotations?.['orders'] !== '7') throw new Error('the orders of the shop are lost');
}

/** The test for `threemaster lab fuzz`. */
export default { cluster: { nodes: 0 }, controller: wrong, scenario, check };

/** Resolves with null if the request fails with this code. */
async function ignoring<T>(code: number, request: Promise<T>): Promise<T | null> {
  return request.catch((error: { readonly status?: { readonly code?: number } }) => {
    if (error.status?.code === code) return null;
    throw error;
  });
}
