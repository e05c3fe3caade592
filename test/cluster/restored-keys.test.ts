/** The keys that a store gets from the three kinds of snapshots. */
import { expect, test } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { restoredKeys } from '../../src/cluster/recovery/restored-keys.ts';

function restore(keys: readonly string[], prefix = '/registry', value = 'plain') {
  const restored = restoredKeys(
    keys.map((key) => ({ key, value: utf8(value), lease: 5 })),
    prefix,
  );
  return (
    restored && [
      ...restored.keyValues.map(({ key }) => key),
      ...restored.leftOut.map(({ key, reason }) => `${key} ${reason}`),
    ]
  );
}

test('a file of the masters keeps its keys as they are, except for the elections of masters', () => {
  const keys = ['/registry/nodes/a', '/registry/services/specs/web', '/registry.keys/mine', 'shop/a'];
  expect(restore([...keys, '/threemaster/elections/scheduler'])).toEqual(keys);
});

test('a file of an etcd gets the keys of the masters, and keeps the keys of other programs', () => {
  expect(restore(['shop/a', '/registry/minions/a', '/registry.keys/mine'])).toEqual([
    '/registry/nodes/a',
    'mine',
    'shop/a',
  ]);
  expect(restore(['shop/a'])).toEqual(['shop/a']);
});

test('each key that is left out is named with its reason', () => {
  expect(restore(['a', '/two.keys/a', '/registry/pods/x/y', '/two/secrets/x/y'], '/two', 'k8s:enc:aescbc')).toEqual([
    'a',
    '/two/secrets/x/y cannot be read',
    'a has the name of a key of the cluster',
    '/registry/pods/x/y belongs to another cluster',
  ]);
});

test('a wrong prefix is noticed', () => {
  expect(restore(['/two/namespaces/kube-system'])).toBeNull();
  expect(restore(['/registry/namespaces/kube-system'], '/two')).toBeNull();
});
