/**
 * If another component overwrites a status, the kubelet writes it again. The node lifecycle controller does this when a
 * node seems to be gone.
 */
import { expect, test } from 'vitest';
import { findCondition } from '../../../src/kubernetes/kinds/condition.ts';
import { type PodStatus } from '../../../src/kubernetes/kinds/pod/types.ts';
import { NodeBench } from './node-bench.ts';

function markUnready(bench: NodeBench, resourceVersion: string): void {
  const pod = bench.pod('web');
  const conditions = (pod.status?.conditions ?? []).map((condition) =>
    condition.type === 'Ready' ? { ...condition, status: 'False' as const } : condition,
  );
  bench.set({ ...pod, metadata: { ...pod.metadata, resourceVersion }, status: { ...pod.status, conditions } });
}

test('a restarted kubelet that had nothing to write restores the overwritten condition Ready', () => {
  const bench = new NodeBench();
  bench.add('web');
  const { metadata, ...pod } = bench.pod('web');
  bench.set({ ...pod, metadata: { ...metadata, resourceVersion: '7' } });
  bench.restartKubelet();
  markUnready(bench, '9');
  expect(findCondition(bench.status('web').conditions, 'Ready')?.status).toBe('True');
});

const falsified =
  (type: string) =>
  (status: PodStatus): PodStatus => ({
    conditions: (status.conditions ?? []).map((each) => (each.type === type ? { ...each, status: 'False' } : each)),
  });

test.each<[string, (status: PodStatus) => PodStatus]>([
  ['PodScheduled', falsified('PodScheduled')],
  ['Initialized', falsified('Initialized')],
  ['PodReadyToStartContainers', falsified('PodReadyToStartContainers')],
  ['the address', () => ({ podIP: '10.9.9.9' })],
  ['the states of containers', () => ({ containerStatuses: [] })],
])('the kubelet restores %s', (_name, change) => {
  const bench = new NodeBench();
  bench.add('web');
  bench.restartKubelet();
  const pod = bench.pod('web');
  const status = bench.status('web');
  bench.set({ ...pod, metadata: { ...pod.metadata, resourceVersion: '99' }, status: { ...status, ...change(status) } });
  expect(bench.status('web')).toEqual(status);
});
