/** Each public call ends at its deadline, with its error, whatever is wrong with the cluster; see test/deadlines. */
import { expect, test } from 'vitest';
import { rows } from '../../deadlines/calls.ts';
import { conditions, violations, violationsOfSignals } from '../../deadlines/run.ts';

/** A look at paused masters takes 300 ms. */
const setting = { options: { simulated: { seed: 1 } }, toleranceMs: 350 };

test.each(conditions)('%s: each call ends as its row says', async (condition) => {
  expect(await violations(rows, condition, setting)).toEqual([]);
});

test('each call with options obeys an aborted signal, or says that it takes none', async () => {
  expect(await violationsOfSignals(rows, setting)).toEqual([]);
});
