/** Rare requests with the responses that kube-apiserver gives. */
import { beforeEach, expect, test } from 'vitest';
import { type Answer, Harness, pod, type Tree } from './harness.ts';

const maps = 'core/v1/default/configmaps';
const pods = 'core/v1/default/pods';
const containers = [{ name: 'main', image: 'web:1' }];
const template = { metadata: { labels: { app: 'web' } }, spec: { containers } };
const workload = { selector: { matchLabels: { app: 'web' } }, template };
const named = { metadata: { name: 'a' } };
const warned = { parameters: { fieldValidation: 'Warn' } };

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

const apply = (path: string, body: Tree, fieldManager = 'me'): Answer =>
  harness.patch(path, 'apply', body, { parameters: { fieldManager } });

function createDefinition(version: Tree): Answer {
  const versions = [{ name: 'v1', served: true, storage: true, ...version }];
  return harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', {
    metadata: { name: 'kites.example.com' },
    spec: { group: 'example.com', scope: 'Cluster', names: { plural: 'kites', kind: 'Kite' }, versions },
  });
}

test.each([{}, { generation: 1 }])('an apply with the metadata %j keeps the name', (metadata) => {
  const map = { apiVersion: 'v1', kind: 'ConfigMap' };
  apply(`${maps}/a`, { ...map, metadata: { name: 'a', labels: { app: 'web' } } });
  const { status, body } = apply(`${maps}/a`, { ...map, metadata });
  expect([status, body.metadata.name, body.metadata.labels]).toEqual([200, 'a', undefined]);
});

test('a new list with an order needs the keys of its items', () => {
  harness.create(pods, pod('a'));
  const patch = { spec: { tolerations: [], volumes: [{}], '$setElementOrder/volumes': [{}] } };
  expect(harness.patch(`${pods}/a`, 'strategic', patch).body.message).toContain('declared merge key: name');
});

test('a status of a pod without observed generations keeps the former ones', () => {
  harness.create(pods, pod('a'));
  const ready = { type: 'Ready', status: 'True' };
  const status = { observedGeneration: 3, conditions: [{ ...ready, observedGeneration: 2 }] };
  harness.patch(`${pods}/a/status`, 'merge', { status });
  const without = { status: { observedGeneration: null, conditions: [ready] } };
  expect(harness.patch(`${pods}/a/status`, 'merge', without).body.status).toMatchObject(status);
});

test('a Job with a generated name gets only the labels that its template had', () => {
  const spec = { template: { ...template, spec: { containers, restartPolicy: 'Never' } } };
  const labels = (metadata: Tree): string[] =>
    Object.keys(harness.create('batch/v1/default/jobs', { metadata, spec }).body.metadata.labels);
  expect(labels({ generateName: 'a-' })).toEqual(['app']);
  expect(labels({ name: 'a' })).toContain('job-name');
});

test('the generateName of an IPAddress gets no suffix', () => {
  const address = { metadata: { generateName: '192.0.2.7' }, spec: { parentRef: { resource: 'pods', name: 'a' } } };
  expect(harness.create('networking.k8s.io/v1/-/ipaddresses', address).body.metadata.name).toBe('192.0.2.7');
});

test('bytes can be a list of numbers', () => {
  const create = (a: Tree): Answer => harness.create('core/v1/default/secrets', { ...named, data: { a } });
  expect(create([256]).status).toBe(400);
  expect(create([104, 105]).body.data).toEqual({ a: 'aGk=' });
});

test('a second deletion of a namespace that only waits for finalizers gives it a grace period of zero', () => {
  const path = 'core/v1/-/namespaces';
  harness.create(path, { metadata: { name: 'a', finalizers: ['example.com/keep'] } });
  harness.delete(`${path}/a`);
  harness.update(`${path}/a/finalize`, { ...harness.get(`${path}/a`).body, spec: {} });
  expect(harness.delete(`${path}/a`).body.metadata.deletionGracePeriodSeconds).toBe(0);
});

test.each([
  ['resource.k8s.io/v1/-/resourceslices', 'field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: a'],
  ['apps/v1/default/replicasets', '"a" is not a known field selector: only "metadata.name", "metadata.namespace"'],
])('%s has its own message for an unknown field', (path, message) => {
  expect(harness.list(path, { parameters: { fieldSelector: 'a=b' } }).body.message).toBe(message);
});

test('the warning about a claim template has another path in an update', () => {
  const claim = { ...named, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100m' } } } };
  const path = 'apps/v1/default/statefulsets';
  const set = { ...named, spec: { ...workload, volumeClaimTemplates: [claim] } };
  expect(harness.create(path, set, warned).warnings[0]).toMatch(/^spec.volumeClaimTemplates\[0\].resources/);
  expect(harness.patch(`${path}/a`, 'merge', {}, warned).warnings[0]).toMatch(/\[0\].Spec.resources/);
});

test('the default of an integer or string must have the type beside it', () => {
  const size = { type: 'object', 'x-kubernetes-int-or-string': true, default: 1 };
  const schema = { openAPIV3Schema: { type: 'object', properties: { size } } };
  expect(createDefinition({ schema }).body.message).toContain('must be of type object: "integer"');
});

test.each(['v1', 'v2'])('a no-op write to the status of an autoscaler in %s stores nothing', (version) => {
  const path = `autoscaling/${version}/default/horizontalpodautoscalers`;
  const spec = { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' } };
  const { resourceVersion } = harness.create(path, { ...named, spec }).body.metadata;
  expect(harness.patch(`${path}/a/status`, 'merge', {}).body.metadata.resourceVersion).toBe(resourceVersion);
});

test('a Job without labels gets no error about labels of its own for a wrong name', () => {
  const spec = { template: { spec: { containers, restartPolicy: 'Never' } } };
  const { causes } = harness.create('batch/v1/default/jobs', { metadata: { name: 'a b' }, spec }).body.details;
  expect(new Set(causes.map(({ field }: Tree) => field))).toEqual(new Set(['metadata.name', 'spec.template.labels']));
});

test('the deadline of a StatefulSet is refused also beside a broken selector', () => {
  const selector = { matchExpressions: [{ key: 'a', operator: 'NotIn' }] };
  const spec = { selector, template: { spec: { containers, activeDeadlineSeconds: 1 } } };
  expect(harness.create('apps/v1/default/statefulsets', { ...named, spec }).body.message).toContain(
    'activeDeadlineSeconds in StatefulSet is not Supported',
  );
});

test('a StatefulSet can have any hostname, because its pods get their own', () => {
  const spec = { ...workload, template: { ...template, spec: { containers, hostname: 'a.b', subdomain: 'A' } } };
  expect(harness.create('apps/v1/default/statefulsets', { ...named, spec }).status).toBe(201);
});

test('a write to the status of an APIService cannot begin its deletion', () => {
  const path = 'apiregistration.k8s.io/v1/-/apiservices';
  const spec = { group: 'example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 };
  harness.create(path, { metadata: { name: 'v1.example.com' }, spec });
  const metadata = { deletionTimestamp: '2020-01-01T00:00:00Z' };
  expect(harness.patch(`${path}/v1.example.com/status`, 'merge', { metadata }).status).toBe(422);
});

test('discovery has the status of a custom kind before its scale', () => {
  const scale = { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' };
  createDefinition({ schema: { openAPIV3Schema: { type: 'object' } }, subresources: { scale, status: {} } });
  harness.settle(1_000);
  const { resources } = harness.path('/apis/example.com/v1').body;
  expect(resources.map(({ name }: Tree) => name)).toEqual(['kites', 'kites/status', 'kites/scale']);
});

test('a longer deadline of a pod hides its other forbidden changes', () => {
  harness.create(pods, { ...named, spec: { containers, activeDeadlineSeconds: 5 } });
  const { body } = harness.patch(`${pods}/a`, 'merge', { spec: { activeDeadlineSeconds: 6, hostname: 'b' } });
  expect(body.details.causes.map(({ field }: Tree) => field)).toEqual(['spec.activeDeadlineSeconds']);
});

test('the items of a patch must be in the order that it names', () => {
  harness.create(maps, named);
  const finalizers = ['example.com/a', 'example.com/b'];
  const patch = (order: Tree): Answer =>
    harness.patch(`${maps}/a`, 'strategic', { metadata: { finalizers, '$setElementOrder/finalizers': order } });
  expect([patch(finalizers.toReversed()).status, patch(finalizers).status]).toEqual([400, 200]);
});

test('a request of zero below a limit makes a pod Burstable', () => {
  const resources = { requests: { cpu: '0' }, limits: { cpu: '1', memory: '1Gi' } };
  const { body } = harness.create(pods, { ...named, spec: { containers: [{ ...containers[0], resources }] } });
  expect(body.status.qosClass).toBe('Burstable');
});

test.each([
  [{ type: 'string', format: 'other', default: [] }, 201],
  [{ 'x-kubernetes-int-or-string': true, format: 'other', default: 1 }, 422],
  [{ 'x-kubernetes-int-or-string': true, default: 1, 'x-kubernetes-validations': [{ rule: 'self == 1' }] }, 201],
])('the format of %j counts for its default', (size, status) => {
  expect(createDefinition({ schema: { openAPIV3Schema: { type: 'object', properties: { size } } } }).status).toBe(
    status,
  );
});

test('a port of an EndpointSlice without a number and a name is shown as unset', () => {
  const path = 'discovery.k8s.io/v1/default/endpointslices';
  harness.create(path, { ...named, addressType: 'IPv4', ports: [{}] });
  expect(harness.get(`${path}/a`, { output: 'table' }).body.rows[0].cells[2]).toBe('<unset>');
});

test.each([
  ['1.34', undefined],
  ['1.36', { zone: 'a' }],
])('in %s, a pod gets the labels %j from its binding', (emulatedVersion, labels) => {
  harness = new Harness({ settings: { flags: { emulatedVersion } } });
  harness.create(pods, { ...named, spec: { containers } });
  harness.create(`${pods}/a/binding`, { metadata: { name: 'a', labels: { zone: 'a' } }, target: { name: 'node' } });
  expect(harness.get(`${pods}/a`).body.metadata.labels).toEqual(labels);
});

test('a negative maximum is not repeated in the error about a default', () => {
  const list = { type: 'array', items: { type: 'string' }, maxItems: -1, default: [] };
  const { body } = createDefinition({ schema: { openAPIV3Schema: { type: 'object', properties: { list } } } });
  expect(body.message).toContain('Too many: 0: has too many items');
});

test('a bound claim cannot lose its requests', () => {
  const path = 'core/v1/default/persistentvolumeclaims';
  harness.create(path, {
    ...named,
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1' } } },
  });
  harness.patch(`${path}/a/status`, 'merge', { status: { phase: 'Bound' } });
  expect(harness.patch(`${path}/a`, 'merge', { spec: { resources: null } }).body.message).toContain(
    'spec is immutable',
  );
});

test('a resize cannot set the grace period of a deletion', () => {
  harness.create(pods, pod('a'));
  const { body } = harness.patch(`${pods}/a/resize`, 'merge', { metadata: { deletionGracePeriodSeconds: 1 } });
  expect(body.message).toContain('metadata.deletionGracePeriodSeconds: Invalid value: 1: field is immutable');
});
