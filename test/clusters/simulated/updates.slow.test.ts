/** `update` under generated faults in simulation; see test/support/cases/updates/scenario.ts. PROPERTY_SEED chooses the runs. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { runEachOutcome, runUpdates } from '../../support/cases/updates/scenario.ts';

const firstSeed = Number(process.env['PROPERTY_SEED'] ?? 1);
const seeds = (count: number) => Array.from({ length: count }, (_, index) => firstSeed + index);

function start(seed: number): Promise<Cluster> {
  return Cluster.start({ masters: 3, kubernetes: false, simulated: { seed } });
}

test('each put belongs to one update, which saw the state before it and reports its outcome', async () => {
  for (const seed of seeds(6)) {
    await using cluster = await start(seed);
    const { violations } = await runUpdates(cluster, { seed, faults: 12, longestMs: 6_000 });
    expect(violations, `seed ${seed}`).toEqual([]);
  }
});

test.for(seeds(3))('the same holds for each outcome of an update, with seed %d', async (seed) => {
  await using cluster = await start(seed);
  expect(await runEachOutcome(cluster)).toMatchObject({
    first: { outcome: 'applied', attempts: [{ basedOn: 0 }] },
    overtaken: { outcome: 'applied', attempts: [{ value: '2' }, { value: '3' }] },
    unanswered: { outcome: 'indeterminate', fence: null },
    fenced: { outcome: 'indeterminate', fence: { key: expect.any(String) } },
    deposed: { outcome: 'refused', code: 'lockLost' },
    unacknowledged: 2,
    violations: [],
  });
});

test.each(['get and put', 'retry of any error'])('the checks notice a %s in place of the update', async (way) => {
  await using cluster = await start(firstSeed);
  expect((await runEachOutcome(cluster, way)).violations).toEqual([expect.stringContaining('no call explains')]);
});
