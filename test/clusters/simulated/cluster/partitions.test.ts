/** The members that a partition separates, in the simulator. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

function start(): Promise<Cluster> {
  return Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 1 });
}

test('a single group is cut off from everybody else, and back after healing', async () => {
  await using cluster = await start();
  const { name: leader } = await cluster.leader();
  await cluster.partition([leader]);
  await cluster.sleep(2_000);
  expect((await cluster.leader()).name).not.toBe(leader);
  expect((await cluster.storeStatuses()).map(({ name }) => name)).toContain(leader);
  await cluster.heal();
  await cluster.sleep(2_000);
  expect(new Set((await cluster.storeStatuses()).map(({ term }) => term)).size).toBe(1);
});

test('a part is cut off alone, also from members that come later', async () => {
  await using cluster = await start();
  const follower = cluster.masters().find((name) => name !== 'master-0') ?? '';
  await cluster.partition([`${follower}/store`]);
  await cluster.store.put('key', 'value');
  await cluster.sleep(1_000);
  const revisions = (await cluster.storeStatuses()).map(({ name, revision }) => [name === follower, revision] as const);
  const [behind = 0] = revisions.flatMap(([isCut, revision]) => (isCut ? [revision] : []));
  for (const [isCut, revision] of revisions) if (!isCut) expect(revision).toBeGreaterThan(behind);
  const node = await cluster.addNode();
  await cluster.waitFor(`node/${node.name}`, 'Ready');
});

test.each([
  [[['master-0'], ['master-1', 'master-0']], 'master-0 is in two groups'],
  [[['master-0'], ['master-0/store']], 'master-0 and master-0/store are in different groups'],
  [[['master-9']], 'no member master-9'],
])('groups %j are refused', async (groups, message) => {
  await using cluster = await start();
  await expect(cluster.partition(...groups)).rejects.toThrow(message);
});
