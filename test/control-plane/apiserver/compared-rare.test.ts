/** Requests that the comparison with kube-apiserver meets only in long runs, with the responses that it gives. */
import { beforeEach, expect, test } from 'vitest';
import { RuleChecker } from '../../../src/kubernetes/kinds/structural/rules.ts';
import { structuralSchema } from '../../../src/kubernetes/kinds/structural/schema.ts';
import { type Answer, Harness, type Tree } from './harness.ts';

const pods = 'core/v1/default/pods';
const services = 'core/v1/default/services';
const containers = [{ name: 'main', image: 'web:1' }];
const named = { metadata: { name: 'a' } };
const dryRun = { parameters: { dryRun: 'All' } };
const applying = { parameters: { fieldManager: 'first' } };
const warned = { parameters: { fieldValidation: 'Warn' } };

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

const fieldsOf = ({ body }: Answer): string[] => body.details?.causes?.map(({ field }: Tree) => field) ?? [];

test('the class of attributes is not checked in an inline volume', () => {
  const csi = { driver: 'disk.example.com', volumeHandle: 'a' };
  const volume = { accessModes: ['ReadWriteOnce'], csi, volumeAttributesClassName: 'not valid' };
  const spec = { attacher: csi.driver, nodeName: 'node', source: { inlineVolumeSpec: volume } };
  expect(harness.create('storage.k8s.io/v1/-/volumeattachments', { ...named, spec }).status).toBe(201);
  const whole = { ...named, spec: { ...volume, capacity: { storage: '1' } } };
  expect(fieldsOf(harness.create('core/v1/-/persistentvolumes', whole))).toEqual(['spec.volumeAttributesClassName']);
});

test('a repeated empty name of a pull secret gets both warnings', () => {
  const { warnings } = harness.create(pods, { ...named, spec: { containers, imagePullSecrets: [{}, {}] } }, warned);
  expect(warnings).toEqual([
    'spec.imagePullSecrets[0].name: invalid empty name ""',
    'spec.imagePullSecrets[1].name: duplicate name ""',
    'spec.imagePullSecrets[1].name: invalid empty name ""',
  ]);
});

test('a refused address names the Service with its generated name', () => {
  const spec = { clusterIP: 'web', ports: [{ port: 80 }] };
  expect(harness.create(services, { metadata: { generateName: 'a-' }, spec }).body.details.name).toMatch(/^a-\w{5}$/);
});

test('a node port is refused at the first port that would share it', () => {
  const ports = [
    { name: 'a', port: 80 },
    { name: 'b', port: 80, protocol: 'UDP', nodePort: 3 },
  ];
  const response = harness.create(services, { ...named, spec: { type: 'NodePort', ports } });
  expect(fieldsOf(response)).toEqual(['spec.ports[0].nodePort']);
});

test('the port for health checks cannot be a node port of the same Service', () => {
  const ports = [{ port: 80, nodePort: 30_001 }];
  const spec = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 30_001, ports };
  expect(harness.create(services, { ...named, spec }).body.message).toContain('HealthCheck NodePort 30001');
});

test('the health check port cannot be a node port that the Service already has', () => {
  harness.create(services, { ...named, spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30_001 }] } });
  const spec = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 30_001 };
  expect(harness.patch(`${services}/a`, 'merge', { spec }).body.message).toContain('HealthCheck NodePort 30001');
});

test.each([
  [-1, 1],
  [2 ** 31 - 1, -(2 ** 31)],
])('a dry run with the node port %i assigns %i next', (nodePort, next) => {
  const spec = {
    type: 'NodePort',
    ports: [
      { name: 'a', port: 80, nodePort },
      { name: 'b', port: 81 },
    ],
  };
  expect(harness.create(services, { ...named, spec }, dryRun).body.spec.ports[1].nodePort).toBe(next);
});

test('a change of the group of a data source is refused only as a change', () => {
  const path = 'core/v1/default/persistentvolumeclaims';
  const dataSourceRef = { apiGroup: 'example.com', kind: 'Backup', name: 'a' };
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1' } }, dataSourceRef };
  harness.create(path, { ...named, spec });
  const changed = { dataSource: { apiGroup: '*' }, dataSourceRef: { apiGroup: '*' } };
  expect(fieldsOf(harness.patch(`${path}/a`, 'merge', { spec: changed }))).toEqual(['spec']);
});

test('a write to finalize can set any generateName that fits into a path', () => {
  harness.create('core/v1/-/namespaces', named);
  const body = { metadata: { name: 'a', generateName: 'Not a label' } };
  expect(harness.update('core/v1/-/namespaces/a/finalize', body).status).toBe(200);
});

test('the writer of the status of a policy owns no metadata', () => {
  const path = 'admissionregistration.k8s.io/v1/-/validatingadmissionpolicies';
  const rule = { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] };
  const spec = { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: 'true' }] };
  harness.create(path, { ...named, spec });
  const { status, body } = harness.patch(`${path}/a/status`, 'merge', { metadata: { generateName: 'b' } });
  expect([status, JSON.stringify(body.metadata.managedFields).includes('generateName')]).toEqual([200, false]);
});

test('an empty value in the parameters of a DeviceClass counts as a generation', () => {
  const path = 'resource.k8s.io/v1/-/deviceclasses';
  const spec = (parameters: Tree): Tree => ({ config: [{ opaque: { driver: 'gpu.example.com', parameters } }] });
  harness.create(path, { ...named, spec: spec({}) });
  expect(harness.patch(`${path}/a`, 'merge', { spec: spec({ a: [] }) }).body.metadata.generation).toBe(2);
});

test('a wrong name of the Service of a StatefulSet is reported only for a new one', () => {
  const path = 'apps/v1/default/statefulsets';
  const labels = { app: 'web' };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  expect(fieldsOf(harness.create(path, { ...named, spec: { ...spec, serviceName: '..' } }))).toEqual([
    'spec.serviceName',
  ]);
  harness.create(path, { ...named, spec });
  expect(fieldsOf(harness.patch(`${path}/a`, 'merge', { spec: { serviceName: '..' } }))).toEqual(['spec']);
});

test('a fraction of an extended resource is one error', () => {
  harness.create('core/v1/-/nodes', { ...named, status: { capacity: { cpu: '1' } } });
  const status = { capacity: { 'example.com/gpu': '0.5' } };
  const response = harness.patch('core/v1/-/nodes/a/status', 'merge', { status });
  expect(fieldsOf(response)).toEqual(['status.capacity.example.com/gpu']);
});

test('an access review reports a partially ignored selector', () => {
  const requirements = ['In', 'Other'].map((operator) => ({ key: 'a', operator, values: ['b'] }));
  const spec = { user: 'a', resourceAttributes: { verb: 'list', labelSelector: { requirements } } };
  const { body } = harness.create('authorization.k8s.io/v1/-/subjectaccessreviews', { spec });
  expect(body.status.evaluationError).toContain('labelSelector partially ignored');
});

test('a token cannot be bound to a name that is not a valid path segment', () => {
  harness.create('core/v1/default/serviceaccounts', named);
  const spec = { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name: '..' } };
  const { body } = harness.create('core/v1/default/serviceaccounts/a/token', { spec });
  expect(body.message).toBe(`Name parameter invalid: "..": may not be '..'`);
});

test('a resize takes generateName, and cannot change the uid', () => {
  harness.create(pods, { ...named, spec: { containers } });
  const resize = (metadata: Tree): Answer => harness.patch(`${pods}/a/resize`, 'merge', { metadata });
  expect(resize({ generateName: 'b-' }).body.metadata.generateName).toBe('b-');
  expect(fieldsOf(resize({ uid: 'other' }))).toEqual(['metadata.uid']);
});

test('a pod without a name is refused for its priority under its generateName', () => {
  const spec = { containers, priorityClassName: 'other' };
  expect(harness.create(pods, { metadata: { generateName: 'a-' }, spec }).body.details.name).toBe('a-');
});

test('the name of an event of events.k8s.io is checked only as a subdomain', () => {
  const texts = { type: 'Normal', reason: 'a', action: 'a', reportingController: 'a', reportingInstance: 'a' };
  const event = { metadata: { name: 'a/b' }, eventTime: '2020-01-01T00:00:00.000000Z', ...texts };
  const { causes } = harness.create('events.k8s.io/v1/default/events', event).body.details;
  expect(causes.map(({ message }: Tree) => message)).toEqual([expect.stringContaining('RFC 1123 subdomain')]);
});

test('selecting a field of a scalar in a rule gives "no such key"', () => {
  const size = {
    'x-kubernetes-int-or-string': true,
    default: 1,
    'x-kubernetes-validations': [{ rule: 'self.a == 1' }],
  };
  const schema = { openAPIV3Schema: { type: 'object', properties: { size } } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const { body } = harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', {
    metadata: { name: 'kites.example.com' },
    spec: { group: 'example.com', scope: 'Cluster', names: { plural: 'kites', kind: 'Kite' }, versions },
  });
  expect(body.message).toContain('no such key: a evaluating rule');
});

test('the length of the name of an iSCSI interface is also checked in a surplus source', () => {
  const volumes = [{ name: 'a', emptyDir: {}, iscsi: { targetPortal: 'x'.repeat(64), initiatorName: 'a' } }];
  const response = harness.create(pods, { ...named, spec: { containers, volumes } });
  expect(fieldsOf(response)).toEqual(['spec.volumes[0].name', 'spec.volumes[0].iscsi']);
});

test('a scalar differs from a mistyped one on the right side of a comparison', () => {
  const items = { type: 'object', properties: { day: { type: 'string', format: 'date' } } };
  const rules = [{ rule: 'self[0] == self[1]', message: 'differ' }];
  const days = { type: 'array', maxItems: 2, items, 'x-kubernetes-validations': rules };
  const schema = structuralSchema({ type: 'object', properties: { days } });
  const errors = new RuleChecker().check({ days: [{ day: '2020-01-02' }, { day: [] }] }, schema);
  expect(errors.map(({ body }) => body)).toEqual(['Invalid value: differ']);
});

test('a resize that adds a container is also refused for its labels', () => {
  harness.create(pods, { ...named, spec: { containers } });
  const spec = { containers: [...containers, { name: 'other', image: 'web:1' }] };
  const response = harness.patch(`${pods}/a/resize`, 'merge', { metadata: { labels: { app: 'not valid' } }, spec });
  expect(fieldsOf(response)).toEqual(['metadata.labels', 'spec.containers']);
});

test('the limits of swap, of the id of a node, of the error of an attachment and of the name of an image', () => {
  const node = { ...named, status: { nodeInfo: { swap: { capacity: 0 } } } };
  expect(fieldsOf(harness.create('core/v1/-/nodes', node))).toEqual(['metadata.nodeSwapStatus.capacity']);
  const drivers = [{ name: 'disk.example.com', nodeID: 'x'.repeat(256) }];
  expect(harness.create('storage.k8s.io/v1/-/csinodes', { ...named, spec: { drivers } }).status).toBe(201);
  const attachments = 'storage.k8s.io/v1/-/volumeattachments';
  harness.create(attachments, {
    ...named,
    spec: { attacher: 'a', nodeName: 'a', source: { persistentVolumeName: 'a' } },
  });
  const status = { attachError: { message: 'x'.repeat(1_025) } };
  expect(fieldsOf(harness.patch(`${attachments}/a/status`, 'merge', { status }))).toEqual([
    'status.attachError.message',
  ]);
  const spec = { containers: [{ name: 'main', image: 'x'.repeat(256) }] };
  expect(harness.create(pods, { ...named, spec }).body.spec.containers[0].imagePullPolicy).toBe('IfNotPresent');
});

test('an ephemeral container repeats even the empty name of an init container', () => {
  const spec = { containers, initContainers: [{ image: 'a' }], ephemeralContainers: [{ image: 'a' }] };
  const { body } = harness.create(pods, { ...named, spec });
  expect(body.message).toContain('spec.ephemeralContainers[0].name: Duplicate value');
});

test('an applied null does not change a struct that Go never writes as empty', () => {
  const nodes = 'storage.k8s.io/v1/-/csinodes';
  harness.create(nodes, { ...named, spec: {} });
  const configuration = { apiVersion: 'storage.k8s.io/v1', kind: 'CSINode', ...named, spec: null };
  const { body } = harness.patch(`${nodes}/a`, 'apply', configuration, applying);
  expect(body.metadata.managedFields).toEqual([expect.not.objectContaining({ time: expect.anything() })]);
});

test('an applied null does not conflict with the owner of a struct that has only an unset time', () => {
  const attachments = 'storage.k8s.io/v1/-/volumeattachments';
  const spec = { attacher: 'a', nodeName: 'a', source: { persistentVolumeName: 'a' } };
  const { apiVersion, kind } = harness.create(attachments, { ...named, spec }).body;
  harness.patch(`${attachments}/a/status`, 'merge', { status: { attachError: {} } });
  const configuration = { apiVersion, kind, ...named, status: { attachError: null } };
  expect(harness.patch(`${attachments}/a/status`, 'apply', configuration, applying).status).toBe(200);
});

test('the conflict about a time is reported before its wrong type', () => {
  const leases = 'coordination.k8s.io/v1/default/leases';
  const { apiVersion, kind } = harness.create(leases, {
    ...named,
    spec: { renewTime: '2020-01-01T00:00:00.000000Z' },
  }).body;
  const configuration = { apiVersion, kind, ...named, spec: { renewTime: 1 } };
  expect(harness.patch(`${leases}/a`, 'apply', configuration, applying).status).toBe(409);
});

test('the quotient of the limits of a range keeps its sign', () => {
  const limits = [{ type: 'Pod', min: { cpu: '-1' }, max: { cpu: '0' }, maxLimitRequestRatio: { cpu: '2' } }];
  const { body } = harness.create('core/v1/default/limitranges', { ...named, spec: { limits } });
  expect(body.message).toContain('max/min = -0.000000');
});

test('a CRD without a name gets only the error that a name is required', () => {
  const { body } = harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', { spec: { group: 'a.b' } });
  const causes = body.details.causes.filter(({ field }: Tree) => field === 'metadata.name');
  expect(causes).toMatchObject([{ reason: 'FieldValueRequired' }]);
});

test('a changed consumer of a deleted claim counts as a new one', () => {
  const claims = 'resource.k8s.io/v1/default/resourceclaims';
  harness.create(claims, { metadata: { name: 'a', finalizers: ['example.com/keep'] }, spec: {} });
  const reserve = (name: string): Answer => {
    const status = { allocation: {}, reservedFor: [{ resource: 'pods', name, uid: 'a' }] };
    return harness.patch(`${claims}/a/status`, 'merge', { status });
  };
  expect(reserve('one').status).toBe(200);
  harness.delete(`${claims}/a`);
  expect(reserve('one').status).toBe(200);
  expect(reserve('other').body.message).toContain('new entries may not be added');
});

test('a deletion from a list with keys brings repeated ones together', () => {
  const env = ['A', 'B', 'A'].map((name) => ({ name }));
  const templates = 'core/v1/default/podtemplates';
  harness.create(templates, { ...named, template: { spec: { containers: [{ ...containers[0], env }] } } });
  const spec = { containers: [{ name: 'main', '$deleteFromPrimitiveList/env': [] }] };
  const { body } = harness.patch(`${templates}/a`, 'strategic', { template: { spec } });
  expect(body.template.spec.containers[0].env.map(({ name }: Tree) => name)).toEqual(['A', 'A', 'B']);
});

test('a former address of a Service is not refused for its form', () => {
  harness.create(services, { ...named, spec: { clusterIP: 'None' } });
  const fields = fieldsOf(harness.patch(`${services}/a`, 'merge', { spec: { clusterIPs: ['1', 'None'] } }));
  expect(fields).toEqual(['spec.clusterIPs', 'spec.clusterIPs[0]']);
});
