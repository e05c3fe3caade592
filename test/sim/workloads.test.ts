/**
 * Goal: all kinds of workloads reach their desired state while masters, their parts and nodes fail and nodes are
 * drained. Method: seeds of the workloads scenario. CI runs more.
 */
import { expect, test } from 'vitest';
import { workloadsScenario } from './scenarios/trials.ts';
import { runSeeds } from './seeds.ts';

test('workloads under faults keep their invariants and converge, for seeds 1 to 4', async () => {
  const summary = await runSeeds(workloadsScenario, { from: 1, count: 4 });
  expect(summary.describeFailures()).toEqual([]);
  expect(summary.missing(workloadsScenario.expectedMarks)).toEqual([]);
});
