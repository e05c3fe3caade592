/**
 * The rules for updates of each kind: the fields that can be omitted, the fields that a status update does not change,
 * and the changes that increase the generation.
 */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

const metadata = { name: 'a' };
const containers = [{ name: 'c', image: 'nginx' }];
const deployment = {
  metadata: { ...metadata, labels: { own: 'yes' } },
  spec: { selector: { matchLabels: { a: 'b' } }, template: { metadata: { labels: { a: 'b' } }, spec: { containers } } },
};

test.each([
  ['coordination.k8s.io/v1/default/leases', { spec: { holderIdentity: 'me' } }],
  ['policy/v1/default/poddisruptionbudgets', { spec: { minAvailable: 1 } }],
  ['node.k8s.io/v1/-/runtimeclasses', { handler: 'h' }],
  ['storage.k8s.io/v1/-/csinodes', { spec: { drivers: [] } }],
  ['admissionregistration.k8s.io/v1/-/validatingwebhookconfigurations', { webhooks: [] }],
])('a put to %s has to name the version that it replaces', (path, rest) => {
  const harness = new Harness();
  const created = harness.create(path, { metadata, ...rest });
  expect(created.status).toBe(201);
  const refused = harness.update(`${path}/a`, { metadata, ...rest });
  const resource = path.split('/').at(-1);
  expect(refused.body).toMatchObject({ code: 422, reason: 'Invalid' });
  expect(refused.body.message).toMatch(
    new RegExp(
      `^${resource}\\S* "a" is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update$`,
    ),
  );
  expect(harness.update(`${path}/a`, created.body).status).toBe(200);
  expect(harness.patch(`${path}/a`, 'merge', { metadata: { labels: { x: 'y' } } }).status).toBe(200);
});

test.each([
  ['core/v1/default/configmaps', {}],
  ['core/v1/default/services', { spec: { ports: [{ port: 80 }] } }],
  ['apps/v1/default/deployments', deployment],
  ['networking.k8s.io/v1/-/ingressclasses', { spec: { controller: 'example.com/c' } }],
])('a put to %s without a version replaces whatever is there', (path, rest) => {
  const harness = new Harness();
  expect(harness.create(path, { metadata, ...rest }).status).toBe(201);
  expect(harness.update(`${path}/a`, { metadata, ...rest }).status).toBe(200);
});

test('the generation of a deployment counts its spec and its annotations, not its labels and its status', () => {
  const harness = new Harness();
  const path = 'apps/v1/default/deployments';
  const generation = () => harness.get(`${path}/a`).body.metadata.generation;
  expect(harness.create(path, deployment).body.metadata.generation).toBe(1);
  harness.patch(`${path}/a`, 'merge', { metadata: { labels: { x: 'y' } } });
  expect(generation()).toBe(1);
  harness.patch(`${path}/a`, 'merge', { metadata: { annotations: { x: 'y' } } });
  expect(generation()).toBe(2);
  harness.patch(`${path}/a`, 'merge', { spec: { replicas: 3 } });
  expect(generation()).toBe(3);
  harness.patch(`${path}/a/status`, 'merge', { metadata: { annotations: { x: 'z' } }, status: { replicas: 3 } });
  expect(generation()).toBe(3);
});

const everything = {
  labels: { x: 'y' },
  annotations: { x: 'y' },
  finalizers: ['example.com/hold'],
  ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'o', uid: 'u' }],
};

test.each([
  ['core/v1/default/pods', { spec: { containers } }, ['labels', 'annotations', 'finalizers']],
  ['apps/v1/default/deployments', deployment, ['annotations', 'finalizers', 'ownerReferences']],
  ['apps/v1/default/replicasets', deployment, ['labels', 'annotations', 'finalizers', 'ownerReferences']],
  ['flowcontrol.apiserver.k8s.io/v1/-/flowschemas', { spec: { priorityLevelConfiguration: { name: 'p' } } }, []],
])('a status write to %s changes only the metadata that Kubernetes allows', (path, rest, changed) => {
  const harness = new Harness();
  const created = harness.create(path, { ...rest, metadata });
  expect(created.status).toBe(201);
  const put = harness.update(`${path}/a/status`, {
    ...created.body,
    metadata: { ...created.body.metadata, ...everything },
  });
  expect(put.status).toBe(200);
  const isChanged = (name: string) =>
    JSON.stringify(put.body.metadata[name] ?? null).includes(
      JSON.stringify(everything[name as keyof typeof everything]).slice(1, -1),
    );
  expect(Object.keys(everything).filter(isChanged)).toEqual(changed);
});

test("a node's allocatable resources default to its capacity", () => {
  const harness = new Harness();
  const capacity = { cpu: '4', pods: '10' };
  const { status } = harness.create('core/v1/-/nodes', { metadata, status: { capacity } }).body;
  expect(status.allocatable).toEqual(capacity);
  const without = { status: { allocatable: null, capacity: { cpu: '9' } } };
  expect(harness.patch('core/v1/-/nodes/a/status', 'merge', without).body.status.allocatable).toEqual({
    cpu: '9',
    pods: '10',
  });
});

test('an extended resource that is added to the capacity of a node can be requested', () => {
  const harness = new Harness();
  const node = 'core/v1/-/nodes/a';
  const amounts = { cpu: '4' };
  harness.create('core/v1/-/nodes', { metadata, status: { capacity: amounts, allocatable: { cpu: '3' } } });
  const add = [{ op: 'add', path: '/status/capacity/example.com~1dongle', value: '4' }];
  const { status } = harness.patch(`${node}/status`, 'json', add).body;
  expect(status.allocatable).toEqual({ cpu: '3', 'example.com/dongle': '4' });
  const changed = { capacity: { 'example.com/dongle': '9', cpu: '8' }, allocatable: { 'example.com/dongle': '5' } };
  expect(harness.patch(`${node}/status`, 'merge', { status: changed }).body.status.allocatable).toEqual({
    cpu: '3',
    'example.com/dongle': '5',
  });
  const gone = { status: { capacity: { 'example.com/dongle': null } } };
  expect(harness.patch(`${node}/status`, 'merge', gone).body.status.allocatable).toEqual({ cpu: '3' });
});

test('the data of a revision is written as Go writes it', () => {
  const harness = new Harness();
  const revision = { metadata, revision: 1, data: { args: ['a < b && c'] } };
  const { response } = harness.create('apps/v1/default/controllerrevisions', revision);
  expect(new TextDecoder().decode(response.bytes)).toContain('"data":{"args":["a \\u003c b \\u0026\\u0026 c"]}');
});

test('disabling session affinity drops its settings', () => {
  const harness = new Harness();
  const sessionAffinityConfig = { clientIP: { timeoutSeconds: 5 } };
  const spec = { ports: [{ port: 80 }], sessionAffinity: 'ClientIP', sessionAffinityConfig };
  harness.create('core/v1/default/services', { metadata, spec });
  const changed = harness.patch('core/v1/default/services/a', 'merge', { spec: { sessionAffinity: 'None' } }).body;
  expect([changed.spec.sessionAffinity, changed.spec.sessionAffinityConfig]).toEqual(['None', undefined]);
});

test('a patch of the status of a pod has the same result whether or not it names the spec', () => {
  const path = 'core/v1/default/pods/a';
  const status = { message: '', podIP: '10.0.0.1', conditions: [{ type: 'Ready', status: 'True' }], colour: 'red' };
  const [short, long] = [{ status }, { status, spec: { hostname: 'other' } }].map((patch) => {
    const harness = new Harness();
    const created = harness.create('core/v1/default/pods', { metadata, spec: { containers } });
    const patched = harness.patch(`${path}/status`, 'strategic', patch);
    expect(patched.body.spec).toEqual(created.body.spec);
    expect(patched.body.status.podIP).toBe('10.0.0.1');
    expect(harness.patch(`${path}/status`, 'merge', { status: { podIP: 5 } }).status).toBe(422);
    return patched;
  });
  expect(short?.warnings).toEqual(['unknown field "status.colour"']);
  expect(JSON.stringify(short)).toBe(JSON.stringify(long));
});
