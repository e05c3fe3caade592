/** The garbage collector and the namespace controller support new custom resources, also when masters die. */
import { expect, test } from 'vitest';
import { configMapResource, namespaceResource } from '../../../../src/control-plane/controllers/resources.ts';
import { Cluster } from '../../../../src/index.ts';
import { type AnyObject, type KubeObject, ownerReferencesOf } from '../../../../src/kubernetes/api/object-meta.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

type Tree = ReturnType<typeof JSON.parse>;

const definitionResource = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' };
const widgetResource = { group: 'shop.example.com', version: 'v1', resource: 'widgets' };

const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.shop.example.com' },
  spec: {
    group: 'shop.example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
} as KubeObject;

function widget(name: string, namespace: string, extra: object = {}): KubeObject {
  return { apiVersion: 'shop.example.com/v1', kind: 'Widget', metadata: { name, namespace, ...extra } };
}

function defined(masters: number, seed: number): SimulatedCluster {
  const cluster = new SimulatedCluster(masters, seed);
  cluster.create(definitionResource, definition);
  cluster.universe.runFor(500);
  return cluster;
}

function ownedBy(owner: AnyObject, name: string): KubeObject {
  const { apiVersion, kind, metadata } = owner;
  const reference = { apiVersion, kind, name: metadata.name ?? '', uid: metadata.uid ?? '' };
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace: 'default', ownerReferences: [reference] },
  };
}

test('dependents of a deleted custom resource are garbage collected', () => {
  const cluster = defined(1, 11);
  const owner = cluster.create(widgetResource, widget('owner', 'default'));
  const child = cluster.create(configMapResource, ownedBy(owner, 'child'));
  expect(ownerReferencesOf(child)).toHaveLength(1);
  cluster.universe.runFor(1_000);
  expect(cluster.get(configMapResource, 'child')).not.toBeNull();
  cluster.remove(widgetResource, 'owner', 'default', { propagationPolicy: 'Background' });
  cluster.universe.runFor(3_000);
  expect(cluster.get(configMapResource, 'child')).toBeNull();
  expect(cluster.problems).toEqual([]);
});

test('namespace deletion waits for the finalizers of custom resources', () => {
  const cluster = defined(1, 12);
  cluster.create(namespaceResource, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } });
  cluster.create(widgetResource, widget('plain', 'team'));
  cluster.create(widgetResource, widget('held', 'team', { finalizers: ['test/hold'] }));
  cluster.remove(namespaceResource, 'team', '');
  cluster.universe.runFor(3_000);
  expect(cluster.list(widgetResource, 'team').map(({ metadata }) => metadata.name)).toEqual(['held']);
  expect(cluster.get(namespaceResource, 'team', '')).not.toBeNull();
  cluster.patch(widgetResource, 'held', { metadata: { finalizers: null } }, 'team');
  cluster.universe.runFor(3_000);
  expect(cluster.get(namespaceResource, 'team', '')).toBeNull();
});

test('a CRD and its objects survive the death of the master that created them', () => {
  const cluster = defined(3, 13);
  cluster.create(widgetResource, widget('one', 'default'));
  cluster.killMaster('master-0');
  cluster.universe.runFor(2_000);
  expect(cluster.get(widgetResource, 'one')).not.toBeNull();
  cluster.create(widgetResource, widget('two', 'default'));
  cluster.restartMaster('master-0');
  cluster.universe.runFor(2_000);
  expect(cluster.list(widgetResource).map(({ metadata }) => metadata.name)).toEqual(['one', 'two']);
});

test('the deletion of a CRD and its objects completes although the master that began it dies', () => {
  const cluster = defined(3, 14);
  for (let index = 0; index < 20; index += 1) cluster.create(widgetResource, widget(`w-${index}`, 'default'));
  cluster.remove(definitionResource, 'widgets.shop.example.com', '');
  cluster.killMaster('master-0');
  cluster.universe.runFor(8_000);
  expect(cluster.get(definitionResource, 'widgets.shop.example.com', '')).toBeNull();
  cluster.create(definitionResource, definition);
  cluster.universe.runFor(2_000);
  expect(cluster.list(widgetResource)).toEqual([]);
});

test("a disruption budget reads the expected pod count from a custom resource's scale", async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 4 }, masters: 1, nodes: 1 });
  const subresources = { scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } };
  const [version] = (definition as Tree).spec.versions;
  await cluster.apply(
    JSON.stringify({ ...definition, spec: { ...(definition as Tree).spec, versions: [{ ...version, subresources }] } }),
  );
  await cluster.waitFor('crd/widgets.shop.example.com', 'Established');
  const owner = await cluster.api.create({ ...widget('shop', 'default'), spec: { replicas: 3 } } as Tree);
  const ownerReferences = [
    { ...(ownedBy(owner as AnyObject, '').metadata.ownerReferences?.[0] as object), controller: true },
  ];
  for (const name of ['a', 'b', 'c']) {
    const metadata = { name, labels: { app: 'shop' }, ownerReferences };
    await cluster.api.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { containers: [{ name: 'a', image: 'a' }] },
    } as Tree);
    await cluster.waitFor(`pod/${name}`, 'Ready');
  }
  const spec = { maxUnavailable: 1, selector: { matchLabels: { app: 'shop' } } };
  await cluster.api.create({
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'shop' },
    spec,
  } as Tree);
  await cluster.waitFor(
    'pdb/shop',
    ({ status }: Tree) => status?.disruptionsAllowed === 1 && status.expectedPods === 3,
  );
});

test("an object whose owner's kind is not served is kept until the kind is served", () => {
  const cluster = new SimulatedCluster(1, 14);
  const ghost = { ...widget('ghost', 'default'), metadata: { name: 'ghost', uid: 'ghost' } };
  const child = ownedBy(ghost, 'child');
  const [unknown] = ownerReferencesOf(child);
  const gone = { apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'gone' };
  const ownerReferences = [gone, unknown];
  cluster.create(configMapResource, { ...child, metadata: { ...child.metadata, ownerReferences } } as KubeObject);
  cluster.universe.runFor(10_000);
  expect(cluster.get(configMapResource, 'child')?.metadata.ownerReferences).toEqual(ownerReferences);
  cluster.create(definitionResource, definition);
  cluster.universe.runFor(3_000);
  expect(cluster.get(configMapResource, 'child')).toBeNull();
});

test('deleting a CRD garbage collects the dependents of its custom resources', () => {
  const cluster = defined(1, 15);
  for (const name of ['one', 'two', 'three']) {
    const owner = cluster.create(widgetResource, widget(name, 'default'));
    for (let index = 0; index < 30; index += 1) cluster.create(configMapResource, ownedBy(owner, `${name}-${index}`));
  }
  cluster.universe.runFor(1_000);
  cluster.remove(definitionResource, 'widgets.shop.example.com', '');
  cluster.universe.runFor(10_000);
  expect(cluster.list(configMapResource).map(({ metadata }) => metadata.name)).toEqual(['kube-root-ca.crt']);
});
