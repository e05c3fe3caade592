/** Tests rules of convergence with small states: each finds what is left undone, and spares what cannot be done. */
import { expect, test } from 'vitest';
import { admissionBlocker } from '../../../src/lab/checks/core/admission-reach.ts';
import { autoscalerRule } from '../../../src/lab/checks/core/autoscaler-rule.ts';
import { ClusterState } from '../../../src/lab/checks/core/cluster-state.ts';
import { objectWork, PendingWorkTracker } from '../../../src/lab/checks/core/convergence.ts';
import { deletionRules, followerRules } from '../../../src/lab/checks/core/object-rules.ts';
import { podRules } from '../../../src/lab/checks/core/pod-rules.ts';
import { workloadRules } from '../../../src/lab/checks/core/workload-rules.ts';

function object(apiVersion: string, kind: string, name: string, spec: object, status: object = {}): object {
  const namespace = ['Pod', 'Job', 'CronJob', 'Service'].includes(kind) ? 'default' : undefined;
  return { apiVersion, kind, metadata: { name, namespace, uid: name, labels: { app: name[0] } }, spec, status };
}

const node = (name: string, spec: object = {}): object =>
  object('v1', 'Node', name, spec, { allocatable: { pods: '9' } });
const unscheduled = { conditions: [{ type: 'PodScheduled', status: 'False' }] };
const pod = (name: string, spec: object): object =>
  object('v1', 'Pod', name, { schedulerName: 'default-scheduler', containers: [], ...spec }, unscheduled);
const job = (spec: object, status: object): object =>
  object('batch/v1', 'Job', 'work', { template: { spec: {} }, ...spec }, status);

const terminating = { deletionTimestamp: '1970-01-01T00:00:01Z' };
const withMetadata = (each: object, more: object): object => ({ ...each, metadata: { ...each.metadata, ...more } });

function stateOf(component: string, objects: readonly object[]): ClusterState {
  const nodes = new Map([
    ['n1', 'live'],
    ['n2', 'live'],
    ['down', 'dead'],
  ] as const);
  return new ClusterState(objects as never, {
    components: new Set([component]),
    nodes,
    hasFakeContainers: true,
    wallMs: 10_000,
  });
}

function pendingWorkOf(component: string, ...objects: readonly object[]): string {
  const state = stateOf(component, objects);
  const { pending, skipped } = objectWork(state, admissionBlocker(state));
  return [...pending.map(({ text }) => text), ...skipped.map((each) => `skipped: ${each.skipped}`)].join();
}

const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'a' } } };

test('a pod must be bound as soon as its affinity and its spread allow a node', () => {
  const near = pod('b', { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } });
  const spread = pod('a2', {
    topologySpreadConstraints: [{ maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...term }],
  });
  const first = pod('a1', { nodeName: 'n1' });
  expect(pendingWorkOf('scheduler', node('n1'), near)).toBe('');
  expect(pendingWorkOf('scheduler', node('n1'), near, first)).toContain('although n1 can run it');
  expect(pendingWorkOf('scheduler', node('n1'), node('n2', { unschedulable: true }), first, spread)).toBe('');
  expect(pendingWorkOf('scheduler', node('n1'), node('n2'), first, spread)).toContain('although n2 can run it');
});

test('a pod must preempt others, but not while it waits for its victims on another node', () => {
  const small = (name: string): object => object('v1', 'Node', name, {}, { allocatable: { pods: '1' } });
  const victim = pod('a', { nodeName: 'dead' });
  const deleted = withMetadata(victim, terminating);
  const leaving = {
    ...deleted,
    status: { conditions: [{ type: 'DisruptionTarget', reason: 'PreemptionByScheduler' }] },
  };
  const preemptor = { ...pod('c', { priority: 1 }), status: { ...unscheduled, nominatedNodeName: 'dead' } };
  const others = [small('n1'), small('dead'), pod('b', { nodeName: 'n1' }), preemptor];
  expect(pendingWorkOf('scheduler', ...others, victim)).toContain('although n1 can run it');
  expect(pendingWorkOf('scheduler', ...others, leaving)).toBe('');
  // Neither a pod that terminates for another reason, nor a node that cannot take the pod, is worth waiting for.
  expect(pendingWorkOf('scheduler', ...others, deleted)).toContain('although n1 can run it');
  const cordoned = others.with(1, { ...small('dead'), spec: { unschedulable: true } });
  expect(pendingWorkOf('scheduler', ...cordoned, leaving)).toContain('although n1 can run it');
  expect(pendingWorkOf('scheduler', ...others, leaving, small('n2'))).toContain('although n2 can run it');
});

test('a pod must leave a node that has a taint or is gone', () => {
  const tainted = node('n1', { taints: [{ key: 'own', effect: 'NoExecute' }] });
  const tolerant = pod('b', { nodeName: 'n1', tolerations: [{ operator: 'Exists' }] });
  const plain = pod('a', { nodeName: 'n1' });
  expect(pendingWorkOf('node-controller', tainted, plain, tolerant)).toBe(
    'Pod default/a is not evicted despite the taint own',
  );
  expect(pendingWorkOf('pod-garbage-collector', tainted, plain)).toBe('');
  expect(pendingWorkOf('pod-garbage-collector', plain)).toBe('Pod default/a outlives its node n1');
});

test('a finished Job must go after a short time to live', () => {
  const complete = { conditions: [{ type: 'Complete', status: 'True' }] };
  const pending = (ttlSecondsAfterFinished: number): string =>
    pendingWorkOf('ttl-after-finished-controller', job({ ttlSecondsAfterFinished }, complete));
  expect([pending(1), pending(600)]).toEqual(['Job default/work outlives its TTL', '']);
});

test('a CronJob with a short schedule must start Jobs, and must forget those that are gone', () => {
  const pending = (spec: object, status?: object): string =>
    pendingWorkOf(
      'cronjob-controller',
      object('batch/v1', 'CronJob', 'tick', { schedule: '@every 2s', ...spec }, status),
    );
  const [old, recent] = [1, 9].map((second) => ({ lastScheduleTime: `1970-01-01T00:00:0${second}Z` }));
  expect(pending({}, old)).toBe('CronJob default/tick starts no Job');
  expect([pending({}, recent), pending({ suspend: true }, old), pending({ schedule: '@daily' }, old)]).toEqual([
    '',
    '',
    '',
  ]);
  expect(pending({}, { ...recent, active: [{ name: 'tick-0', uid: 'gone' }] })).toContain('counts tick-0 as active');
});

test('a disk must leave a node on which no pod uses it', () => {
  const volume = object('v1', 'PersistentVolume', 'disk', { storageClassName: 'cloud', claimRef: { name: 'data' } });
  const spec = { nodeName: 'n1', source: { persistentVolumeName: 'disk' } };
  const attachment = object('storage.k8s.io/v1', 'VolumeAttachment', 'at', spec);
  const user = pod('a', { nodeName: 'n1', volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] });
  expect(pendingWorkOf('attachdetach-controller', volume, attachment, user)).toBe('');
  expect(pendingWorkOf('attachdetach-controller', volume, attachment)).toContain('where no pod uses it');
});

const readiness = (status: string): object => ({ conditions: [{ type: 'Ready', status }] });
const nodeThatIs = (name: string, status: string): object => object('v1', 'Node', name, {}, readiness(status));
const inDefault = (apiVersion: string, kind: string, spec: object, status: object = {}): object =>
  withMetadata(object(apiVersion, kind, 'web', spec, status), { namespace: 'default', generation: 1 });
const workload = (kind: string): object => inDefault('apps/v1', kind, { selector: {}, template: { spec: {} } });
const serving = object(
  'v1',
  'Pod',
  'a',
  { nodeName: 'n1', containers: [{ name: 'main' }] },
  { podIP: 'a', ...readiness('True') },
);
const service = inDefault('v1', 'Service', { selector: { app: 'a' }, ipFamilies: ['IPv4'] });
const cloudDisk = (status: object): object =>
  object(
    'v1',
    'PersistentVolume',
    'pvc-gone',
    { storageClassName: 'cloud', persistentVolumeReclaimPolicy: 'Delete', claimRef: { uid: 'gone' } },
    status,
  );

/** For each rule, a state in which its component has left something undone. */
const undone: readonly (readonly [problem: string, ...objects: object[]])[] = [
  ['is healthy, but not Ready', nodeThatIs('n1', 'False')],
  ['is down, but still Ready', nodeThatIs('down', 'True')],
  ['is not bound, although n1 can run it', node('n1'), pod('a', {})],
  ['is not picked up by the kubelet of n1', pod('a', { nodeName: 'n1' })],
  [
    'is not resized',
    { ...serving, status: { conditions: [...readiness('True').conditions, { type: 'PodResizeInProgress' }] } },
  ],
  ['is not evicted from down, which is down', node('n1'), node('down'), pod('a', { nodeName: 'down' })],
  ['is not evicted despite the taint own', node('n1', { taints: [{ key: 'own', effect: 'NoExecute' }] }), serving],
  ['outlives its node n1', serving],
  ['has 0 pods instead of 1', workload('ReplicaSet')],
  ['has no new replicas and 0 in all, instead of 1', workload('Deployment')],
  ['lacks the pod web-0', workload('StatefulSet')],
  ['has 0 pods on n1 instead of 1', node('n1'), workload('DaemonSet')],
  ['does not count its finished pods', job({}, { uncountedTerminatedPods: { succeeded: ['a'] } })],
  ['starts no Job', inDefault('batch/v1', 'CronJob', { schedule: '@every 1s' })],
  ['keeps the finalizer of its Job', withMetadata(serving, { finalizers: ['batch.kubernetes.io/job-tracking'] })],
  ['outlives its TTL', job({ ttlSecondsAfterFinished: 0 }, { conditions: [{ type: 'Failed', status: 'True' }] })],
  ['lacks a in its EndpointSlices', node('n1'), serving, service],
  ['lacks a in its Endpoints', node('n1'), serving, service],
  [
    'stays attached to n1, where no pod uses it',
    cloudDisk({}),
    object('storage.k8s.io/v1', 'VolumeAttachment', 'at', {
      nodeName: 'n1',
      source: { persistentVolumeName: 'pvc-gone' },
    }),
  ],
  ['has observedGeneration 0 in its status instead of 1', inDefault('policy/v1', 'PodDisruptionBudget', {})],
  [
    'leaves web at 3 replicas',
    inDefault('apps/v1', 'Deployment', { replicas: 3 }),
    inDefault('autoscaling/v2', 'HorizontalPodAutoscaler', {
      maxReplicas: 2,
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
    }),
  ],
  [
    'outlives its owner gone',
    withMetadata(serving, { ownerReferences: [{ apiVersion: 'v1', kind: 'Secret', name: 'gone', uid: 'gone' }] }),
  ],
  ['is stuck in foreground deletion', withMetadata(serving, { ...terminating, finalizers: ['foregroundDeletion'] })],
  [
    'is stuck terminating',
    withMetadata(object('v1', 'Namespace', 'shop', { finalizers: ['kubernetes'] }), terminating),
  ],
  [
    'is stuck terminating, although no pod uses it',
    withMetadata(inDefault('v1', 'PersistentVolumeClaim', {}), {
      ...terminating,
      finalizers: ['kubernetes.io/pvc-protection'],
    }),
  ],
  ['is bound to a claim that is gone', cloudDisk({ phase: 'Bound' })],
  ['outlives its claim', cloudDisk({ phase: 'Released' })],
];
const rules = [...podRules, ...workloadRules, ...followerRules, autoscalerRule, ...deletionRules];

test.each(rules.map((rule, index) => [rule.component, undone[index]?.[0], rule, index]))(
  '%s is blamed if an object %s',
  (_component, problem, { component, kind, check }, index) => {
    const state = stateOf(component, undone[index].slice(1));
    expect(state.all(kind).map((each) => check(each, state))).toContain(problem);
  },
);

test('an admission webhook spares only the objects whose next step it can refuse, and they are counted', () => {
  const behind = (apiGroups: string[], resources: string[]): string => {
    const webhook = {
      ...object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'hook', {}),
      webhooks: [{ rules: [{ apiGroups, resources }] }],
    };
    return pendingWorkOf('daemonset-controller', webhook, node('n1'), workload('DaemonSet'));
  };
  for (const unrelated of [behind(['example.com'], ['*']), behind([''], ['configmaps'])])
    expect(unrelated).toBe('DaemonSet default/web has 0 pods on n1 instead of 1');
  for (const related of [behind([''], ['pods']), behind(['apps'], ['daemonsets/status']), behind(['*'], ['*'])])
    expect(related).toBe('skipped: an admission webhook or policy can refuse the next step');
});

test('a workload that a quota may block is counted', () => {
  const quota = inDefault('v1', 'ResourceQuota', { hard: { pods: '0' } });
  expect(pendingWorkOf('replicaset-controller', quota, workload('ReplicaSet'))).toMatch(/^skipped: a quota/);
});

/** Looks once a second. Returns the number of the look after which the debts are settled, or -1. */
function settledAt(idsAt: (look: number, isBusy: boolean) => readonly unknown[]): number {
  const pending = new PendingWorkTracker();
  return Array.from({ length: 100 }).findIndex((_, look) => {
    pending.take(
      idsAt(look, pending.isBusy).map((id) => ({ claim: 'pods', id: String(id), text: '' })),
      look * 1_000,
    );
    return pending.areSettled;
  });
}

test('a cluster with continuous new work has converged, unless one item stays pending', () => {
  expect(settledAt((look) => (look < 2 ? ['a'] : []))).toBe(2);
  expect(settledAt((look) => [look, look + 1])).toBe(14);
  expect(settledAt((look) => [look, 'stuck'])).toBe(-1);
  expect(settledAt((look) => [look < 5 ? look : 'the end of a chain'])).toBe(-1);
  expect(settledAt((look, isBusy) => [look, ...(isBusy ? ['a debt of a member'] : [])])).toBe(-1);
});
