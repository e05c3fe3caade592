/** Each deletion is accepted with its reason, and found without it. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { CommittedLog } from '../../../src/lab/checks/core/committed-log.ts';
import { DeletionAudit } from '../../../src/lab/checks/core/deletion-audit.ts';
import { deletionReasons } from '../../../src/lab/checks/core/deletion-reasons.ts';
import { StoredObjects } from '../../../src/lab/checks/core/view.ts';
import { Writers } from '../../../src/lab/checks/core/writers.ts';
import { everyKey } from '../../../src/store/mvcc/key-range.ts';

const groups: Readonly<Record<string, string>> = {
  ReplicaSet: 'apps',
  Deployment: 'apps',
  StatefulSet: 'apps',
  DaemonSet: 'apps',
  ControllerRevision: 'apps',
  VolumeAttachment: 'storage.k8s.io',
  Job: 'batch',
  CronJob: 'batch',
};
const labels = { app: 'web' };

function made(kind: string, name: string, spec: object = {}, status: object = {}, more: object = {}) {
  const group = groups[kind] ?? '';
  const namespace = /^N|Volume$|Attachment$|Request$/.test(kind) ? '' : 'shop';
  const place = { group, resource: `${kind.toLowerCase()}s`, namespace, name };
  const metadata = { name, namespace, uid: name, generation: 1, labels, ...more };
  const key = ['/registry', ...Object.values(place)].filter(Boolean).join('/');
  return { key, place, object: { kind, metadata, spec: { selector: { matchLabels: labels }, ...spec }, status } };
}

type Made = ReturnType<typeof made>;

function ownedBy(kind: string, own = 'Pod', status: object = {}): Made {
  const ownerReferences = [
    { apiVersion: kind in groups ? `${groups[kind]}/v1` : 'v1', kind, name: 'web', uid: 'web', controller: true },
  ];
  return made(own, 'web-1', { nodeName: 'node' }, status, { ownerReferences });
}

const nowMs = Date.parse('2030-01-01T00:00:10Z');

interface Conditions {
  /** The precondition of the request. */
  readonly uid?: string;
  readonly prepare?: (audit: DeletionAudit, writers: Writers) => void;
}

/** Creates the objects, and lets a component delete the victim. Returns the objection, or why there can be none. */
function objection(
  component: string,
  victim: Made,
  others: readonly Made[],
  { uid = victim.place.name, prepare }: Conditions = {},
): string | null {
  const log = new CommittedLog();
  const writers = new Writers();
  let result = null;
  const claim = { note: (text: string) => (result = text), skip: (reason: string) => (result = `skipped: ${reason}`) };
  const audit = new DeletionAudit(log, new StoredObjects(), writers, claim);
  const commit = (type: string, { key, object }: Made): void => {
    const modRevision = log.revision + 1;
    const value = utf8(JSON.stringify(object));
    const keyValue = { key, value, modRevision, createRevision: modRevision, version: Number(type === 'put') };
    audit.committed(log.append({ type, keyValue } as never), nowMs);
  };
  const isEdit = (each: Made): boolean => each.object.metadata.generation > 1;
  for (const each of others) if (!isEdit(each)) commit('put', each);
  log.restart(log.revision, log.range(everyKey, log.revision));
  for (const each of [victim, ...others.filter(isEdit)]) commit('put', each);
  const body = { bytes: utf8(JSON.stringify({ preconditions: { uid } })) };
  const userAgent = component === 'user' ? 'kubectl/v1' : `threemaster-controllers/${component}`;
  audit.onRequest({ verb: 'delete', userAgent, body, ...victim.place } as never);
  prepare?.(audit, writers);
  commit('delete', victim);
  return result;
}

const pod = made('Pod', 'web-1', { nodeName: 'node' });
const web = (kind: string, spec: object = {}, status: object = {}): Made => made(kind, 'web', spec, status);
const node = (effect: string): Made => made('Node', 'node', { taints: [{ key: 'own', effect }] });
const going = (finalizer: string) => ({ deletionTimestamp: 'now', finalizers: [finalizer] });
const complete = { completionTime: 'now', conditions: [{ type: 'Complete', status: 'True' }] };
const rolled = (partition: number): Made =>
  web('StatefulSet', { replicas: 2, updateStrategy: { rollingUpdate: { partition } } }, { updateRevision: 'new' });
const claimRef = { namespace: 'shop', name: 'web', uid: 'web' };

const edited = (kind: string, spec: object): Made => made(kind, 'web', spec, {}, { generation: 2 });
const finished = (ttlSecondsAfterFinished: number): Made =>
  web(
    'Job',
    { ttlSecondsAfterFinished },
    { conditions: [{ ...complete.conditions[0], lastTransitionTime: '2030-01-01T00:00:00Z' }] },
  );
const managed = (controller: string): Made =>
  made(
    'EndpointSlice',
    'web',
    {},
    {},
    { labels: { 'endpointslice.kubernetes.io/managed-by': `${controller}-controller.k8s.io` } },
  );
const annotated = (kind: string, annotations: object): Made => made(kind, 'web-1', {}, {}, { annotations });
const request = (creationTimestamp: string): Made =>
  made('CertificateSigningRequest', 'web', {}, {}, { creationTimestamp });
const user = web('Pod', { nodeName: 'node', volumes: [{ persistentVolumeClaim: { claimName: 'web' } }] });
const template = (image: string): object => ({ template: { spec: { containers: [{ image }] } } });
const daemon = ownedBy('DaemonSet');
daemon.object.spec.containers = [{ image: 'one' }];

/** Without a reason, either the surroundings differ or the victim does. */
const cases: readonly (readonly [component: string, victim: Made, reason: Made[], none: Made[] | Made])[] = [
  [
    'replicationcontroller-controller',
    ownedBy('ReplicationController'),
    [web('ReplicationController', { selector: labels }), web('Pod')],
    [web('ReplicationController', { selector: labels })],
  ],
  ...['StatefulSet', 'DaemonSet'].map((kind) => [
    `${kind.toLowerCase()}-controller`,
    ownedBy(kind, 'ControllerRevision'),
    [web(kind, { revisionHistoryLimit: 0 }), web('ControllerRevision')],
    [web(kind, { revisionHistoryLimit: 1 }), web('ControllerRevision')],
  ]),
  [
    'job-controller',
    ownedBy('Job'),
    [web('Job', { parallelism: 1 }), edited('Job', { parallelism: 0 })],
    [web('Job', { parallelism: 1 }), edited('Job', { parallelism: 2 })],
  ],
  [
    'daemonset-controller',
    daemon,
    [web('DaemonSet', template('one')), node('NoSchedule'), edited('DaemonSet', template('two'))],
    [
      web('DaemonSet', template('one')),
      node('NoSchedule'),
      edited('DaemonSet', { ...template('one'), minReadySeconds: 1 }),
    ],
  ],
  ['ttl-after-finished-controller', finished(10), [], finished(11)],
  ['endpoint-controller', web('Endpoints'), [], [web('Service')]],
  ['endpointslice-controller', managed('endpointslice'), [], managed('other')],
  ['endpointslicemirroring-controller', managed('endpointslicemirroring'), [], managed('endpointslice')],
  [
    'serviceaccount-token-controller',
    annotated('Secret', { 'kubernetes.io/service-account.name': 'web' }),
    [],
    [web('ServiceAccount')],
  ],
  [
    'attachdetach-controller',
    web('VolumeAttachment', { nodeName: 'node', source: { persistentVolumeName: 'web' } }),
    [web('PersistentVolume', { claimRef })],
    [web('PersistentVolume', { claimRef }), user],
  ],
  ['resourceclaim-controller', ownedBy('Pod', 'ResourceClaim'), [web('Pod', {}, { phase: 'Failed' })], [web('Pod')]],
  ['resourceclaim-controller', web('Pod', { resourceClaims: [] }), [], pod],
  [
    'certificatesigningrequest-cleaner-controller',
    request('2029-12-31T23:00:00Z'),
    [],
    request('2030-01-01T00:00:00Z'),
  ],
  ['kubelet', annotated('Pod', { 'kubernetes.io/config.mirror': '' }), [], pod],
  ['garbage-collector', ownedBy('Job'), [], [web('Job')]],
  [
    'garbage-collector',
    ownedBy('Job'),
    [made('Job', 'web', {}, {}, going('foregroundDeletion'))],
    [made('Job', 'web', {}, {}, going('orphan'))],
  ],
  ['namespace-controller', pod, [made('Namespace', 'shop', {}, {}, going(''))], [made('Namespace', 'shop')]],
  ['replicaset-controller', ownedBy('ReplicaSet'), [web('ReplicaSet'), web('Pod')], [web('ReplicaSet')]],
  [
    'deployment-controller',
    ownedBy('Deployment', 'ReplicaSet'),
    [web('Deployment', { revisionHistoryLimit: 0 }), web('ReplicaSet')],
    [web('Deployment', { revisionHistoryLimit: 1 }), web('ReplicaSet')],
  ],
  ['statefulset-controller', ownedBy('StatefulSet'), [web('StatefulSet')], [web('StatefulSet', { replicas: 2 })]],
  ['statefulset-controller', ownedBy('StatefulSet'), [rolled(1)], [rolled(2)]],
  [
    'daemonset-controller',
    ownedBy('DaemonSet'),
    [web('DaemonSet'), node('NoExecute')],
    [web('DaemonSet'), node('NoSchedule')],
  ],
  ['job-controller', ownedBy('Job'), [web('Job', {}, complete)], [web('Job')]],
  [
    'cronjob-controller',
    ownedBy('CronJob', 'Job', complete),
    [web('CronJob', { successfulJobsHistoryLimit: 0 })],
    [web('CronJob', { successfulJobsHistoryLimit: 1 })],
  ],
  ['node-controller', pod, [node('NoExecute')], [node('NoSchedule')]],
  ['pod-garbage-collector', pod, [], [node('NoSchedule')]],
  [
    'persistentvolume-provisioner',
    web('PersistentVolume', { claimRef, persistentVolumeReclaimPolicy: 'Delete' }),
    [],
    [web('PersistentVolumeClaim')],
  ],
  ['kube-scheduler', pod, [web('Pod', { priority: 1 })], [web('Pod')]],
];

test.each(cases)('%s needs a reason', (component, victim, reason, none) => {
  expect(objection(component, victim, reason)).toBeNull();
  const found = Array.isArray(none) ? objection(component, victim, none) : objection(component, none, reason);
  expect(found).toContain(`by ${component}, although`);
  expect(found).not.toContain('never has a reason');
});

test('each rule has a case above', () => {
  const isTested = ({ component, kind }): boolean =>
    cases.some(([each, victim]) => each === component && ['*', victim.object.kind].includes(kind));
  expect(deletionReasons.filter((rule) => !isTested(rule))).toEqual([]);
});

test('a controller may delete no kind for which it has no rule', () => {
  expect(objection('deployment-controller', pod, [])).toContain('never has a reason to delete a Pod');
  expect(objection('service-lb-controller', web('Lease'), [])).toContain('never has a reason to delete a Lease');
  expect(objection('replicaset-controller', pod, [web('ReplicaSet', { replicas: 0 })])).toContain('although');
});

test('an object goes only when an update has removed its finalizers', () => {
  const held = made('Pod', 'web-1', {}, {}, going('example.com/keep'));
  const prepare = (audit) => audit.onRequest({ verb: 'patch', userAgent: '', body: null, ...held.place });
  expect(objection('user', held, [])).toContain('although it has the finalizer example.com/keep');
  expect(objection('user', held, [], { prepare })).toBeNull();
});

test.each([
  ['a clock was wrong', (audit) => (audit.wrongClockRevision = 9)],
  ['a client writes objects directly', (_, writers) => (writers.bypassesApi = true)],
  ['ttl-after-finished-controller has your', (_, writers) => writers.customized.add('ttl-after-finished-controller')],
])('a deletion that cannot be judged is counted: %s', (reason, prepare) => {
  expect(objection('ttl-after-finished-controller', finished(11), [], { prepare })).toContain(`skipped: ${reason}`);
});

test('a user needs no reason, but the request must be for this object', () => {
  expect(objection('user', pod, [])).toBeNull();
  expect(objection('user', pod, [], { uid: 'former' })).toContain('no client requested it');
});
