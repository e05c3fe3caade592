/** The permissions that are needed to write the status of a ResourceClaim. */
import { beforeEach, expect, test } from 'vitest';
import type { Impersonation } from '../../../src/kubernetes/protocol/apiserver.ts';
import { Harness, resourceRequest } from './harness.ts';

const group = 'resource.k8s.io';
const claims = `${group}/v1/default/resourceclaims`;
const account = 'system:serviceaccount:default:driver';
const result = { request: 'r', driver: 'gpu.example.com', pool: 'p', device: 'd' };
const onlyOn = (node: string) => ({
  nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }],
});
const allocation = { devices: { results: [result] }, nodeSelector: onlyOn('one') };
const devices = [{ driver: result.driver, pool: result.pool, device: result.device, data: { model: 'x' } }];

let harness: Harness;

/** Lets the driver write the status of claims, and do what `rules` say beside. */
function allow(...rules: readonly object[]): void {
  const rights = 'rbac.authorization.k8s.io/v1/-';
  const status = { apiGroups: [group], resources: ['resourceclaims/status'], verbs: ['update', 'patch'] };
  const all = [status, ...rules.map((rule) => ({ apiGroups: [group], ...rule }))];
  harness.create(`${rights}/clusterroles`, { metadata: { name: 'r' }, rules: all });
  harness.create(`${rights}/clusterrolebindings`, {
    metadata: { name: 'b' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'r' },
    subjects: [{ kind: 'ServiceAccount', name: 'driver', namespace: 'default' }],
  });
  harness.settle();
}

/** Writes as the driver's pod on a node. */
function write(status: object, node = 'one') {
  const extra = { 'authentication.kubernetes.io/node-name': [node] };
  const impersonation: Impersonation = { user: account, uid: '', groups: [], extra };
  const request = resourceRequest('patch', `${claims}/x/status`, { patch: 'merge', body: { status } });
  return harness.call({ ...request, impersonation });
}

beforeEach(() => {
  harness = new Harness();
  const requests = [{ name: 'r', exactly: { deviceClassName: 'gpu' } }];
  harness.create(claims, { metadata: { name: 'x' }, spec: { devices: { requests } } });
});

test('allocating devices requires the permission to bind claims', () => {
  allow();
  const { body, status } = write({ allocation });
  expect(status).toBe(422);
  expect(body.message).toBe(
    'ResourceClaim.resource.k8s.io "x" is invalid: status.allocation: Forbidden: changing status.allocation or ' +
      'status.reservedFor requires resource="resourceclaims/binding", verb="patch" permission: ' +
      `resourceclaims.resource.k8s.io is forbidden: User "${account}" cannot patch resource ` +
      '"resourceclaims/binding" in API group "resource.k8s.io" at the cluster scope',
  );
});

test('the permission to bind claims does not grant driver permissions', () => {
  allow({ resources: ['resourceclaims/binding'], verbs: ['patch'] });
  expect(write({ allocation }).status).toBe(200);
  expect(write({ devices }).body.message).toContain(
    'status.devices: Forbidden: changing status.devices requires resource="resourceclaims/driver", ' +
      'verb="[associated-node:patch arbitrary-node:patch]" permission: ' +
      'resourceclaims.resource.k8s.io "gpu.example.com" is forbidden',
  );
});

test.each([
  ['associated-node:patch', 'gpu.example.com', [200, 422]],
  ['arbitrary-node:patch', 'gpu.example.com', [200, 200]],
  ['arbitrary-node:patch', 'other.example.com', [422, 422]],
])('%s for %s: on the node of the device and on another', (verb, driver, expected) => {
  allow({ resources: ['resourceclaims/driver'], resourceNames: [driver], verbs: [verb] });
  harness.patch(`${claims}/x/status`, 'merge', { status: { allocation } });
  const statuses = ['one', 'two'].map((node) => {
    const told = [{ ...devices[0], data: { model: node } }];
    return write({ devices: told }, node).status;
  });
  expect(statuses).toEqual(expected);
});

test('admin access to devices requires a labelled namespace', () => {
  const status = { allocation: { devices: { results: [{ ...result, adminAccess: true }] } } };
  const give = () => harness.patch(`${claims}/x/status`, 'merge', { status });
  expect(give().body.message).toContain(
    'status.allocation.devices.results[0].adminAccess: Forbidden: admin access to devices requires',
  );
  const labels = { 'resource.kubernetes.io/admin-access': 'true' };
  harness.patch('core/v1/-/namespaces/default', 'merge', { metadata: { labels } });
  expect(give().status).toBe(200);
});
