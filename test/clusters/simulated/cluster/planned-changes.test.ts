/** What clients notice when masters are replaced on purpose, or come back after a partition. */
import { expect, test } from 'vitest';
import { explain } from '../../../../src/cluster/api/why.ts';
import { Cluster } from '../../../../src/index.ts';

const serversOnly = { masters: 3, nodes: 0, controllers: [], scheduler: false } as const;

test('all masters can be replaced without a failed request', async () => {
  await using cluster = await Cluster.start({ ...serversOnly, simulated: { seed: 1 } });
  const outcomes = new Set<string>();
  const replaced = new AbortController();
  const write = async (): Promise<void> => {
    while (!replaced.signal.aborted) {
      const created = cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } });
      outcomes.add(
        await created.then(
          () => 'created',
          ({ message }: Error) => message,
        ),
      );
    }
  };
  const writers = [write(), write(), write()];
  for (const old of cluster.masters()) {
    await cluster.addMaster();
    await cluster.removeMaster(old);
  }
  replaced.abort();
  await Promise.all(writers);
  expect([...outcomes]).toEqual(['created']);
});

test('a partitioned master reports when a change happened, not when the partition healed', async () => {
  await using cluster = await Cluster.start({ ...serversOnly, simulated: { seed: 1 } });
  await cluster.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: lamp }, data: { is: dark } }');
  const startMs = cluster.nowMs();
  await cluster.isolate('master-0');
  await cluster.sleep(3_000);
  await cluster.apiOf('master-2').patch('configmap/lamp', { data: { is: 'bright' } });
  const changedMs = cluster.nowMs() - startMs;
  await cluster.sleep(20_000);
  await cluster.heal();
  await cluster.sleep(3_000);
  const { steps } = await explain(cluster.apiOf('master-0'), cluster.inspection.clock, 'configmap/lamp', {});
  expect(Math.abs((steps.at(-1)?.afterMs ?? 0) - changedMs)).toBeLessThan(100);
});
