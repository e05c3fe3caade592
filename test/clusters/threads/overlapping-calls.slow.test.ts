/** The scenario `lifecycle` on threads. A seed draws the same cluster again, but its calls overlap differently. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { removedNodesPrefix } from '../../../src/kubernetes/protocol/kubelet.ts';
import { prefixRange } from '../../../src/store/mvcc/key-range.ts';
import { CommandLine } from '../../support/command.ts';
import { runLifecycle } from '../scenarios/lifecycle/run.ts';
import { seedRange } from '../scenarios/seeds.ts';

/** More seeds than the default are for a search. */
const seeds = seedRange(1, Number(process.env.LIFECYCLE_SEEDS ?? 8));

test.for(seeds)('seed %i: calls take effect or are refused', { timeout: 600_000 }, async (seed) => {
  await using command = new CommandLine();
  const trace: string[] = [];
  const options = seed % 3 === 0 ? {} : { dataDirectory: join(command.folder, 'data') };
  const { violations } = await runLifecycle(seed, (line) => trace.push(line), options);
  expect(violations, trace.join('\n')).toEqual([]);
});

test('the next start has no tombstones, so a new node can get the name of a removed one', async () => {
  await using command = new CommandLine();
  const options = { dataDirectory: join(command.folder, 'data'), masters: 1, nodes: 1 };
  const tombstones = async ({ store }: Cluster) => (await store.range(prefixRange(removedNodesPrefix))).keyValues;
  {
    await using cluster = await Cluster.start(options);
    await cluster.removeNode('node-0');
    expect(await tombstones(cluster)).toHaveLength(1);
  }
  await using cluster = await Cluster.start(options);
  expect(await tombstones(cluster)).toEqual([]);
});
