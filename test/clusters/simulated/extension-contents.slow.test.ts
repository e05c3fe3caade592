/**
 * Goal: the objects of an extension API server are deleted with their owner and with their namespace. Both wait for
 * this server if it is unavailable, but not for other ones. Method: a function replaces the server, which is removed
 * and added again. The leading master is killed.
 */
import { afterEach, expect, test } from 'vitest';
import { Cluster, type ForwardedAnswer, type ForwardedRequest, type LogEntry } from '../../../src/index.ts';
import { FlunderStore, flunder, flunderManifest, flunderOrigin, groupVersion } from '../../support/flunders.ts';

type Tree = ReturnType<typeof JSON.parse>;

let cluster: Cluster | undefined;
const faults: LogEntry[] = [];

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
  expect(faults.splice(0)).toEqual([]);
});

async function started(
  store: Pick<FlunderStore, 'answer'>,
  masters = 1,
): Promise<{ cluster: Cluster; end: () => void }> {
  const log = (entry: LogEntry): void => void (entry.level === 'error' && faults.push(entry));
  cluster = await Cluster.start({ simulated: { seed: 7 }, masters, nodes: 0, log });
  const end = cluster.extensions.handle(flunderOrigin, (request) => store.answer(request));
  await cluster.apply(flunderManifest);
  await cluster.waitFor(`apiservice/v1alpha1.wardle.example.com`, 'Available');
  return { cluster, end };
}

function ownedBy({ apiVersion, kind, metadata }: Tree, rest: object = {}): object {
  return { ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid, ...rest }] };
}

const configMap = (name: string, metadata: object = {}): Tree => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'default', ...metadata },
});

test('objects of an extension server are garbage collected as dependents and as owners, across failovers', async () => {
  const store = new FlunderStore();
  const { cluster } = await started(store, 3);
  const { api } = cluster;
  const owner = await api.create(configMap('owner'));
  const middle = await api.create(flunder('middle', ownedBy(owner)));
  await api.create(configMap('last', ownedBy(middle)));
  await api.create(flunder('stays'));
  await cluster.sleep(2_000);
  expect(store.names).toEqual(['middle', 'stays']);
  await (await cluster.leader()).kill();
  await api.delete('configmap/owner');
  await cluster.waitForDeleted('configmap/last');
  expect(store.names).toEqual(['stays']);
});

test('a foreground deletion waits for the objects of an extension server', async () => {
  const store = new FlunderStore();
  const { cluster } = await started(store);
  const { api } = cluster;
  const owner = await api.create(configMap('owner'));
  const finalizers = ['example.com/hold'];
  await api.create(flunder('held', { ...ownedBy(owner, { blockOwnerDeletion: true }), finalizers }));
  await cluster.sleep(2_000);
  await api.delete('configmap/owner', { body: { propagationPolicy: 'Foreground' } });
  await cluster.sleep(5_000);
  expect((await api.get<Tree>('configmap/owner')).metadata.finalizers).toEqual(['foregroundDeletion']);
  await api.patch('flunder/held', { metadata: { finalizers: null } });
  await cluster.waitForDeleted('configmap/owner');
  expect(store.names).toEqual([]);
});

test.each([
  ['is gone', undefined],
  ['hangs', () => null],
])('while a server %s, the garbage collector handles other objects, and catches up afterwards', async (_how, none) => {
  const store = new FlunderStore();
  const { cluster, end } = await started(store);
  const { api } = cluster;
  const owner = await api.create(configMap('owner'));
  // As in Kubernetes, each deletion that hangs occupies one of 20 workers.
  for (let index = 0; index < 15; index += 1) await api.create(flunder(`owned-${index}`, ownedBy(owner)));
  await api.create(configMap('child', ownedBy(owner)));
  const lasting = await api.create(flunder('lasting'));
  await api.create(configMap('of-lasting', ownedBy(lasting)));
  await cluster.sleep(2_000);
  end();
  if (none !== undefined) cluster.extensions.handle(flunderOrigin, none);
  await api.delete('configmap/owner');
  await cluster.waitForDeleted('configmap/child', { timeoutMs: 6_000 });
  const later = await api.create(configMap('later'));
  await api.create(configMap('of-later', ownedBy(later)));
  await api.delete('configmap/later');
  await cluster.waitForDeleted('configmap/of-later', { timeoutMs: 2_000 });
  await cluster.sleep(60_000);
  expect(store.names).toHaveLength(16);
  await api.get('configmap/of-lasting');
  cluster.extensions.handle(flunderOrigin, (request) => store.answer(request));
  await cluster.sleep(120_000);
  expect(store.names).toEqual(['lasting']);
  await api.get('configmap/of-lasting');
});

test('an owner whose kind cannot be watched is fetched directly', async () => {
  const store = new FlunderStore({ verbs: ['get', 'list', 'create', 'delete'] });
  const { cluster } = await started(store);
  const { api } = cluster;
  const owner = await api.create(flunder('owner'));
  await api.create(configMap('child', ownedBy(owner)));
  await cluster.sleep(10_000);
  await api.get('configmap/child');
  await api.delete('flunder/owner');
  await cluster.waitForDeleted('configmap/child');
});

const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'short' } };

function conditionsOf({ status }: Tree): Tree {
  return Object.fromEntries(status.conditions.map((each: Tree) => [each.type, `${each.reason}: ${each.message}`]));
}

test('namespace deletion reports an unavailable server and completes when it returns or is unregistered', async () => {
  const store = new FlunderStore();
  const { cluster, end } = await started(store);
  const { api } = cluster;
  await api.create(namespace);
  await api.create(flunder('one', { namespace: 'short' }));
  await api.create(configMap('two', { namespace: 'short' }));
  end();
  const isAway = ({ status }: Tree): boolean => status.conditions[0].status === 'False';
  await cluster.waitFor('apiservice/v1alpha1.wardle.example.com', isAway);
  await api.delete('namespace/short');
  await cluster.sleep(10_000);
  expect(await api.list('configmaps', { namespace: 'short' })).toEqual([]);
  expect(conditionsOf(await api.get('namespace/short'))).toMatchObject({
    NamespaceDeletionDiscoveryFailure:
      'DiscoveryFailed: Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: ' +
      `${groupVersion}: stale GroupVersion discovery: ${groupVersion}`,
    NamespaceContentRemaining: 'ContentRemoved: All content successfully removed',
  });
  cluster.extensions.handle(flunderOrigin, (request) => store.answer(request));
  await cluster.waitForDeleted('namespace/short', { timeoutMs: 60_000 });
  expect(store.names).toEqual([]);
});

test('a namespace waits for finalizers of an extension server, which has to be emptied one by one', async () => {
  const store = new FlunderStore({ verbs: ['get', 'list', 'create', 'patch', 'delete'] });
  const { cluster } = await started(store);
  const { api } = cluster;
  await api.create(namespace);
  await api.create(flunder('free', { namespace: 'short' }));
  await api.create(flunder('held', { namespace: 'short', finalizers: ['example.com/hold'] }));
  await api.delete('namespace/short');
  await cluster.sleep(10_000);
  expect(store.names).toEqual(['held']);
  expect(conditionsOf(await api.get('namespace/short'))).toMatchObject({
    NamespaceContentRemaining:
      'SomeResourcesRemain: Some resources are remaining: flunders.wardle.example.com has 1 resource instances',
    NamespaceFinalizersRemaining:
      'SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances',
  });
  await api.patch('flunder/held', { metadata: { finalizers: null } }, { namespace: 'short' });
  await cluster.waitForDeleted('namespace/short', { timeoutMs: 10_000 });
});

test.each<[string, Tree]>([
  ['a text', 'nothing'],
  ['an empty object', {}],
  ['items that are none', { items: 7 }],
  ['objects without metadata', { items: [{}, null, 7, { metadata: 5 }, { metadata: {} }] }],
  [
    'metadata of other types',
    {
      metadata: [],
      items: [
        { metadata: { name: 5, uid: {}, ownerReferences: 'x', finalizers: {} } },
        { metadata: { name: 'a', ownerReferences: [1, {}] } },
      ],
    },
  ],
  ['a server error', null],
])('a server that responds with %s does not disrupt the cluster', async (_what, body) => {
  const store = new FlunderStore();
  let asked = 0;
  const answer = (request: ForwardedRequest): ForwardedAnswer | null => {
    if (!request.target.includes('flunders')) return store.answer(request);
    asked += 1;
    if (body === null) throw new Error('<html>');
    if (!request.target.includes('watch=')) return { body };
    const objects = body.items?.map?.((object: Tree) => ({ type: 'MODIFIED', object })) ?? [];
    return {
      watch: (send) => {
        for (const event of [{ type: 'ADDED' }, { type: 'ADDED', object: body }, ...objects, body]) send(event);
        return () => {};
      },
    };
  };
  const { cluster } = await started({ answer });
  const { api } = cluster;
  const owner = await api.create(configMap('owner'));
  store.answer({
    method: 'POST',
    target: `/apis/${groupVersion}/namespaces/default/flunders`,
    headers: {},
    body: flunder('one', ownedBy(owner)),
  });
  await api.delete('configmap/owner');
  await api.create(namespace);
  await api.delete('namespace/short');
  await cluster.sleep(30_000);
  const later = await api.create(configMap('later'));
  await api.create(configMap('of-later', ownedBy(later)));
  await api.delete('configmap/later');
  await cluster.waitForDeleted('configmap/of-later', { timeoutMs: 2_000 });
  expect(asked).toBeGreaterThan(1);
  expect(asked).toBeLessThan(400);
  cluster.extensions.handle(flunderOrigin, (request) => store.answer(request));
  await cluster.waitForDeleted('namespace/short', { timeoutMs: 60_000 });
  await cluster.sleep(120_000);
  expect(store.names).toEqual([]);
});
