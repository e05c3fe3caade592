/** HorizontalPodAutoscalers for clients of autoscaling/v1, which has fewer fields than the stored version. */
import { expect, test } from 'vitest';
import { Harness, type Tree } from './harness.ts';

const v1 = 'autoscaling/v1/default/horizontalpodautoscalers';
const v2 = 'autoscaling/v2/default/horizontalpodautoscalers';
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
const selector = { matchLabels: { a: 'b' } };
const metric = { name: 'queue', selector };
const describedObject = { kind: 'Service', name: 'web' };
const metrics = [
  { type: 'Resource', resource: { name: 'memory', target: { type: 'AverageValue', averageValue: '1Gi' } } },
  { type: 'Pods', pods: { metric, target: { type: 'AverageValue', averageValue: '5' } } },
  { type: 'Object', object: { describedObject, metric, target: { type: 'Value', value: '2' } } },
  { type: 'Object', object: { describedObject, metric, target: { type: 'AverageValue', averageValue: '2' } } },
  { type: 'External', external: { metric, target: { type: 'Value', value: '3' } } },
  {
    type: 'ContainerResource',
    containerResource: { name: 'cpu', container: 'c', target: { type: 'Utilization', averageUtilization: 5 } },
  },
  { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 70 } } },
];
const policies = [{ type: 'Pods', value: 1, periodSeconds: 60 }];
const behavior = {
  scaleDown: { stabilizationWindowSeconds: 60, selectPolicy: 'Min', policies, tolerance: '50m' },
  scaleUp: { stabilizationWindowSeconds: 0, selectPolicy: 'Max', policies },
};

function serverWithAutoscaler(): Harness {
  const harness = new Harness();
  const spec = { scaleTargetRef, minReplicas: 2, maxReplicas: 5, metrics, behavior };
  expect(harness.create(v2, { metadata: { name: 'a' }, spec }).status).toBe(201);
  return harness;
}

test('a client of v1 sees the other fields in annotations, as Kubernetes writes them', () => {
  const { metadata, spec } = serverWithAutoscaler().get(`${v1}/a`).body;
  expect(spec).toEqual({ scaleTargetRef, minReplicas: 2, maxReplicas: 5, targetCPUUtilizationPercentage: 70 });
  const note = (name: string): unknown => JSON.parse(metadata.annotations[`autoscaling.alpha.kubernetes.io/${name}`]);
  expect(note('metrics')).toEqual([
    { type: 'Resource', resource: { name: 'memory', targetAverageValue: '1Gi' } },
    { type: 'Pods', pods: { metricName: 'queue', targetAverageValue: '5', selector } },
    { type: 'Object', object: { target: describedObject, metricName: 'queue', targetValue: '2', selector } },
    {
      type: 'Object',
      object: { target: describedObject, metricName: 'queue', targetValue: '0', selector, averageValue: '2' },
    },
    { type: 'External', external: { metricName: 'queue', metricSelector: selector, targetValue: '3' } },
    { type: 'ContainerResource', containerResource: { name: 'cpu', container: 'c', targetAverageUtilization: 5 } },
  ]);
  const policy = '{"Type":"Pods","Value":1,"PeriodSeconds":60}';
  expect(metadata.annotations['autoscaling.alpha.kubernetes.io/behavior']).toBe(
    `{"ScaleUp":{"StabilizationWindowSeconds":0,"SelectPolicy":"Max","Policies":[${policy}],"Tolerance":null},` +
      `"ScaleDown":{"StabilizationWindowSeconds":60,"SelectPolicy":"Min","Policies":[${policy}],"Tolerance":"50m"}}`,
  );
});

test('a v1 client preserves fields that v1 lacks', () => {
  const harness = serverWithAutoscaler();
  const { spec } = harness.get(`${v2}/a`).body;
  const object = harness.get(`${v1}/a`).body;
  object.spec.maxReplicas = 6;
  expect(harness.update(`${v1}/a`, object).status).toBe(200);
  expect(harness.patch(`${v1}/a`, 'merge', { metadata: { labels: { a: 'b' } } }).status).toBe(200);
  const after = harness.get(`${v2}/a`).body;
  expect(after.spec).toEqual({ ...spec, maxReplicas: 6 });
  expect(after.metadata).not.toHaveProperty('annotations');
});

test('a status is the same in both versions', () => {
  const harness = serverWithAutoscaler();
  const conditions = [{ type: 'AbleToScale', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' }];
  const current = { averageUtilization: 40, averageValue: '400m' };
  const status = {
    currentReplicas: 2,
    desiredReplicas: 3,
    currentMetrics: [{ type: 'Resource', resource: { name: 'cpu', current } }],
    conditions,
  };
  const written = harness.patch(`${v2}/a/status`, 'merge', { status });
  expect(written.body.status).toEqual(status);
  const old: Tree = harness.get(`${v1}/a`).body;
  expect(old.status).toEqual({ currentReplicas: 2, desiredReplicas: 3, currentCPUUtilizationPercentage: 40 });
  old.status.desiredReplicas = 4;
  expect(harness.update(`${v1}/a/status`, old).status).toBe(200);
  expect(harness.get(`${v2}/a`).body.status).toEqual({ ...status, desiredReplicas: 4 });
});

test('annotations with such fields are never stored, and ignored if they cannot be read', () => {
  const annotations = {
    'autoscaling.alpha.kubernetes.io/metrics': '[1]',
    'autoscaling.alpha.kubernetes.io/behavior': '3',
  };
  for (const version of [v1, v2]) {
    const harness = new Harness();
    const object = { metadata: { name: 'a', annotations }, spec: { scaleTargetRef, maxReplicas: 5 } };
    expect(harness.create(version, object).status).toBe(201);
    const { metadata, spec } = harness.get(`${v2}/a`).body;
    expect(metadata).not.toHaveProperty('annotations');
    expect(spec).not.toHaveProperty('behavior');
    expect(harness.get(`${v1}/a`).body.status).toMatchObject({ currentReplicas: 0 });
  }
});
