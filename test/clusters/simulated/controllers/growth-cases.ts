/**
 * Four times the objects take about four times as long. Computing takes no simulated time, so this shows the waits of
 * the controllers and of the scheduler exactly, on any machine. Each case runs only the controllers that it needs.
 */

import { expect } from 'vitest';
import type { ControllerName } from '../../../../src/control-plane/controllers/names.ts';
import { Cluster, type KubernetesObject } from '../../../../src/index.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';
import { rangeQuery } from '../../../../src/store/mvcc/transaction.ts';

/** A stage without `isDone` only prepares the next one. */
type Stage = readonly [begin: () => Promise<unknown>, isDone?: () => Promise<boolean>];

export interface GrowthCase {
  readonly name: string;
  /** The smaller of the two sizes in the slow test. */
  readonly largeSize: number;
  readonly controllers: readonly ControllerName[];
  /** Absent: the cluster has neither nodes nor a scheduler. */
  readonly objectsPerNode?: number;
  /** Returns the stages in their order. */
  readonly stages: (objects: Objects) => Record<string, Stage>;
}

type Manifest = ReturnType<typeof objectOf>;

/** Creates and checks `size` objects of a kind. */
class Objects {
  readonly cluster: Cluster;
  readonly size: number;

  constructor(cluster: Cluster, size: number) {
    this.cluster = cluster;
    this.size = size;
  }

  /** Calls `act` for each name, so many at once that the client does not set the pace. */
  async forEach(act: (name: string) => Promise<unknown>): Promise<void> {
    const names = Array.from({ length: this.size }, (_, index) => `item-${index}`);
    while (names.length > 0) await Promise.all(names.splice(0, 100).map(act));
  }

  create(...makers: readonly ((name: string) => Manifest)[]): () => Promise<void> {
    return () => this.forEach((name) => Promise.all(makers.map((make) => this.cluster.api.create(make(name)))));
  }

  delete(kind: string): () => Promise<void> {
    return () => this.forEach((name) => this.cluster.api.delete(`${kind}/${name}`));
  }

  /** Returns whether `size` objects of a resource meet a condition. */
  areAll(resource: string, isSo: (object: KubernetesObject) => unknown): () => Promise<boolean> {
    return async () => (await this.cluster.api.list(resource, { namespace: '' })).filter(isSo).length === this.size;
  }

  /** Returns whether a field in the status of the only object of a kind has reached `size`. */
  counts(kind: string, field: string): () => Promise<boolean> {
    return async () => (await this.cluster.api.list(kind))[0]?.status?.[field] === this.size;
  }

  /** Returns whether the store has no key below `/registry/PREFIX`. */
  areGone(prefix: string): () => Promise<boolean> {
    const query = rangeQuery(prefixRange(`/registry/${prefix}`), { countOnly: true });
    return async () =>
      (await this.cluster.store.request({ type: 'range', query, serializable: false }, 'range')).count === 0;
  }
}

/** Returns how long each stage took, in simulated milliseconds. */
async function durationsOf(growth: GrowthCase, size: number): Promise<Record<string, number>> {
  const { controllers, objectsPerNode = Number.POSITIVE_INFINITY } = growth;
  const nodes = Math.ceil(size / objectsPerNode);
  const options = { masters: 1, nodes, ...(nodes === 0 && { scheduler: false as const }), simulated: { seed: 1 } };
  await using cluster = await Cluster.start({ ...options, controllers: ['serviceaccount-controller', ...controllers] });
  const durations: Record<string, number> = {};
  for (const [name, [begin, isDone]] of Object.entries(growth.stages(new Objects(cluster, size)))) {
    const startMs = cluster.nowMs();
    expect(await isDone?.(), `${name} is done before it begins`).not.toBe(true);
    await begin();
    if (isDone === undefined) continue;
    while (!(await isDone())) {
      expect(cluster.nowMs() - startMs, name).toBeLessThan(120_000);
      await cluster.sleep(Math.max(10, (cluster.nowMs() - startMs) / 20));
    }
    durations[name] = cluster.nowMs() - startMs;
  }
  return durations;
}

export async function expectLinearGrowth(growth: GrowthCase, size: number): Promise<void> {
  const small = await durationsOf(growth, size);
  const large = await durationsOf(growth, 4 * size);
  for (const [stage, ms] of Object.entries(small)) expect(large[stage], stage).toBeLessThanOrEqual(5 * ms);
}

function objectOf(apiVersion: string, kind: string, spec: object | undefined, name = 'web', rest: object = {}) {
  return { apiVersion, kind, metadata: { name }, ...(spec && { spec }), ...rest };
}

const containers = [{ name: 'web', image: 'web', ports: [{ containerPort: 80 }] }];
const podSpec = { containers, tolerations: [{ operator: 'Exists' }] };
const templateOf = (app: string) => ({ metadata: { labels: { app } }, spec: podSpec });
const selecting = (app: string) => ({ selector: { matchLabels: { app } }, template: templateOf(app) });
const podOf = (name: string, own: object = {}) => objectOf('v1', 'Pod', { ...podSpec, ...own }, name);
const nodeOf = (name: string) => objectOf('v1', 'Node', {}, name);
const deploymentOf = (name: string, replicas = 1) =>
  objectOf('apps/v1', 'Deployment', { replicas, ...selecting(name) }, name);
const serviceOf = (app: string) => objectOf('v1', 'Service', { selector: { app }, ports: [{ port: 80 }] }, app);
const budgetOf = (app: string) =>
  objectOf('policy/v1', 'PodDisruptionBudget', { selector: { matchLabels: { app } }, minAvailable: 1 }, app);
const jobTemplate = {
  metadata: { annotations: { 'threemaster.dev/run-ms': '1' } },
  spec: { ...podSpec, restartPolicy: 'Never' },
};
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const isRunning = ({ status }: KubernetesObject): boolean => status?.phase === 'Running';

const deploying = ['deployment-controller', 'replicaset-controller'] as const;
const serving = ['endpointslice-controller', 'endpoint-controller', 'disruption-controller'] as const;

/** An owner creates its pods without nodes, and the garbage collector deletes them with it. */
function owner(
  largeSize: number,
  controllers: readonly ControllerName[],
  manifestOf: (size: number) => Manifest,
  { field = 'replicas', propagationPolicy = 'Background' } = {},
): GrowthCase {
  const { kind } = manifestOf(0);
  const name = `${kind.toLowerCase()}/web`;
  return {
    name: `the pods of a ${kind}`,
    largeSize,
    controllers: [...controllers, 'garbage-collector'],
    stages: (objects) => ({
      ...(kind === 'DaemonSet' && { nodes: [objects.create(nodeOf)] }),
      growth: [() => objects.cluster.apply(manifestOf(objects.size)), objects.counts(kind.toLowerCase(), field)],
      deletion: [() => objects.cluster.api.delete(name, { body: { propagationPolicy } }), objects.areGone('pods/')],
    }),
  };
}

const owners: readonly GrowthCase[] = [
  // At this size, names with five random characters collide.
  owner(4_000, deploying, (size) => deploymentOf('web', size)),
  owner(
    2_000,
    ['replicationcontroller-controller'],
    (replicas) => objectOf('v1', 'ReplicationController', { replicas, template: templateOf('web') }),
    { propagationPolicy: 'Foreground' },
  ),
  owner(2_000, ['statefulset-controller'], (replicas) =>
    objectOf('apps/v1', 'StatefulSet', { podManagementPolicy: 'Parallel', replicas, ...selecting('web') }),
  ),
  owner(
    2_000,
    ['job-controller'],
    (parallelism) => objectOf('batch/v1', 'Job', { parallelism, template: jobTemplate }),
    {
      field: 'active',
    },
  ),
  owner(1_000, ['daemonset-controller'], () => objectOf('apps/v1', 'DaemonSet', selecting('web')), {
    field: 'currentNumberScheduled',
  }),
];

const workloads: readonly GrowthCase[] = [
  {
    name: 'running pods with one Service, disruption budget and quota',
    largeSize: 1_000,
    controllers: [...deploying, ...serving, 'resourcequota-controller', 'node-controller', 'pod-garbage-collector'],
    objectsPerNode: 100,
    stages: (objects) => {
      const { cluster, size } = objects;
      const quota = objectOf('v1', 'ResourceQuota', { hard: { pods: '100000' } });
      const hasQuota = async () => (await cluster.api.list('resourcequota'))[0]?.status?.hard !== undefined;
      const isServed = async (): Promise<boolean> => {
        if (!(await objects.counts('deployment', 'availableReplicas')())) return false;
        if (!(await objects.counts('poddisruptionbudget', 'currentHealthy')())) return false;
        const slices = await cluster.api.list('endpointslices', { selector: 'kubernetes.io/service-name=web' });
        return slices.flatMap(({ endpoints }) => endpoints ?? []).length === size;
      };
      return {
        quota: [() => cluster.apply([serviceOf('web'), budgetOf('web'), quota]), hasQuota],
        growth: [() => cluster.apply(deploymentOf('web', size)), isServed],
        shrinking: [() => cluster.apply(deploymentOf('web', 0)), objects.areGone('pods/')],
      };
    },
  },
  {
    name: 'Deployments, each with a Service, a disruption budget and an autoscaler',
    largeSize: 100,
    controllers: [...deploying, ...serving, 'horizontal-pod-autoscaler', 'node-controller', 'garbage-collector'],
    objectsPerNode: 100,
    stages: (objects) => {
      const autoscalerOf = (name: string): Manifest => {
        const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name };
        return objectOf('autoscaling/v2', 'HorizontalPodAutoscaler', { scaleTargetRef, maxReplicas: 1 }, name);
      };
      const hasEndpoint = ({ metadata, endpoints }: KubernetesObject) => metadata.ownerReferences && endpoints?.length;
      return {
        growth: [objects.create(deploymentOf, serviceOf), objects.areAll('endpointslices', hasEndpoint)],
        budgets: [objects.create(budgetOf), objects.areAll('pdb', ({ status }) => status?.currentHealthy)],
        autoscalers: [objects.create(autoscalerOf), objects.areAll('hpa', ({ status }) => status?.conditions)],
        deletion: [objects.delete('deployment'), objects.areGone('pods/')],
      };
    },
  },
  {
    name: 'the completions of a Job with one pod at a time, after a failure',
    largeSize: 250,
    controllers: ['job-controller', 'node-controller'],
    objectsPerNode: 2_000,
    stages: (objects) => {
      const { api } = objects.cluster;
      // The Job adopts a pod that has failed, and keeps it to the end.
      const annotations = { ...jobTemplate.metadata.annotations, 'threemaster.dev/exit-code': '1' };
      const failure = objectOf('v1', 'Pod', jobTemplate.spec, 'failed', { metadata: { name: 'failed', annotations } });
      const job = objectOf('batch/v1', 'Job', { completions: objects.size, suspend: true, template: jobTemplate });
      const adopt = async (): Promise<void> => {
        const { labels } = (await api.create(job)).metadata;
        await api.patch('pod/failed', { metadata: { labels } });
      };
      return {
        failure: [() => api.create(failure), async () => (await api.list('pods'))[0]?.status?.phase === 'Failed'],
        adoption: [adopt, async () => (await api.list('job'))[0]?.status?.failed === 1],
        completion: [() => api.patch('job/web', { spec: { suspend: false } }), objects.counts('job', 'succeeded')],
      };
    },
  },
  {
    name: 'CronJobs whose Jobs expire',
    largeSize: 50,
    controllers: [
      'cronjob-controller',
      'job-controller',
      'ttl-after-finished-controller',
      'node-controller',
      'garbage-collector',
    ],
    objectsPerNode: 100,
    stages: (objects) => {
      const jobTemplates = { spec: { ttlSecondsAfterFinished: 5, template: jobTemplate } };
      const cronJobOf = (name: string) =>
        objectOf('batch/v1', 'CronJob', { schedule: '@every 30s', jobTemplate: jobTemplates }, name);
      return {
        schedule: [objects.create(cronJobOf), objects.areAll('cronjobs', ({ status }) => status?.lastScheduleTime)],
        expiry: [async () => {}, objects.areGone('batch/jobs/')],
      };
    },
  },
  {
    name: 'pods that wait for the scheduler until others are gone',
    largeSize: 250,
    controllers: ['node-controller'],
    objectsPerNode: 100,
    stages: (objects) => {
      const affinity = { labelSelector: { matchLabels: { app: 'first' } }, topologyKey: 'kubernetes.io/os' };
      const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [affinity] };
      const first = { ...podOf('first'), metadata: { name: 'first', labels: { app: 'first' } } };
      const waiting = (name: string) => podOf(name, { affinity: { podAntiAffinity } });
      const isRefused = ({ status }: KubernetesObject) => status?.conditions?.[0]?.reason === 'Unschedulable';
      const { api } = objects.cluster;
      return {
        first: [() => api.create(first), async () => (await api.list('pods')).some(isRunning)],
        refusal: [objects.create(waiting), objects.areAll('pods', isRefused)],
        binding: [() => api.delete('pod/first'), objects.areAll('pods', isRunning)],
      };
    },
  },
  {
    name: 'pods with ephemeral volumes',
    largeSize: 100,
    controllers: [
      'ephemeral-volume-controller',
      'persistentvolume-provisioner',
      'persistentvolume-binder',
      'attachdetach-controller',
      'persistentvolumeclaim-protection',
      'persistentvolume-protection',
      'node-controller',
      'garbage-collector',
    ],
    objectsPerNode: 20,
    stages: (objects) => {
      const volumes = [{ name: 'data', ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }];
      return {
        growth: [objects.create((name) => podOf(name, { volumes })), objects.areAll('pods', isRunning)],
        deletion: [objects.delete('pod'), objects.areGone('persistentvolumes/')],
      };
    },
  },
];

const others: readonly GrowthCase[] = [
  {
    name: 'nodes, and the pods that they leave behind',
    largeSize: 250,
    controllers: ['node-controller', 'pod-garbage-collector'],
    stages: (objects) => ({
      ranges: [
        objects.create(nodeOf, (name) => podOf(name, { nodeName: name })),
        objects.areAll('nodes', ({ spec }) => spec?.podCIDR),
      ],
      deletion: [objects.delete('node'), objects.areGone('pods/')],
    }),
  },
  {
    name: 'namespaces',
    largeSize: 50,
    controllers: ['namespace-controller'],
    stages: (objects) => ({
      accounts: [
        objects.create((name) => objectOf('v1', 'Namespace', {}, name)),
        objects.areAll('serviceaccounts', ({ metadata }) => metadata.namespace?.startsWith('item-')),
      ],
      deletion: [objects.delete('namespace'), objects.areGone('namespaces/item-')],
    }),
  },
  {
    name: 'the contents of a namespace',
    largeSize: 1_000,
    controllers: ['namespace-controller'],
    stages: (objects) => {
      const { api } = objects.cluster;
      const mapOf = (name: string) =>
        objectOf('v1', 'ConfigMap', undefined, name, { metadata: { name, namespace: 'web' } });
      return {
        namespace: [() => api.create(objectOf('v1', 'Namespace', {}))],
        contents: [objects.create(mapOf)],
        deletion: [() => api.delete('namespace/web'), objects.areGone('namespaces/web')],
      };
    },
  },
  {
    name: 'claims for existing volumes',
    largeSize: 250,
    controllers: ['persistentvolume-binder'],
    stages: (objects) => {
      const { accessModes } = claimSpec;
      const volume = {
        accessModes,
        capacity: { storage: '1Gi' },
        storageClassName: 'own',
        hostPath: { path: '/data' },
      };
      const claim = { ...claimSpec, storageClassName: 'own' };
      return {
        volumes: [
          objects.create((name) => objectOf('v1', 'PersistentVolume', volume, name)),
          objects.areAll('pv', ({ status }) => status?.phase === 'Available'),
        ],
        binding: [
          objects.create((name) => objectOf('v1', 'PersistentVolumeClaim', claim, name)),
          objects.areAll('pvc', ({ status }) => status?.phase === 'Bound'),
        ],
      };
    },
  },
  {
    name: 'Services with Endpoints of their own',
    largeSize: 100,
    controllers: ['endpointslicemirroring-controller'],
    stages: (objects) => {
      const subsets = [{ addresses: [{ ip: '192.0.2.1' }], ports: [{ port: 80 }] }];
      const create = objects.create(
        (name) => objectOf('v1', 'Service', { ports: [{ port: 80 }] }, name),
        (name) => objectOf('v1', 'Endpoints', undefined, name, { subsets }),
      );
      return { mirroring: [create, objects.areAll('endpointslices', ({ metadata }) => metadata.ownerReferences)] };
    },
  },
  {
    name: 'pods with device claims from a template',
    largeSize: 100,
    controllers: ['resourceclaim-controller'],
    stages: (objects) => {
      const devices = { requests: [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }] };
      const template = objectOf('resource.k8s.io/v1', 'ResourceClaimTemplate', { spec: { devices } });
      const resourceClaims = [{ name: 'gpu', resourceClaimTemplateName: 'web' }];
      return {
        template: [() => objects.cluster.api.create(template)],
        claims: [
          objects.create((name) => podOf(name, { resourceClaims })),
          objects.areAll('pods', ({ status }) => status?.resourceClaimStatuses),
        ],
      };
    },
  },
];

export const growthCases: readonly GrowthCase[] = [...owners, ...workloads, ...others];
