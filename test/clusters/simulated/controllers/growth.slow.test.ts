/**
 * Four times the pods take about four times as long. Computing takes no simulated time, so this shows the waits of the
 * controllers and of the scheduler exactly, on any machine.
 */

import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';
import { rangeQuery } from '../../../../src/store/mvcc/transaction.ts';

const labels = { app: 'web' };
const spec = {
  containers: [{ name: 'web', image: 'web', ports: [{ containerPort: 80 }] }],
  tolerations: [{ operator: 'Exists' }],
};
const template = { metadata: { labels }, spec };
const selected = { selector: { matchLabels: labels }, template };
const objectOf = (apiVersion: string, kind: string, own: object, name = 'web') => {
  return { apiVersion, kind, metadata: { name }, spec: own };
};

/** Returns how long each stage took, in simulated milliseconds. */
type Scenario = (size: number) => Promise<Record<string, number>>;

async function timeUntil(cluster: Cluster, begin: () => Promise<unknown>, isDone: () => Promise<boolean>) {
  const startMs = cluster.nowMs();
  await begin();
  while (!(await isDone())) {
    expect(cluster.nowMs() - startMs).toBeLessThan(120_000);
    await cluster.sleep(50);
  }
  return cluster.nowMs() - startMs;
}

async function hasNoPods({ store }: Cluster): Promise<boolean> {
  const query = rangeQuery(prefixRange('/registry/pods/'), { countOnly: true });
  return (await store.request({ type: 'range', query, serializable: false }, 'range')).count === 0;
}

/** An owner creates its pods without nodes, and the garbage collector deletes them with it. */
function owner(apiVersion: string, kind: string, specOf: (size: number) => object, field = 'replicas'): Scenario {
  return async (size) => {
    const names = kind === 'Deployment' ? ['deployment', 'replicaset'] : [kind.toLowerCase()];
    const controllers = [...names, 'serviceaccount'].map((name) => `${name}-controller`);
    const options = { masters: 1, nodes: 0, scheduler: false, simulated: { seed: 1 } };
    await using cluster = await Cluster.start({ ...options, controllers: [...controllers, 'garbage-collector'] });
    for (let index = 0; index < (kind === 'DaemonSet' ? size : 0); index += 1)
      await cluster.api.create(objectOf('v1', 'Node', {}, `empty-${index}`));
    const name = `${kind.toLowerCase()}/web`;
    const create = () => cluster.apply(objectOf(apiVersion, kind, specOf(size)));
    const isFull = async () => (await cluster.api.get(name)).status?.[field] === size;
    const remove = () => cluster.api.delete(name, { body: { propagationPolicy: 'Background' } });
    return {
      growth: await timeUntil(cluster, create, isFull),
      deletion: await timeUntil(cluster, remove, () => hasNoPods(cluster)),
    };
  };
}

/** All controllers and the scheduler, with what reads every pod: a Service, a disruption budget and a quota. */
const whole: Scenario = async (size) => {
  await using cluster = await Cluster.start({ masters: 1, nodes: size / 100, simulated: { seed: 1 } });
  await cluster.apply([
    objectOf('v1', 'Service', { selector: labels, ports: [{ port: 80 }] }),
    objectOf('policy/v1', 'PodDisruptionBudget', { selector: selected.selector, minAvailable: 1 }),
    objectOf('v1', 'ResourceQuota', { hard: { pods: '100000' } }),
  ]);
  await cluster.waitFor('resourcequota/web', ({ status }) => status?.hard !== undefined);
  const scale = (replicas: number) => cluster.apply(objectOf('apps/v1', 'Deployment', { replicas, ...selected }));
  const isServed = async (): Promise<boolean> => {
    if ((await cluster.api.get('deployment/web')).status?.availableReplicas !== size) return false;
    if ((await cluster.api.get('poddisruptionbudget/web')).status?.currentHealthy !== size) return false;
    const slices = await cluster.api.list('endpointslices', { selector: 'kubernetes.io/service-name=web' });
    return slices.flatMap(({ endpoints }) => endpoints ?? []).length === size;
  };
  return {
    growth: await timeUntil(cluster, () => scale(size), isServed),
    shrinking: await timeUntil(
      cluster,
      () => scale(0),
      () => hasNoPods(cluster),
    ),
  };
};

const replicated = (replicas: number) => ({ replicas, ...selected });
const jobTemplate = { spec: { ...spec, restartPolicy: 'Never' } };

test.each<[string, number, Scenario]>([
  // At this size, names with five random characters collide.
  ['a Deployment', 4_000, owner('apps/v1', 'Deployment', replicated)],
  ['a ReplicationController', 2_000, owner('v1', 'ReplicationController', (replicas) => ({ replicas, template }))],
  [
    'a StatefulSet',
    2_000,
    owner('apps/v1', 'StatefulSet', (size) => ({ podManagementPolicy: 'Parallel', ...replicated(size) })),
  ],
  ['a Job', 2_000, owner('batch/v1', 'Job', (parallelism) => ({ parallelism, template: jobTemplate }), 'active')],
  ['a DaemonSet', 1_000, owner('apps/v1', 'DaemonSet', () => selected, 'currentNumberScheduled')],
  ['a cluster with nodes and all controllers', 1_000, whole],
])('%s grows in linear time from %d pods', { timeout: 1_200_000 }, async (_name, size, scenario) => {
  const small = await scenario(size);
  const large = await scenario(4 * size);
  expect(Object.keys(small).filter((stage) => large[stage] > 5 * small[stage])).toEqual([]);
});
