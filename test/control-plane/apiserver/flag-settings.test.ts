/** What the flags of kube-apiserver change in an API server that stands in for it. */
import { expect, test } from 'vitest';
import type { FlagSettings } from '../../../src/control-plane/apiserver/objects/flag-settings.ts';
import { Harness, pod, resourceRequest } from './harness.ts';

const harnessWith = (flags: FlagSettings): Harness => new Harness({ settings: { flags } });
const anonymous = { type: 'anonymous' } as const;
const somebody = { type: 'certificate', user: 'jane', groups: [] } as const;

function namesIn(harness: Harness, path: string): readonly string[] {
  const { items } = harness.list(path).body as { items: readonly { metadata: { name: string } }[] };
  return items.map(({ metadata }) => metadata.name);
}

test('alone, an API server creates what kube-apiserver creates, and nothing for controllers and nodes', () => {
  const harness = harnessWith({ isAlone: true });
  expect(namesIn(harness, 'core/v1/-/namespaces')).toEqual([
    'default',
    'kube-node-lease',
    'kube-public',
    'kube-system',
  ]);
  expect(namesIn(harness, 'scheduling.k8s.io/v1/-/priorityclasses')).toHaveLength(2);
  expect(namesIn(harness, 'core/v1/-/services')).toEqual(['kubernetes']);
  expect(namesIn(harness, 'apiregistration.k8s.io/v1/-/apiservices')).not.toContain('v1beta1.metrics.k8s.io');
  for (const path of [
    'core/v1/-/serviceaccounts',
    'storage.k8s.io/v1/-/storageclasses',
    'node.k8s.io/v1/-/runtimeclasses',
  ]) {
    expect(namesIn(harness, path), path).toEqual([]);
  }
});

test('a disabled plugin neither mutates nor rejects a pod', () => {
  const others = { isAlone: true } as const;
  const refused = harnessWith(others).create('core/v1/default/pods', pod('web'));
  expect([refused.status, refused.body.message]).toEqual([
    403,
    expect.stringContaining('serviceaccount "default" not found'),
  ]);
  const harness = harnessWith({
    ...others,
    disabledAdmission: ['ServiceAccount', 'Priority', 'DefaultTolerationSeconds'],
  });
  const { spec } = harness.create('core/v1/default/pods', pod('web')).body;
  expect(spec).not.toHaveProperty('serviceAccountName');
  expect(spec).not.toHaveProperty('priority');
  expect(spec).not.toHaveProperty('tolerations');
});

test('AlwaysAllow authorizes everyone, and --anonymous-auth=false rejects anonymous requests', () => {
  const list = (flags: FlagSettings, credentials: typeof anonymous | typeof somebody): number =>
    harnessWith(flags).call(resourceRequest('list', 'core/v1/-/nodes', { credentials })).status;
  expect(list({}, somebody)).toBe(403);
  expect(list({ allowsAll: true }, somebody)).toBe(200);
  expect(list({}, anonymous)).toBe(403);
  expect(list({ refusesAnonymous: true }, anonymous)).toBe(401);
});

test('tokens name the issuer, and other audiences are refused', () => {
  const harness = harnessWith({ tokenIssuer: 'https://test/', apiAudiences: ['api'] });
  const { token } = harness.create('core/v1/default/serviceaccounts/default/token', {}).body.status;
  const claims = JSON.parse(Buffer.from(token.split('.')[1], 'base64url').toString());
  expect(claims).toMatchObject({ iss: 'https://test/', aud: ['api'] });
  const credentials = { type: 'bearer', token } as const;
  const body = { spec: { resourceAttributes: { verb: 'get', resource: 'pods' } } };
  const ask = resourceRequest('create', 'authorization.k8s.io/v1/-/selfsubjectaccessreviews', { credentials, body });
  expect(harness.call(ask).status).toBe(201);
  const elsewhere = { spec: { audiences: ['vault'] } };
  const other = harness.create('core/v1/default/serviceaccounts/default/token', elsewhere).body.status.token;
  const asked = resourceRequest('list', 'core/v1/default/pods', { credentials: { type: 'bearer', token: other } });
  expect(harness.call(asked).status).toBe(401);
});

test('the namespace of a cluster-scoped object is dropped', () => {
  const metadata = { name: 'own', namespace: 'default' };
  const made = harnessWith({}).create('core/v1/-/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata });
  expect([made.status, made.body.metadata.namespace]).toEqual([201, undefined]);
});

test('a new node is tainted, unless it is one of the cluster or the plugin is off', () => {
  const kubelet = { type: 'component', user: 'system:node:a', groups: ['system:masters'] } as const;
  const taints = (flags: FlagSettings, ask: object = {}): unknown =>
    harnessWith(flags).create('core/v1/-/nodes', { metadata: { name: 'a' } }, ask).body.spec.taints;
  expect(taints({})).toEqual([{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }]);
  expect(taints({}, { credentials: kubelet })).toBeUndefined();
  expect(taints({ disabledAdmission: ['TaintNodesByCondition'] })).toBeUndefined();
});

test('owner references need the permissions to delete the object and to update the finalizers of the owner', () => {
  const harness = harnessWith({ enabledAdmission: ['OwnerReferencesPermissionEnforcement'] });
  const rbac = 'rbac.authorization.k8s.io/v1/default';
  const grant = (name: string, resource: string, verbs: readonly string[]): void => {
    harness.create(`${rbac}/roles`, { metadata: { name }, rules: [{ apiGroups: [''], resources: [resource], verbs }] });
    const subjects = [{ kind: 'User', name: 'jane' }];
    harness.create(`${rbac}/rolebindings`, { metadata: { name }, roleRef: { kind: 'Role', name }, subjects });
  };
  const secrets = 'core/v1/default/secrets';
  const ask = { credentials: somebody };
  const owned = (blockOwnerDeletion: boolean, kind = 'ConfigMap'): object => ({
    metadata: { name: 'a', ownerReferences: [{ apiVersion: 'v1', kind, name: 'b', uid: 'c', blockOwnerDeletion }] },
  });
  const block = (kind?: string): string => harness.patch(`${secrets}/a`, 'merge', owned(true, kind), ask).body.message;
  grant('write', 'secrets', ['create', 'patch']);
  expect(harness.create(secrets, owned(false), ask).status).toBe(201);
  expect(block()).toContain("cannot set an ownerRef on a resource you can't delete");
  grant('delete', 'secrets', ['delete']);
  expect(block()).toContain("a resource you can't set finalizers on");
  expect(block('Boat')).toContain('cannot find RESTMapping for APIVersion v1 Kind Boat');
  grant('finalize', 'configmaps/finalizers', ['update']);
  expect(block()).toBeUndefined();
});

test('the first responses to a client name the flags without effect', () => {
  const harness = harnessWith({ warnings: ['--v has no effect'] });
  const warnings = (): unknown => harness.list('core/v1/-/nodes', { credentials: somebody }).warnings;
  const all = Array.from({ length: 11 }, warnings);
  expect([all[0], all[10]]).toEqual([['--v has no effect'], []]);
});
