/**
 * Holds the profile `kubernetes` against recorded failovers and operations of the real programs. A difference can be chance, so it is
 * measured again with further seeds, and fails the test only if it stays.
 */
import { expect, test } from 'vitest';
import { reliableSeeds } from '../../../external/differential/failovers/agreement.ts';
import { drawnScenario } from '../../../external/differential/failovers/drawn-scenario.ts';
import { listedRows } from '../../../external/differential/failovers/listed.ts';
import { Bench, differingRows } from '../../../external/differential/failovers/measure.ts';
import { operations } from '../../../external/differential/failovers/operations.ts';
import { startOwnCluster } from '../../../external/differential/failovers/own-cluster.ts';
import type { Findings } from '../../../external/differential/failovers/probe.ts';
import { recorded } from '../../../external/differential/failovers/records.ts';
import { fits, samplesOf } from '../../../external/differential/failovers/rows.ts';
import { type Scenario, scenarios } from '../../../external/differential/failovers/scenarios.ts';
import { withSecondRuns } from '../../../support/second-runs.ts';

const windowsMax = 3;

function unlistedRows(scenario: Scenario, rounds: readonly Findings[]): readonly string[] {
  return differingRows(scenario, rounds).filter((row) => !listedRows(scenario).includes(row));
}

/** Returns the rows that differ when the rounds of all windows are taken together. */
async function lastingDifferences(scenario: Scenario): Promise<readonly string[]> {
  const rounds: Findings[] = [];
  for (let window = 0; window < windowsMax; window += 1) {
    await using bench = new Bench((layout, round) => startOwnCluster(layout, window * scenario.rounds + round));
    rounds.push(...(await bench.measure(scenario, { ignored: listedRows(scenario) })));
    if (unlistedRows(scenario, rounds).length === 0) break;
  }
  return unlistedRows(scenario, rounds);
}

test.each(scenarios)('$name', async (scenario) => {
  expect(recorded('real', scenario.name)).toHaveLength(scenario.rounds);
  expect(unlistedRows(scenario, recorded('threads', scenario.name))).toEqual([]);
  expect(await lastingDifferences(scenario)).toEqual([]);
});

test.each(operations)('$name', async (scenario) => {
  expect(recorded('real', scenario.name)).toHaveLength(10);
  expect(await lastingDifferences(scenario)).toEqual([]);
});

test.each(withSecondRuns(reliableSeeds()))('the scenario of seed %i', async (seed) => {
  expect(await lastingDifferences(drawnScenario(seed))).toEqual([]);
});

// Above, one fitting round in fifteen is enough, which controllers that give up a request after 5 s also achieve.
test('in most rounds, controllers wait for a hanging request as long as the real ones', async () => {
  const scenario = drawnScenario(20);
  const row = 'longest pause of the controllers, ms';
  const real = samplesOf(recorded('real', scenario.name), row);
  expect(real[0]).toBeTypeOf('number');
  await using bench = new Bench(startOwnCluster);
  const pauses = samplesOf(await bench.measure(scenario, { count: 5 }), row);
  expect(pauses.filter((pause) => fits(row, real, [pause])).length, `of ${pauses}`).toBeGreaterThanOrEqual(3);
});
