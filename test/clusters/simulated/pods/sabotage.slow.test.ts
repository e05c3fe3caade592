/** Sabotages passing tests of a service, for each protocol and each kind of workload. */
import { describe, test } from 'vitest';
import {
  applies,
  expectVerdict,
  sabotagesOfTest,
  sabotagesOfTraffic,
  withRollout,
} from '../../../support/cases/sabotage.ts';
import { blueprints } from '../../../support/cases/shop-project.ts';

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
