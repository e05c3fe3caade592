/** A client on threads does not conflict with itself; ../simulated/update-queue.test.ts has the details. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { expectAllCount, expectTrueOutcomes, increment, times } from '../../support/cases/updates/bursts.ts';

test('1,000 concurrent updates of one key succeed', async () => {
  await using cluster = await Cluster.start({ masters: 3, kubernetes: false });
  await expectAllCount(
    cluster,
    times(1_000, () => cluster.store.update('key', increment)),
  );
});

test('the queue continues when the leader dies', async () => {
  await using cluster = await Cluster.start({ masters: 3, kubernetes: false });
  const leader = await cluster.leader();
  const updates = times(500, () => cluster.store.update('key', increment));
  const outcomes = expectTrueOutcomes(cluster, updates);
  await updates[50];
  await leader.kill();
  expect((await outcomes).length).toBeLessThanOrEqual(1);
});
