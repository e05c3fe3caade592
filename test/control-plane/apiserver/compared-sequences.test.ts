/** Rare combinations of fields and of requests, with the responses that kube-apiserver gives. */
import { beforeEach, expect, test } from 'vitest';
import { atOnce } from '../../../src/base/slices.ts';
import { responseHeaders } from '../../../src/control-plane/apiserver/requests/gateway/response-headers.ts';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { validateRequest } from '../../../src/kubernetes/kinds/certificatesigningrequest/validate.ts';
import { cellsByResource } from '../../../src/kubernetes/kinds/columns/cells.ts';
import { validateSchema } from '../../../src/kubernetes/kinds/customresourcedefinition/validate-schema.ts';
import { type Answer, Harness, resourceRequest, type Tree } from './harness.ts';

const pods = 'core/v1/default/pods';
const containers = [{ name: 'main', image: 'web:1' }];
const named = { metadata: { name: 'a' } };
const applied = { parameters: { fieldManager: 'first', force: 'true' } };

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

const fieldsOf = ({ body }: Answer): string[] => body.details?.causes?.map(({ field }: Tree) => field) ?? [];
const rule = (text: string): JsonObject => ({ 'x-kubernetes-validations': [{ rule: text }] });
const errorsOfField = (field: JsonObject, root: JsonObject = {}): string[] =>
  atOnce(validateSchema({ type: 'object', properties: { f: field }, ...root }, 's')).map(formatFieldError);

const ruled = { type: 'integer', ...rule('self > 0') };

test.each<[JsonObject, string]>([
  [{ type: 'array', items: ruled, 'x-kubernetes-int-or-string': true }, 'failed to convert to declType'],
  [{ type: 'string', additionalProperties: ruled }, 'failed to convert to declType'],
  [{ 'x-kubernetes-preserve-unknown-fields': true, properties: { a: ruled } }, 'failed to construct type'],
])('below other rules, a rule in %j has no type', (field, detail) => {
  expect(errorsOfField(field)).toEqual([]);
  expect(errorsOfField(field, rule('true'))).toEqual([expect.stringContaining(detail)]);
});

test('rules convert between durations and integers, and name an optional index', () => {
  expect(errorsOfField({ type: 'string', format: 'duration', ...rule('int(self) > 0') })).toEqual([]);
  expect(errorsOfField({ type: 'integer', ...rule("duration(self) > duration('1s')") })).toEqual([]);
  expect(errorsOfField({ type: 'integer', ...rule('self[?1].hasValue()') }).join()).toContain("for '_[?_]' applied");
});

test('topologies are equal if they only differ in a repeated key', () => {
  const zone = { key: 'zone', values: ['a'] };
  const allowedTopologies = [{ matchLabelExpressions: [zone, zone] }, { matchLabelExpressions: [zone] }];
  const response = harness.create('storage.k8s.io/v1/-/storageclasses', {
    ...named,
    provisioner: 'a',
    allowedTopologies,
  });
  expect(fieldsOf(response)).toContain('allowedTopologies[1].matchLabelExpressions');
});

test('an apply replaces items with equal keys', () => {
  const templates = 'core/v1/default/podtemplates';
  const withVariables = (...env: Tree[]): Tree => ({
    apiVersion: 'v1',
    kind: 'PodTemplate',
    ...named,
    template: { spec: { containers: [{ ...containers[0], env }] } },
  });
  harness.create(templates, withVariables({ name: 'A', value: '1' }, { name: 'A', value: '2' }));
  const { body } = harness.patch(`${templates}/a`, 'apply', withVariables({ name: 'A' }), applied);
  expect(body.template.spec.containers[0].env).toEqual([{ name: 'A' }]);
});

test.each([
  [34, 'other'],
  [36, undefined],
])('in 1.%i, a binding leaves the nominated node %s, and the conditions in their order', (minor, nominated) => {
  harness = new Harness({ settings: { flags: { emulatedVersion: `1.${minor}` } } });
  harness.create(pods, { ...named, spec: { containers } });
  const conditions = ['PodScheduled', 'Ready'].map((type) => ({ type, status: 'False' }));
  harness.patch(`${pods}/a/status`, 'merge', { status: { nominatedNodeName: 'other', conditions } });
  harness.create(`${pods}/a/binding`, { apiVersion: 'v1', kind: 'Binding', ...named, target: { name: 'node' } });
  const { status } = harness.get(`${pods}/a`).body;
  expect(status.nominatedNodeName).toBe(nominated);
  expect(status.conditions).toMatchObject([{ type: 'PodScheduled', status: 'True' }, { type: 'Ready' }]);
});

test('a PersistentVolume of a deprecated type gets a warning', () => {
  const spec = { capacity: { storage: '1' }, accessModes: ['ReadWriteOnce'], cephfs: { monitors: ['a'] } };
  const { warnings } = harness.create(
    'core/v1/-/persistentvolumes',
    { ...named, spec },
    { parameters: { fieldValidation: 'Warn' } },
  );
  expect(warnings).toEqual(['spec.cephfs: deprecated in v1.28, non-functional in v1.31+']);
});

test.each([
  [64, 10, 201],
  [65, 10, 422],
])('%i queues with a hand of %i get %i', (queues, handSize, status) => {
  const spec = { type: 'Limited', limited: { limitResponse: { type: 'Queue', queuing: { queues, handSize } } } };
  const levels = 'flowcontrol.apiserver.k8s.io/v1/-/prioritylevelconfigurations';
  expect(harness.create(levels, { ...named, spec }).status).toBe(status);
});

const lastState = { terminated: { exitCode: 1, finishedAt: '2020-01-01T00:00:00Z' } };
const external = { metric: { name: 'a' }, target: { type: 'Value', value: '1' } };

test.each<[string, Tree, string, RegExp]>([
  [
    '/pods',
    { spec: { containers }, status: { containerStatuses: [{ restartCount: -1, lastState }] } },
    'Restarts',
    /^-1 \(/,
  ],
  [
    '/nodes',
    { status: { conditions: ['True', 'False'].map((status) => ({ type: 'Ready', status })) } },
    'Status',
    /^NotReady$/,
  ],
  [
    'autoscaling/horizontalpodautoscalers',
    {
      spec: { metrics: [{ type: 'External', external }] },
      status: { currentMetrics: [{ external: { current: {} } }] },
    },
    'Targets',
    /^<nil>\/1$/,
  ],
  [
    'admissionregistration.k8s.io/validatingadmissionpolicybindings',
    { spec: { paramRef: { selector: { matchLabels: { a: 'b' } } } } },
    'ParamRef',
    /^a=b$/,
  ],
])('a rare cell of %s', (resource, object, column, wanted) => {
  expect(cellsByResource.get(resource)?.({ ...named, ...object }, 0 as never)[column]).toMatch(wanted);
});

test('each CSR condition that contradicts an earlier one is an error', () => {
  const conditions = ['Denied', 'Approved', 'Denied'].map((type) => ({ type, status: 'True' }));
  const errors = validateRequest({ status: { conditions } } as Tree).filter(
    ({ field }) => field === 'status.conditions',
  );
  expect(errors.map(({ body }) => /"(\w+)"/.exec(body)?.[1])).toEqual(['Approved', 'Denied']);
});

test('a strategic patch also orders a list that it replaces', () => {
  harness.create(pods, { ...named, spec: { containers: [{ ...containers[0], args: ['a', 'a', 'b'] }] } });
  const container = { name: 'main', args: ['a', 'b', 'a'], '$setElementOrder/args': ['a', 'b', 'a'] };
  const { body } = harness.patch(`${pods}/a`, 'strategic', { spec: { containers: [container] } });
  expect(body.spec.containers[0].args).toEqual(['a', 'a', 'b']);
});

test('a rule below a node with an unknown type has no type', () => {
  expect(errorsOfField({ type: 'null', items: ruled }, rule('true')).join()).toContain('failed to construct type');
});

test('a request is not checked if its whole claim is already used', () => {
  const resources = { claims: [{ name: 'a' }, { name: 'a', request: 'not valid' }] };
  const spec = {
    resourceClaims: [{ name: 'a', resourceClaimName: 'a' }],
    containers: [{ ...containers[0], resources }],
  };
  expect(fieldsOf(harness.create(pods, { ...named, spec }))).toEqual(['spec.containers[0].resources.claims[1]']);
});

test.each([
  ['batch/v1/default/jobs', 'Never'],
  ['core/v1/default/replicationcontrollers', 'Always'],
])('a write to the status in %s that has no labels leaves those of the template', (path, restartPolicy) => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers, restartPolicy } };
  harness.create(path, { ...named, spec: { template } });
  const { body } = harness.call(resourceRequest('update', `${path}/a/status`, { body: named }));
  expect(body.metadata.labels).toMatchObject({ app: 'web' });
});

test('an empty list gets no owner at the first apply', () => {
  const path = 'storage.k8s.io/v1/-/csinodes/a';
  const node = { apiVersion: 'storage.k8s.io/v1', kind: 'CSINode', ...named };
  const { metadata } = harness.patch(path, 'apply', { ...node, spec: { drivers: [] } }, applied).body;
  expect(metadata.name).toBe('a');
  expect(JSON.stringify(metadata)).not.toContain('f:drivers');
  expect(harness.patch(path, 'apply', node, { parameters: { fieldManager: 'second' } }).body.metadata).toEqual(
    metadata,
  );
});

test.each([
  [99, 41, 99],
  [99, 64, 64],
  [50, 300, 16],
])('of %i warnings with %i characters, %i are sent', (count, length, sent) => {
  const warnings = Array.from({ length: count }, (_, index) => String(index).padEnd(length, 'x'));
  expect(responseHeaders({ contentType: '', headers: {}, warnings })['warning']).toHaveLength(sent);
});

test('an apply in another version that changes no value does not convert the object', () => {
  const [v1, v2] = ['v1', 'v2'].map((version) => `autoscaling/${version}/default/horizontalpodautoscalers`);
  const metrics = ['cpu', 'memory'].map((name) => ({
    type: 'Resource',
    resource: { name, target: { type: 'Utilization', averageUtilization: 50 } },
  }));
  const spec = { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, metrics };
  harness.create(`${v2}`, { ...named, spec });
  const same = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', ...named, spec: { maxReplicas: 2 } };
  expect(harness.patch(`${v1}/a`, 'apply', same, applied).status).toBe(200);
  expect(harness.call(resourceRequest('get', `${v2}/a`)).body.spec.metrics).toEqual(metrics);
});

test('an absent selector does not match a label with an empty key', () => {
  const template = { metadata: { labels: { '': 'a' } }, spec: { containers } };
  const response = harness.create('apps/v1/default/daemonsets', { ...named, spec: { template } });
  expect(fieldsOf(response)).toContain('spec.template.metadata.labels');
});

test('a strategic patch needs no merge keys for an empty list', () => {
  const path = 'storage.k8s.io/v1/-/csinodes';
  harness.create(path, { ...named, spec: { drivers: [] } });
  const response = harness.patch(`${path}/a`, 'strategic', { spec: { drivers: [{ nodeID: 'a' }] } });
  expect(fieldsOf(response)).toContain('spec.drivers[0].name');
});

test.each([
  [{ storage: null }, false],
  [null, true],
])('the patch %j for the requests of a bound claim changes its fixed part: %s', (requests, isChanged) => {
  const path = 'core/v1/default/persistentvolumeclaims';
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  harness.create(path, { ...named, spec });
  harness.patch(`${path}/a/status`, 'merge', { status: { phase: 'Bound' } });
  const fields = fieldsOf(harness.patch(`${path}/a`, 'merge', { spec: { resources: { requests } } }));
  expect(fields).toContain('spec.resources[storage]');
  expect(fields.includes('spec')).toBe(isChanged);
});

test('an apply of a list in place of an int-or-string reports its conflict first', () => {
  const path = 'policy/v1/default/poddisruptionbudgets';
  harness.create(path, { ...named, spec: { minAvailable: 1 } });
  const body = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', ...named, spec: { minAvailable: [] } };
  const statusWith = (force: string): number =>
    harness.patch(`${path}/a`, 'apply', body, { parameters: { fieldManager: 'first', force } }).status;
  expect(['false', 'true'].map(statusWith)).toEqual([409, 400]);
});

test('a changed generateName must fit into a path, where a dot is a valid prefix', () => {
  const path = 'core/v1/default/configmaps';
  harness.create(path, named);
  const { details } = harness.patch(`${path}/a`, 'merge', { metadata: { generateName: 'a/b' } }).body;
  expect(details.causes.map(({ message }) => message)).toEqual([
    expect.stringContaining("may not contain '/'"),
    expect.stringContaining('a lowercase RFC 1123 subdomain'),
  ]);
  const dotted = { metadata: { generateName: '.' } };
  expect(harness.create('policy/v1/default/poddisruptionbudgets', dotted).status).toBe(201);
  expect(harness.create('rbac.authorization.k8s.io/v1/default/roles', dotted).status).toBe(422);
});

test('equal ownerReferences are stored once, with a warning', () => {
  const path = 'core/v1/default/configmaps';
  const owner = { apiVersion: 'v1', kind: 'Pod', name: 'a', uid: 'u' };
  const distinct = [owner, { ...owner, controller: true }];
  const body = { metadata: { name: 'a', ownerReferences: [...distinct, owner] } };
  const warned = { parameters: { fieldValidation: 'Warn' } };
  const responses = [
    harness.create(path, body, warned),
    harness.update(`${path}/a`, body, warned),
    harness.patch(`${path}/a`, 'merge', body, warned),
  ];
  expect(responses.map((response) => response.body.metadata.ownerReferences)).toEqual([distinct, distinct, distinct]);
  expect(responses.map(({ warnings }) => warnings.map((text) => text.replace(/;.*;/, ';')))).toEqual([
    ['.metadata.ownerReferences contains duplicate entries; duplicate UID(s) observed: u'],
    ['.metadata.ownerReferences contains duplicate entries; duplicate UID(s) observed: u'],
    [
      '.metadata.ownerReferences contains duplicate entries after mutating admission happens; duplicate UID(s) observed: u',
    ],
  ]);
});

test('a collection cannot be written across namespaces', () => {
  harness.create('core/v1/default/configmaps', named);
  expect(harness.call(resourceRequest('deletecollection', 'core/v1/-/configmaps')).status).toBe(405);
  expect(harness.create('core/v1/-/configmaps', named).status).toBe(405);
  expect(harness.get('core/v1/default/configmaps/a').status).toBe(200);
});

test('a manager gets its first time for a selfLink, but not for other changes that are dropped', () => {
  const path = 'core/v1/default/configmaps';
  const map = { apiVersion: 'v1', kind: 'ConfigMap', ...named, data: { a: 'b' } };
  harness.create(path, map);
  const timeAfter = (body: object): string =>
    harness.patch(`${path}/a`, 'apply', body, applied).body.metadata.managedFields[0].time;
  expect(timeAfter(map)).toBeUndefined();
  const dropped = { name: 'a', generation: 7, creationTimestamp: '2020-01-01T00:00:00Z' };
  expect(timeAfter({ ...map, metadata: dropped })).toBeUndefined();
  expect(timeAfter({ ...map, metadata: { name: 'a', selfLink: 'a' } })).toBeDefined();
});

test('a deletecollection with a limit returns a continue token', () => {
  for (const name of ['a', 'b']) harness.create(pods, { metadata: { name }, spec: { containers } });
  const { metadata } = harness.call(resourceRequest('deletecollection', pods, { parameters: { limit: '1' } })).body;
  expect(metadata).toMatchObject({ continue: expect.any(String), remainingItemCount: 1 });
});

test('a namespace that is being deleted refuses an object by its generateName', () => {
  harness.create('core/v1/-/namespaces', named);
  harness.delete('core/v1/-/namespaces/a');
  expect(harness.create('core/v1/a/configmaps', { metadata: { generateName: 'b-' } }).body.details.name).toBe('b-');
});
