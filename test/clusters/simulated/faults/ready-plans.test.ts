/** Each ready-made fault plan has all its effects on a simulated cluster, and the cluster recovers afterwards. */
import { expect, test } from 'vitest';
import { Cluster, readyFaultPlans } from '../../../../src/index.ts';

test.each(Object.entries(readyFaultPlans))('%s', async (_name, plan) => {
  // The cluster has no sites.
  const steps = plan.steps.filter((step) => !Object.values(step).includes('each site'));
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, masters: 3, nodes: 4 });
  const { faults, isAborted } = await cluster.faults.run(plan);
  expect(isAborted).toBe(false);
  expect(faults.filter(({ prevented }) => prevented !== null)).toEqual([]);
  expect(new Set(faults.map(({ step }) => step)).size).toBe(steps.length);
  await cluster.ready();
});

test('each master gets its fault in turn, also beside other targets', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, masters: 3, nodes: 1 });
  const { faults } = await cluster.faults.run({
    steps: [{ pause: ['each master/store', 'node-0'], every: '1s', for: '100ms' }],
  });
  expect(faults.map(({ targets, fromMs }) => [Math.round(fromMs - faults[0].fromMs), ...targets])).toEqual(
    [0, 1, 2].map((index) => [index * 1_000, `master-${index}/store`, 'node-0']),
  );
});

test.each([
  [{ kill: 'each master' }, 'steps[0].every'],
  [{ kill: 'each master', every: '1s', times: 2 }, "times or a target with 'each'"],
  [{ partition: ['each master', 'each site'], every: '1s' }, 'only one target'],
])('%j is refused', async (step, message) => {
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, kubernetes: false });
  await expect(cluster.faults.run({ steps: [{ for: '1s', ...step }] })).rejects.toThrow(message);
});
