/** Sabotages passing tests of a service, for each protocol and each kind of workload. */
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fuzz } from '../../../../src/lab.ts';
import {
  applies,
  expectVerdict,
  sabotagesOfTest,
  sabotagesOfTraffic,
  withRollout,
} from '../../../support/cases/sabotage.ts';
import { blueprints, build } from '../../../support/cases/shop-project.ts';

const firstSeed = Number(process.env['PROPERTY_SEED'] ?? 1);

describe.each(blueprints)('$protocol, careless: $isCareless', (blueprint) => {
  test('passes without a sabotage', () => expectVerdict(blueprint, undefined, firstSeed));
  test('passes a rollout', () => expectVerdict({ ...blueprint, ...withRollout }, undefined, firstSeed));
  const sabotages = Object.entries(sabotagesOfTraffic).filter(([name, each]) => applies(each, blueprint, name));
  test.each(sabotages)('%s', (_, sabotage) => expectVerdict(blueprint, sabotage, firstSeed));
});

test.each(Object.entries(sabotagesOfTest).map((entry, index) => [...entry, firstSeed + index] as const))(
  '%s',
  (_, sabotage, seed) => expectVerdict(blueprints[seed % blueprints.length], sabotage, seed),
);

describe('a search', () => {
  const careless = { protocol: 'fetch', isCareless: true } as const;
  const search = (runs: number, change = {}) => {
    const module = build({ ...careless, ...change });
    return fuzz(module, { runs, threads: 1, failuresMax: 1, folder: dirname(module) });
  };

  test('passes without a sabotage', async () => {
    const { outcome, text } = await search(30);
    expect(outcome, text).toBe('ok');
  });

  const sabotages = Object.entries({ ...sabotagesOfTest, ...sabotagesOfTraffic }).filter(([, each]) => !each.isOfPlan);
  // Most sabotages need a long pause of the shop, which is one of the single faults. Trying them all takes 55 to 65 runs.
  const runsForAllFaults = 70;
  test.each(sabotages)('%s', async (_, { change, says, outcome: expected, needsFault }) => {
    const { outcome, text } = await search(expected === 'violated' || needsFault ? runsForAllFaults : 3, change);
    expect(outcome, text).not.toBe('ok');
    expect(text).toMatch(says);
  });
});
