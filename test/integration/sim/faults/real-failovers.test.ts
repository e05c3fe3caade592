/** Holds the profile `kubernetes` against the recorded failovers of the real programs. */
import { expect, test } from 'vitest';
import { listedRows } from '../../../differential/failovers/listed.ts';
import { Bench, differingRows } from '../../../differential/failovers/measure.ts';
import { startOwnCluster } from '../../../differential/failovers/own-cluster.ts';
import { recorded } from '../../../differential/failovers/records.ts';
import { agree } from '../../../differential/failovers/rows.ts';
import { scenarios } from '../../../differential/failovers/scenarios.ts';

test.each(scenarios)('$name', async (scenario) => {
  const unlisted = (rounds) => differingRows(scenario, rounds).filter((row) => !listedRows(scenario).includes(row));
  expect(recorded('real', scenario.name)).toHaveLength(scenario.rounds);
  expect(unlisted(recorded('threads', scenario.name))).toEqual([]);
  await using bench = new Bench(startOwnCluster);
  expect(unlisted(await bench.measure(scenario))).toEqual([]);
});

test.each([
  ['a median within a quarter', [100, 100, 100], [1, 124, 900], true],
  ['a median within the spread', [50, 100, 100], [51], true],
  ['a median outside of both', [90, 100, 110], [74], false],
  ['a figure that one side lacks', [7_000], [undefined], false],
  ['an error that we hide', [['500'], ['500'], []], [[], []], false],
  ['an error that only we have', [[]], [['504']], false],
  ['a rare error', [['500'], [], []], [[]], true],
])('the comparison judges %s', (_, real, ours, expected) => {
  expect(agree(real, ours)).toBe(expected);
});
