/** The final phase of a pod never changes. */
import { expect, test } from 'vitest';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { Kubelet } from '../../../src/node/kubelet/kubelet.ts';
import { kubeletLimits } from '../../../src/node/kubelet/limits.ts';
import { PodTermination } from '../../../src/node/kubelet/pod/pod-termination.ts';

const eviction = { reason: 'Evicted', message: 'The node was low on resource: memory.' };

test.each(['Succeeded', 'Failed'] as const)('a pod that ended as %s before the kubelet started stays so', (phase) => {
  const termination = new PodTermination({ phase }, 0 as MonotonicMs);
  termination.terminate(eviction, 5_000);
  expect(termination).toMatchObject({ phase, failure: null, hasBegun: true, killAtMs: 5_000 });
});

test('a running pod fails once, and a later failure can only kill it earlier', () => {
  const termination = new PodTermination({ phase: 'Running' }, 0 as MonotonicMs);
  termination.terminate(eviction, 5_000);
  termination.terminate({ reason: 'Preempting', message: 'another pod needs its place' }, 9_000);
  expect(termination).toMatchObject({ phase: 'Failed', failure: eviction, killAtMs: 5_000 });
  termination.terminate({ reason: 'Preempting', message: 'another pod needs its place' }, 2_000);
  expect(termination).toMatchObject({ phase: 'Failed', failure: eviction, killAtMs: 2_000 });
});

test('a node that shuts down while its kubelet still gets the pods stops each pod once', () => {
  const allocatable = { cpu: '4', memory: '8Gi', pods: '110' };
  const kubelet = new Kubelet({ nodeName: 'node-0', hostIp: '192.168.0.10', limits: kubeletLimits, allocatable });
  const moment = { monotonicMs: 0 as MonotonicMs, wallMs: 1_700_000_000_000 as WallMs };
  const metadata = { name: 'web', namespace: 'default', uid: 'uid-web' };
  const spec = { nodeName: 'node-0', containers: [{ name: 'main', image: 'app' }] };
  kubelet.podSet({ apiVersion: 'v1', kind: 'Pod', metadata, spec, status: { phase: 'Pending' } }, moment);
  kubelet.shutDown({ graceMs: 3_000, criticalMs: 1_000 }, moment);
  kubelet.begin(moment);
  kubelet.listed([], [], moment);
  expect(kubelet.pods().map(({ status }) => status)).toMatchObject([{ phase: 'Failed', reason: 'Terminated' }]);
});
