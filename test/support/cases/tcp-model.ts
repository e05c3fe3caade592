/** The simulated TCP and that of Linux, which `containers` pods have, give one program the same answers. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

export const tcpModel = new URL('../fixtures/tcp-model.mjs', import.meta.url);

type ProgramOf = (cluster: Cluster) => Promise<{ readonly container: object; readonly spec?: object }>;

export function testTcpModel(programOf: ProgramOf, options: object): void {
  test('loopback is private, retransmission backs off, and a reset is lost', { timeout: 180_000 }, async () => {
    await using cluster = await Cluster.start({ masters: 1, nodes: 2, ...options });
    const program = await programOf(cluster);
    const start = async (name: string, nodeName: string, container: object) => {
      const containers = [{ name, ...program.container, ...container }];
      const spec = { nodeName, containers, terminationGracePeriodSeconds: 1, ...program.spec };
      await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    };
    const probing = (port: number) => ({ readinessProbe: { tcpSocket: { port }, periodSeconds: 1 } });
    const logs = async (name: string, last: string) => {
      for (let left = 600; left > 0; left -= 1) {
        const log = await cluster.podLog(name).catch(() => '');
        if (log.includes(last)) return log.trimEnd().split('\n');
        await cluster.sleep(100);
      }
      throw new Error(`${name} has not logged "${last}", but ${await cluster.podLog(name)}`);
    };
    await start('private', 'node-0', probing(7002));
    await start('server', 'node-0', probing(7003));
    const { podIP } = (await cluster.waitFor('pod/server', 'Ready', { timeoutMs: 60_000 })).status;
    await start('client', 'node-1', { args: [podIP] });
    await logs('server', 'address');

    // Only the acknowledgements are lost. The retransmissions come 3 and 6.2 seconds after the first loss.
    await cluster.faults.run({ steps: [{ partition: ['pod/server', 'pod/client'], oneWay: true, for: '4s' }] });
    expect(await logs('client', 'idle')).toEqual([
      'a server on 127.0.0.1: ECONNREFUSED',
      'write',
      'the idle connection: ECONNRESET',
    ]);
    expect(await logs('server', 'stream')).toEqual([
      "the client's address is ::ffff:IPv4",
      'reset',
      'the stream goes on after a backoff',
    ]);
    expect((await cluster.api.get('pod/private')).status.containerStatuses).toMatchObject([
      { started: true, ready: false },
    ]);
  });
}
