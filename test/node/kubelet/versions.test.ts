/** New versions of a pod. Most only contain the status that the kubelet itself has written, and must have no effect. */
import { expect, test } from 'vitest';
import { findCondition } from '../../../src/kubernetes/kinds/condition.ts';
import type { Container, Pod, PodSpec } from '../../../src/kubernetes/kinds/pod/types.ts';
import { PodAllocation } from '../../../src/node/kubelet/allocation/pod-allocation.ts';
import { NodeBench } from './node-bench.ts';

const container = { name: 'main', image: 'app', imagePullPolicy: 'IfNotPresent' } as const;
const withLabels = (rest: Partial<Container> = {}): Partial<PodSpec> => ({
  containers: [{ ...container, ...rest, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
  volumes: [{ name: 'data', downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } }],
});

/** A copy, as a watch brings it. */
function fresh(pod: Pod, metadata: Partial<Pod['metadata']> = {}): Pod {
  const copy = JSON.parse(JSON.stringify(pod)) as Pod;
  return { ...copy, metadata: { ...copy.metadata, ...metadata } };
}

const volumesSet = (bench: NodeBench): number => bench.kubelet.runtimeCalls.get('setVolume') ?? 0;

test('a version with only another status keeps the same spec object, and has no effect', () => {
  const bench = new NodeBench();
  bench.add('web', withLabels());
  const { spec } = bench.kubelet.find('default', 'web', '')?.pod ?? {};
  const before = [...bench.kubelet.runtimeCalls];
  const { status } = bench.kubelet.find('default', 'web', '') ?? {};
  bench.set(fresh(bench.pod('web'), { resourceVersion: '9' }));
  const worker = bench.kubelet.find('default', 'web', '');
  expect(worker?.pod.metadata.resourceVersion).toBe('9');
  expect(worker?.pod.spec).toBe(spec);
  expect(worker?.status).toBe(status);
  expect([...bench.kubelet.runtimeCalls]).toEqual(before);
});

test('changed labels reach a volume of the downward API, each time', () => {
  const bench = new NodeBench();
  bench.add('web', withLabels());
  for (const [index, labels] of [{ app: 'a' }, { app: 'b' }, { app: 'b' }].entries()) {
    bench.set(fresh(bench.pod('web'), { labels, resourceVersion: String(index) }));
  }
  expect(bench.file('web', 'data', 'labels')).toBe('app="b"');
  expect(volumesSet(bench)).toBe(3);
});

test('when an ephemeral container is added, the objects that it needs are watched', () => {
  const bench = new NodeBench();
  bench.add('web', {});
  const pod = fresh(bench.pod('web'));
  const envFrom = [{ configMapRef: { name: 'settings' } }];
  const ephemeralContainers = [{ name: 'shell', image: 'busybox', envFrom }];
  bench.set({ ...pod, spec: { ...pod.spec, ephemeralContainers } });
  expect(bench.watched).toContain('configmaps/default/settings');
});

const asking = (cpu: string): Partial<PodSpec> => ({
  containers: [{ ...container, resources: { requests: { cpu } } }],
});

test('resources that were allocated in a resize count when later pods are admitted', () => {
  const bench = new NodeBench();
  bench.add('first', asking('1'));
  bench.add('second', asking('1'));
  const pod = fresh(bench.pod('first'), { generation: 2 });
  bench.set({ ...pod, spec: { ...pod.spec, ...asking('2500m') } });
  bench.add('third', asking('1'));
  expect(bench.status('third')).toMatchObject({
    reason: 'OutOfcpu',
    message: "Pod was rejected: Node didn't have enough resource: cpu, requested: 1000, used: 3500, capacity: 4000",
  });
});

test('a pod can be deleted while its resize waits for resources', () => {
  const bench = new NodeBench();
  bench.add('other', asking('3'));
  bench.add('web', asking('500m'));
  const pod = fresh(bench.pod('web'), { generation: 2 });
  bench.set({ ...pod, spec: { ...pod.spec, ...asking('2') } });
  expect(findCondition(bench.status('web').conditions, 'PodResizePending')?.reason).toBe('Deferred');
  bench.delete('web');
  bench.runFor(60_000);
  expect(bench.has('web')).toBe(false);
});

test('an equal spec stays the same object, another one replaces it', () => {
  const pod: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers: [container] } };
  const allocation = new PodAllocation(pod);
  allocation.desired = fresh(pod, { labels: { app: 'web' } });
  expect(allocation.allocated.spec).toBe(pod.spec);
  expect(allocation.allocated.metadata.labels).toEqual({ app: 'web' });
  const other = { ...pod, spec: { containers: [{ ...container, image: 'app:2' }] } };
  allocation.desired = other;
  expect(allocation.allocated).toBe(other);
});

test('a pod without init containers is initialized from the beginning, another when they have succeeded', () => {
  const bench = new NodeBench();
  bench.isRuntimeSilent = true;
  bench.add('plain');
  bench.add('prepared', { initContainers: [{ ...container, name: 'setup' }] });
  const initialized = (name: string) => findCondition(bench.status(name).conditions, 'Initialized');
  expect(initialized('plain')).toMatchObject({ status: 'True' });
  expect(initialized('prepared')).toMatchObject({
    status: 'False',
    reason: 'ContainersNotInitialized',
    message: 'containers with incomplete status: [setup]',
  });
  expect(findCondition(bench.status('plain').conditions, 'PodReadyToStartContainers')?.status).toBe('False');
});

test('a kubelet that is restarted before a pod has a sandbox creates one', () => {
  const bench = new NodeBench();
  const { runtime } = bench;
  const handle = runtime.handle.bind(runtime);
  let isAway = true;
  runtime.handle = (request, ask, ...now) =>
    isAway && ask.type === 'runPodSandbox' ? { replies: [], changes: [] } : handle(request, ask, ...now);
  bench.add('web');
  isAway = false;
  bench.restartKubelet();
  expect(bench.status('web').phase).toBe('Running');
  expect(bench.sandbox('web').config.attempt).toBe(0);
});
