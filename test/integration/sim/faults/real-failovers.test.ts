/** Holds the profile `kubernetes` against all recorded failovers of the real programs. */
import { expect, test } from 'vitest';
import { drawnScenario } from '../../../differential/failovers/drawn-scenario.ts';
import { recorded, recordedSeeds } from '../../../differential/failovers/records.ts';
import { scenarios } from '../../../differential/failovers/scenarios.ts';
import { quickSeeds, simulatedDifferences, unlistedRows } from './failover-differences.ts';

test.each(scenarios)('$name', async (scenario) => {
  expect(recorded('real', scenario.name)).toHaveLength(scenario.rounds);
  expect(unlistedRows(scenario, recorded('threads', scenario.name))).toEqual([]);
  expect(await simulatedDifferences(scenario)).toEqual([]);
});

test.each(recordedSeeds().filter((seed) => !quickSeeds.includes(seed)))('the scenario of seed %i', async (seed) => {
  expect(await simulatedDifferences(drawnScenario(seed))).toEqual([]);
});
