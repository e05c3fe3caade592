/** The work for a node and for a pod does not grow with the cluster, and a failover disturbs neither. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };

async function runPods(cluster: Cluster, replicas: number): Promise<void> {
  const spec = { replicas, selector: { matchLabels: labels }, template };
  await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  await cluster.waitFor('deployment/web', ({ status }) => status?.readyReplicas === replicas);
}

async function until(cluster: Cluster, holds: () => Promise<boolean>): Promise<void> {
  for (let looks = 0; !(await holds()); looks += 1) {
    expect(looks).toBeLessThan(300);
    await cluster.sleep(100);
  }
}

/** Returns the messages, and their bytes, for each of `count` pieces of work. */
async function costOf(cluster: Cluster, count: number, work: () => Promise<unknown>) {
  const cost = { messages: 0, bytes: 0 };
  const counting = cluster.messages$.subscribe(({ bytes }) => {
    cost.messages += 1 / count;
    cost.bytes += bytes / count;
  });
  await work();
  counting.unsubscribe();
  return cost;
}

test.each([40, 400])(
  'with %i nodes, heartbeats and pods are within their budget, and outlast the leader',
  async (nodes) => {
    await using cluster = await Cluster.start({ masters: 3, nodes, simulated: { seed: nodes } });
    const { notes, leaders } = await cluster.status();
    expect(notes).toEqual(nodes > 100 ? [expect.stringContaining('a heartbeat every 4 s')] : []);
    await cluster.sleep(2_000);
    const heartbeat = await costOf(cluster, 4 * Math.min(nodes, 100), () => cluster.sleep(4_000));
    const pod = await costOf(cluster, nodes, () => runPods(cluster, nodes));
    expect(heartbeat.messages).toBeLessThan(11);
    expect(heartbeat.bytes).toBeLessThan(12_000);
    expect(pod.messages).toBeLessThan(105);
    expect(pod.bytes).toBeLessThan(200_000);

    const versions = async () => (await cluster.api.list('pods')).map(({ metadata }) => metadata.resourceVersion);
    const before = await versions();
    await cluster.kill(leaders.controllers);
    await cluster.sleep(cluster.inspection.options.timing.nodeGraceMs + 3_000);
    expect(await versions()).toEqual(before);
    expect((await cluster.api.list('events')).filter(({ reason }) => reason === 'NodeNotReady')).toEqual([]);
    await runPods(cluster, nodes + 1);
  },
);

test('nodes that start in a later wave become Ready, and can be killed and restarted like the others', async () => {
  const texts: string[] = [];
  await using cluster = await Cluster.start({
    nodes: 510,
    simulated: { seed: 1 },
    progress: (text) => texts.push(text),
  });
  expect(texts).toContain('starting nodes: 500 of 510');
  expect(await cluster.api.list('nodes')).toHaveLength(510);
  await cluster.kill('node-509');
  await cluster.restart('node-509');
  expect((await cluster.status()).nodes.filter(({ ready }) => ready)).toHaveLength(510);
});

test('a store with snapshots in several parts comes back whole, and a follower that was away catches up', async () => {
  const store = { snapshotEveryBytes: 6e6, catchUpBytes: 1e6 };
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, store, simulated: { seed: 1 } });
  const values = Array.from({ length: 20 }, (_, index) => `${index}`.padEnd(500_000, '.'));
  await cluster.kill('master-2');
  for (const [index, value] of values.entries()) await cluster.store.put(`large-${index}`, value);
  const hasSnapshot = async () => (await cluster.store.request({ type: 'status' }, 'status')).status.snapshotIndex > 10;
  await until(cluster, hasSnapshot);
  for (const master of cluster.masters()) await cluster.restart(master);
  await until(cluster, async () => (await cluster.status()).ready);
  for (const [index, value] of values.entries()) {
    const found = await cluster.store.get(`large-${index}`, { replica: `master-${index % 3}/store` });
    expect(Buffer.from(found.value).toString() === value).toBe(true);
  }
});
