/** Long queues of updates, with other writers and with faults. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { expectAllCount, expectTrueOutcomes, increment, times } from '../../support/cases/updates/bursts.ts';

const start = (seed = 1) => Cluster.start({ masters: 3, kubernetes: false, simulated: { seed } });

test('10,000 updates succeed', async () => {
  await using cluster = await start();
  await expectAllCount(
    cluster,
    times(10_000, () => cluster.store.update('key', increment)),
  );
});

test('two clients with long queues take turns', async () => {
  await using cluster = await start();
  const other = cluster.inspection.openClient({}).cluster;
  await expectAllCount(
    cluster,
    [cluster, other].flatMap(({ store }) => times(700, () => store.update('key', increment))),
  );
});

test.each(['kill', 'pause', 'isolate'])(
  'each %s of the leader costs at most the update that it hits',
  async (fault) => {
    for (const seed of [1, 2, 3]) {
      await using cluster = await start(seed);
      const faults = cluster.faults.run({
        seed,
        steps: [303, 9_005].map((at) => ({ [fault]: 'leader', at, for: 7_000 })),
      });
      const errors = await expectTrueOutcomes(
        cluster,
        times(1_200, () => cluster.store.update('key', increment)),
      );
      await faults;
      expect(errors.length, `seed ${seed}`).toBeLessThanOrEqual(2);
    }
  },
);
