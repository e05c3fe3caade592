/** Draws the objects of the workload `apps`. */
import type { Random } from '../../../base/random.ts';
import type { NewObject } from '../../../kubernetes/api/kubernetes-object.ts';

export const appKinds = ['Deployment', 'Deployment', 'StatefulSet', 'DaemonSet', 'Job'] as const;
export type AppKind = (typeof appKinds)[number];

/** The label of the pods that any node can run. They must be ready in the end. */
export const modestLabel = 'modest';

/** Requests that hardly take room, so that a resize cannot come between a scheduler and its binding. */
export const smallCpus: readonly string[] = ['10m', '20m', '30m'];

export interface AppContext {
  /** The label that some nodes have at times, and the name of a PriorityClass. */
  readonly prefix: string;
  readonly nodeCpuMillis: number;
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
  const object = (apiVersion: string, its: string, spec: object): NewObject => ({
    apiVersion,
    kind: its,
    metadata: { name },
    spec,
  });
  if (kind === 'Job') return [object('batch/v1', kind, drawJob(name, random))];
  const demands = random.chance(0.4) && kind !== 'StatefulSet' ? drawDemands(name, around, random) : null;
  const delays = ['start-latency-ms', 'ready-delay-ms', 'stop-latency-ms'];
  const annotations = {
    'threemaster.dev/cpu-millis': random.pick(['2', '80']),
    ...Object.fromEntries(delays.map((each) => [`threemaster.dev/${each}`, `${random.integer(0, 200)}`])),
  };
  const { container, pod } = demands ?? drawFeature(name, random);
  const size = random.pick([{}, { resources: { requests: { cpu: smallCpus[1] } } }]);
  const containers = [{ name: 'main', image: 'web:0', ...size, ...container }];
  const template = {
    metadata: { labels: { app: name, ...(demands === null ? { [modestLabel]: '' } : {}) }, annotations },
    spec: { terminationGracePeriodSeconds: 1, containers, ...pod },
  };
  const replicas = random.integer(1, 4);
  const rollingUpdate = random.pick(
    [
      [1, 0],
      [0, 1],
      ['25%', '25%'],
      [2, 1],
    ].map(([maxSurge, maxUnavailable]) => ({ maxSurge, maxUnavailable })),
  );
  const own = {
    Deployment: { replicas, strategy: random.chance(0.15) ? { type: 'Recreate' } : { rollingUpdate } },
    StatefulSet: { replicas, podManagementPolicy: random.pick(['OrderedReady', 'Parallel']), ...drawClaims(random) },
    // More than one, because the pod of a dead node is unavailable for ever.
    DaemonSet: { updateStrategy: { rollingUpdate: { maxUnavailable: 2 } } },
  }[kind];
  const autoscaler = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind, name },
    minReplicas: random.integer(1, 2),
    maxReplicas: random.integer(2, 4),
    behavior: { scaleDown: { stabilizationWindowSeconds: 1 } },
  };
  const isScaled = kind !== 'DaemonSet' && 'resources' in size && random.chance(0.5);
  return [
    object('apps/v1', kind, { selector, template, minReadySeconds: random.pick([0, 0, 0, 1]), ...own }),
    object('v1', 'Service', { selector: selector.matchLabels, ports: [{ port: 80 }] }),
    ...(kind === 'DaemonSet' ? [] : [object('policy/v1', 'PodDisruptionBudget', { maxUnavailable: 1, selector })]),
    ...(isScaled ? [object('autoscaling/v2', 'HorizontalPodAutoscaler', autoscaler)] : []),
  ];
}

/** Returns something that makes more work for the scheduler and the kubelet, but lets the pod run on any node. */
function drawFeature(name: string, random: Random): PodParts {
  const labelSelector = { matchLabels: { app: name } };
  const topologyKey = 'kubernetes.io/hostname';
  const mounted = (volume: object): PodParts => ({
    pod: { volumes: [{ name: 'data', ...volume }] },
    container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  });
  const probe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
  const hook = { exec: { command: ['true'] } };
  const certificate = { name: 'kube-root-ca.crt' };
  const env = [{ name: 'CA', valueFrom: { configMapKeyRef: { ...certificate, key: 'ca.crt', optional: true } } }];
  const near = [{ weight: 1, podAffinityTerm: { labelSelector, topologyKey } }];
  return random.pick([
    {},
    {},
    { container: { readinessProbe: probe } },
    { container: { readinessProbe: probe, startupProbe: probe } },
    { container: { lifecycle: { postStart: hook, preStop: hook }, env } },
    {
      pod: {
        initContainers: [
          { name: 'first', image: 'init' },
          { name: 'sidecar', image: 'web', restartPolicy: 'Always' },
        ],
      },
    },
    {
      pod: {
        topologySpreadConstraints: [{ maxSkew: 1, topologyKey, labelSelector, whenUnsatisfiable: 'ScheduleAnyway' }],
      },
    },
    { pod: { affinity: { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: near } } } },
    mounted({ configMap: certificate }),
    mounted({ ephemeral: { volumeClaimTemplate: { spec: diskSpec } } }),
  ]);
}

/** Such pods have to wait until others have left, or until a node gets a label. */
function drawDemands(name: string, { prefix, nodeCpuMillis }: AppContext, random: Random): PodParts {
  const container = { resources: { requests: { cpu: `${Math.floor(nodeCpuMillis * random.pick([0.4, 0.6]))}m` } } };
  const term = { labelSelector: { matchLabels: { app: name } }, topologyKey: 'kubernetes.io/hostname' };
  return random.pick([
    { container },
    { container },
    { container, pod: { priorityClassName: prefix } },
    { container: { ports: [{ containerPort: 80, hostPort: 28_080 }] } },
    { pod: { nodeSelector: { [prefix]: 'yes' } } },
    { pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } } },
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

/** Most Jobs succeed. Some fail each time, and give up after the second pod or restart. */
function drawJob(name: string, random: Random): object {
  const fails = random.chance(0.25);
  const annotations = {
    'threemaster.dev/run-ms': `${random.integer(50, 800)}`,
    'threemaster.dev/exit-code': fails ? '3' : '0',
  };
  const containers = [{ name: 'main', image: 'work:0' }];
  return {
    completions: random.integer(1, 5),
    parallelism: random.integer(1, 3),
    completionMode: random.pick(['NonIndexed', 'Indexed']),
    backoffLimit: fails ? 1 : 100,
    template: {
      metadata: { labels: { app: name }, annotations },
      spec: {
        restartPolicy: random.pick(['Never', 'Never', 'OnFailure']),
        terminationGracePeriodSeconds: 1,
        containers,
      },
    },
  };
}
