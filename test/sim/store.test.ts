/**
 * Goal: the replicated store keeps its guarantees with all types of faults. Method: sixty seeds of the store
 * scenario in the simulator.
 */
import { expect, onTestFinished, test } from 'vitest';
import { type BugName, switchBugs } from '../../src/base/bugs.ts';
import { storeScenario } from './scenarios/store.ts';
import { runSeeds } from './seeds.ts';

test('the store keeps its promises under faults, for seeds 1 to 60', async () => {
  const summary = await runSeeds(storeScenario, { from: 1, count: 60 });
  expect(summary.describeFailures()).toEqual([]);
  // Seeds in which nothing interesting happened would prove nothing.
  expect(summary.missing(storeScenario.expectedMarks)).toEqual([]);
  expect(summary.operations.of('operations')).toBeGreaterThan(6_000);
});

test.for<[BugName, RegExp]>([
  ['stale-follower', /was committed before the request/],
  ['stuck-lease', /leases do not end/],
  ['early-lease', /before the end of its lease/],
  ['no-fence', /a former leader wrote/],
  ['lost-event', /but has skipped/],
  ['early-answer', /without a majority/],
])('the scenario notices %s', async ([bug, violation]) => {
  switchBugs([bug]);
  onTestFinished(() => switchBugs([]));
  const found: string[] = [];
  for (let seed = 1; seed <= 20 && !violation.test(found.join()); seed += 1)
    found.push(...(await storeScenario.run(seed)).violations);
  expect(found.join()).toMatch(violation);
});
