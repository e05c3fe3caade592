/** `update` under generated faults on threads; see test/support/cases/updates/scenario.ts. PROPERTY_SEED chooses the faults. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { runUpdates } from '../../support/cases/updates/scenario.ts';

test('each put belongs to one update, which saw the state before it and reports its outcome', async () => {
  await using cluster = await Cluster.start({ masters: 3, kubernetes: false });
  const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
  const { calls, violations } = await runUpdates(cluster, { seed, faults: 8, longestMs: 1_500 });
  expect(violations).toEqual([]);
  expect(calls.map(({ outcome }) => outcome)).toEqual(expect.arrayContaining(['applied', 'refused']));
});
