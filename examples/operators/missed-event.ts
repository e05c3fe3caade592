/**
 * A typical bug of operators: reacting to events instead of comparing states. Each site has a page. Both are ConfigMaps
 * here. If a site is deleted while the operator is down, its page remains, because the event is not repeated. This
 * operator uses @kubernetes/client-node.
 */
import { CoreV1Api, KubeConfig, makeInformer, type V1ConfigMap } from '@kubernetes/client-node';
import type { Cluster } from 'threemaster';
import type { Controller } from 'threemaster/lab';
import { clientNodeConfig } from 'threemaster/lab';

const namespace = 'default';

export const wrong: Controller = async ({ api }) => {
  const { core, sites } = connect(clientNodeConfig({ api }, KubeConfig));
  sites.on('add', async ({ metadata }) => {
    await createPage(core, metadata?.name ?? '');
  });
  sites.on('delete', async ({ metadata }) => {
    await core.deleteNamespacedConfigMap({ name: `${metadata?.name}-page`, namespace });
  });
  await sites.start();
};

/** Every event, and also the start, has the same effect: compare the existing pages with the sites. */
export const right: Controller = async ({ api }) => {
  const { core, sites } = connect(clientNodeConfig({ api }, KubeConfig));
  let isWanted = false;
  let working: Promise<void> | null = null;
  const reconcile = async (): Promise<void> => {
    while (isWanted) {
      isWanted = false;
      const wanted = new Set(sites.list().map(({ metadata }) => `${metadata?.name}-page`));
      const { items } = await core.listNamespacedConfigMap({ namespace, labelSelector: 'type=page' });
      const present = new Set(items.map(({ metadata }) => metadata?.name ?? ''));
      for (const name of present) if (!wanted.has(name)) await core.deleteNamespacedConfigMap({ name, namespace });
      for (const name of wanted) if (!present.has(name)) await createPage(core, name.replace(/-page$/, ''));
    }
    working = null;
  };
  const changed = async (): Promise<void> => {
    isWanted = true;
    working ??= reconcile();
    await working;
  };
  sites.on('change', changed);
  await sites.start();
  await changed();
};

export async function scenario(cluster: Cluster): Promise<void> {
  const site = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop', labels: { type: 'site' } } };
  await cluster.api.create(site);
  await cluster.waitFor('configmap/shop-page', () => true);
  await cluster.api.delete('configmap/shop');
}

export async function check({ api }: Cluster): Promise<void> {
  const pages = await api.list('configmaps', { selector: 'type=page' });
  if (pages.length > 0) throw new Error(`the site is gone, and ${pages.length} page is left`);
}

/** The test for `threemaster lab fuzz`. */
export default { cluster: { nodes: 0 }, controller: wrong, scenario, check };

function connect(config: KubeConfig) {
  const core = config.makeApiClient(CoreV1Api);
  const labelSelector = 'type=site';
  const list = () => core.listNamespacedConfigMap({ namespace, labelSelector });
  const sites = makeInformer<V1ConfigMap>(config, `/api/v1/namespaces/${namespace}/configmaps`, list, labelSelector);
  // An informer stops after an error. The error is not caught, so the operator ends and is restarted.
  sites.on('error', (error) => {
    throw error;
  });
  return { core, sites };
}

async function createPage(core: CoreV1Api, site: string): Promise<void> {
  const body = { metadata: { name: `${site}-page`, labels: { type: 'page' } } };
  await core.createNamespacedConfigMap({ namespace, body }).catch((error: { readonly code?: number }) => {
    // It was created before the restart.
    if (error.code !== 409) throw error;
  });
}
