/**
 * An operator on @kubernetes/client-node. Each Site has the requested number of pages, their number in its status, and
 * an archive after it was deleted.
 */
import { CoreV1Api, CustomObjectsApi, type KubernetesObject, setHeaderOptions } from '@kubernetes/client-node';
import { type Operator, type OperatorContext, ownerOf, type Tree, unless, work } from './work.ts';

interface Site extends KubernetesObject {
  readonly spec: { readonly pages: number };
}

const group = 'web.example.com';
const place = { group, version: 'v1', namespace: 'default', plural: 'sites' };
const namespace = 'default';
const finalizer = `${group}/archive`;

const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: sites.${group} }
spec:
  group: ${group}
  scope: Namespaced
  names: { plural: sites, kind: Site }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, properties: { pages: { type: integer, minimum: 0 } } }
            status: { type: object, properties: { pages: { type: integer } } }
`;

async function run(context: OperatorContext): Promise<void> {
  const { config } = context;
  const [core, custom] = [config.makeApiClient(CoreV1Api), config.makeApiClient(CustomObjectsApi)];
  const patch = (name: string, body: object): Promise<unknown> =>
    custom.patchNamespacedCustomObject({ ...place, name, body }, mergePatch);
  const mergePatch = setHeaderOptions('Content-Type', 'application/merge-patch+json');

  const archive = async ({ metadata = {} }: Site): Promise<void> => {
    const { name = '', finalizers = [] } = metadata;
    if (!finalizers.includes(finalizer)) return;
    await unless(409, core.createNamespacedConfigMap({ namespace, body: { metadata: { name: `${name}-archive` } } }));
    await unless(404, patch(name, { metadata: { finalizers: null } }));
  };

  const reconcile = async (site: Site): Promise<void> => {
    const { name = '', finalizers = [], deletionTimestamp } = site.metadata ?? {};
    if (deletionTimestamp !== undefined) return archive(site);
    if (!finalizers.includes(finalizer)) await patch(name, { metadata: { finalizers: [finalizer] } });
    const labelSelector = `site=${name}`;
    const { items } = await core.listNamespacedConfigMap({ namespace, labelSelector });
    const present = new Set(items.map(({ metadata }) => metadata?.name ?? ''));
    const wanted = new Set(Array.from({ length: site.spec.pages }, (_, index) => `${name}-${index}`));
    for (const page of wanted) {
      const metadata = { name: page, labels: { site: name }, ownerReferences: [ownerOf(site)] };
      if (!present.has(page)) await unless(409, core.createNamespacedConfigMap({ namespace, body: { metadata } }));
    }
    for (const page of present) if (!wanted.has(page)) await core.deleteNamespacedConfigMap({ name: page, namespace });
    const body = { status: { pages: wanted.size } };
    await custom.patchNamespacedCustomObjectStatus({ ...place, name, body }, mergePatch);
  };

  const list = (): Promise<{ items: Site[] }> => custom.listNamespacedCustomObject(place) as never;
  await work(context, { config, path: `/apis/${group}/v1/namespaces/${namespace}/sites`, list, reconcile });
}

export const sites: Operator = {
  name: 'on @kubernetes/client-node',
  run,
  async install(cluster) {
    await cluster.apply(definition);
    await cluster.waitFor(`crd/sites.${group}`, 'Established');
    return () => {};
  },
  async trial(cluster, killLeader) {
    const { api } = cluster;
    const isReady = ({ spec, status }: Tree): boolean => status?.pages === spec.pages;
    const create = (name: string, pages: number): Promise<unknown> =>
      api.create({ apiVersion: `${group}/v1`, kind: 'Site', metadata: { name }, spec: { pages } } as Tree);
    await create('shop', 3);
    await create('blog', 1);
    await cluster.waitFor('site/blog', isReady);
    await killLeader();
    await api.patch('site/shop', { spec: { pages: 2 } });
    await create('wiki', 2);
    await api.delete('site/blog');
    for (const name of ['shop', 'wiki']) await cluster.waitFor(`site/${name}`, isReady);
    await cluster.waitForDeleted('site/blog');
    await cluster.waitForDeleted('configmap/blog-0');
    const names = (await api.list('configmaps', { namespace })).map(({ metadata }) => metadata.name);
    const expected = ['blog-archive', 'shop-0', 'shop-1', 'wiki-0', 'wiki-1'];
    const found = names.filter((name) => name !== 'kube-root-ca.crt').sort();
    if (found.join() !== expected.join()) throw new Error(`there are ${found.join()}, not ${expected.join()}`);
  },
};
