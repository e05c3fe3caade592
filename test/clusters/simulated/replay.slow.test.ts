/**
 * The same seed gives exactly the same run, and another seed gives a different one. So a seed is a complete bug report.
 */
import { expect, test } from 'vitest';
import { replayCommand, type ScenarioResult } from '../scenarios/scenario.ts';
import { clusterScenario, mastersScenario, storeScenario } from '../scenarios/scenarios.ts';
import { runSeeds } from '../scenarios/seeds.ts';

test('a seed of the store scenario gives the same run twice', async () => {
  const first = await storeScenario.run(3);
  const lines: string[] = [];
  const second = await storeScenario.run(3, (line) => lines.push(line));
  expect(second).toEqual(first);
  expect(lines.at(-1)).toMatch(/^OK after .* seed 3\n/);
});

test('a seed of the cluster scenario gives the same run twice, user code included', async () => {
  const first = await clusterScenario.run(2);
  expect(await clusterScenario.run(2)).toEqual(first);
  expect(first.traceHash).toMatch(/^[0-9a-f]{16}$/);
});

test('a seed gives the same run, whatever ran on its thread before, and another seed gives another run', async () => {
  const results: ScenarioResult[] = [];
  await runSeeds(mastersScenario, { seeds: [1, 2, 1], onResult: (result) => results.push(result) });
  expect(results).toHaveLength(3);
  expect(results[2]).toEqual(results[0]);
  expect(results[1]?.traceHash).not.toBe(results[0]?.traceHash);
});

test('a violation names the command that replays it', () => {
  expect(replayCommand({ scenario: 'store', seed: 7 })).toBe('npm run sim -- --scenario store --seed 7 --trace');
});
