/** With the profile `kubernetes`, masters talk over TCP, so packet loss between them delays writes and fails none. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

test.each([1, 2, 3])('the loss of a tenth of the packets only delays writes: seed %i', async (seed) => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, profile: 'kubernetes', simulated: { seed } });
  const steps = [{ drop: 'every master', to: 'every master', chance: 0.1, for: '25s' }];
  const plan = cluster.faults.run({ seed, steps });
  const writes = [];
  for (let index = 0; index < 120; index += 1) {
    await cluster.sleep(200);
    const startMs = cluster.nowMs();
    // An object without a name is not retried.
    const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
    writes.push(
      cluster
        .apiOf(`master-${index % 3}`)
        .create(note)
        .then(() => cluster.nowMs() - startMs, String),
    );
  }
  await plan;
  const results = await Promise.all(writes);
  expect(results.filter((result) => typeof result === 'string')).toEqual([]);
  expect(Math.max(...results)).toBeGreaterThanOrEqual(200);
});
