/** An operator with its own extension API server. Each Flunder has a note: a ConfigMap that it owns. */
import { CoreV1Api, CustomObjectsApi, type KubernetesObject } from '@kubernetes/client-node';
import { closeServer, startFlunderServer } from '../flunder-server.ts';
import {
  FlunderStore,
  flunder,
  flunderManifest,
  flunderOrigin,
  flunderRegistration,
  group,
  groupVersion,
} from '../flunders.ts';
import { type Operator, type OperatorContext, ownerOf, unless, work } from './work.ts';

const namespace = 'default';

async function run(context: OperatorContext): Promise<void> {
  const { config } = context;
  const [core, custom] = [config.makeApiClient(CoreV1Api), config.makeApiClient(CustomObjectsApi)];
  const place = { group, version: 'v1alpha1', namespace, plural: 'flunders' };
  const reconcile = async (object: KubernetesObject): Promise<void> => {
    const { name = '', deletionTimestamp } = object.metadata ?? {};
    if (deletionTimestamp !== undefined) return;
    const metadata = { name: `${name}-note`, ownerReferences: [ownerOf(object)] };
    await unless(409, core.createNamespacedConfigMap({ namespace, body: { metadata } }));
  };
  const list = (): Promise<{ items: KubernetesObject[] }> => custom.listNamespacedCustomObject(place) as never;
  await work(context, { config, path: `/apis/${groupVersion}/namespaces/${namespace}/flunders`, list, reconcile });
}

export const flunderNotes: Operator = {
  name: 'with an extension API server',
  run,
  async install(cluster, isReal) {
    const store = new FlunderStore();
    if (isReal) {
      const server = await startFlunderServer(cluster, store);
      return () => closeServer(server);
    }
    const end = cluster.extensions.handle(flunderOrigin, (request) => store.answer(request));
    await cluster.apply(flunderManifest);
    await cluster.waitFor(`apiservice/${flunderRegistration}`, 'Available');
    return end;
  },
  async trial(cluster, killLeader) {
    const { api } = cluster;
    for (const name of ['one', 'two']) {
      await api.create(flunder(name));
      await cluster.waitFor(`configmap/${name}-note`, () => true);
    }
    await killLeader();
    await api.create(flunder('three'));
    await cluster.waitFor('configmap/three-note', () => true);
    await api.delete('flunder/one');
    await cluster.waitForDeleted('configmap/one-note');
    await api.get('configmap/two-note');
    await api.delete('flunder/two');
    await cluster.waitForDeleted('configmap/two-note');
  },
};
