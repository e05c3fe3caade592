/**
 * Deleting owners: in the background, in the foreground, and with orphans. Also deleting namespaces whose objects have
 * finalizers.
 */
import { expect, test } from 'vitest';
import {
  configMapResource,
  eventResource,
  namespaceResource,
  podResource,
  replicaSetResource,
} from '../../../../src/control-plane/controllers/resources.ts';
import type { KubeObject, OwnerReference } from '../../../../src/kubernetes/api/object-meta.ts';
import type { Event } from '../../../../src/kubernetes/kinds/event/types.ts';
import type { Namespace } from '../../../../src/kubernetes/kinds/namespace/strategy.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

function owned(name: string, owners: readonly KubeObject[], extra: object = {}): KubeObject {
  const ownerReferences = owners.map(
    ({ metadata }): OwnerReference => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      name: metadata.name ?? '',
      uid: metadata.uid ?? '',
      blockOwnerDeletion: true,
    }),
  );
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default', ownerReferences, ...extra } };
}

const names = (cluster: SimulatedCluster): readonly (string | undefined)[] =>
  cluster
    .list(configMapResource)
    .map(({ metadata }) => metadata.name)
    .filter((name) => name !== 'kube-root-ca.crt');

test('background deletion removes dependents transitively', () => {
  const cluster = new SimulatedCluster(1, 1);
  const grandmother = cluster.create(configMapResource, owned('grandmother', []));
  const mother = cluster.create(configMapResource, owned('mother', [grandmother]));
  cluster.create(configMapResource, owned('daughter', [mother]));
  cluster.universe.runFor(1_000);
  cluster.remove(configMapResource, 'grandmother', 'default', { propagationPolicy: 'Background' });
  cluster.universe.runFor(2_000);
  expect(names(cluster)).toEqual([]);
  expect(cluster.problems).toEqual([]);
});

test('an object with another live owner is kept and loses the dangling reference', () => {
  const cluster = new SimulatedCluster(1, 2);
  const mother = cluster.create(configMapResource, owned('mother', []));
  const father = cluster.create(configMapResource, owned('father', []));
  cluster.create(configMapResource, owned('child', [mother, father]));
  cluster.universe.runFor(1_000);
  cluster.remove(configMapResource, 'mother', 'default', { propagationPolicy: 'Background' });
  cluster.universe.runFor(2_000);
  const child = cluster.get(configMapResource, 'child');
  expect(child?.metadata.ownerReferences?.map(({ name }) => name)).toEqual(['father']);
});

test('foreground deletion removes the owner after its blocking dependents', () => {
  const cluster = new SimulatedCluster(1, 3);
  const mother = cluster.create(configMapResource, owned('mother', []));
  cluster.create(configMapResource, owned('child', [mother], { finalizers: ['test/hold'] }));
  cluster.universe.runFor(1_000);
  cluster.remove(configMapResource, 'mother', 'default', { propagationPolicy: 'Foreground' });
  cluster.universe.runFor(2_000);
  expect(names(cluster)).toEqual(['child', 'mother']);
  expect(cluster.get(configMapResource, 'child')?.metadata.deletionTimestamp).toBeDefined();
  cluster.patch(configMapResource, 'child', { metadata: { finalizers: null } });
  cluster.universe.runFor(2_000);
  expect(names(cluster)).toEqual([]);
  expect(cluster.problems).toEqual([]);
});

test('orphaned dependents are kept and lose their owner reference', () => {
  const cluster = new SimulatedCluster(1, 4);
  const mother = cluster.create(configMapResource, owned('mother', []));
  cluster.create(configMapResource, owned('child', [mother]));
  cluster.universe.runFor(1_000);
  cluster.remove(configMapResource, 'mother', 'default', { propagationPolicy: 'Orphan' });
  cluster.universe.runFor(2_000);
  expect(names(cluster)).toEqual(['child']);
  expect(cluster.get(configMapResource, 'child')?.metadata.ownerReferences ?? []).toEqual([]);
});

test('an object whose owner never existed is deleted', () => {
  const cluster = new SimulatedCluster(1, 5);
  const ghost = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'ghost', uid: 'no-such-uid' } };
  cluster.create(configMapResource, owned('child', [ghost]));
  cluster.universe.runFor(3_000);
  expect(names(cluster)).toEqual([]);
});

test('an object whose owner is in another namespace is deleted, with an event', () => {
  const cluster = new SimulatedCluster(1, 7);
  cluster.create(namespaceResource, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } });
  const mother = cluster.create(configMapResource, owned('mother', []));
  cluster.universe.runFor(1_000);
  cluster.create(configMapResource, owned('child', [mother], { namespace: 'team' }));
  cluster.universe.runFor(3_000);
  expect(cluster.get(configMapResource, 'child', 'team')).toBeNull();
  expect(cluster.get(configMapResource, 'mother')).not.toBeNull();
  const events = cluster.list(eventResource, 'team') as unknown as readonly Event[];
  const event = events.find(({ reason }) => reason === 'OwnerRefInvalidNamespace');
  const uid = mother.metadata.uid;
  expect(event).toMatchObject({
    type: 'Warning',
    involvedObject: { apiVersion: 'v1', kind: 'ConfigMap', name: 'child', namespace: 'team' },
    message: `ownerRef [v1/ConfigMap, namespace: team, name: mother, uid: ${uid}] does not exist in namespace "team"`,
  });
});

test('a terminating namespace reports pending finalizers and is deleted once they are removed', () => {
  const cluster = new SimulatedCluster(1, 6);
  cluster.create(namespaceResource, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } });
  const held = owned('held', [], { namespace: 'team', finalizers: ['test/hold'] });
  cluster.create(configMapResource, held);
  cluster.remove(namespaceResource, 'team', '');
  cluster.universe.runFor(3_000);
  const namespace = cluster.get(namespaceResource, 'team', '') as {
    status?: { conditions?: { type: string; message: string }[] };
  };
  const remaining = namespace.status?.conditions?.find(({ type }) => type === 'NamespaceFinalizersRemaining');
  expect(remaining?.message).toBe(
    'Some content in the namespace has finalizers remaining: test/hold in 1 resource instances',
  );
  cluster.patch(configMapResource, 'held', { metadata: { finalizers: null } }, 'team');
  cluster.universe.runFor(3_000);
  expect(cluster.get(namespaceResource, 'team', '')).toBeNull();
  expect(cluster.problems).toEqual([]);
});

test('namespace deletion removes pods before any other objects', () => {
  const cluster = new SimulatedCluster(1, 8);
  cluster.create(namespaceResource, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } });
  cluster.create(configMapResource, owned('settings', [], { namespace: 'team' }));
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas: 1, selector: { matchLabels: { app: 'web' } }, template };
  const metadata = { name: 'web', namespace: 'team' };
  cluster.create(replicaSetResource, { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata, spec } as KubeObject);
  const held = { name: 'held', namespace: 'team', finalizers: ['test/hold'] };
  cluster.create(podResource, { apiVersion: 'v1', kind: 'Pod', metadata: held, spec: template.spec } as KubeObject);
  cluster.universe.runFor(1_000);
  cluster.remove(namespaceResource, 'team', '');
  cluster.universe.runFor(60_000);
  expect(cluster.list(podResource, 'team').map(({ metadata }) => metadata.name)).toEqual(['held']);
  expect(cluster.get(configMapResource, 'settings', 'team')?.metadata.deletionTimestamp).toBeUndefined();
  const { status } = cluster.get(namespaceResource, 'team', '') as Namespace;
  expect(status?.conditions?.find(({ type }) => type === 'NamespaceContentRemaining')?.message).toBe(
    'Some resources are remaining: configmaps. has 2 resource instances, pods. has 1 resource instances, ' +
      'replicasets.apps has 1 resource instances, serviceaccounts. has 1 resource instances',
  );
  cluster.patch(podResource, 'held', { metadata: { finalizers: null } }, 'team');
  cluster.universe.runFor(3_000);
  expect(cluster.get(namespaceResource, 'team', '')).toBeNull();
  expect(cluster.problems).toEqual([]);
});

test('a namespace held by its own finalizer reports that no content remains', () => {
  const cluster = new SimulatedCluster(1, 9);
  const metadata = { name: 'team', finalizers: ['test/namespace'] };
  cluster.create(namespaceResource, { apiVersion: 'v1', kind: 'Namespace', metadata });
  cluster.create(configMapResource, owned('held', [], { namespace: 'team', finalizers: ['test/hold'] }));
  cluster.remove(namespaceResource, 'team', '');
  cluster.universe.runFor(3_000);
  cluster.patch(configMapResource, 'held', { metadata: { finalizers: null } }, 'team');
  cluster.universe.runFor(3_000);
  const { spec, status } = cluster.get(namespaceResource, 'team', '') as Namespace;
  expect(spec?.finalizers ?? []).toEqual([]);
  expect(status?.conditions?.filter((condition) => condition.status !== 'False')).toEqual([]);
  expect(status?.conditions).toHaveLength(5);
});

test('the kind of an owner may be lowercase, and its version must be served', () => {
  const cluster = new SimulatedCluster(1, 9);
  const parent = cluster.create(configMapResource, owned('parent', []));
  const [reference] = owned('', [parent]).metadata.ownerReferences ?? [];
  for (const [name, type] of Object.entries({ small: { kind: 'configmap' }, unserved: { apiVersion: 'v7' } })) {
    cluster.create(configMapResource, owned(name, [], { ownerReferences: [{ ...reference, ...type }] }));
  }
  cluster.remove(configMapResource, 'parent', 'default', { propagationPolicy: 'Background' });
  cluster.universe.runFor(2_000);
  expect(names(cluster)).toEqual(['unserved']);
});
