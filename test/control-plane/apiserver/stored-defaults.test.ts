/**
 * Objects that an earlier version has stored, without newer defaults. They are returned with these defaults, and can be
 * changed like others.
 */
import { expect, test } from 'vitest';
import { utf8Text } from '../../../src/base/bytes.ts';
import { age } from './aged-object.ts';
import { type Ask, Harness, resourceRequest, type Tree } from './harness.ts';

const metadata = { name: 'a' };
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const containers = [{ name: 'c', image: 'nginx' }];
const ephemeral = { volumes: [{ name: 'v', ephemeral: { volumeClaimTemplate: { spec: claim } } }], containers };
const device = { devices: { requests: [{ name: 'a', exactly: { deviceClassName: 'x' } }] } };

const cases: readonly (readonly [string, string, string, object, (object: Tree) => void, (object: Tree) => unknown])[] =
  [
    [
      'a pod with a volume of its own',
      'core/v1/default/pods',
      '/registry/pods/default/a',
      { spec: ephemeral },
      (pod) => delete pod.spec.volumes[0].ephemeral.volumeClaimTemplate.spec.volumeMode,
      (pod) => pod.spec.volumes[0].ephemeral.volumeClaimTemplate.spec.volumeMode,
    ],
    [
      'a pod with an empty list of limits',
      'core/v1/default/pods',
      '/registry/pods/default/a',
      { spec: { containers: [{ name: 'c', image: 'nginx', resources: { requests: { cpu: '1' } } }] } },
      (pod) => {
        pod.spec.containers[0].resources.limits = {};
      },
      (pod) => pod.spec.containers[0].resources.requests.cpu,
    ],
    [
      'a deployment',
      'apps/v1/default/deployments',
      '/registry/apps/deployments/default/a',
      {
        spec: {
          selector: { matchLabels: { a: 'b' } },
          template: { metadata: { labels: { a: 'b' } }, spec: ephemeral },
        },
      },
      (deployment) => delete deployment.spec.template.spec.volumes[0].ephemeral.volumeClaimTemplate.spec.volumeMode,
      (deployment) => deployment.spec.template.spec.volumes[0].ephemeral.volumeClaimTemplate.spec.volumeMode,
    ],
    [
      'a claim for devices',
      'resource.k8s.io/v1/default/resourceclaims',
      '/registry/resource.k8s.io/resourceclaims/default/a',
      { spec: device },
      ({ spec }) => {
        spec.devices.requests[0].exactly = { deviceClassName: 'x' };
      },
      ({ spec }) => spec.devices.requests[0].exactly.allocationMode,
    ],
    [
      'a CSIDriver',
      'storage.k8s.io/v1/-/csidrivers',
      '/registry/storage.k8s.io/csidrivers/a',
      { spec: {} },
      (driver) => {
        driver.spec = {};
      },
      ({ spec }) => spec.attachRequired,
    ],
    [
      'an autoscaler with a null in its status',
      'autoscaling/v2/default/horizontalpodautoscalers',
      '/registry/autoscaling/horizontalpodautoscalers/default/a',
      { spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 2 } },
      ({ spec }) => delete spec.minReplicas,
      ({ spec, status }) => [spec.minReplicas, status.currentMetrics],
    ],
  ];

test.each(cases)('%s has new defaults, and can be labelled', (_, path, key, rest, change, read) => {
  const harness = new Harness();
  const created = harness.create(path, { metadata, ...rest }).body;
  const expected = read(created);
  expect(expected).toBeDefined();
  age(harness, key, change);
  harness.startApiServer('master-1');
  harness.settle(100);
  const call = (verb: 'get' | 'patch', ask: Ask = {}) =>
    harness.call(resourceRequest(verb, `${path}/a`, ask), 'master-1/apiserver').body;
  expect(read(call('get'))).toEqual(expected);
  const labelled = call('patch', { patch: 'merge', body: { metadata: { labels: { seen: 'yes' } } } });
  expect(labelled).toMatchObject({ metadata: { labels: { seen: 'yes' } } });
  expect(labelled.metadata.generation).toBe(created.metadata.generation);
});

test('the data of a ControllerRevision has the escapes that Go writes', () => {
  const harness = new Harness();
  const path = 'apps/v1/default/controllerrevisions';
  harness.create(path, { metadata, revision: 1, data: { args: ['a < b'] } });
  // The stored text of an earlier version has no escapes.
  age(harness, '/registry/apps/controllerrevisions/default/a', () => {});
  harness.startApiServer('master-1');
  harness.settle(100);
  const { response } = harness.call(resourceRequest('get', `${path}/a`), 'master-1/apiserver');
  expect(utf8Text(response.bytes)).toContain('"a \\u003c b"');
});

test('a pod under a LimitRange without default limits can be changed', () => {
  const harness = new Harness();
  const limits = [{ type: 'Container', defaultRequest: { cpu: '10m' } }];
  harness.create('core/v1/default/limitranges', { metadata, spec: { limits } });
  const pods = 'core/v1/default/pods';
  expect(harness.create(pods, { metadata, spec: { containers } }).body.spec.containers[0].resources).toEqual({
    requests: { cpu: '10m' },
  });
  expect(harness.patch(`${pods}/a`, 'merge', { metadata: { labels: { seen: 'yes' } } }).status).toBe(200);
});
