/** Values that validation accepts, and that the property in test/control-plane/boundaries draws only rarely. */
import { expect, test } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { clusterRoleAggregationController } from '../../../src/control-plane/controllers/clusterroleaggregation/controller.ts';
import { podChange } from '../../../src/control-plane/controllers/job/manage.ts';
import { indexOf } from '../../../src/control-plane/controllers/job/pods.ts';
import type { Tally } from '../../../src/control-plane/controllers/job/tally.ts';
import { nextStep, ranksOf } from '../../../src/control-plane/controllers/statefulset/order.ts';
import { scaledValue } from '../../../src/kubernetes/api/int-or-string.ts';
import { indexesProblem, parseIndexes } from '../../../src/kubernetes/kinds/job/indexes.ts';
import type { Job } from '../../../src/kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import { deviceUsageOf } from '../../../src/kubernetes/kinds/resourcequota/device-usage.ts';
import { secretStrategy } from '../../../src/kubernetes/kinds/secret/strategy.ts';
import type { StatefulSet } from '../../../src/kubernetes/kinds/statefulset/strategy.ts';
import { AddressPool } from '../../../src/node/kubelet/node/address-pool.ts';
import { caches, context } from './builders.ts';

const int32Max = 2 ** 31 - 1;
const nowMs = 0 as WallMs;

test('a StatefulSet with 2^31 - 1 replicas creates its lowest missing pods, and keeps one with a high ordinal', () => {
  const set = {
    metadata: { name: 'web' },
    spec: { replicas: int32Max, podManagementPolicy: 'Parallel' },
  } as StatefulSet;
  const pods = ['web-1', 'web-2000000000'].map((name) => ({ metadata: { name } }) as Pod);
  const { creations, deletions } = nextStep(set, ranksOf(set, pods), 'web-a', () => false, nowMs);
  expect(creations.slice(0, 3)).toEqual([0, 2, 3]);
  expect(creations).toHaveLength(500);
  expect(deletions).toEqual([]);
  expect(ranksOf(set, pods).replicas.get(2_000_000_000)).toBe(pods[1]);
});

test.each([
  ['', [0, 1]],
  ['0,2-2147483640', [1, 2_147_483_641]],
])('an indexed Job with 2^31 - 1 completions, of which %j are done, creates the pods %j', (done, want) => {
  const job = { metadata: {}, spec: { completionMode: 'Indexed', completions: int32Max, parallelism: 2 } } as Job;
  const tally = { completedIndexes: parseIndexes(done, int32Max), failedIndexes: [], succeededTotal: 0 };
  const view = { pods: [], active: [], terminating: [] };
  expect(podChange(job, view, tally as unknown as Tally, 1, nowMs).creations).toEqual(want);
});

test('indexes with a plus sign are read as validation accepts them', () => {
  expect(indexesProblem('+1-+3', 5)).toBeNull();
  expect(parseIndexes('+1-+3', 5)).toEqual([{ first: 1, last: 3 }]);
});

test('a percentage with hundreds of digits of no replicas is 0', () => {
  expect(scaledValue(`${'9'.repeat(400)}%`, 0, 'up')).toBe(0);
});

test('the type of a Secret can be the name of a property of all objects', () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: {}, type: 'constructor' };
  expect(secretStrategy.validate?.(secret, undefined as never)).toEqual([]);
});

test('a completion index can have ten digits', () => {
  const annotations = { 'batch.kubernetes.io/job-completion-index': '2147483646' };
  expect(indexOf({ metadata: { annotations } } as unknown as Pod)).toBe(2_147_483_646);
});

test.each(['192.0.2.7/32', '2001:db8::/64', '::/0'])('a node with the podCIDR %s has no address for pods', (cidr) => {
  expect(new AddressPool(cidr).allocate('uid')).toBeNull();
});

test('a quota counts a claim for 2^63 - 1 devices, which is a bigint in the API server', () => {
  const requests = [{ name: 'a', exactly: { deviceClassName: 'a', count: 2n ** 63n - 1n } }];
  expect([...deviceUsageOf({ spec: { devices: { requests } } } as never).values()]).toEqual([2 ** 63]);
});

test('two ClusterRoles that aggregate each other do not swap their rules forever', () => {
  const controller = clusterRoleAggregationController;
  const roles = ['get', 'list'].map((verb) => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: verb },
    aggregationRule: { clusterRoleSelectors: [{}] },
    rules: [{ verbs: [verb], nonResourceURLs: ['/a'] }],
  }));
  const [first, second] = roles.map(({ metadata }) => {
    const observed = controller.observe(metadata.name, caches(controller, { roles }));
    return controller.reconcile(observed as never, context() as never).groups.flat()[0]?.body as { rules: unknown };
  });
  expect(first?.rules).toEqual(second?.rules);
});
