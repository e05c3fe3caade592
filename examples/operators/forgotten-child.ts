/**
 * A typical bug of operators: creating a child and storing its name afterwards. Each site gets a page. Both are
 * ConfigMaps here. If the operator dies between its two requests, it forgets the page, and creates another one after
 * its restart.
 */
import type { V1ConfigMap } from '@kubernetes/client-node';
import { concatMap, filter } from 'rxjs';
import type { Cluster } from 'threemaster';
import type { Controller } from 'threemaster/lab';

export const wrong: Controller = ({ api }) =>
  api
    .watch<V1ConfigMap>('configmaps', { selector: 'type=site' })
    .pipe(
      filter(({ type }) => type === 'ADDED'),
      concatMap(async ({ object: { metadata } }) => {
        if (metadata?.annotations?.['page'] !== undefined) return;
        const site = metadata?.name ?? '';
        const page = await api.create(pageOf(site, { generateName: `${site}-` }));
        await api.patch(`configmap/${site}`, { metadata: { annotations: { page: page.metadata.name } } });
      }),
    )
    .forEach(() => {});

/**
 * The name of the child is derived from its parent. So there is nothing to forget, and a second attempt finds the first
 * child.
 */
export const right: Controller = ({ api }) =>
  api
    .watch<V1ConfigMap>('configmaps', { selector: 'type=site' })
    .pipe(
      filter(({ type }) => type === 'ADDED'),
      concatMap(({ object: { metadata } }) => {
        const site = metadata?.name ?? '';
        return api.apply(JSON.stringify(pageOf(site, { name: `${site}-page` })));
      }),
    )
    .forEach(() => {});

export async function scenario({ api }: Cluster): Promise<void> {
  await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop', labels: { type: 'site' } } });
}

export async function check({ api }: Cluster): Promise<void> {
  const pages = await api.list('configmaps', { selector: 'type=page,site=shop' });
  if (pages.length !== 1) throw new Error(`the shop has ${pages.length} pages, not 1`);
}

/** The test for `threemaster lab fuzz`. */
export default { cluster: { nodes: 0 }, controller: wrong, scenario, check };

function pageOf(site: string, name: { readonly name?: string; readonly generateName?: string }) {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...name, labels: { type: 'page', site } } };
}
