/** The resources that a pod needs on its node. All components compute the same values. */
import { expect, test } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { requestsOf as ofNodeGroups } from '../../../src/control-plane/controllers/nodeautoscaler/capacity.ts';
import { requestsOf as ofScheduler } from '../../../src/control-plane/scheduler/resources.ts';
import { setPodDefaults } from '../../../src/kubernetes/kinds/pod/defaults.ts';
import { qosClassOf } from '../../../src/kubernetes/kinds/pod/qos.ts';
import { podRequests } from '../../../src/kubernetes/kinds/pod/requests.ts';
import type { Pod, PodSpec } from '../../../src/kubernetes/kinds/pod/types.ts';
import { chargeOf, unnamedBy } from '../../../src/kubernetes/kinds/resourcequota/usage.ts';

const asks = (cpu: string, more: object = {}) => ({ name: cpu, image: 'x', resources: { requests: { cpu } }, ...more });
const podOf = (spec: object): Pod =>
  ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec }) as unknown as Pod;
const quota = {
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'q' },
  spec: { hard: { 'requests.cpu': '10' } },
} as const;

test.each<[string, object, number]>([
  ['its containers together', { containers: [asks('1'), asks('500m')] }, 1_500],
  [
    'its neediest init container, if that is more',
    { initContainers: [asks('3'), asks('2')], containers: [asks('1')] },
    3_000,
  ],
  [
    'sidecars, and what starts behind them',
    { initContainers: [asks('1', { restartPolicy: 'Always' }), asks('3')], containers: [asks('2')] },
    4_000,
  ],
  ['pod-level requests', { resources: { requests: { cpu: '4' } }, containers: [asks('1')] }, 4_000],
  ['pod overhead', { overhead: { cpu: '250m' }, containers: [asks('1')] }, 1_250],
])('scheduler, kubelet, quotas and node groups count %s', (_what, spec, millis) => {
  const pod = podOf(spec);
  expect(ofScheduler(pod).get('cpu')).toBe(millis);
  expect(podRequests(pod).get('cpu')).toBe(BigInt(millis) * 1_000_000n);
  expect(ofNodeGroups(pod).get('cpu')).toBe(BigInt(millis) * 1_000_000n);
  const charge = chargeOf(quota, { group: '', resource: 'pods' }, pod as never, 0 as WallMs);
  expect(charge.get('requests.cpu')?.nanos).toBe(BigInt(millis) * 1_000_000n);
});

test('with pod-level limits, requests default to those of the containers, or else to the limits', () => {
  const pod = podOf({ resources: { limits: { cpu: '4', memory: '1Gi' } }, containers: [asks('1'), asks('500m')] });
  setPodDefaults(pod);
  expect(pod.spec.resources?.requests).toEqual({ cpu: '1500m', memory: '1Gi' });
});

test('pod-level resources determine the QoS class and satisfy a quota', () => {
  const spec = { containers: [{ name: 'a', image: 'x' }] } as unknown as PodSpec;
  const whole = { limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '1', memory: '1Gi' } };
  expect(qosClassOf(podOf(spec))).toBe('BestEffort');
  expect(qosClassOf(podOf({ ...spec, resources: whole }))).toBe('Guaranteed');
  expect(unnamedBy(quota, podOf(spec))).toBe('requests.cpu for: a');
  expect(unnamedBy(quota, podOf({ ...spec, resources: whole }))).toBe('');
});
