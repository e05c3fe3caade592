/** The actions of the StatefulSet controller for its pods, claims and revisions. */
import { expect, test } from 'vitest';
import type { Plan } from '../../../src/control-plane/controllers/plan.ts';
import { podResource } from '../../../src/control-plane/controllers/resources.ts';
import { statefulSetController } from '../../../src/control-plane/controllers/statefulset/controller.ts';
import type { KubeObject, ObjectMeta } from '../../../src/kubernetes/api/object-meta.ts';
import type { ControllerRevision } from '../../../src/kubernetes/kinds/controllerrevision/strategy.ts';
import type { PersistentVolumeClaim } from '../../../src/kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type {
  StatefulSet,
  StatefulSetSpec,
  StatefulSetStatus,
} from '../../../src/kubernetes/kinds/statefulset/strategy.ts';
import { caches, context, createdOf, events, nowMs, type PodOptions, pod, statusOf, told } from './builders.ts';

const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web:1' }] } };
const terminating = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const dataClaim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'] },
};

function statefulSet(spec: Partial<StatefulSetSpec> = {}, status: Partial<StatefulSetStatus> = {}): StatefulSet {
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 0 } } as const;
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'web', namespace: 'default', uid: 'sts', generation: 1, resourceVersion: '1' },
    spec: {
      replicas: 3,
      selector: { matchLabels: labels },
      serviceName: 'web',
      template,
      updateStrategy,
      podManagementPolicy: 'OrderedReady',
      ...spec,
    },
    status: { replicas: 0, ...status },
  };
}

interface Seen {
  readonly pods?: readonly Pod[];
  readonly claims?: readonly KubeObject[];
  readonly revisions?: readonly ControllerRevision[];
}

function reconcile(set: StatefulSet, { pods = [], claims = [], revisions }: Seen = {}, extra = {}): Plan {
  const known = caches(statefulSetController, {
    statefulSets: [set],
    pods,
    claims,
    revisions: revisions ?? [revisionOf(set)],
  });
  const observed = statefulSetController.observe('default/web', known);
  if (observed === null) throw new Error('nothing observed');
  return statefulSetController.reconcile(observed, context(extra));
}

/** The revision that the controller itself makes of a stateful set. */
function revisionOf(set: StatefulSet, revision = 1): ControllerRevision {
  const [made] = createdOf<ControllerRevision>(reconcile(set, { revisions: [] }), 'controllerrevisions');
  if (made === undefined) throw new Error('no revision made');
  return { ...made, revision, metadata: { ...made.metadata, uid: `r${revision}`, resourceVersion: '1' } };
}

const present = revisionOf(statefulSet());
const former = revisionOf(
  statefulSet({ template: { ...template, spec: { containers: [{ name: 'web', image: 'web:0' }] } } }),
  0,
);
const nameOf = ({ metadata }: KubeObject): string => metadata.name ?? '';

function member(ordinal: number, options: PodOptions & { readonly revision?: ControllerRevision } = {}): Pod {
  const name = `web-${ordinal}`;
  const base = pod(name, { owner: statefulSet(), isReady: true, ...options });
  const own = {
    'statefulset.kubernetes.io/pod-name': name,
    'apps.kubernetes.io/pod-index': String(ordinal),
    'controller-revision-hash': nameOf(options.revision ?? present),
  };
  return { ...base, metadata: { ...base.metadata, labels: { ...labels, ...own } } };
}

const changes = (plan: Plan): readonly string[] =>
  told(plan)
    .flat()
    .filter((text) => !text.includes('/status'));

function claim(name: string, metadata: ObjectMeta = {}): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '7', ...metadata },
  };
}

test('the first pod is made alone, with its identity, after its revision and its claim', () => {
  const set = statefulSet({ volumeClaimTemplates: [dataClaim] });
  const plan = reconcile(set, { revisions: [] });
  expect(told(plan)).toEqual([
    [
      `create controllerrevisions ${nameOf(present)}`,
      'update statefulsets/status web',
      'create persistentvolumeclaims data-web-0',
    ],
    ['create pods web-0'],
  ]);
  expect(createdOf<Pod>(plan, 'pods')[0]).toMatchObject({
    metadata: {
      name: 'web-0',
      labels: {
        'statefulset.kubernetes.io/pod-name': 'web-0',
        'apps.kubernetes.io/pod-index': '0',
        'controller-revision-hash': nameOf(present),
      },
    },
    spec: {
      hostname: 'web-0',
      subdomain: 'web',
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-web-0' } }],
    },
  });
  expect(createdOf(plan, 'persistentvolumeclaims')[0]).toMatchObject({ metadata: { labels }, spec: dataClaim.spec });
  expect(events(plan)).toEqual([
    'Normal SuccessfulCreate: create Claim data-web-0 Pod web-0 in StatefulSet web success',
    'Normal SuccessfulCreate: create Pod web-0 in StatefulSet web successful',
  ]);
});

const gone = (ordinal: number): Pod => member(ordinal, { metadata: terminating, isReady: false });

test.each<[string, Partial<StatefulSetSpec>, readonly Pod[], readonly string[]]>([
  ['the next pod waits for the one before', {}, [member(0, { isReady: false })], []],
  ['the next pod comes when the one before is ready', {}, [member(0)], ['create pods web-1']],
  ['a pod that is lost is made before any higher one', {}, [member(0), member(2)], ['create pods web-1']],
  ['a pod that is going is waited for', {}, [member(0), gone(1)], []],
  ['a failed pod is deleted to come again', {}, [member(0, { status: { phase: 'Failed' } })], ['delete pods web-0']],
  [
    'a failed pod that is going is waited for',
    {},
    [member(0, { status: { phase: 'Failed' }, metadata: terminating })],
    [],
  ],
  [
    'surplus pods are deleted from the highest ordinal',
    { replicas: 1 },
    [0, 1, 2].map((each) => member(each)),
    ['delete pods web-2'],
  ],
  ['a terminating pod blocks the next deletion', { replicas: 1 }, [member(0), member(1), gone(2)], []],
  [
    'an unready surplus pod is deleted only if no lower one is unhealthy',
    { replicas: 1 },
    [member(0), member(1, { isReady: false }), member(2, { isReady: false })],
    [],
  ],
  [
    'the lowest unhealthy pod is deleted',
    { replicas: 1 },
    [member(0), member(1), member(2, { isReady: false })],
    ['delete pods web-2'],
  ],
  ['scaling down waits for the pods that stay', { replicas: 1 }, [member(0, { isReady: false }), member(1)], []],
  [
    'ordinals begin at the configured start',
    { ordinals: { start: 5 }, replicas: 2 },
    [member(5)],
    ['create pods web-6'],
  ],
  [
    'a pod below the start is too many',
    { ordinals: { start: 1 }, replicas: 1 },
    [member(0), member(1)],
    ['delete pods web-0'],
  ],
  [
    'in parallel all come at once',
    { podManagementPolicy: 'Parallel' },
    [member(1, { isReady: false })],
    ['create pods web-0', 'create pods web-2'],
  ],
  [
    'with Parallel, all surplus pods are deleted at once',
    { podManagementPolicy: 'Parallel', replicas: 1 },
    [member(0, { isReady: false }), member(1), member(2)],
    ['delete pods web-2', 'delete pods web-1'],
  ],
])('%s', (_what, spec, pods, want) => {
  expect(changes(reconcile(statefulSet(spec), { pods }))).toEqual(want);
});

const old = (ordinal: number, options: PodOptions = {}): Pod => member(ordinal, { revision: former, ...options });
const rolling = (rollingUpdate: object, more: object = {}): Partial<StatefulSetSpec> => ({
  updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0, ...rollingUpdate } },
  ...more,
});

test.each<[string, Partial<StatefulSetSpec>, readonly Pod[], readonly string[]]>([
  ['begins at the highest ordinal', {}, [old(0), old(1), old(2)], ['delete pods web-2']],
  ['continues when the updated pod is ready', {}, [old(0), old(1), member(2)], ['delete pods web-1']],
  ['waits for the updated pod', {}, [old(0), old(1), member(2, { isReady: false })], []],
  ['stops at the partition', rolling({ partition: 2 }), [old(0), old(1), member(2)], []],
  [
    'makes a lost pod below the partition as it was',
    rolling({ partition: 2 }),
    [old(0), member(2)],
    ['create pods web-1'],
  ],
  [
    'may replace several at once',
    rolling({ maxUnavailable: 2 }),
    [old(0), old(1), old(2)],
    ['delete pods web-2', 'delete pods web-1'],
  ],
  [
    'counts what is away already',
    rolling({ maxUnavailable: 2 }, { podManagementPolicy: 'Parallel' }),
    [old(0), old(1), member(2, { isReady: false })],
    ['delete pods web-1'],
  ],
  [
    'in parallel replaces what is broken before it takes away what serves',
    rolling({}, { podManagementPolicy: 'Parallel' }),
    [old(0, { isReady: false }), old(1), member(2)],
    ['delete pods web-0'],
  ],
  ['leaves pods alone with OnDelete', { updateStrategy: { type: 'OnDelete' } }, [old(0), old(1), old(2)], []],
])('an update %s', (_what, spec, pods, want) => {
  const set = statefulSet(spec, { currentRevision: nameOf(former) });
  const plan = reconcile(set, { pods, revisions: [former, present] });
  expect(changes(plan)).toEqual(want);
  const [made] = createdOf<Pod>(plan, 'pods');
  if (made !== undefined) expect(made.spec.containers[0]?.image).toBe('web:0');
});

const stopped = { metadata: terminating, isReady: false, status: { phase: 'Failed' } } as const;

test.each<[string, Partial<StatefulSetSpec>, readonly Pod[], readonly string[]]>([
  ['that was too many', { replicas: 1 }, [old(0), old(1, stopped)], ['web-1']],
  ['but not before it has stopped', { replicas: 1 }, [old(0), old(1, { metadata: terminating })], []],
  ['unless its name comes back', {}, [old(0), old(1), member(2, stopped)], []],
  ['unless its name comes back, though it is old', {}, [old(0), old(1), old(2, stopped)], []],
])('force-deletes a terminating pod %s', (_what, spec, pods, want) => {
  const set = statefulSet(spec, { currentRevision: nameOf(former) });
  const plan = reconcile(set, { pods, revisions: [former, present] });
  const released = plan.groups.flat().filter(({ verb, body }) => verb === 'delete' && isAtOnce(body));
  expect(released.map(({ name }) => name)).toEqual(want);
});

const isAtOnce = (body: unknown): boolean => (body as { gracePeriodSeconds?: number }).gracePeriodSeconds === 0;

test('the status has the current and update revisions, and a rollout ends when all pods are updated and ready', () => {
  const set = statefulSet({}, { currentRevision: nameOf(former), observedGeneration: 1 });
  const revisions = [former, present];
  const amid = reconcile(set, { pods: [old(0), old(1), member(2)], revisions });
  expect(statusOf<StatefulSetStatus>(amid)).toEqual({
    observedGeneration: 1,
    replicas: 3,
    readyReplicas: 3,
    availableReplicas: 3,
    currentReplicas: 2,
    updatedReplicas: 1,
    currentRevision: nameOf(former),
    updateRevision: nameOf(present),
    collisionCount: 0,
  });
  const over = reconcile(set, { pods: [0, 1, 2].map((each) => member(each)), revisions });
  expect(statusOf<StatefulSetStatus>(over)).toMatchObject({ currentReplicas: 3, currentRevision: nameOf(present) });
});

test('the next pod waits until the one before has been ready for minReadySeconds', () => {
  const readySince = new Date(nowMs - 4_000).toISOString().replace('.000', '');
  const plan = reconcile(statefulSet({ minReadySeconds: 10 }), { pods: [member(0, { readySince })] });
  expect(changes(plan)).toEqual([]);
  expect(plan.requeueAfterMs).toBe(6_000);
  expect(statusOf<StatefulSetStatus>(plan)).toMatchObject({ readyReplicas: 1, availableReplicas: 0 });
});

test('claims are retained unless the policy deletes them with the set or on scale-down', () => {
  const spec = {
    replicas: 1,
    volumeClaimTemplates: [dataClaim],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
  };
  const ownerOf = (uid: string): object => ({ metadata: { ownerReferences: [{ uid }] } });
  const pods = [member(0), member(1)];
  const claims = [claim('data-web-0'), claim('data-web-1')];
  const plan = reconcile(statefulSet(spec), { pods, claims });
  expect(changes(plan)).toEqual([
    'patch persistentvolumeclaims data-web-0',
    'patch persistentvolumeclaims data-web-1',
    'delete pods web-1',
  ]);
  const patches = plan.groups.flat().filter(({ verb }) => verb === 'patch');
  expect(patches[0]?.body).toMatchObject(ownerOf('sts'));
  expect(patches[1]?.body).toMatchObject(ownerOf('uid-web-1'));
  const kept = reconcile(statefulSet({ ...spec, persistentVolumeClaimRetentionPolicy: {} }), { pods, claims });
  expect(changes(kept)).toEqual(['delete pods web-1']);
});

test('the reference to the set on a claim is corrected if it no longer names the controller', () => {
  const persistentVolumeClaimRetentionPolicy = { whenDeleted: 'Delete', whenScaled: 'Retain' };
  const set = statefulSet({ replicas: 1, volumeClaimTemplates: [dataClaim], persistentVolumeClaimRetentionPolicy });
  const owned = (rest: object) => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', uid: 'sts', ...rest }];
    return changes(reconcile(set, { pods: [member(0)], claims: [claim('data-web-0', { ownerReferences })] }));
  };
  expect(owned({ controller: true })).toEqual([]);
  expect(owned({})).toEqual(['patch persistentvolumeclaims data-web-0']);
});

test("a pod waits for the deletion of its predecessor's claim, and gets a new one", () => {
  const set = statefulSet({ replicas: 1, volumeClaimTemplates: [dataClaim] });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'web-0', uid: 'earlier' }];
  expect(changes(reconcile(set, { claims: [claim('data-web-0', { ownerReferences })] }))).toEqual([]);
  expect(changes(reconcile(set, { claims: [claim('data-web-0', terminating)] }))).toEqual([]);
  expect(changes(reconcile(set, { claims: [claim('data-web-0')] }))).toEqual(['create pods web-0']);
});

test("a pending pod's missing claim is recreated", () => {
  const set = statefulSet({ volumeClaimTemplates: [dataClaim] });
  const waiting = member(0, { status: { phase: 'Pending' }, isReady: false });
  expect(changes(reconcile(set, { pods: [waiting] }))).toEqual(['create persistentvolumeclaims data-web-0']);
});

test('an orphan with a matching name is adopted and gets its identity labels, and others are ignored', () => {
  const orphan = pod('web-0', { isReady: true });
  const plan = reconcile(statefulSet({ replicas: 1 }), { pods: [orphan, pod('other-0')] });
  expect(changes(plan)).toEqual(['patch pods web-0', 'patch pods web-0', 'delete pods web-0']);
  const patches = plan.groups.flat().filter(({ verb, name }) => verb === 'patch' && name === 'web-0');
  expect(patches.map(({ body }) => body)).toMatchObject([
    { metadata: { ownerReferences: [{ uid: 'sts', controller: true }] } },
    { metadata: { labels: { 'statefulset.kubernetes.io/pod-name': 'web-0' } } },
  ]);
});

test('a rejected creation is reported', () => {
  const write = { verb: 'create', resource: podResource, subresource: '', name: '', body: member(0) } as const;
  const failure = { write, status: { message: 'pods "web-0" is forbidden', code: 403 } };
  expect(events(reconcile(statefulSet(), {}, { failure }))[0]).toBe(
    'Warning FailedCreate: create Pod web-0 in StatefulSet web failed error: pods "web-0" is forbidden',
  );
});

test('a terminating StatefulSet creates and deletes nothing', () => {
  const set = statefulSet();
  const going = { ...set, metadata: { ...set.metadata, ...terminating } };
  expect(changes(reconcile(going, { pods: [member(0), member(4)], revisions: [present] }))).toEqual([]);
});

test('unused revisions beyond the history limit are deleted', () => {
  const set = statefulSet({ replicas: 1, revisionHistoryLimit: 0 }, { currentRevision: nameOf(present) });
  const plan = reconcile(set, { pods: [member(0)], revisions: [former, present] });
  expect(changes(plan)).toEqual([`delete controllerrevisions ${nameOf(former)}`]);
  const held = reconcile(
    { ...set, spec: { ...set.spec, updateStrategy: { type: 'OnDelete' } } },
    { pods: [old(0)], revisions: [former, present] },
  );
  expect(changes(held)).toEqual([]);
});

test.each([
  ['an orphan', pod('web-1'), ['default/web']],
  [
    'a pod of an earlier set',
    pod('web-1', { owner: { ...statefulSet(), metadata: { name: 'web', uid: 'old' } } }),
    ['default/web'],
  ],
  ['a pod of its own', pod('web-1', { owner: statefulSet() }), ['default/web']],
  ['a pod with another name', pod('website-1'), []],
])('the deletion of %s wakes the set that may need its name', (_name, old, want) => {
  const known = caches(statefulSetController, { statefulSets: [statefulSet()] });
  expect(statefulSetController.keys({ cache: 'pods', old, object: null }, known)).toEqual(want);
});
