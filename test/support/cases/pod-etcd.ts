/** Pods use the store through an unmodified etcd client, with the same manifest on threads and in simulation. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';

function pod(name: string, address: string, spec = {}) {
  const containers = [{ name, image: 'candidate', env: [{ name: 'ETCD', value: `https://${address}:2379` }] }];
  const tolerations = [{ operator: 'Exists' }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, tolerations, ...spec } };
}

export function testPodEtcd(options: ClusterOptions): void {
  let cluster: Cluster;
  const read = async (key: string) => new TextDecoder().decode((await cluster.store.get(key))?.value);

  async function until(what: string, isTrue: () => Promise<boolean>) {
    for (const endMs = cluster.nowMs() + 90_000; !(await isTrue().catch(() => false)); await cluster.sleep(100))
      expect(cluster.nowMs(), `waiting until ${what}`).toBeLessThan(endMs);
  }

  async function untilWrites(name: string, count = 1) {
    const before = Number(await read(`beat/${name}`));
    await until(`${name} writes`, async () => Number(await read(`beat/${name}`)) >= before + count);
  }

  beforeAll(async () => {
    const images = { candidate: 'test/support/fixtures/etcd-candidate.mjs' };
    cluster = await Cluster.start({ masters: 3, nodes: 2, serveEtcd: true, runtime: 'worker', images, ...options });
    await cluster.apply([pod('a', 'etcd.cluster.local'), pod('b', 'etcd')]);
    for (const name of ['a', 'b']) await untilWrites(name);
  });
  afterAll(() => cluster?.stop());

  test('an isolated leader can no longer write, and the other pod takes over', async () => {
    await until('one leads', async () => (await read('leader')) !== '');
    const first = await read('leader');
    const second = first === 'a' ? 'b' : 'a';
    await cluster.isolate(`pod/${first}`);
    await until('the other leads', async () => (await read('leader')) === second);
    const last = await read(`beat/${first}`);
    await untilWrites(second, 3);
    expect(await read(`beat/${first}`)).toBe(last);
    await cluster.heal();
    await untilWrites(first);
  });

  test('a partition from the masters alone reaches the connection', async () => {
    await cluster.partition(['pod/a'], cluster.masters());
    await untilWrites('b', 3);
    const last = await read('beat/a');
    await untilWrites('b', 5);
    expect(await read('beat/a')).toBe(last);
    await cluster.heal();
    await untilWrites('a');
  });

  test('a pod without a token gets no credentials', async () => {
    await cluster.apply(pod('c', 'etcd', { automountServiceAccountToken: false, restartPolicy: 'Never' }));
    const { status } = await cluster.waitFor('pod/c', ({ status }) => status.phase === 'Failed');
    expect(status.containerStatuses[0].state.terminated.exitCode).toBe(7);
  });

  test('the name leads to a master that has replaced the one with the connection', async () => {
    await cluster.addMaster();
    for (const name of ['master-0', 'master-1', 'master-2']) await cluster.removeMaster(name);
    expect(cluster.access.etcd.endpoints).toHaveLength(1);
    for (const name of ['a', 'b']) await untilWrites(name, 5);
  });
}
