/**
 * Goal: masters can be added and removed during faults without losing data. Method: four seeds of the masters
 * scenario. CI runs more.
 */
import { expect, test } from 'vitest';
import type { ScenarioResult } from './scenario.ts';
import { mastersScenario } from './scenarios/trials.ts';
import { runSeeds } from './seeds.ts';

test('masters that join and leave under faults lose no write and leave nothing behind, for seeds 1 to 4', async () => {
  const results: ScenarioResult[] = [];
  const summary = await runSeeds(mastersScenario, { from: 1, count: 4, onResult: (result) => results.push(result) });
  expect(summary.describeFailures()).toEqual([]);
  expect(summary.missing(mastersScenario.expectedMarks)).toEqual([]);

  // A seed gives the same run, whatever ran on its thread before.
  await runSeeds(mastersScenario, { from: 3, count: 1, onResult: (result) => results.push(result) });
  expect(results[4]).toEqual(results[2]);
});
