/**
 * Draws the random Deployments, StatefulSets, DaemonSets and Jobs of the stress workload `apps`, and changes to them.
 * Many fields get boundary values: none, one, or all.
 */

import type { Random } from '../../../base/random.ts';
import type { NewObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { hasEnded } from '../../checks/core/cluster-state.ts';
import { fillerPrefix } from '../../checks/core/history-checks.ts';
import { hostname, roomOn } from '../../checks/core/pod-rules.ts';
import type { Kind } from './manifests.ts';
import { imagePatch, manifest, podSpec, quickProbe, serviceSpec, shareOf } from './manifests.ts';

export const appKinds = ['Deployment', 'Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob'] as const;
export type AppKind = (typeof appKinds)[number];

/** The label of the pods that any node can run. They must be ready in the end. */
export const modestLabel = 'modest';

/** Requests that hardly take room, so that a resize cannot come between a scheduler and its binding. */
export const smallCpus: readonly string[] = ['10m', '20m', '30m'];

/** Some pods want to be on a node with a pod that has this label. */
export const attractiveLabel = 'attractive';
/** Some pods mount this ConfigMap, which is created at any time. */
export const lateConfigMap = 'late';

export interface AppContext {
  /** The label and the taint that some nodes have at times, and the name of a PriorityClass. */
  readonly prefix: string;
  readonly node: Node | undefined;
}

interface PodParts {
  readonly pod?: object;
  readonly container?: object;
}

const diskSpec = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: 'cloud',
  resources: { requests: { storage: '1Gi' } },
};

/** Returns the workload, and the Service and the disruption budget of its pods. Some have an autoscaler. */
export function drawApp(kind: AppKind, name: string, around: AppContext, random: Random): readonly NewObject[] {
  const selector = { matchLabels: { app: name } };
  const object = (its: Kind, spec: object): NewObject => manifest(its, { name }, { spec });
  if (kind === 'Job') return [object(kind, drawJob(name, random))];
  if (kind === 'CronJob') return [object(kind, drawCronJob(name, random))];
  const demands = random.chance(0.5) && kind !== 'StatefulSet' ? drawDemands(name, around, random) : null;
  const delays = ['start-latency-ms', 'ready-delay-ms', 'stop-latency-ms'];
  const annotations = {
    'threemaster.dev/cpu-millis': random.pick(['2', '80']),
    ...Object.fromEntries(delays.map((each) => [`threemaster.dev/${each}`, `${random.integer(0, 200)}`])),
  };
  const { container, pod } = demands ?? drawFeature(name, random);
  const size = random.chance(0.7) ? { resources: { requests: { cpu: smallCpus[1] } } } : {};
  const labels = { app: name, ...(demands === null ? { [modestLabel]: '' } : {}) };
  const template = {
    metadata: { labels, annotations },
    spec: podSpec({ ...size, ...container }, { ...drawTimeout(around, random), ...pod }),
  };
  const replicas = random.pick([0, 1, 1, 2, 2, 3, 3, 4]);
  const rollingUpdate = random.pick([
    { maxSurge: 1, maxUnavailable: 0 },
    { maxSurge: 0, maxUnavailable: 1 },
    { maxSurge: '25%', maxUnavailable: '25%' },
    { maxSurge: 2, maxUnavailable: 1 },
    { maxSurge: 0, maxUnavailable: random.pick(['1%', '100%']) },
    { maxSurge: random.pick(['1%', '100%']), maxUnavailable: 0 },
  ]);
  const own = {
    Deployment: { replicas, strategy: random.chance(0.15) ? { type: 'Recreate' } : { rollingUpdate } },
    StatefulSet: {
      replicas,
      podManagementPolicy: random.pick(['OrderedReady', 'Parallel']),
      ordinals: { start: random.pick([0, 0, 0, 1, 9]) },
      ...drawClaims(random),
    },
    // More than one, because the pod of a dead node is unavailable for ever.
    DaemonSet: {
      updateStrategy: {
        rollingUpdate: random.pick([
          { maxUnavailable: 2 },
          { maxUnavailable: '100%' },
          { maxUnavailable: 0, maxSurge: 2 },
        ]),
      },
    },
  }[kind];
  const autoscaler = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind, name },
    minReplicas: random.integer(1, 2),
    maxReplicas: random.integer(2, 4),
    behavior: { scaleDown: { stabilizationWindowSeconds: 1 } },
  };
  const budget = random.pick([
    { maxUnavailable: random.pick([0, 1, 1, 1, '1%']) },
    { minAvailable: random.pick([0, 1, '50%', '100%']) },
  ]);
  const revisionHistoryLimit = random.pick([0, 1, 10]);
  const isScaled = kind !== 'DaemonSet' && 'resources' in size && random.chance(0.3);
  return [
    object(kind, { selector, template, revisionHistoryLimit, minReadySeconds: random.pick([0, 0, 0, 1]), ...own }),
    object('Service', serviceSpec(name)),
    ...(kind === 'DaemonSet' ? [] : [object('PodDisruptionBudget', { ...budget, selector })]),
    ...(isScaled ? [object('HorizontalPodAutoscaler', autoscaler)] : []),
  ];
}

/** Returns a strategic merge patch. Images come again, so some updates are rollbacks. */
export function drawChange(kind: AppKind, random: Random): object {
  const image = imagePatch(`web:${random.integer(0, 3)}`);
  const spec = {
    Deployment: { paused: random.chance(0.5) },
    StatefulSet: { updateStrategy: { rollingUpdate: { partition: random.integer(0, 2) } } },
    DaemonSet: null,
    Job: { suspend: random.chance(0.5) },
    CronJob: { suspend: random.chance(0.3) },
  }[kind];
  return kind.endsWith('Job') || (spec !== null && random.chance(0.2)) ? { spec } : image;
}

/** Returns a pod that needs just more CPU than a node has left, and one that needs exactly that. They end soon. */
export function fillersOf(node: Node, all: readonly Pod[]): readonly NewObject[] {
  const pods = all.filter((pod) => pod.spec.nodeName === nameOf(node) && !hasEnded(pod));
  const freeMillis = Number(roomOn(node, pods).get('cpu') ?? 0n) / 1e6;
  const annotations = { 'threemaster.dev/run-ms': '100' };
  return (freeMillis > 0 ? [1, 0] : []).map((excess) => {
    const resources = { requests: { cpu: `${freeMillis + excess}m` } };
    const spec = podSpec({ resources }, { nodeSelector: { [hostname]: nameOf(node) }, restartPolicy: 'Never' });
    return manifest('Pod', { name: `${fillerPrefix}${excess}-${nameOf(node)}`, annotations }, { spec });
  });
}

/** Returns a pod of high priority that needs all CPUs of a node for a moment. */
export function preemptor(name: string, { prefix, node }: AppContext): NewObject {
  const spec = podSpec(
    { resources: { requests: shareOf(node, 'cpu', 1) } },
    { priorityClassName: prefix, restartPolicy: 'Never' },
  );
  return manifest('Pod', { name, annotations: { 'threemaster.dev/run-ms': '100' } }, { spec });
}

/** Returns how long a pod stays on a node with the taint of the workload, and after its deletion. */
function drawTimeout({ prefix }: AppContext, random: Random): object {
  const limit = random.pick([{}, { tolerationSeconds: 0 }, { tolerationSeconds: 1 }]);
  return {
    ...(random.chance(0.3) && { tolerations: [{ key: prefix, operator: 'Exists', effect: 'NoExecute', ...limit }] }),
    ...(random.chance(0.1) && { terminationGracePeriodSeconds: 0 }),
  };
}

/** Returns something that makes more work for the scheduler and the kubelet, but lets the pod run on any node. */
function drawFeature(name: string, random: Random): PodParts {
  const term = { labelSelector: { matchLabels: { app: name } }, topologyKey: hostname };
  const mounted = (volume: object): PodParts => ({
    pod: { volumes: [{ name: 'data', ...volume }] },
    container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  });
  const hook = { exec: { command: ['true'] } };
  const env = [
    { name: 'CA', valueFrom: { configMapKeyRef: { name: 'kube-root-ca.crt', key: 'ca.crt', optional: true } } },
  ];
  const sidecar = { name: 'sidecar', image: 'web', restartPolicy: 'Always' };
  const near = [{ weight: 1, podAffinityTerm: term }];
  return random.pick([
    {},
    {},
    { container: { readinessProbe: quickProbe } },
    { container: { readinessProbe: quickProbe, startupProbe: quickProbe, livenessProbe: quickProbe } },
    { container: { lifecycle: { postStart: hook, preStop: hook }, env } },
    { pod: { initContainers: [{ name: 'first', image: 'init' }, sidecar] } },
    { pod: { topologySpreadConstraints: [{ maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway', ...term }] } },
    { pod: { affinity: { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: near } } } },
    mounted({ configMap: { name: lateConfigMap } }),
    mounted({ ephemeral: { volumeClaimTemplate: { spec: diskSpec } } }),
  ]);
}

/** Such pods have to wait until others have come or left, or until a node gets a label. */
function drawDemands(name: string, { prefix, node }: AppContext, random: Random): PodParts {
  const requests = shareOf(node, random.pick(['cpu', 'cpu', 'memory'] as const), random.pick([0.4, 0.55]));
  const container = { resources: { requests } };
  // A later app can have the same name, and its modest pods must not be repelled by the orphans of this one.
  const matchExpressions = [{ key: modestLabel, operator: 'DoesNotExist' }];
  const term = { labelSelector: { matchLabels: { app: name }, matchExpressions }, topologyKey: hostname };
  const attracted = { ...term, labelSelector: { matchLabels: { [attractiveLabel]: '' } } };
  return random.pick([
    { container },
    { container },
    { container, pod: { priorityClassName: prefix } },
    { container: { ports: [{ containerPort: 80, hostPort: 28_080 }] } },
    { pod: { nodeSelector: { [prefix]: 'yes' } } },
    { pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } } },
    { pod: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [attracted] } } } },
    { pod: { topologySpreadConstraints: [{ maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...term }] } },
  ]);
}

/** Half of the sets want a disk for each pod, which follows it from node to node. Some give it back. */
function drawClaims(random: Random): object {
  if (random.chance(0.5)) return {};
  const policies = ['Retain', 'Delete'];
  return {
    volumeClaimTemplates: [{ metadata: { name: 'disk' }, spec: diskSpec }],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: random.pick(policies), whenScaled: random.pick(policies) },
  };
}

/** The name of a Job has the minute of its start. So the next one can only start when the former one is deleted. */
function drawCronJob(name: string, random: Random): object {
  const history = { successfulJobsHistoryLimit: random.pick([0, 0, 1]), failedJobsHistoryLimit: 0 };
  const concurrencyPolicy = random.pick(['Allow', 'Forbid', 'Replace']);
  return { schedule: '@every 2s', concurrencyPolicy, ...history, jobTemplate: { spec: drawJob(name, random) } };
}

/** Most Jobs succeed. Some fail each time, and soon give up. Some run until a deadline. */
function drawJob(name: string, random: Random): object {
  const fate = random.pick(['succeeds', 'succeeds', 'succeeds', 'fails', 'hangs']);
  const ending = {
    'threemaster.dev/run-ms': `${random.integer(50, 800)}`,
    'threemaster.dev/exit-code': fate === 'fails' ? '3' : '0',
  };
  return {
    // Without completions, the first pod that succeeds ends the work.
    ...(random.chance(0.9) && {
      completions: random.pick([0, 1, 1, 2, 3, 3, 4, 5]),
      completionMode: random.pick(['NonIndexed', 'Indexed']),
    }),
    parallelism: random.pick([0, 1, 1, 2, 2, 2, 3, 3]),
    backoffLimit: random.pick(fate === 'fails' ? [0, 1, 1] : [0, 100, 100, 100]),
    suspend: random.chance(0.1),
    ...(random.chance(0.25) && { podReplacementPolicy: 'Failed' }),
    ...(fate === 'hangs' && { activeDeadlineSeconds: 2 }),
    ...(random.chance(0.25) && { ttlSecondsAfterFinished: random.integer(0, 1) }),
    template: {
      metadata: { labels: { app: name }, annotations: fate === 'hangs' ? {} : ending },
      spec: podSpec({ image: 'work:0' }, { restartPolicy: random.pick(['Never', 'Never', 'OnFailure']) }),
    },
  };
}
