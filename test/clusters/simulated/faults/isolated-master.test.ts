/** A master that the others cannot reach still has connections to nodes. Its store does not learn of changes. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

/** Starts a pod on each node, and returns the time until all are ready. */
async function runEverywhere(cluster: Cluster, name: string): Promise<number> {
  const beganMs = cluster.nowMs();
  for (const nodeName of cluster.nodes()) {
    const spec = { nodeName, containers: [{ name: 'main', image: 'web' }] };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: `${name}-${nodeName}` }, spec });
  }
  for (const node of cluster.nodes()) await cluster.waitFor(`pod/${name}-${node}`, 'Ready');
  return cluster.nowMs() - beganMs;
}

test('nodes leave the API server of an isolated master, and come back to work when all are isolated', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 7 }, masters: 3, nodes: 3 });
  const [isolated = '', ...others] = cluster.masters();
  await cluster.partition([isolated], others);
  await cluster.sleep(500);
  expect(await runEverywhere(cluster, 'one')).toBeLessThan(2_500);

  await cluster.partition(...cluster.masters().map((master) => [master]));
  await cluster.sleep(5_000);
  await cluster.heal();
  expect(await runEverywhere(cluster, 'two')).toBeLessThan(2_000);
});

test.each(['is not heard', 'does not hear'])('nodes leave the API server of a leader that %s', async (trouble) => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 3 });
  const { name: leader } = await cluster.leader();
  const others = cluster.masters().filter((name) => name !== leader);
  const rules = others.map((other) => {
    return trouble === 'is not heard' ? { from: leader, to: other, drop: 1 } : { from: other, to: leader, drop: 1 };
  });
  await cluster.disturb(...rules);
  expect(await runEverywhere(cluster, 'one')).toBeLessThan(5_000);
});

test('a scheduler watches again after a partition in which its API server has restarted', async () => {
  // The API server's thread survives, so only a message can tell that the watches have ended.
  await using cluster = await Cluster.start({ masters: 1, threadsPerMaster: 2, nodes: 1, simulated: { seed: 1 } });
  const schedule = async (name) => {
    const spec = { containers: [{ name, image: 'web' }] };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: 60_000 });
  };
  // After this, the scheduler's watches are open.
  await schedule('before');
  await cluster.faults.run({
    steps: [
      { partition: ['master-0/scheduler', 'master-0/apiserver'], for: '1s' },
      { at: '100ms', kill: 'master-0/apiserver', for: '20ms' },
    ],
  });
  const healedMs = cluster.nowMs();
  await schedule('after');
  expect(cluster.nowMs() - healedMs).toBeLessThan(1_000);
});
