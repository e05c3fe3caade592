/**
 * Goal: if an adapter for metrics returns any invalid data, autoscalers report that there are no metrics, and continue.
 * Method: a function replaces the adapter.
 */
import { expect, test } from 'vitest';
import { Cluster, type LogEntry } from '../../../src/index.ts';

type Tree = ReturnType<typeof JSON.parse>;

const registration = (group: string, version: string): string => `
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: ${version}.${group} }
spec:
  service: { name: adapter, namespace: default }
  group: ${group}
  version: ${version}
  groupPriorityMinimum: 100
  versionPriority: 100
---`;

const manifest = `
apiVersion: v1
kind: Service
metadata: { name: adapter }
spec: { type: ExternalName, externalName: adapter.example.com }
---${registration('custom.metrics.k8s.io', 'v1beta2')}${registration('metrics.k8s.io', 'v1beta1')}
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: main, image: web, resources: { requests: { cpu: 100m } } }] }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  maxReplicas: 3
  metrics:
    - { type: Pods, pods: { metric: { name: requests }, target: { type: AverageValue, averageValue: '5' } } }
    - { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }
`;

const nameless = { describedObject: 5, value: {}, metadata: 3, containers: 7 };
const named = { describedObject: { name: 'a' }, value: 'x', timestamp: 7, containers: [null, { name: 'a', usage: 7 }] };

test.each<[string, Tree]>([
  ['a text', 'none'],
  ['items that are none', { items: 7 }],
  ['items of other types', { items: [null, {}, nameless, named] }],
  ['an error that is no Status', null],
])('an autoscaler survives an adapter that responds with %s', async (_what, body) => {
  const faults: LogEntry[] = [];
  const log = (entry: LogEntry): void => void (entry.level === 'error' && faults.push(entry));
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, masters: 1, nodes: 1, log });
  cluster.extensions.handle('https://adapter.default.svc:443', ({ target }) => {
    if (/^\/apis\/[^/]+\/[^/]+$/.test(target)) return { body: { kind: 'APIResourceList', resources: [] } };
    if (body === null) throw new Error('<html>');
    return { body };
  });
  await cluster.apply(manifest);
  await cluster.waitFor('apiservice/v1beta2.custom.metrics.k8s.io', 'Available');
  const isInactive = ({ status }: Tree): boolean =>
    (status?.conditions ?? []).some((each: Tree) => each.type === 'ScalingActive' && each.status === 'False');
  await cluster.waitFor('hpa/web', isInactive);
  await cluster.sleep(5_000);
  expect(faults).toEqual([]);
});
