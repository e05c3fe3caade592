/** What TCP does under faults. `containers` pods have the TCP of Linux, so they are the judge of `worker` pods. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

export const tcpPeer = new URL('../fixtures/tcp-peer.mjs', import.meta.url);

type ProgramOf = (cluster: Cluster) => Promise<{ readonly container: object; readonly spec?: object }>;

const patience = { timeout: 40_000, interval: 200 };

async function startPeer(
  cluster: Cluster,
  program: Awaited<ReturnType<ProgramOf>>,
  [name, nodeName, ...args]: string[],
) {
  const containers = [{ name, args, ...program.container }];
  const lifecycle = { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, tolerations: [{ operator: 'Exists' }] };
  const spec = { nodeName, containers, ...lifecycle, ...program.spec };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  const { podIP: host } = (await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: 60_000 })).status;
  const ask = async (path = '') => (await fetch(`http://${host}:8080/${path}`)).json();
  const sees = (events: object) => expect.poll(() => ask(), patience).toMatchObject(events);
  await sees({});
  return { host, ask, sees };
}

/** The faults overlap, because keep-alive takes 11 s. That is also the time in which nothing else may happen. */
export function testPodConnections(runtime: 'worker' | 'containers', programOf: ProgramOf, options: object): void {
  test('connections outlast a power failure, a deletion and a full backlog', { timeout: 180_000 }, async () => {
    await using cluster = await Cluster.start({ masters: 1, nodes: 2, nodesPerThread: 1, runtime, ...options });
    const program = await programOf(cluster);
    const peer = (...line: string[]) => startPeer(cluster, program, line);
    const [server, paused, far] = await Promise.all([
      peer('server', 'node-0'),
      peer('paused', 'node-0'),
      peer('far', 'node-1'),
    ]);
    const [deleted, waiting, near] = await Promise.all([
      peer('deleted', 'node-0', server.host, 'deleted'),
      peer('waiting', 'node-0', paused.host),
      peer('near', 'node-0', far.host, 'idle', 'probing'),
      peer('powerless', 'node-1', server.host, 'idle', 'probing'),
    ]);
    await server.sees({ deleted: [], idle: [], probing: [] });
    await far.sees({ idle: [], probing: [] });

    await cluster.partition(['pod/far', 'pod/deleted'], ['pod/server', 'pod/near']);
    await far.ask('write/idle');
    const power = new AbortController();
    const steps = [
      { isolate: 'node-1', for: '3m' },
      { kill: 'node-1', for: '3m' },
    ];
    const outage = cluster.faults.run({ steps }, { signal: power.signal });
    await deleted.ask('write/deleted');
    await cluster.api.delete('pod/deleted');
    await cluster.pause('pod/paused');
    const backlog = { a: [], b: [], c: [], d: [], e: [] };
    for (const name of Object.keys(backlog)) await waiting.ask(`open/${name}`);
    await cluster.waitForDeleted('pod/deleted');
    for (const each of [server, near]) await each.sees({ idle: [], probing: ['ETIMEDOUT'] });
    await waiting.sees(backlog);

    await cluster.resume('pod/paused');
    await cluster.heal();
    power.abort();
    expect((await outage).faults).toMatchObject([{ prevented: null }, { prevented: null }]);
    await paused.sees(backlog);
    for (const [each, name] of [
      [server, 'idle'],
      [server, 'deleted'],
      [near, 'idle'],
    ] as const) {
      expect(await each.ask(`write/${name}`)).toMatchObject({ [name]: [] });
      await each.sees({ [name]: ['ECONNRESET'] });
    }
  });
}
