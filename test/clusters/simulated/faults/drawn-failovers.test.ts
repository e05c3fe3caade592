/** Tests the comparison of our failovers with those of the real programs. */
import { expect, test } from 'vitest';
import { recordedAgreement } from '../../../external/differential/failovers/agreement.ts';
import { drawnScenario } from '../../../external/differential/failovers/drawn-scenario.ts';
import { Bench, differingRows } from '../../../external/differential/failovers/measure.ts';
import { startOwnCluster } from '../../../external/differential/failovers/own-cluster.ts';
import { recorded, recordedSeeds } from '../../../external/differential/failovers/records.ts';
import { agree, fits } from '../../../external/differential/failovers/rows.ts';

test('the profile `fast` does not agree', async () => {
  const scenario = drawnScenario(4);
  await using bench = new Bench((layout, round) => startOwnCluster(layout, round, 'fast'));
  const rounds = await bench.measure(scenario, { count: 1 });
  expect(differingRows(scenario, rounds)).toContain('longest pause of the scheduler, ms');
});

test('each recorded seed still draws its scenario and has a measured agreement', () => {
  expect(recordedSeeds().length).toBeGreaterThanOrEqual(40);
  for (const { name } of recordedSeeds().map(drawnScenario)) expect(recorded('real', name), name).not.toEqual([]);
  expect(Object.keys(recordedAgreement().agreed).map(Number)).toEqual(recordedSeeds());
});

test.each([
  ['a figure within 3 s of the spread', 4_000, [7_000, 9_000], true],
  ['a figure below that', 3_900, [7_000, 9_000], false],
  ['a long time within 15%', 46_000, [40_000], true],
  ['a long time above that', 46_100, [40_000], false],
  ['a figure that we lack', 7_000, [undefined], false],
  ['a figure that only we have', undefined, [7_000], false],
  ['an error that we hide', ['timeout'], [[], []], false],
  ['an error that we have once, and briefly', ['timeout'], [[], ['(timeout)']], true],
  ['an error that only we have, always', [], [['429'], ['429']], false],
  ['an error that only we have, sometimes', [], [['429'], []], true],
  ['a brief error', ['(429)'], [[]], true],
])('the rule for drawn scenarios judges %s', (_, real, ours, expected) => {
  expect(fits('a row', [real], ours)).toBe(expected);
});

test.each([
  ['a median within a quarter', [100, 100, 100], [1, 124, 900], true],
  ['a median within the spread', [50, 100, 100], [51], true],
  ['a median outside of both', [90, 100, 110], [74], false],
  ['a figure that one side lacks', [7_000], [undefined], false],
  ['an error that we hide', [['500'], ['500'], []], [[], []], false],
  ['an error that only we have', [[]], [['504']], false],
  ['a rare error', [['500'], [], []], [[]], true],
])('the rule for written scenarios judges %s', (_, real, ours, expected) => {
  expect(agree(real, ours)).toBe(expected);
});
