/** What the sockets of paused, isolated and killed servers do, and GOAWAY. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { get } from 'node:https';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const bare = { nodes: 0, controllers: [], scheduler: false } as const;

function open(url: string, identity: object = {}): ClientHttp2Session {
  const session = connect(url, { rejectUnauthorized: false, ...identity }).on('error', () => {});
  onTestFinished(() => session.destroy());
  return session;
}

async function ping(session: ClientHttp2Session): Promise<void> {
  if (session.connecting) await once(session, 'connect');
  await new Promise((resolve, reject) => session.ping((error) => (error ? reject(error) : resolve(null))));
}

function gatewayOf({ access }: Cluster, master: string): string {
  return `https://127.0.0.1:${access.ports[`${master}/gateway`]}`;
}

/** An absence cannot be awaited. So another server answers many pings, in which time the silent one would have, too. */
async function expectSilence(other: string, urls: readonly string[], fault: Fault, identity = {}): Promise<void> {
  const witness = open(other);
  const manyPings = async (): Promise<void> => {
    for (let count = 0; count < 100; count += 1) await ping(witness);
  };
  const sessions = urls.map((url) => open(url, identity));
  await Promise.all(sessions.map(ping));
  await fault.begin();
  const heard: string[] = [];
  const waits = [
    ...sessions.map((session) => ping(session).then(() => heard.push('ping'))),
    ...urls.map((url) => once(open(url, identity), 'connect').then(() => heard.push('handshake'))),
  ];
  await manyPings();
  expect(heard, fault.name).toEqual([]);
  await fault.end();
  await Promise.all(waits);
}

interface Fault {
  readonly name: string;
  readonly begin: () => Promise<void>;
  readonly end: () => Promise<void>;
}

test.each([1, 2, 3] as const)('paused servers are silent with %i threads for each master', async (threadsPerMaster) => {
  await using cluster = await Cluster.start({ ...bare, masters: 3, threadsPerMaster, serveEtcd: true });
  const pausing = (name: string): Fault => ({
    name,
    begin: () => cluster.pause(name),
    end: () => cluster.resume(name),
  });
  for (const name of ['master-0', 'master-0/api', 'master-0/apiserver', 'master-0/gateway'])
    await expectSilence(gatewayOf(cluster, 'master-1'), [gatewayOf(cluster, 'master-0')], pausing(name));
  const { endpoints = [], certFile = '', keyFile = '' } = cluster.access.etcd ?? {};
  const identity = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  for (const name of ['master-0', 'master-0/store'])
    await expectSilence(gatewayOf(cluster, 'master-1'), endpoints.slice(0, 1), pausing(name), identity);
});

test('through the balancer, an API server is silent while it is paused or isolated', async () => {
  await using cluster = await Cluster.start({ ...bare, masters: 1, loadBalancer: { failures: 100 } });
  await using witness = await Cluster.start(bare);
  const other = witness.access.url;
  const urls = [cluster.access.url];
  const name = 'master-0/apiserver';
  await expectSilence(other, urls, { name, begin: () => cluster.pause(name), end: () => cluster.resume(name) });
  for (const cut of ['master-0', name])
    await expectSilence(other, urls, { name: cut, begin: () => cluster.isolate(cut), end: () => cluster.heal() });
});

test('without the relay, the address is just as silent while the master or the balancer is paused or cut off', async () => {
  await using cluster = await Cluster.start(bare);
  await using witness = await Cluster.start(bare);
  const expectOf = (fault: Fault): Promise<void> => expectSilence(witness.access.url, [cluster.access.url], fault);
  for (const name of ['master-0', 'master-0/apiserver', 'balancer']) {
    await expectOf({ name, begin: () => cluster.pause(name), end: () => cluster.resume(name) });
    await expectOf({ name: `isolated ${name}`, begin: () => cluster.isolate(name), end: () => cluster.heal() });
  }
});

test('a killed API server closes its connections and refuses new ones, even if it was paused', async () => {
  await using cluster = await Cluster.start(bare);
  const url = gatewayOf(cluster, 'master-0');
  const session = open(url);
  await ping(session);
  const closed = new Promise((resolve) => session.on('close', resolve));
  await cluster.pause('master-0/apiserver');
  await cluster.kill('master-0/apiserver');
  await closed;
  await expect(ping(open(url))).rejects.toThrow('ECONNREFUSED');
  await cluster.restart('master-0/apiserver');
  await expect.poll(() => ping(open(url)).then(() => 'replied')).toBe('replied');
});

test('a restarted API server gets its port back from another program', async () => {
  const logged: string[] = [];
  await using cluster = await Cluster.start({ ...bare, log: ({ message }) => logged.push(message) });
  const url = gatewayOf(cluster, 'master-0');
  await cluster.kill('master-0/apiserver');
  await expect.poll(() => ping(open(url)).catch(String)).toContain('ECONNREFUSED');
  const squatter = createServer().listen(Number(new URL(url).port), '127.0.0.1');
  await once(squatter, 'listening');
  await cluster.restart('master-0/apiserver');
  await expect.poll(() => logged, { timeout: 20_000 }).toContain('the gateway cannot listen');
  squatter.close();
  await expect.poll(() => ping(open(url)).then(() => 'replied'), { timeout: 20_000 }).toBe('replied');
});

test('the etcd port of a killed replica refuses connections, and serves again after a restart', async () => {
  await using cluster = await Cluster.start({ ...bare, masters: 3, serveEtcd: true });
  const { endpoints: [url = ''] = [], certFile = '', keyFile = '' } = cluster.access.etcd ?? {};
  const identity = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  const session = open(url, identity);
  await ping(session);
  const closed = new Promise((resolve) => session.on('close', resolve));
  await cluster.kill('master-0/store');
  await closed;
  await expect(ping(open(url, identity))).rejects.toThrow('ECONNREFUSED');
  await cluster.restart('master-0/store');
  const options = { ...identity, rejectUnauthorized: false, agent: false };
  const health = async (): Promise<number> => (await once(get(`${url}/health`, options), 'response'))[0].statusCode;
  await expect.poll(health, { timeout: 20_000 }).toBe(200);
  await ping(open(url, identity));
});

test('with a GOAWAY chance, a connection ends after some requests, all of which are answered', async () => {
  await using cluster = await Cluster.start({ ...bare, apiServer: { goawayChance: 0.02 } });
  const session = open(cluster.access.url);
  const goaways: number[] = [];
  session.on('goaway', (code) => goaways.push(code));
  // No GOAWAY in so many requests has the probability 3e-18.
  for (let count = 0; count < 2_000 && goaways.length === 0; count += 1) {
    const [headers] = await once(session.request({ ':path': '/livez' }).resume(), 'response');
    expect(headers[':status']).toBe(200);
  }
  expect(goaways[0]).toBe(0);
});
