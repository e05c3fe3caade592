/** The keys of objects in an etcd, which kube-apiserver must find. */
import { expect, test } from 'vitest';
import { kubernetesKeys } from '../../../src/control-plane/apiserver/objects/storage/kubernetes-keys.ts';
import {
  kubernetesPrefix,
  storagePrefix,
} from '../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';

test.each([
  ['/registry/pods/default/web', '/registry/pods/default/web'],
  ['/registry/nodes/node-0', '/registry/minions/node-0'],
  ['/registry/services/default/web', '/registry/services/specs/default/web'],
  ['/registry/endpoints/default/web', '/registry/services/endpoints/default/web'],
  ['/registry/replicationcontrollers/default/web', '/registry/controllers/default/web'],
  ['/registry/networking.k8s.io/ingresses/default/web', '/registry/ingress/default/web'],
  ['/registry/apps/deployments/default/web', '/registry/deployments/default/web'],
  ['/registry/rbac.authorization.k8s.io/clusterroles/a:b', '/registry/clusterroles/a:b'],
  [
    '/registry/apiextensions.k8s.io/customresourcedefinitions/a.b.c',
    '/registry/apiextensions.k8s.io/customresourcedefinitions/a.b.c',
  ],
  ['/registry/example.com/widgets/default/web', '/registry/example.com/widgets/default/web'],
  ['/threemaster/defaults', '/threemaster/defaults'],
  ['lock/a', 'lock/a'],
])('%s becomes %s', (key, expected) => {
  expect(kubernetesKeys()(key)).toBe(expected);
});

test('no two resources share a prefix', () => {
  const own = new Map(builtInRegistry().resources.map((info) => [storagePrefix(info), kubernetesPrefix(info)]));
  // Both names stand for the same objects, which are stored under the first one.
  own.delete('/registry/events.k8s.io/events/');
  expect(new Set(own.values()).size).toBe(own.size);
});
