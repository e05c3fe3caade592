/** Each deletion is accepted with its reason, and found without it. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { CommittedLog } from '../../../src/lab/checks/core/committed-log.ts';
import { DeletionAudit } from '../../../src/lab/checks/core/deletion-audit.ts';
import { StoredObjects } from '../../../src/lab/checks/core/view.ts';
import { everyKey } from '../../../src/store/mvcc/key-range.ts';

const groups: Readonly<Record<string, string>> = {
  ReplicaSet: 'apps',
  Deployment: 'apps',
  StatefulSet: 'apps',
  DaemonSet: 'apps',
  Job: 'batch',
  CronJob: 'batch',
};
const labels = { app: 'web' };

function made(kind: string, name: string, spec: object = {}, status: object = {}, more: object = {}) {
  const group = groups[kind] ?? '';
  const namespace = /^N|Volume$/.test(kind) ? '' : 'shop';
  const place = { group, resource: `${kind.toLowerCase()}s`, namespace, name };
  const metadata = { name, namespace, uid: name, generation: 1, labels, ...more };
  const key = ['/registry', ...Object.values(place)].filter(Boolean).join('/');
  return { key, place, object: { kind, metadata, spec: { selector: { matchLabels: labels }, ...spec }, status } };
}

type Made = ReturnType<typeof made>;

function ownedBy(kind: string, own = 'Pod', status: object = {}): Made {
  const ownerReferences = [{ apiVersion: `${groups[kind]}/v1`, kind, name: 'web', uid: 'web', controller: true }];
  return made(own, 'web-1', { nodeName: 'node' }, status, { ownerReferences });
}

/** Creates the objects, and lets a component delete the victim. */
function objection(component: string, victim: Made, others: readonly Made[], uid = victim.place.name): string | null {
  const log = new CommittedLog();
  const audit = new DeletionAudit(log, new StoredObjects());
  const commit = (type: string, { key, object }: Made): string | null => {
    const modRevision = log.revision + 1;
    const keyValue = {
      key,
      value: utf8(JSON.stringify(object)),
      modRevision,
      createRevision: modRevision,
      version: Number(type === 'put'),
    };
    return audit.committed(log.append({ type, keyValue } as never));
  };
  for (const each of others) commit('put', each);
  log.restart(log.revision, log.range(everyKey, log.revision));
  commit('put', victim);
  const body = { bytes: utf8(JSON.stringify({ preconditions: { uid } })) };
  audit.asked({ verb: 'delete', userAgent: `threemaster-controllers/${component}`, body, ...victim.place } as never);
  return commit('delete', victim);
}

const pod = made('Pod', 'web-1', { nodeName: 'node' });
const web = (kind: string, spec: object = {}, status: object = {}): Made => made(kind, 'web', spec, status);
const node = (effect: string): Made => made('Node', 'node', { taints: [{ key: 'own', effect }] });
const going = (finalizer: string) => ({ deletionTimestamp: 'now', finalizers: [finalizer] });
const complete = { completionTime: 'now', conditions: [{ type: 'Complete', status: 'True' }] };
const rolled = (partition: number): Made =>
  web('StatefulSet', { replicas: 2, updateStrategy: { rollingUpdate: { partition } } }, { updateRevision: 'new' });
const claimRef = { namespace: 'shop', name: 'web', uid: 'web' };

test.each<readonly [component: string, victim: Made, reason: Made[], none: Made[]]>([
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
])('%s needs a reason', (component, victim, reason, none) => {
  expect(objection(component, victim, reason)).toBeNull();
  expect(objection(component, victim, none)).toContain(`by ${component}, although`);
});

test('a user needs no reason, but the request must be for this object', () => {
  expect(objection('user', pod, [])).toBeNull();
  expect(objection('user', pod, [], 'former')).toContain('no client requested it');
});
