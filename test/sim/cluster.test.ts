/**
 * Goal: a cluster reaches the state that its users want, although masters, their parts and nodes fail. Method: six
 * seeds of the cluster scenario. CI runs more.
 */
import { expect, test } from 'vitest';
import { clusterScenario } from './scenarios/trials.ts';
import { runSeeds } from './seeds.ts';

test('a cluster under faults keeps its invariants and converges, for seeds 41 to 46', async () => {
  const summary = await runSeeds(clusterScenario, { from: 41, count: 6 });
  expect(summary.describeFailures()).toEqual([]);
  expect(summary.missing(clusterScenario.expectedMarks)).toEqual([]);
});
