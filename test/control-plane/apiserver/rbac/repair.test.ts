/**
 * Default roles that users have changed. When an API server starts, removed rules are restored, and added ones are
 * kept.
 */
import { expect, test } from 'vitest';
import { repaired } from '../../../../src/control-plane/apiserver/access/rbac/repair.ts';
import { freezeJson } from '../../../../src/kubernetes/api/json/json.ts';
import type { Binding, ClusterRole, PolicyRule, Subject } from '../../../../src/kubernetes/kinds/role/strategy.ts';
import { Harness } from '../harness.ts';

const annotation = 'rbac.authorization.kubernetes.io/autoupdate';
const metadata = { name: 'a', labels: { x: '1' }, annotations: { [annotation]: 'true' } };
const rule = (verbs: readonly string[], ...resources: string[]): PolicyRule => ({ verbs, apiGroups: [''], resources });

function role(rules: readonly PolicyRule[], rest: object = {}): ClusterRole {
  return freezeJson({ kind: 'ClusterRole', apiVersion: 'v1', metadata, rules, ...rest });
}

function binding(names: readonly string[], to: string, rest: object = {}): Binding {
  const subjects = names.map((name): Subject => ({ kind: 'Group', name }));
  const roleRef = { apiGroup: 'rbac', kind: 'ClusterRole', name: to };
  return freezeJson({ kind: 'ClusterRoleBinding', apiVersion: 'v1', metadata, subjects, roleRef, ...rest });
}

const pods = role([rule(['get', 'list'], 'pods')]);
const isProtected = { metadata: { ...metadata, annotations: { [annotation]: 'false' } } };
const collecting = (...names: string[]): object => ({
  aggregationRule: { clusterRoleSelectors: names.map((name) => ({ matchLabels: { name } })) },
});

test.each([
  ['one that is as it was', pods, pods, null],
  ['one that may more', role([rule(['*'], '*')]), pods, null],
  ['a verb is lacking', role([rule(['get'], 'pods')]), pods, role([rule(['get'], 'pods'), rule(['list'], 'pods')])],
  ['all rules are lacking', role([], { rules: null }), pods, pods],
  ['one that is to be left alone', role([], isProtected), pods, null],
  ['a label is lacking', role(pods.rules ?? [], { metadata: { name: 'a' } }), pods, pods],
  ['a label that was changed', role(pods.rules ?? [], { metadata: { ...metadata, labels: { x: '2' } } }), pods, null],
  ['one that is collected from others since', role([], collecting('b')), pods, pods],
  [
    'a selector is lacking',
    role([], collecting('b')),
    role([rule(['get'], 'pods')], collecting('a')),
    role([], collecting('b', 'a')),
  ],
])('roles: %s', (_name, present, original, expected) => {
  expect(repaired(present, original)).toEqual(expected);
});

test.each([
  ['one that has more subjects', binding(['b', 'a'], 'x'), null],
  ['a subject is lacking', binding(['b'], 'x'), binding(['b', 'a'], 'x')],
  ['one for another role', binding(['a'], 'y'), 'anew'],
  ['one for another role that is to be left alone', binding(['a'], 'y', isProtected), null],
])('bindings: %s', (_name, present, expected) => {
  expect(repaired(present, binding(['a'], 'x'))).toEqual(expected);
});

test('a starting API server repairs the default RBAC objects and writes nothing else', () => {
  const harness = new Harness();
  const roles = 'rbac.authorization.k8s.io/v1/-/clusterroles';
  const bindings = 'rbac.authorization.k8s.io/v1/-/clusterrolebindings';
  const own = rule(['get'], 'secrets');
  harness.patch(`${roles}/system:node-proxier`, 'merge', { rules: [own] });
  harness.patch(`${roles}/system:discovery`, 'merge', {
    rules: [],
    metadata: { annotations: { [annotation]: 'false' } },
  });
  harness.patch(`${bindings}/system:node-proxier`, 'merge', { subjects: null });
  const before = harness.list(roles).body.metadata.resourceVersion;
  harness.startApiServer('master-1');
  harness.settle(2_000);
  const { rules } = harness.get(`${roles}/system:node-proxier`).body;
  expect(rules).toContainEqual(own);
  expect(rules).toContainEqual(rule(['list', 'watch'], 'endpoints'));
  expect(harness.get(`${roles}/system:discovery`).body.rules).toEqual([]);
  expect(harness.get(`${bindings}/system:node-proxier`).body.subjects).toMatchObject([{ name: 'system:kube-proxy' }]);
  const changed = harness
    .list(roles)
    .body.items.filter(
      ({ metadata: { resourceVersion } }: { metadata: { resourceVersion: string } }) =>
        Number(resourceVersion) > Number(before),
    );
  expect(changed.map(({ metadata: { name } }: { metadata: { name: string } }) => name)).toEqual([
    'system:node-proxier',
  ]);
});
