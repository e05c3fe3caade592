/** Each ready-made fault plan has all its effects on a simulated cluster, and the cluster recovers afterwards. */
import { expect, test } from 'vitest';
import { Cluster, readyFaultPlans } from '../../../../src/index.ts';

test.each(Object.entries(readyFaultPlans))('%s', async (_name, plan) => {
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, masters: 3, nodes: 4 });
  const { faults, isAborted } = await cluster.faults.run(plan);
  expect(isAborted).toBe(false);
  expect(faults.filter(({ prevented }) => prevented !== null)).toEqual([]);
  expect(new Set(faults.map(({ step }) => step)).size).toBe(plan.steps.length);
  await cluster.ready();
});
