/**
 * Goal: a cluster reaches the state that its users want, although masters, their parts and nodes fail, nodes are
 * drained, and masters come and go. Method: a few seeds of each scenario, on one thread that compiles the code only
 * once. CI runs more.
 */
import { expect, test } from 'vitest';
import type { Scenario, ScenarioResult } from './scenario.ts';
import { clusterScenario, mastersScenario, workloadsScenario } from './scenarios/scenarios.ts';
import { runSeeds } from './seeds.ts';

async function expectNoFailure(scenario: Scenario, from: number, count: number): Promise<readonly ScenarioResult[]> {
  const results: ScenarioResult[] = [];
  const summary = await runSeeds(scenario, { from, count, onResult: (result) => results.push(result) });
  expect(summary.describeFailures()).toEqual([]);
  expect(summary.missing(scenario.expectedMarks)).toEqual([]);
  return results;
}

test('masters that join and leave under faults lose no write and leave nothing behind, for seeds 1 to 4', async () => {
  const [first] = await expectNoFailure(mastersScenario, 1, 4);
  // A seed gives the same run, whatever ran on its thread before.
  await runSeeds(mastersScenario, { from: 1, count: 1, onResult: (result) => expect(result).toEqual(first) });
});

test('a cluster under faults keeps its invariants and converges, for seeds 43 to 46', async () => {
  await expectNoFailure(clusterScenario, 43, 4);
});

test('workloads under faults keep their invariants and converge, for seeds 1 to 3', async () => {
  await expectNoFailure(workloadsScenario, 1, 3);
});
