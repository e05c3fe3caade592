/** A client with `ssl` reaches a server with `ssl=on`, and so does one without. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { selfSigned } from '../../../src/additions/shell/stand-ins/self-signed.ts';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { podLog } from '../../support/pod-log.ts';
import { deploy } from './database.mjs';

/** Prints the reply to an SSLRequest in two parts, and the type of the reply to the login after it. */
const client = `import { once } from 'node:events'; import net from 'node:net'; import tls from 'node:tls';
  const login = Buffer.from('\\0\\0\\0\\x13\\0\\x03\\0\\0user\\0shop\\0\\0');
  async function reply(socket, bytes) { socket.write(bytes); return String((await once(socket, 'data'))[0])[0]; }
  const socket = net.connect(5432, 'db');
  socket.write(Buffer.from('00000008', 'hex'));
  await new Promise((resolve) => setTimeout(resolve, 100));
  const choice = await reply(socket, Buffer.from('04d2162f', 'hex'));
  const secure = choice === 'S' ? tls.connect({ socket, rejectUnauthorized: false }) : socket;
  console.log(choice, await reply(secure, login), await reply(net.connect(5432, 'db'), login));
  process.exit();`;

test.runIf(installedPostgres).each([
  ['in simulation', 'on', { simulated: { seed: 1 } }, 'S R R\n'],
  ['in simulation', 'off', { simulated: { seed: 1 } }, 'N R R\n'],
  ['on threads', 'on', {}, 'S R R\n'],
])('%s with ssl=%s', { timeout: 120_000 }, async (_, ssl, mode, log) => {
  const images = { client: join(temporaryProject({ 'client.mjs': client }), 'client.mjs') };
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, ...mode });
  const { cert, key } = selfSigned({ hostname: 'db', address: '127.0.0.1' });
  const folder = '/docker-entrypoint-initdb.d';
  const settings = [`ssl=${ssl}`, `ssl_cert_file=${folder}/tls.crt`, `ssl_key_file=${folder}/tls.key`];
  await deploy(cluster, {
    scripts: { 'tls.crt': cert, 'tls.key': key },
    args: settings.flatMap((each) => ['-c', each]),
  });
  const spec = { restartPolicy: 'Never', containers: [{ name: 'client', image: 'client' }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec });
  await cluster.waitFor('pod/client', ({ status }) => /Succeeded|Failed/.test(status.phase));
  expect(await podLog(cluster, 'client')).toBe(log);
});
