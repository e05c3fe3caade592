/** Goal: the replicated store keeps its guarantees with all types of faults. Method: seeds of the store scenario. */
import { expect, test } from 'vitest';
import { runTrial } from '../../actors/lab/engine/run-trial.ts';
import type { BugName } from '../../src/base/bugs.ts';
import { storeScenario } from './scenarios/scenarios.ts';
import { runSeeds } from './seeds.ts';

test('the store keeps its promises under faults, for seeds 1 to 12', async () => {
  const summary = await runSeeds(storeScenario, { from: 1, count: 12 });
  expect(summary.describeFailures()).toEqual([]);
  // Seeds in which nothing interesting happened would prove nothing.
  expect(summary.missing(storeScenario.expectedMarks)).toEqual([]);
  expect(summary.operations.of('registers')).toBeGreaterThan(2_000);
});

test.for<[BugName, RegExp]>([
  ['stale-follower', /was committed before the request/],
  ['stuck-lease', /a key is gone when its lease has ended\n.* still exists/],
  ['early-lease', /before the end of its lease/],
  ['no-fence', /misjudges the compare/],
  ['lost-event', /but has skipped/],
  ['early-answer', /without a majority/],
])('the scenario notices %s', async ([bug, violation]) => {
  let text = '';
  for (let seed = 1; seed <= 10 && !violation.test(text); seed += 1) {
    const trial = storeScenario.trial(seed);
    ({ text } = (await runTrial({ ...trial, options: { ...trial.options, bugs: [bug], endsEarly: true } })).verdict);
  }
  expect(text).toMatch(violation);
});
