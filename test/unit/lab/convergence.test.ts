/** Tests rules of convergence with small states: each finds what is left undone, and spares what cannot be done. */
import { expect, test } from 'vitest';
import { ClusterState } from '../../../src/lab/checks/core/cluster-state.ts';
import { PendingWorkTracker, pendingObjectWork } from '../../../src/lab/checks/core/convergence.ts';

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

function pendingWorkOf(component: string, ...objects: readonly object[]): string {
  const nodes = new Map(['n1', 'n2'].map((name) => [name, 'live'] as const));
  const facts = { components: new Set([component]), nodes, hasSimulatedContainers: true, wallMs: 10_000 };
  return pendingObjectWork(new ClusterState(objects as never, facts), new Set())
    .map(({ text }) => text)
    .join();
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
  const leaving = { ...victim, metadata: { ...victim.metadata, deletionTimestamp: '1970-01-01T00:00:01Z' } };
  const preemptor = { ...pod('c', { priority: 1 }), status: { ...unscheduled, nominatedNodeName: 'dead' } };
  const others = [small('n1'), small('dead'), pod('b', { nodeName: 'n1' }), preemptor];
  expect(pendingWorkOf('scheduler', ...others, victim)).toContain('although n1 can run it');
  expect(pendingWorkOf('scheduler', ...others, leaving)).toBe('');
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

test('a cluster that always has new work has converged, unless one debt stays', () => {
  expect(settledAt((look) => (look < 2 ? ['a'] : []))).toBe(2);
  expect(settledAt((look) => [look, look + 1])).toBe(14);
  expect(settledAt((look) => [look, 'stuck'])).toBe(-1);
  expect(settledAt((look) => [look < 5 ? look : 'the end of a chain'])).toBe(-1);
  expect(settledAt((look, isBusy) => [look, ...(isBusy ? ['a debt of a member'] : [])])).toBe(-1);
});
