/** A search for faults notices each sabotage of a test that does not depend on the test's own plan. */
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { fuzz } from '../../../../src/lab.ts';
import { sabotagesOfTest, sabotagesOfTraffic } from '../../../support/cases/sabotage.ts';
import { build } from '../../../support/cases/shop-project.ts';

function search(runs: number, change = {}) {
  const module = build({ protocol: 'fetch', isCareless: true, ...change });
  return fuzz(module, { runs, threads: 1, failuresMax: 1, folder: dirname(module) });
}

test('passes without a sabotage', async () => {
  const { outcome, text } = await search(30);
  expect(outcome, text).toBe('ok');
});

const sabotages = Object.entries({ ...sabotagesOfTest, ...sabotagesOfTraffic }).filter(([, each]) => !each.isOfPlan);

test.each(sabotages)(
  '%s',
  async (_, { change, says, outcome: expected, needsFault }) => {
    const { outcome, text } = await search(expected === 'violated' || needsFault ? 30 : 3, change);
    expect(outcome, text).not.toBe('ok');
    expect(text).toMatch(says);
  },
  120_000,
);
