/** The API of `Cluster` in simulation, with the promises about default timeouts. */
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { testClusterApi } from '../../../support/cases/cluster-api.ts';

const simulated = { seed: 1 };

describe('in both modes', () => testClusterApi({ simulated }));

async function failureOf(cluster: Cluster, call: () => Promise<unknown>): Promise<unknown> {
  const startMs = cluster.nowMs();
  const name = await call().then(String, (error) => error.name);
  return [name, Math.floor((cluster.nowMs() - startMs) / 1_000)];
}

test('tryLock gives up after 30 s, and acquireLock does not', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, simulated });
  await cluster.pause('master-0');
  const waiting = cluster.acquireLock('a');
  expect(await failureOf(cluster, () => cluster.tryLock('b'))).toEqual(['WaitTimeoutError', 30]);
  await cluster.sleep(120_000);
  await cluster.resume('master-0');
  await (await waiting).release();
});

test('podLog gives up after 5 s without its kubelet, or after timeoutMs', async () => {
  await using cluster = await Cluster.start({ nodes: 1, simulated });
  const spec = { containers: [{ name: 'web', image: 'web' }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
  await cluster.waitFor('pod/web', 'Ready');
  await cluster.pause('node-0/kubelet');
  expect(await failureOf(cluster, () => cluster.podLog('pod/web'))).toEqual(['StatusError', 5]);
  expect(await failureOf(cluster, () => cluster.podLog('pod/web', { timeoutMs: 12_000 }))).toEqual(['StatusError', 12]);
});

test('the last master cannot be removed, and a simulation has no access without serveEtcd', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, simulated });
  await expect(cluster.removeMaster('master-0')).rejects.toMatchObject({ name: 'MembershipError', code: 'lastMaster' });
  await cluster.store.put('a', '');
  expect(() => cluster.access).toThrow(expect.objectContaining({ name: 'ClusterOptionsError' }));
});

test('an election is observed although the watched replica never learns that it was deposed', async () => {
  await using cluster = await Cluster.start({ masters: 3, kubernetes: false, checkQuorum: false, simulated });
  const seen: (string | null)[] = [];
  const observing = cluster.leaderOf$('a').subscribe((leader) => seen.push(leader));
  await cluster.sleep(100);
  await cluster.partition(['master-0'], ['master-1', 'master-2']);
  await cluster.sleep(1_500);
  for (const name of ['ann', 'bob']) await cluster.store.put('election/a', name, { replica: 'master-1/store' });
  await cluster.sleep(10_000);
  observing.unsubscribe();
  expect(seen).toEqual([null, 'ann', 'bob']);
});
