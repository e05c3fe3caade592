/**
 * Goal: masters can be added and removed during faults without losing data. Method: four seeds of the masters
 * scenario. CI runs more.
 */
import { expect, test } from 'vitest';
import { mastersScenario } from './scenarios/trials.ts';
import { runSeeds } from './seeds.ts';

test('masters that join and leave under faults lose no write and leave nothing behind, for seeds 1 to 4', async () => {
  const summary = await runSeeds(mastersScenario, { from: 1, count: 4 });
  expect(summary.describeFailures()).toEqual([]);
  expect(summary.missing(mastersScenario.expectedMarks)).toEqual([]);
});

test('a seed gives the same run twice', async () => {
  const first = await mastersScenario.run(3);
  expect(await mastersScenario.run(3)).toEqual(first);
});
