/** Responses that the comparison with kube-apiserver has corrected. */
import { beforeEach, expect, test } from 'vitest';
import { Harness } from './harness.ts';

const deployments = 'apps/v1/default/deployments';
const web = `${deployments}/web`;
const pods = 'core/v1/default/pods';
const containers = [{ name: 'main', image: 'web:1' }];
const template = { metadata: { labels: { app: 'web' } }, spec: { containers } };
const workload = { selector: { matchLabels: { app: 'web' } }, template };

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

const apply = (path, body) => harness.patch(path, 'apply', body, { parameters: { fieldManager: 'me' } });
const causesOf = ({ body }) => body.details.causes.map(({ field, message }) => `${field}: ${message}`);

test('a free-form field of a built-in kind can be applied, and has one owner', () => {
  const revision = { apiVersion: 'apps/v1', kind: 'ControllerRevision', metadata: { name: 'a' }, revision: 1 };
  const { body } = apply('apps/v1/default/controllerrevisions/a', { ...revision, data: { spec: { a: [1] } } });
  expect(body.data).toEqual({ spec: { a: [1] } });
  expect(body.metadata.managedFields[0].fieldsV1['f:data']).toEqual({});
});

test('the owner of a scale has no time, and a scale to 0 has no owner', () => {
  harness.create(deployments, { metadata: { name: 'web' }, spec: workload });
  const scalersAfter = (replicas) => {
    harness.patch(`${web}/scale`, 'merge', { spec: { replicas } });
    return harness.get(web).body.metadata.managedFields.filter(({ subresource }) => subresource === 'scale');
  };
  expect(scalersAfter(3).map(({ time, fieldsV1 }) => [time, fieldsV1])).toEqual([
    [undefined, { 'f:spec': { 'f:replicas': {} } }],
  ]);
  expect(scalersAfter(0)).toEqual([]);
});

test('a conflict about a scale names the version of the Scale', () => {
  harness.create(deployments, { metadata: { name: 'web' }, spec: workload });
  const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'web' }, spec: { replicas: 3 } };
  expect(apply(`${web}/scale`, scale).body.message).toMatch(/ using autoscaling\/v1: \.spec\.replicas$/);
});

test('conflicts are grouped by manager', () => {
  harness.create('core/v1/default/configmaps', { metadata: { name: 'a' }, data: { a: '1', b: '1' } });
  const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { a: '2', b: '2' } };
  expect(apply('core/v1/default/configmaps/a', map).body.message).toMatch(/using v1:\n- \.data\.a\n- \.data\.b$/);
});

test('a merge patch drops null fields in the items of a list', () => {
  harness.create(deployments, { metadata: { name: 'web' }, spec: workload });
  const spec = { containers: [{ ...containers[0], resources: { limits: { cpu: null, memory: '1Gi' } } }] };
  const { body } = harness.patch(web, 'merge', { spec: { template: { spec } } });
  expect(body.spec.template.spec.containers[0].resources.limits).toEqual({ memory: '1Gi' });
});

test('a pod has one address of each family', () => {
  harness.create(pods, { metadata: { name: 'a' }, spec: { containers } });
  const write = (...ips) =>
    harness.patch(`${pods}/a/status`, 'merge', { status: { podIPs: ips.map((ip) => ({ ip })) } });
  expect(write('10.1.0.1', '10.1.0.2').body.message).toContain('may specify no more than one IP for each IP family');
  expect(write('10.1.0.1', 'fd00::1').body.status.podIP).toBe('10.1.0.1');
});

test.each([
  [{ ready: 2, active: 1 }, 'status.ready: Invalid value: 2: cannot set more ready pods than active'],
  [{ completionTime: '2020-01-01T00:00:00Z' }, 'cannot set completionTime when there is no Complete=True condition'],
  [{ conditions: [{ type: 'Failed', status: 'True' }] }, 'without the FailureTarget=true condition'],
  [{ uncountedTerminatedPods: { succeeded: ['a'], failed: ['a'] } }, 'failed[0]: Duplicate value: "a"'],
])('the status %j of a Job is refused', (status, message) => {
  const spec = { template: { spec: { containers, restartPolicy: 'Never' } } };
  harness.create('batch/v1/default/jobs', { metadata: { name: 'a' }, spec });
  expect(harness.patch('batch/v1/default/jobs/a/status', 'merge', { status }).body.message).toContain(message);
});

test('a Deployment cannot have more ready replicas than replicas', () => {
  harness.create(deployments, { metadata: { name: 'web' }, spec: workload });
  expect(causesOf(harness.patch(`${web}/status`, 'merge', { status: { replicas: 1, readyReplicas: 2 } }))).toEqual([
    'status.readyReplicas: Invalid value: 2: cannot be greater than status.replicas',
  ]);
});

test('a DaemonSet counts the changes of its template', () => {
  const sets = 'apps/v1/default/daemonsets';
  const count = ({ body }) => body.metadata.annotations['deprecated.daemonset.template.generation'];
  expect(count(harness.create(sets, { metadata: { name: 'a' }, spec: workload }))).toBe('1');
  expect(count(harness.patch(`${sets}/a`, 'merge', { spec: { minReadySeconds: 1 } }))).toBe('1');
  expect(count(harness.patch(`${sets}/a`, 'merge', { spec: { template: { spec: { hostname: 'a' } } } }))).toBe('2');
  expect(count(harness.patch(`${sets}/a/status`, 'merge', { metadata: { annotations: null } }))).toBe('2');
});

test.each([
  [{ volumes: [{ name: 'a', nfs: { path: 'a' } }] }, ['volumes[0].nfs.server: Required', 'must be an absolute path']],
  [{ os: { name: 'plan9' } }, ['spec.os: Unsupported value: "plan9"']],
])('a pod with %j is refused', (spec, messages) => {
  const response = harness.create(pods, { metadata: { name: 'a' }, spec: { containers, ...spec } });
  expect(causesOf(response)).toEqual(messages.map((message) => expect.stringContaining(message)));
});
