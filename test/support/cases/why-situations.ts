/**
 * Situations in which an object is not as its user wanted, each with the words that its cause must have. The tests of
 * `why` prepare them in simulation and on threads.
 */
import type { Cluster } from '../../../src/index.ts';

export interface Situation {
  readonly name: string;
  /** Prepares the situation in a cluster with two nodes. */
  prepare(cluster: Cluster): Promise<void>;
  /** The object that the user asks about. */
  readonly object: string;
  /** What the first or the last line has to say. */
  readonly cause: RegExp;
  readonly masters?: number;
  readonly nodes?: number;
}

type Tree = Readonly<Record<string, unknown>>;

const labels = { app: 'web' };

function pod(
  name: string,
  spec: Tree = {},
  more: { annotations?: Tree; container?: Tree; finalizers?: string[] } = {},
) {
  const { container = {}, ...metadata } = more;
  const containers = [{ name: 'main', image: 'web', ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels, ...metadata }, spec: { containers, ...spec } };
}

function deployment(spec: Tree = {}, template: { annotations?: Tree; container?: Tree; spec?: Tree } = {}) {
  const { container = {}, annotations = {}, spec: podSpec = {} } = template;
  const containers = [{ name: 'main', image: 'web', ...container }];
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: { metadata: { labels, annotations }, spec: { containers, ...podSpec } },
      ...spec,
    },
  };
}

function apply(...objects: readonly object[]) {
  return async (cluster: Cluster): Promise<void> => {
    await cluster.apply(objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  };
}

const probe = (more: Tree = {}) => ({
  httpGet: { path: '/', port: 80 },
  periodSeconds: 1,
  failureThreshold: 3,
  ...more,
});
const allCpus = { resources: { requests: { cpu: '60' } } };

/** The situations that the specification lists. */
export const situations: readonly Situation[] = [
  {
    name: 'a quota is exceeded',
    async prepare(cluster) {
      const spec = { hard: { pods: '1' } };
      await cluster.apply({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'small' }, spec });
      // A quota has no effect until its controller has written the status.
      await cluster.waitFor('resourcequota/small', ({ status }) => status?.hard !== undefined);
      await apply(deployment())(cluster);
    },
    object: 'deployment/web',
    cause: /exceeded quota: small/,
  },
  {
    name: 'a taint is not tolerated',
    async prepare(cluster) {
      const taints = [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }];
      for (const node of cluster.nodes()) await cluster.api.patch(`node/${node}`, { spec: { taints } });
      await apply(pod('web'))(cluster);
    },
    object: 'pod/web',
    cause: /untolerated taint/,
  },
  {
    name: 'a claim is missing',
    prepare: apply(pod('web', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] })),
    object: 'pod/web',
    cause: /persistentvolumeclaim.*data.*(not found|does not exist)/,
  },
  {
    name: 'a ConfigMap is missing',
    prepare: apply(pod('web', {}, { container: { envFrom: [{ configMapRef: { name: 'settings' } }] } })),
    object: 'pod/web',
    cause: /configmap "settings" not found/,
  },
  {
    name: 'a liveness probe fails',
    prepare: apply(
      pod(
        'web',
        {},
        { annotations: { 'threemaster.dev/unready-after-ms': '1000' }, container: { livenessProbe: probe() } },
      ),
    ),
    object: 'pod/web',
    cause: /Liveness probe failed/,
  },
  {
    name: 'a readiness probe fails',
    prepare: apply(
      pod(
        'web',
        {},
        { annotations: { 'threemaster.dev/ready-delay-ms': '999999' }, container: { readinessProbe: probe() } },
      ),
    ),
    object: 'pod/web',
    cause: /Readiness probe failed/,
  },
  {
    name: 'an image cannot be pulled',
    prepare: apply(deployment({}, { annotations: { 'threemaster.dev/pull-error': 'manifest unknown' } })),
    object: 'deployment/web',
    cause: /(ErrImagePull|ImagePullBackOff).*manifest unknown/,
  },
  {
    name: 'a pod is evicted',
    prepare: apply(pod('web', {}, { annotations: { 'threemaster.dev/memory-bytes': '0:1000000,2:999000000000' } })),
    object: 'pod/web',
    cause: /Evicted.*low on resource: memory/,
  },
  {
    name: 'a pod is preempted',
    async prepare(cluster) {
      const value = {
        apiVersion: 'scheduling.k8s.io/v1',
        kind: 'PriorityClass',
        metadata: { name: 'high' },
        value: 1000,
      };
      const node = { 'kubernetes.io/hostname': 'node-0' };
      const capacity = await cpusOf(cluster);
      const container = { resources: { requests: { cpu: String(capacity - 1) } } };
      await apply(value, pod('web', { nodeSelector: node }, { container }))(cluster);
      await cluster.waitFor('pod/web', 'Ready');
      await apply(pod('vip', { nodeSelector: node, priorityClassName: 'high' }, { container }))(cluster);
    },
    object: 'pod/web',
    cause: /[Pp]reempt/,
  },
  {
    name: 'a node is dead',
    async prepare(cluster) {
      await apply(pod('web', { nodeName: 'node-0' }))(cluster);
      await cluster.waitFor('pod/web', 'Ready');
      await cluster.kill('node-0');
    },
    object: 'pod/web',
    cause: /node-0.*(Kubelet stopped posting node status|not ready)/,
  },
  {
    name: 'a finalizer is stuck',
    async prepare(cluster) {
      const metadata = { name: 'settings', finalizers: ['example.com/cleanup'] };
      await apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata })(cluster);
      await cluster.api.delete('configmap/settings');
    },
    object: 'configmap/settings',
    cause: /finalizer example\.com\/cleanup/,
  },
  {
    name: 'a webhook fails',
    async prepare(cluster) {
      const webhook = {
        name: 'check.example.com',
        clientConfig: { service: { name: 'nobody', namespace: 'default' } },
        rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        failurePolicy: 'Fail',
      };
      const kind = 'ValidatingWebhookConfiguration';
      await apply({
        apiVersion: 'admissionregistration.k8s.io/v1',
        kind,
        metadata: { name: 'check' },
        webhooks: [webhook],
      })(cluster);
      await apply(deployment())(cluster);
    },
    object: 'deployment/web',
    cause: /failed calling webhook "check\.example\.com"/,
  },
  {
    name: 'no master runs the controllers',
    async prepare(cluster) {
      for (const master of cluster.masters()) await cluster.kill(`${master}/controllers`);
      await apply(deployment())(cluster);
    },
    object: 'deployment/web',
    cause: /the controllers have no leader/,
  },
  {
    name: 'a new image holds a rollout',
    async prepare(cluster) {
      await apply(deployment())(cluster);
      await cluster.waitFor('deployment/web', 'Available');
      await apply(
        deployment({}, { annotations: { 'threemaster.dev/pull-error': 'no such tag' }, container: { image: 'web:2' } }),
      )(cluster);
    },
    object: 'deployment/web',
    cause: /(ErrImagePull|ImagePullBackOff).*no such tag/,
  },
  {
    name: 'nodes are cordoned or too small',
    async prepare(cluster) {
      await cluster.api.patch('node/node-0', { spec: { unschedulable: true } });
      await apply(pod('web', {}, { container: { resources: { requests: { cpu: '500' } } } }))(cluster);
    },
    object: 'pod/web',
    cause: /(Insufficient cpu.*unschedulable|unschedulable.*Insufficient cpu)/,
  },
];

/** Further situations of the same kinds. */
export const otherSituations: readonly Situation[] = [
  {
    name: 'a rollout is paused',
    async prepare(cluster) {
      await apply(deployment())(cluster);
      await cluster.waitFor('deployment/web', 'Available');
      await apply(deployment({ paused: true }, { container: { image: 'web:2' } }))(cluster);
    },
    object: 'deployment/web',
    cause: /rollout is paused/,
  },
  {
    name: 'a Secret for a volume is missing',
    prepare: apply(
      pod(
        'web',
        { volumes: [{ name: 'keys', secret: { secretName: 'keys' } }] },
        {
          container: { volumeMounts: [{ name: 'keys', mountPath: '/keys' }] },
        },
      ),
    ),
    object: 'pod/web',
    cause: /secret "keys" not found/,
  },
  {
    name: 'no master runs the scheduler',
    async prepare(cluster) {
      for (const master of cluster.masters()) await cluster.kill(`${master}/scheduler`);
      await apply(pod('web'))(cluster);
    },
    object: 'pod/web',
    cause: /the scheduler has no leader/,
  },
  {
    name: 'a claim names a StorageClass that does not exist',
    prepare: apply(
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'fast', resources: { requests: { storage: '1Gi' } } },
      },
      pod('web', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] }),
    ),
    object: 'pod/web',
    cause: /storageclass.*"fast" not found/,
  },
  {
    name: 'a claim names a volume that does not exist',
    prepare: apply(
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'data' },
        spec: {
          accessModes: ['ReadWriteOnce'],
          storageClassName: '',
          volumeName: 'disk-7',
          resources: { requests: { storage: '1Gi' } },
        },
      },
      pod('web', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] }),
    ),
    object: 'pod/web',
    cause: /persistentvolume\/disk-7 does not exist/,
  },
  {
    name: 'nobody empties a deleted namespace',
    async prepare(cluster) {
      await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'old' } })(cluster);
      for (const master of cluster.masters()) await cluster.kill(`${master}/controllers`);
      await cluster.api.delete('namespace/old');
    },
    object: 'namespace/old',
    cause: /the controllers have no leader/,
  },
  {
    name: 'most masters are down',
    async prepare(cluster) {
      await apply(pod('web'))(cluster);
      await cluster.waitFor('pod/web', 'Ready');
      for (const master of cluster.masters().slice(1)) await cluster.kill(master);
    },
    object: 'pod/web',
    cause: /the store has no leader/,
  },
  {
    name: 'a container ends with an error',
    prepare: apply(
      pod('web', {}, { annotations: { 'threemaster.dev/run-ms': '500', 'threemaster.dev/exit-code': '3' } }),
    ),
    object: 'pod/web',
    cause: /exit code 3/,
  },
  {
    name: 'a container needs too much memory',
    prepare: apply(
      pod(
        'web',
        {},
        {
          annotations: { 'threemaster.dev/memory-bytes': '0:1000000,1:90000000' },
          container: { resources: { limits: { memory: '50M' } } },
        },
      ),
    ),
    object: 'pod/web',
    cause: /OOMKilled/,
  },
  {
    name: 'a budget forbids an eviction',
    async prepare(cluster) {
      const spec = { minAvailable: 2, selector: { matchLabels: labels } };
      await apply(
        { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'web' }, spec },
        pod('web'),
      )(cluster);
      await cluster.waitFor('pod/web', 'Ready');
      await cluster.api.evict('web').catch(() => {});
    },
    object: 'pod/web',
    cause: /disruption budget/,
  },
  {
    name: 'a Job has failed too often',
    prepare: apply({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'sum' },
      spec: {
        backoffLimit: 0,
        template: {
          metadata: { annotations: { 'threemaster.dev/exit-code': '7' } },
          spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'sum' }] },
        },
      },
    }),
    object: 'job/sum',
    cause: /backoff limit|exit code 7/,
  },
  {
    name: 'a namespace waits for an object',
    async prepare(cluster) {
      await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'old' } })(cluster);
      const metadata = { name: 'settings', namespace: 'old', finalizers: ['example.com/cleanup'] };
      await apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata })(cluster);
      await cluster.api.delete('namespace/old');
    },
    object: 'namespace/old',
    cause: /example\.com\/cleanup|configmaps/,
  },
  {
    name: 'a pod was refused',
    async prepare(cluster) {
      const hard = { pods: '0' };
      await apply({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'none' }, spec: { hard } })(cluster);
      await cluster.waitFor('resourcequota/none', ({ status }) => status?.used !== undefined);
      await apply(pod('web'))(cluster).catch(() => {});
    },
    object: 'pod/web',
    cause: /exceeded quota: none/,
  },
  {
    name: 'a StatefulSet waits for its first pod',
    prepare: apply({
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'db' },
      spec: {
        replicas: 3,
        serviceName: 'db',
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'db', ...allCpus }] } },
      },
    }),
    object: 'statefulset/db',
    cause: /Insufficient cpu/,
  },
  {
    name: 'no node has the label',
    prepare: apply(deployment({}, { spec: { nodeSelector: { disk: 'fast' } } })),
    object: 'deployment/web',
    cause: /node affinity\/selector/,
  },
  {
    name: 'a Service selects no pod',
    prepare: apply({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web' },
      spec: { selector: { app: 'wbe' }, ports: [{ port: 80 }] },
    }),
    object: 'service/web',
    cause: /no pod has the labels app=wbe/,
  },
  {
    name: 'an init container fails',
    prepare: apply(
      pod('web', {
        initContainers: [{ name: 'prepare', image: 'tool', command: ['sh', '-c', 'exit 9'] }],
      }),
    ),
    object: 'pod/web',
    cause: /prepare.*exit code 9/,
  },
  {
    name: 'a service account is missing',
    prepare: apply(deployment({}, { spec: { serviceAccountName: 'robot' } })),
    object: 'deployment/web',
    cause: /serviceaccount "robot" not found/,
  },
  {
    name: 'a node is tainted so that its pods have to leave',
    async prepare(cluster) {
      await apply(pod('web', { nodeName: 'node-0' }))(cluster);
      await cluster.waitFor('pod/web', 'Ready');
      const taints = [{ key: 'repair', effect: 'NoExecute' }];
      await cluster.api.patch('node/node-0', { spec: { taints } });
    },
    object: 'pod/web',
    cause: /DeletionByTaintManager|[Tt]aint/,
  },
];

async function cpusOf(cluster: Cluster): Promise<number> {
  const { status } = await cluster.api.get<{ readonly status: { readonly allocatable: { readonly cpu: string } } }>(
    'node/node-0',
  );
  return Math.floor(Number.parseFloat(status.allocatable.cpu));
}
