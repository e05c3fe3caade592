/** A single master serves the cluster's address without a relay. The address survives each end of that arrangement. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:http2';
import { Agent, get } from 'node:https';
import { connect as connectTcp } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { must } from '../../../src/base/assert.ts';
import { Cluster } from '../../../src/index.ts';
import type { Fabric } from '../../../src/runtime/fabric/fabric.ts';
import { has } from '../../support/needs.ts';

const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false } as const;
const patience = { timeout: 20_000 };

async function request(
  { access }: Pick<Cluster, 'access'>,
  path: string,
  agent: Agent | false = false,
): Promise<IncomingMessage> {
  const headers = { authorization: `Bearer ${access.token}` };
  const sent = get(`${access.url}${path}`, { rejectUnauthorized: false, headers, agent }).on('error', () => {});
  const [response] = await once(sent, 'response');
  return response;
}

/** Resolves with the status of a read on a new connection, or with the code of its error. */
function read(cluster: Pick<Cluster, 'access'>): Promise<number | string | undefined> {
  return request(cluster, '/api/v1/namespaces/default').then(
    (response) => response.resume().statusCode,
    (error: NodeJS.ErrnoException) => error.code,
  );
}

/** The balancer handles an input for each connection that it accepts. */
async function isRelayed(cluster: Cluster, url = cluster.access.url): Promise<boolean> {
  const { thread = '' } = (await cluster.actors()).find(({ path }) => path === 'balancer') ?? {};
  const inputs = async (): Promise<number> => {
    const report = await (cluster.inspection.clock as Fabric).inspect(thread);
    return must(
      report?.actors.find(({ path }) => path === 'balancer'),
      'the balancer runs',
    ).inputs;
  };
  const before = await inputs();
  const { hostname, port } = new URL(url);
  const connections = 100;
  for (let count = 0; count < connections; count += 1) {
    const socket = connectTcp(Number(port), hostname);
    await once(socket, 'connect');
    socket.destroy();
  }
  expect(await read({ access: { ...cluster.access, url } })).toBe(200);
  return (await inputs()) - before >= connections;
}

test('only a single master without health checks is reached without the relay', async () => {
  for (const [options, expected] of [
    [{}, false],
    [{ threadsPerMaster: 3 }, false],
    [{ mastersPerThread: 3 }, false],
    [{ loadBalancer: { intervalMs: 100 } }, true],
    [{ masters: 2 }, true],
  ] as const) {
    await using cluster = await Cluster.start({ ...bare, ...options });
    expect(await isRelayed(cluster), JSON.stringify(options)).toBe(expected);
  }
});

test.each(['master-0', 'master-0/gateway'])(
  'after a kill of %s, connections end, and new ones wait for its restart',
  async (name) => {
    await using cluster = await Cluster.start(bare);
    const watch = text(await request(cluster, '/api/v1/namespaces?watch=true')).catch(() => 'broken');
    await cluster.kill(name);
    expect(await watch).toBe('broken');
    const held = await heldConnection(cluster);
    await cluster.restart(name);
    await held.secured;
    expect(await isRelayed(cluster)).toBe(true);
  },
);

/** Resolves as soon as the port accepts a connection again. `secured` rejects unless its handshake succeeds. */
async function heldConnection({ access }: Cluster): Promise<{ readonly secured: Promise<unknown> }> {
  for (;;) {
    const socket = connectTls({ host: '127.0.0.1', port: Number(new URL(access.url).port), rejectUnauthorized: false });
    onTestFinished(() => void socket.destroy());
    const secured = once(socket, 'secureConnect');
    secured.catch(() => {});
    socket.on('error', () => {});
    if (
      await once(socket, 'connect').then(
        () => true,
        () => false,
      )
    )
      return { secured };
  }
}

test('the balancer has the port again while the API server is killed', async () => {
  await using cluster = await Cluster.start(bare);
  const watch = text(await request(cluster, '/api/v1/namespaces?watch=true')).catch(() => {});
  await cluster.kill('master-0/apiserver');
  await watch;
  await heldConnection(cluster);
  await cluster.restart('master-0/apiserver');
  await expect.poll(() => isRelayed(cluster), patience).toBe(true);
});

test.runIf(has('loopbackNetwork'))('with bind, the balancer keeps the address for other machines', async () => {
  await using cluster = await Cluster.start({ ...bare, bind: '127.0.0.2' });
  const { machineUrl } = cluster.access;
  expect([await isRelayed(cluster), await isRelayed(cluster, machineUrl)]).toEqual([false, true]);
  await cluster.restart('master-0');
  await heldConnection(cluster);
  expect([await isRelayed(cluster), await isRelayed(cluster, machineUrl)]).toEqual([true, true]);
});

test('a graceful restart of the master keeps the address', async () => {
  await using cluster = await Cluster.start(bare);
  const watch = text(await request(cluster, '/api/v1/namespaces?watch=true'));
  await cluster.restart('master-0', { graceful: true });
  expect(await watch).toContain('ADDED');
  await cluster.ready();
  expect(await isRelayed(cluster)).toBe(true);
});

test('after addMaster, clients move to the balancer, which still serves when the first master has left', async () => {
  await using cluster = await Cluster.start(bare);
  const agent = new Agent({ keepAlive: true });
  const session = connect(cluster.access.url, { rejectUnauthorized: false });
  onTestFinished(() => agent.destroy());
  const goaway = once(session, 'goaway');
  await once(session, 'connect');
  const watch = text(await request(cluster, '/api/v1/namespaces?watch=true', agent));
  await cluster.addMaster();
  expect(await watch).toContain('ADDED');
  expect((await goaway)[0]).toBe(0);
  const last = (await request(cluster, '/version', agent)).resume();
  expect([last.statusCode, last.headers.connection]).toEqual([200, 'close']);
  expect(await isRelayed(cluster)).toBe(true);
  await cluster.removeMaster('master-0');
  expect(await isRelayed(cluster)).toBe(true);
});

test('the address stays when the masters are one again, by removeMaster or by recover', async () => {
  await using cluster = await Cluster.start(bare);
  const { url } = cluster.access;
  await cluster.addMaster();
  await cluster.removeMaster('master-1');
  expect(await isRelayed(cluster)).toBe(true);
  await cluster.addMaster();
  await cluster.kill('master-0');
  await cluster.recover();
  expect(cluster.access.url).toBe(url);
  await expect.poll(() => read(cluster), patience).toBe(200);
});

test('a killed balancer closes the port and its connections, and gets the port at its restart', async () => {
  await using cluster = await Cluster.start(bare);
  const watch = text(await request(cluster, '/api/v1/namespaces?watch=true')).catch(() => 'broken');
  await cluster.kill('balancer');
  expect(await watch).toBe('broken');
  expect(await read(cluster)).toBe('ECONNREFUSED');
  await cluster.restart('balancer');
  await expect.poll(() => read(cluster), patience).toBe(200);
});

test('a killed balancer also closes a connection that has outlived the loan', async () => {
  await using cluster = await Cluster.start(bare);
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  const response = await request(cluster, '/version', agent);
  const { socket } = response;
  await text(response);
  await cluster.addMaster();
  expect(socket.destroyed).toBe(false);
  await cluster.kill('balancer');
  await expect.poll(() => socket.destroyed, patience).toBe(true);
});

test('a request on a kept connection waits while the balancer is paused', async () => {
  await using cluster = await Cluster.start(bare);
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  await text(await request(cluster, '/version', agent));
  await cluster.pause('balancer');
  const statuses: unknown[] = [];
  const answered = request(cluster, '/version', agent).then(({ statusCode }) => statuses.push(statusCode));
  // Meanwhile, the same gateway answers at its own port.
  const access = { ...cluster.access, url: `https://127.0.0.1:${cluster.access.ports['master-0/gateway']}` };
  for (let count = 0; count < 10; count += 1) expect(await read({ access })).toBe(200);
  expect(statuses).toEqual([]);
  await cluster.resume('balancer');
  await answered;
  expect(statuses).toEqual([200]);
});

test('a restarted balancer waits for the port while a paused master has it', async () => {
  const logged: string[] = [];
  await using cluster = await Cluster.start({ ...bare, log: ({ message }) => logged.push(message) });
  await cluster.pause('master-0');
  await cluster.restart('balancer');
  await expect.poll(() => logged, patience).toContain('the balancer cannot listen');
  await cluster.resume('master-0');
  await expect.poll(() => isRelayed(cluster), patience).toBe(true);
});

test('the master has the port again after a start from its data directory, and after restartApiServers', async () => {
  const dataDirectory = await mkdtemp(join(tmpdir(), 'threemaster-test-'));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  const first = await Cluster.start({ ...bare, dataDirectory });
  const { url } = first.access;
  await first.stop();
  await using cluster = await Cluster.start({ ...bare, dataDirectory });
  const serving = { port: Number(new URL(url).port), apiServer: {} };
  expect([cluster.access.url, await isRelayed(cluster)]).toEqual([url, false]);
  await cluster.inspection.restartApiServers(serving);
  expect([cluster.access.url, await isRelayed(cluster)]).toEqual([url, false]);
  await cluster.inspection.stopServing();
  await expect.poll(() => read(cluster), patience).toBe('ECONNREFUSED');
  await cluster.inspection.restartApiServers(serving);
  expect([cluster.access.url, await isRelayed(cluster)]).toEqual([url, false]);
});
