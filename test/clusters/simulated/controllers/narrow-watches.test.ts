/** The garbage collector and the namespace controller watch only what concerns them, and miss nothing by that. */
import { expect, test } from 'vitest';
import { utf8Text } from '../../../../src/base/bytes.ts';
import { configMapResource, namespaceResource } from '../../../../src/control-plane/controllers/resources.ts';
import type { AnyObject, KubeObject } from '../../../../src/kubernetes/api/object-meta.ts';
import type { ApiStreamItem } from '../../../../src/kubernetes/protocol/apiserver.ts';
import { operation } from '../../../../src/runtime/host/delivery/envelope.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

const secretResource = { group: '', version: 'v1', resource: 'secrets' };
const hold = { finalizers: ['test/hold'] };
const release = { metadata: { finalizers: null } };

function object(kind: string, name: string, metadata: object = {}): KubeObject {
  return { apiVersion: 'v1', kind, metadata: { name, namespace: kind === 'Namespace' ? '' : 'default', ...metadata } };
}

function ownedBy({ kind, metadata: { name, uid } }: AnyObject): object {
  return { ownerReferences: [{ apiVersion: 'v1', kind, name, uid, blockOwnerDeletion: true }] };
}

function started(masters: number, seed: number): SimulatedCluster {
  const cluster = new SimulatedCluster(masters, seed);
  cluster.universe.runFor(1_000);
  return cluster;
}

/** Creates a ConfigMap without owners, and returns whether a watch has shown it. */
function isWatched(cluster: SimulatedCluster, name: string, namespace = 'default'): boolean {
  const { listeners } = cluster.universe.messages;
  let isShown = false;
  const listener: Parameters<typeof listeners.add>[0] = ({ from, envelope }) => {
    const item = envelope[0] === operation.item && from.endsWith('/apiserver') ? (envelope[3] as ApiStreamItem) : null;
    isShown ||= item?.type === 'chunk' && utf8Text(item.bytes).includes(`"name":"${name}"`);
  };
  listeners.add(listener);
  cluster.create(configMapResource, object('ConfigMap', name, { namespace }));
  cluster.universe.runFor(200);
  listeners.delete(listener);
  return isShown;
}

test('objects without owners are watched from the time when their kind owns something', () => {
  const cluster = started(1, 1);
  const secret = cluster.create(secretResource, object('Secret', 'owner'));
  const child = cluster.create(configMapResource, object('ConfigMap', 'child', ownedBy(secret)));
  cluster.universe.runFor(200);
  expect(isWatched(cluster, 'before')).toBe(false);
  cluster.create(secretResource, object('Secret', 'grandchild', ownedBy(child)));
  cluster.universe.runFor(200);
  expect(isWatched(cluster, 'after')).toBe(true);
});

test('an old object that gains an old owner is deleted with it, and one that has lost its owner stays', () => {
  const cluster = started(1, 2);
  const owner = cluster.create(secretResource, object('Secret', 'owner'));
  cluster.create(configMapResource, object('ConfigMap', 'adopted'));
  cluster.create(configMapResource, object('ConfigMap', 'freed'));
  cluster.universe.runFor(200);
  for (const name of ['adopted', 'freed']) cluster.patch(configMapResource, name, { metadata: ownedBy(owner) });
  cluster.patch(configMapResource, 'freed', { metadata: { ownerReferences: null } });
  cluster.universe.runFor(200);
  expect(cluster.get(configMapResource, 'adopted')).not.toBeNull();
  cluster.remove(secretResource, 'owner');
  cluster.universe.runFor(200);
  expect(cluster.get(configMapResource, 'adopted')).toBeNull();
  expect(cluster.get(configMapResource, 'freed')).not.toBeNull();
  expect(cluster.problems).toEqual([]);
});

test('an owner in foreground deletion is removed when its last dependent drops the reference', () => {
  const cluster = started(1, 3);
  const owner = cluster.create(secretResource, object('Secret', 'owner'));
  cluster.create(configMapResource, object('ConfigMap', 'child', { ...ownedBy(owner), ...hold }));
  cluster.universe.runFor(200);
  cluster.remove(secretResource, 'owner', 'default', { propagationPolicy: 'Foreground' });
  cluster.universe.runFor(200);
  expect(cluster.get(secretResource, 'owner')).not.toBeNull();
  cluster.patch(configMapResource, 'child', { metadata: { ownerReferences: null } });
  cluster.universe.runFor(200);
  expect(cluster.get(secretResource, 'owner')).toBeNull();
});

test.each(['Orphan', 'Foreground'])(
  'an object that owns nothing is deleted with the policy %s',
  (propagationPolicy) => {
    const cluster = started(1, 4);
    cluster.create(configMapResource, object('ConfigMap', 'alone'));
    cluster.remove(configMapResource, 'alone', 'default', { propagationPolicy });
    cluster.universe.runFor(200);
    expect(cluster.get(configMapResource, 'alone')).toBeNull();
  },
);

test('a new leader collects the dependents of owners that are deleted before and after it starts', () => {
  const cluster = started(3, 5);
  for (const name of ['early', 'late']) {
    const owner = cluster.create(secretResource, object('Secret', name));
    cluster.create(configMapResource, object('ConfigMap', name, ownedBy(owner)));
  }
  cluster.universe.runFor(200);
  cluster.universe.pauseThread(`${cluster.activeMasters()[0]}/control`);
  cluster.remove(secretResource, 'early');
  cluster.killMaster(cluster.activeMasters()[0]);
  cluster.universe.runFor(10_000);
  expect(cluster.get(configMapResource, 'early')).toBeNull();
  expect(cluster.get(configMapResource, 'late')).not.toBeNull();
  cluster.remove(secretResource, 'late');
  cluster.universe.runFor(200);
  expect(cluster.get(configMapResource, 'late')).toBeNull();
});

test('watches cover one terminating namespace, all namespaces if there are two, and stop if there is none', () => {
  const cluster = started(1, 6);
  const teams = ['first', 'second'];
  const left = (): readonly string[] => teams.filter((name) => cluster.get(namespaceResource, name, '') !== null);
  for (const namespace of teams) {
    cluster.create(namespaceResource, object('Namespace', namespace));
    cluster.create(configMapResource, object('ConfigMap', 'held', { namespace, ...hold }));
  }
  cluster.remove(namespaceResource, 'first', '');
  cluster.universe.runFor(500);
  expect(isWatched(cluster, 'one')).toBe(false);
  cluster.remove(namespaceResource, 'second', '');
  cluster.universe.runFor(500);
  expect(isWatched(cluster, 'two')).toBe(true);
  expect(left()).toEqual(teams);
  cluster.patch(configMapResource, 'held', release, 'first');
  cluster.universe.runFor(500);
  expect(left()).toEqual(['second']);
  cluster.patch(configMapResource, 'held', release, 'second');
  cluster.universe.runFor(500);
  expect(left()).toEqual([]);
  expect(isWatched(cluster, 'none')).toBe(false);
  expect(cluster.problems).toEqual([]);
});
