/** On threads, a server accepts only the user of the cluster. Starting a client as another user needs root. */
import { execFile } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { installedRedis } from '../../support/installed-redis.ts';
import { deploy as deployDatabase } from '../postgres/database.mjs';
import { onThreads } from '../redis/modes.ts';
import { command, deploy, runJob, until } from '../redis/store.mjs';

const nobody = 65_534;

/** Sends bytes as a user, and resolves with the reply. Bash is a client that every user may start. */
function replyTo(uid: number, [host, port]: readonly [string, number], bytes: string): Promise<string> {
  const script = `exec 3<>/dev/tcp/${host}/${port} && echo -n connected: && printf '${bytes}' >&3 && head -c1 <&3`;
  return new Promise((resolve) => execFile('bash', ['-c', script], { uid, cwd: '/' }, (_, output) => resolve(output)));
}

describe.runIf(process.getuid?.() === 0)('another user', () => {
  test.runIf(installedRedis !== null)('reaches Redis at none of its addresses', () =>
    onThreads(async (cluster) => {
      const [pod] = await deploy(cluster, { ports: [{ containerPort: 6_379, hostPort: 16_379 }] });
      const spec = { type: 'LoadBalancer', selector: { app: 'redis' }, ports: [{ port: 6_379 }] };
      await cluster.apply([{ apiVersion: 'v1', kind: 'Service', metadata: { name: 'open' }, spec }]);
      await cluster.waitFor('service/open', ({ status }) => status.loadBalancer?.ingress?.length > 0);
      const service = await cluster.api.get('service/open');
      const node = (await cluster.api.get('pod/redis-0')).status.hostIP;
      const ways = {
        pod: [pod, 6_379],
        'pod, from an IPv6 socket': [`::ffff:${pod}`, 6_379],
        'cluster IP': [service.spec.clusterIP, 6_379],
        'load balancer': [service.status.loadBalancer.ingress[0].ip, 6_379],
        'node port': [node, service.spec.ports[0].nodePort],
        'host port': [node, 16_379],
        'published port': ['127.0.0.1', (await cluster.publish('open')).port],
      } as const;
      for (const [way, address] of Object.entries(ways)) {
        await until(cluster, async () => (await replyTo(0, address, 'PING\\r\\n')) === 'connected:+');
        expect(await replyTo(nobody, address, 'INCR strangers\\r\\n'), way).not.toContain('::');
      }
      expect(await command(pod, 'GET', 'strangers')).toBeNull();
      expect(await runJob(cluster, 'client', ['redis-cli', '-h', 'open', 'ping'])).toContain('PONG');
      expect(await cluster.podLog('pod/redis-0')).toContain('not known to be from the user of the cluster');
    }),
  );

  test.runIf(installedPostgres !== null)('gets no reply from PostgreSQL', () =>
    onThreads(async (cluster) => {
      await deployDatabase(cluster);
      const { status } = await cluster.api.get('pod/db-0');
      const { spec } = await cluster.api.get('service/db');
      const sslRequest = String.raw`\x00\x00\x00\x08\x04\xd2\x16\x2f`;
      for (const host of [status.podIP, spec.clusterIP]) {
        await until(cluster, async () => (await replyTo(0, [host, 5_432], sslRequest)) === 'connected:N');
        expect(await replyTo(nobody, [host, 5_432], sslRequest)).not.toContain('N');
      }
    }),
  );
});
