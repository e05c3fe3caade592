/** A pod with an unmodified etcd client sees only the users' keys, and reaches only voters. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';

export function testPodEtcdView(options: ClusterOptions): void {
  let cluster: Cluster;

  async function run(name: string, env: object[] = []): Promise<unknown> {
    const spec = { restartPolicy: 'Never', containers: [{ name, image: 'tenant', env }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    const isOver = ({ status }) => /Succeeded|Failed/.test(status.phase);
    const { status } = await cluster.waitFor(`pod/${name}`, isOver, { timeoutMs: 90_000 });
    const log = await cluster.podLog(name);
    expect(status.phase, log).toBe('Succeeded');
    return JSON.parse(log);
  }

  beforeAll(async () => {
    const images = { tenant: 'test/support/fixtures/etcd-tenant.mjs' };
    cluster = await Cluster.start({ masters: 1, nodes: 1, serveEtcd: true, runtime: 'worker', images, ...options });
  });
  afterAll(() => cluster?.stop());

  test('a pod that deletes everything deletes only its own keys', async () => {
    const metadata = { name: 'kept', namespace: 'default' };
    await cluster.apply({ apiVersion: 'v1', kind: 'Event', metadata, involvedObject: { kind: 'Pod', ...metadata } });
    const keys = ['/registry/events/default/kept', '/threemaster/elections/scheduler'];
    const read = () => Promise.all(keys.map((key) => cluster.store.get(key)));
    const before = await read();
    const own = ['/a', '/s', 'z'];
    const lease = 'revoke the lease';
    expect(await run('clean-up', [{ name: 'LEASES', value: before.map((found) => found?.lease).join() }])).toEqual({
      keys: own,
      watched: own,
      removed: own,
      leases: [],
      past: expect.stringContaining('has been compacted'),
      refusals: ['call Snapshot', 'write "/registry/a"', 'call AuthEnable', lease, lease].map((what) =>
        expect.stringContaining(`a pod cannot ${what}`),
      ),
    });
    expect((await read())[0]).toEqual(before[0]);
    expect(await cluster.store.get('/s')).toBeUndefined();
  });

  test('a pod connects to a master only once it has a vote', async () => {
    const { name } = await cluster.addMaster({ learner: true });
    expect(await run('with-learner')).toEqual(['1']);
    expect(cluster.access.etcd.endpoints).toHaveLength(2);
    await cluster.promoteMaster(name);
    expect(await run('with-voter')).toEqual(['1', '2']);
  });
}
