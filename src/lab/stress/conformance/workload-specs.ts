/**
 * Specs of the stress workload `conformance` for Deployments, StatefulSets, Jobs and the other workload controllers:
 * their revisions, their policies, and each field of their status. Each spec is a short script that creates objects and
 * waits for the expected states (see `spec.ts`).
 */

import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import { hostname } from '../../checks/core/pod-rules.ts';
import { condition, type Pattern, present, zero } from '../core/conformance/pattern.ts';
import { imagePatch, type Kind, podSpec } from '../core/manifests.ts';
import { createNodes, idlePodSpec } from './idle-nodes.ts';
import {
  deleted,
  type PodParts,
  phase,
  ready,
  replicated,
  requests,
  type SpecContext,
  type Specs,
  template,
} from './spec.ts';

const revision = (number: number) => ({ annotations: { 'deployment.kubernetes.io/revision': `${number}` } });
const neverReady = { container: { readinessProbe: { exec: { command: ['false'] } } } };
const indexed = { completionMode: 'Indexed', completions: 3, parallelism: 3 };

export const workloadSpecs: Specs = {
  'a Deployment numbers its revisions, and a rollback uses the old ReplicaSet': async (it) => {
    const conditions = [
      { type: 'Available', status: 'True', reason: 'MinimumReplicasAvailable' },
      { type: 'Progressing', status: 'True', reason: 'NewReplicaSetAvailable' },
    ];
    const counts = { replicas: 1, updatedReplicas: 1, availableReplicas: 1, unavailableReplicas: zero };
    await it.create('Deployment', 'web', replicated(it, { replicas: 1 }));
    for (const [index, image] of ['web:0', 'web:1', 'web:0'].entries()) {
      await it.patch('Deployment', 'web', imagePatch(image));
      const status = { ...counts, observedGeneration: index + 1, conditions };
      await it.expect('Deployment', 'web', { metadata: revision(index + 1), status });
    }
    const newest = { metadata: revision(3), status: { fullyLabeledReplicas: 1, terminatingReplicas: zero } };
    await it.expect('ReplicaSet', 'web-', { metadata: revision(2), spec: { replicas: 0 } }, newest);
  },
  'a rollout that makes no progress says so, and is scaled in proportion': async (it) => {
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } };
    const sized = (replicas: number): Pattern => ({ spec: { replicas } });
    await it.create('Deployment', 'web', replicated(it, { replicas: 2, strategy, progressDeadlineSeconds: 1 }));
    await it.expect('Deployment', 'web', { status: { availableReplicas: 2 } });
    await it.patch('Deployment', 'web', { spec: { template: template(it.node(), neverReady) } });
    await it.expect('ReplicaSet', 'web-', sized(1), sized(2));
    await it.expect('Deployment', 'web', condition('Progressing', 'False', 'ProgressDeadlineExceeded'));
    await it.patch('Deployment', 'web', { spec: { paused: true, replicas: 5 } });
    await it.expect('ReplicaSet', 'web-', sized(2), sized(4));
    await it.expect('Deployment', 'web', { status: { updatedReplicas: 4, readyReplicas: 2, unavailableReplicas: 4 } });
  },
  'a quota counts pods, and their Deployment says why it lacks some': async (it) => {
    await it.create('ResourceQuota', 'quota', { spec: { hard: { pods: '5', 'requests.cpu': '10m' } } });
    await it.expect('ResourceQuota', 'quota', { status: { used: { pods: '0' } } });
    const parts = { container: requests({ cpu: '10m' }) };
    await it.create('Deployment', 'web', replicated(it, { replicas: 0 }, parts));
    await it.patch('ResourceQuota', 'quota', { spec: { hard: { pods: '6' } } });
    await it.expect('ResourceQuota', 'quota', { status: { hard: { pods: '6' } } });
    await it.patch('Deployment', 'web', { spec: { replicas: 2 } });
    await it.expect('Deployment', 'web', condition('ReplicaFailure', 'True', 'FailedCreate'));
    await it.expect('Deployment', 'web', condition('Available', 'False', 'MinimumReplicasUnavailable'));
    await it.delete('Deployment', 'web');
    await it.expect('ResourceQuota', 'quota', { status: { used: { pods: '0', 'requests.cpu': '0' } } });
  },
  'a set that shrinks keeps the pod whose deletion costs most': async (it) => {
    const kind = it.random.pick(['ReplicaSet', 'ReplicationController'] as const);
    const selector = kind === 'ReplicaSet' ? {} : { selector: { app: 'web' } };
    await it.create(kind, 'web', replicated(it, { replicas: 2, ...selector }));
    const dear = nameOf(it.random.pick(await it.expect('Pod', 'web-', ready, ready)));
    const annotations = { 'controller.kubernetes.io/pod-deletion-cost': '9' };
    await it.patch('Pod', dear, { metadata: { annotations } });
    await it.patch(kind, 'web', { spec: { template: { metadata: { labels: { more: '' } } } } });
    // The status shows that the controller has seen the last change of the pod.
    await it.patch('Pod', dear, { metadata: { labels: { more: '' } } });
    await it.expect(kind, 'web', { status: { observedGeneration: 2, readyReplicas: 2, fullyLabeledReplicas: 1 } });
    await it.patch(kind, 'web', { spec: { replicas: 1 } });
    await it.expect('Pod', 'web-', { metadata: { name: dear } });
  },
  'a StatefulSet gives its pods an identity, and updates them down to its partition': async (it) => {
    const updateStrategy = { rollingUpdate: { partition: 1 } };
    const fields = { replicas: 2, serviceName: 'all', updateStrategy, revisionHistoryLimit: 0 };
    const pod = (index: number, image: string): Pattern => ({
      metadata: { labels: { 'statefulset.kubernetes.io/pod-name': `web-${index}` } },
      spec: { hostname: `web-${index}`, subdomain: 'all', containers: [{ image }] },
      ...ready,
    });
    await it.create('StatefulSet', 'web', replicated(it, fields));
    await it.expect('StatefulSet', 'web', { status: { currentReplicas: 2, availableReplicas: 2 } });
    await it.patch('StatefulSet', 'web', imagePatch('web:1'));
    await it.expect('Pod', 'web-', pod(0, 'web:0'), pod(1, 'web:1'));
    await it.expect('StatefulSet', 'web', { status: { currentReplicas: 1, updatedReplicas: 1 } });
    await it.patch('StatefulSet', 'web', { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } });
    await it.expect('Pod', 'web-', pod(0, 'web:1'), pod(1, 'web:1'));
    const revisions = await it.expect('ControllerRevision', 'web-', { revision: 2 });
    await it.expect('StatefulSet', 'web', {
      status: { currentRevision: revisions.map(nameOf)[0], currentReplicas: 2 },
    });
  },
  'the claims of a StatefulSet follow its retention policy': async (it) => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const fields = {
      replicas: 2,
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }],
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete', whenDeleted: 'Retain' },
    };
    it.forbid('PersistentVolumeClaim', 'data-web-0', { metadata: { ownerReferences: [{}] } });
    await it.create('StatefulSet', 'web', replicated(it, fields));
    await it.expect('Pod', 'web-', ready, ready);
    await it.patch('StatefulSet', 'web', { spec: { replicas: 1 } });
    await it.expect('PersistentVolumeClaim', 'data-', { metadata: { name: 'data-web-0' } });
  },
  'a DaemonSet follows the labels of nodes, and keeps its revisions': async (it) => {
    await createNodes(it, { a: {}, b: {} });
    const spec = { template: { metadata: { labels: { app: 'web' } }, spec: idlePodSpec(it) } };
    const counts = (count: number): Pattern => ({
      status: { desiredNumberScheduled: count, updatedNumberScheduled: count, numberUnavailable: count },
    });
    await it.create('DaemonSet', 'web', { spec: { selector: { matchLabels: { app: 'web' } }, ...spec } });
    await it.expect('DaemonSet', 'web', counts(2));
    await it.patch('Node', it.id('a'), { metadata: { labels: { [it.namespace]: null } } });
    await it.patch('DaemonSet', 'web', imagePatch('web:1'));
    const tolerations = [{ key: 'node.kubernetes.io/unschedulable' }];
    await it.expect('Pod', 'web-', { spec: { nodeName: it.id('b'), containers: [{ image: 'web:1' }], tolerations } });
    await it.expect('ControllerRevision', 'web-', { revision: 1 }, { revision: 2 });
    await it.expect('DaemonSet', 'web', counts(1));
  },
  'the update of a DaemonSet stops at the first pod that does not get ready': async (it) => {
    const nodes = it.nodes();
    const maxSurge = it.random.integer(0, 1);
    const nodeSelectorTerms = [{ matchExpressions: [{ key: hostname, operator: 'In', values: nodes }] }];
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
    const updateStrategy = { rollingUpdate: { maxSurge, maxUnavailable: 1 - maxSurge } };
    const parts = { pod: { affinity, nodeSelector: {} } };
    await it.create('DaemonSet', 'web', replicated(it, { updateStrategy }, parts));
    await expectStuckUpdate(it, 'DaemonSet', nodes.length, nodes.length - 1 + maxSurge);
  },
  'the update of a StatefulSet stops at the first pod that does not get ready': async (it) => {
    const podManagementPolicy = it.random.pick(['OrderedReady', 'Parallel']);
    await it.create('StatefulSet', 'web', replicated(it, { replicas: 2, podManagementPolicy }));
    await expectStuckUpdate(it, 'StatefulSet', 2, 1);
  },
  'a suspended Job runs each index once when it is resumed': async (it) => {
    await job(it, { ...indexed, parallelism: 2, suspend: true }, { behaviour: { 'run-ms': 100 } });
    await it.expect('Job', 'job', condition('Suspended', 'True', 'JobSuspended'));
    await it.patch('Job', 'job', { spec: { suspend: false } });
    const conditions = ['SuccessCriteriaMet', 'Complete'].map((type) => ({ type, reason: 'CompletionsReached' }));
    const times = { startTime: present, completionTime: present };
    await it.expect('Job', 'job', {
      status: { completedIndexes: '0-2', succeeded: 3, ready: 0, conditions, ...times },
    });
  },
  'the failure policy of a Job decides what an exit code means': async (it) => {
    const rule = (action: string, operator: string) => ({ action, onExitCodes: { operator, values: [1] } });
    const fields = { backoffLimit: 0, podFailurePolicy: { rules: [rule('FailJob', 'NotIn'), rule('Ignore', 'In')] } };
    // The backoff between two pods counts from a timestamp.
    it.usesTime();
    it.forbid('Job', 'ignored', condition('FailureTarget', 'True'));
    await job(it, fields, { container: { command: ['false'] } }, 'ignored');
    await job(it, fields, { behaviour: { 'exit-code': 3 } });
    await it.expect('Job', 'job', condition('Failed', 'True', 'PodFailurePolicy'));
    await it.expect('Pod', 'ignored-', { status: { phase: 'Failed' } }, {});
    await it.delete('Job', 'ignored');
  },
  'an index that fails too often does not stop the others': async (it) => {
    const command = ['sh', '-c', 'test "$JOB_COMPLETION_INDEX" != 1'];
    await job(it, { ...indexed, backoffLimitPerIndex: 1 }, { container: { command } });
    const conditions = [{ type: 'Failed', reason: 'FailedIndexes' }];
    await it.expect('Job', 'job', { status: { completedIndexes: '0,2', failedIndexes: '1', failed: 2, conditions } });
  },
  'the success policy of a Job ends its other pods': async (it) => {
    const command = ['sh', '-c', 'test "$JOB_COMPLETION_INDEX" = 1 || sleep infinity'];
    const successPolicy = { rules: [{ succeededIndexes: '1-2', succeededCount: 1 }] };
    await job(it, { ...indexed, successPolicy }, { container: { command } });
    await it.expect('Job', 'job', condition('Complete', 'True', 'SuccessPolicy'));
    await it.expect('Pod', 'job-', { status: { phase: 'Succeeded' } });
  },
  'an autoscaler takes the highest wish of its metrics, up to its maximum': async (it) => {
    const target = { type: 'Utilization', averageUtilization: 50 };
    const cpu = it.random.pick([
      { type: 'Resource', resource: { name: 'cpu', target } },
      { type: 'ContainerResource', containerResource: { name: 'cpu', container: 'main', target } },
    ]);
    const memory = {
      type: 'Resource',
      resource: { name: 'memory', target: { type: 'AverageValue', averageValue: '1G' } },
    };
    const parts = { container: requests({ cpu: '10m' }), behaviour: { 'cpu-millis': 100 } };
    await it.create('Deployment', 'web', replicated(it, { replicas: 1 }, parts));
    await autoscale(it, { metrics: it.random.shuffle([cpu, memory]) });
    const conditions = [{ type: 'ScalingLimited', status: 'True', reason: 'TooManyReplicas' }];
    const status = { currentReplicas: 2, desiredReplicas: 2, conditions };
    await it.expect('HorizontalPodAutoscaler', 'web', { status });
  },
  'an autoscaler does not scale without replicas or without requests': async (it) => {
    await it.create('Deployment', 'web', replicated(it, { replicas: 0 }));
    await autoscale(it, {});
    await it.expect('HorizontalPodAutoscaler', 'web', condition('ScalingActive', 'False', 'ScalingDisabled'));
    it.forbid('Deployment', 'web', { spec: { replicas: 2 } });
    await it.patch('Deployment', 'web', { spec: { replicas: 1 } });
    await it.expect('HorizontalPodAutoscaler', 'web', condition('ScalingActive', 'False', 'FailedGetResourceMetric'));
  },
  'a disruption budget counts what it needs and what it allows': async (it) => {
    const [spec, desiredHealthy] = it.random.pick([
      [{ minAvailable: '50%' }, 2],
      [{ maxUnavailable: '50%' }, 1],
      [{ minAvailable: 3 }, 3],
    ] as const);
    await it.create('ReplicaSet', 'web', replicated(it, { replicas: 3 }));
    await it.create('PodDisruptionBudget', 'web', { spec: { ...spec, selector: { matchLabels: { app: 'web' } } } });
    const disruptionsAllowed = 3 - desiredHealthy;
    const conditions = [{ type: 'DisruptionAllowed', status: disruptionsAllowed > 0 ? 'True' : 'False' }];
    const status = { expectedPods: 3, currentHealthy: 3, desiredHealthy, disruptionsAllowed, conditions };
    await it.expect('PodDisruptionBudget', 'web', { status });
  },
};

/** Gives a set pods that never get ready. One of them is started, and the controller then looks at the set again. */
async function expectStuckUpdate(it: SpecContext, kind: Kind, count: number, keptCount: number): Promise<void> {
  const working = (length: number): readonly Pattern[] => Array.from({ length }, () => ready);
  const broken = { spec: { containers: [{ readinessProbe: present }] }, ...phase('Running') };
  await it.expect(kind, 'web', { status: { [kind === 'DaemonSet' ? 'numberAvailable' : 'availableReplicas']: count } });
  await it.patch(kind, 'web', { spec: { template: { spec: podSpec(neverReady.container) } } });
  await it.expect('Pod', 'web-', broken, ...working(keptCount));
  it.forbid('Pod', 'web-', deleted);
  await it.patch(kind, 'web', { spec: { revisionHistoryLimit: 5 } });
  await it.expect(kind, 'web', { status: { observedGeneration: 3 } });
}

function job(it: SpecContext, fields: object, parts: PodParts, name = 'job'): Promise<void> {
  const pods = template(it.node(), { ...parts, pod: { restartPolicy: 'Never' } });
  return it.create('Job', name, { spec: { ...fields, template: pods } });
}

function autoscale(it: SpecContext, fields: object): Promise<void> {
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  return it.create('HorizontalPodAutoscaler', 'web', { spec: { scaleTargetRef, maxReplicas: 2, ...fields } });
}
