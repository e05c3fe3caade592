/**
 * Connections to Services between real programs: from pods of the runtime `worker`, and from this process as a program
 * of the machine.
 */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../src/kubernetes/kinds/service/types.ts';
import { has } from '../../support/needs.ts';

const server = `
import { createServer } from 'node:net';
import { createSocket } from 'node:dgram';
export default function main({ hostname }) {
  createServer((socket) => socket.on('error', () => {}).end(hostname)).listen(8080);
  const echo = createSocket('udp4');
  echo.on('message', (bytes, { port, address }) => echo.send(hostname, port, address)).bind(8080);
}`;

/** Asks the Services that its environment names, and leaves the replies as its termination message. */
const client = `
import { connect, Socket } from 'node:net';
import { createSocket } from 'node:dgram';
import { request } from 'node:http';
const [host, port] = [process.env.TARGET, 80];
const answer = (socket) => new Promise((resolve) => {
  let text = '';
  socket.on('data', (bytes) => (text += bytes)).on('error', (error) => resolve(error.message)).on('end', () => resolve(text));
});
const datagram = (send) => new Promise((resolve) => {
  const socket = createSocket('udp4').on('message', (bytes) => { socket.close(); resolve(String(bytes)); });
  send(socket);
});
export default async function main(container) {
  const answers = {
    forms: await Promise.all([
      answer(connect(port, host)),
      answer(connect({ host, port })),
      answer(new Socket().connect(port, host)),
      answer(connect({ host: 'any.name', port, lookup: (name, options, done) => done(null, options.all ? [{ address: host, family: 4 }] : host, 4) })),
    ]),
    datagrams: [
      await datagram((socket) => socket.send('x', port, host)),
      await datagram((socket) => socket.connect(port, host, () => socket.send('x'))),
    ],
    sticky: [],
    empty: await answer(connect(port, process.env.EMPTY)),
    limited: [
      await answer(connect(port, process.env.LIMITED)),
      await datagram((socket) => socket.connect(port, process.env.LIMITED, (error) => socket.emit('message', error?.code))),
      await answer(connect(port, process.env.ADMITTED)),
    ],
    guarded: await datagram((socket) => socket.connect(port, process.env.GUARDED, (error) => socket.emit('message', error?.code))),
  };
  for (let each = 0; each < 4; each += 1) answers.sticky.push(await answer(connect(port, process.env.STICKY)));
  const socket = connect(port, host);
  await new Promise((resolve) => socket.on('connect', resolve));
  answers.remote = socket.remoteAddress + ':' + socket.remotePort;
  socket.destroy();
  await container.fs.writeFile('/dev/termination-log', JSON.stringify(answers));
}`;

let folder = '';
let cluster: Cluster;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'threemaster-services-'));
  const images: Record<string, string> = {};
  for (const [name, source] of Object.entries({ server, client })) {
    const path = join(folder, `${name}.mjs`);
    await writeFile(path, source);
    images[name] = pathToFileURL(path).href;
  }
  cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker', images });
  for (const name of ['one', 'two', 'three']) await cluster.apply(pod(name, { image: 'server' }, { app: 'web' }));
  for (const name of ['one', 'two', 'three']) await cluster.waitFor(`pod/${name}`, 'Ready');
});

afterAll(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true });
});

function pod(name: string, container: object, labels: object = {}, spec: object = {}): string {
  const containers = [{ name: 'main', ...container }];
  const metadata = { name, labels };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, ...spec } });
}

async function expose(name: string, spec: object, app = 'web'): Promise<Service> {
  const ports = [
    { name: 'tcp', port: 80, targetPort: 8_080 },
    { name: 'udp', port: 80, targetPort: 8_080, protocol: 'UDP' },
  ];
  const metadata = { name };
  await cluster.apply(
    JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: { app }, ports, ...spec } }),
  );
  return (await cluster.api.get(`service/${name}`)) as unknown as Service;
}

/** Returns the address of a load balancer that takes connections from these ranges. */
async function balance(name: string, loadBalancerSourceRanges: readonly string[]): Promise<string> {
  await expose(name, { type: 'LoadBalancer', loadBalancerSourceRanges });
  const addressOf = ({ status }: { status?: unknown }): string =>
    (status as Service['status'])?.loadBalancer?.ingress?.[0]?.ip ?? '';
  await cluster.waitFor(`service/${name}`, (service) => addressOf(service) !== '');
  return addressOf(await cluster.api.get(`service/${name}`));
}

/** What an address answers to programs of the machine: a string, or the code of an error. */
function ask(host: string, port: number): Promise<string> {
  const socket = connect(port, host);
  return text(socket).catch((error: NodeJS.ErrnoException) => error.code ?? error.message);
}

test('a program in a pod reaches Services by every form of connect and send, and the pod itself answers', async () => {
  const { clusterIP = '' } = (await expose('web', {})).spec;
  const sticky = (await expose('sticky', { sessionAffinity: 'ClientIP' })).spec.clusterIP;
  const empty = (await expose('empty', {}, 'nobody')).spec.clusterIP;
  const limited = await balance('limited', ['192.168.0.0/16', '127.0.0.1/32']);
  const admitted = await balance('admitted', ['127.0.0.0/8', '10.0.0.0/8']);
  const guarded = (await expose('guarded', {}, 'guarded')).spec.clusterIP;
  const policy = { podSelector: { matchLabels: { app: 'guarded' } }, policyTypes: ['Ingress'] };
  await cluster.api.create({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'guard' },
    spec: policy,
  });
  await cluster.apply(pod('guarded', { image: 'server' }, { app: 'guarded' }));
  await cluster.waitFor('pod/guarded', 'Ready');
  const addresses = {
    TARGET: clusterIP,
    STICKY: sticky,
    EMPTY: empty,
    LIMITED: limited,
    ADMITTED: admitted,
    GUARDED: guarded,
  };
  const env = Object.entries(addresses).map(([name, value]) => ({
    name,
    value,
  }));
  await cluster.apply(pod('client', { image: 'client', env }, {}, { restartPolicy: 'Never' }));
  await cluster.waitFor('pod/client', (object) => (object.status as { phase?: string }).phase === 'Succeeded');
  const { status } = (await cluster.api.get('pod/client')) as unknown as Pod;
  const told = status?.containerStatuses?.[0]?.state?.terminated?.message ?? '';
  const replies = JSON.parse(told) as Record<string, string[]>;
  const names = expect.stringMatching(/^(one|two|three)$/);
  expect(replies).toMatchObject({ forms: [names, names, names, names], datagrams: [names, names] });
  expect(new Set(replies['sticky']).size).toBe(1);
  expect(replies['empty']).toBe(`connect ECONNREFUSED ${empty}:80`);
  expect(replies['limited']).toEqual([`connect ECONNREFUSED ${limited}:80`, 'ECONNREFUSED', names]);
  expect(replies['guarded']).toBe('ECONNREFUSED');
  expect(replies['remote']).toMatch(has('loopbackNetwork') ? /^127\.\d+\.\d+\.\d+:8080$/ : /^10\.244\.\d+\.\d+:8080$/);
});

test.runIf(has('loopbackNetwork'))(
  'programs of the machine reach a Service at its addresses and at every node',
  async () => {
    const { clusterIP = '', ports = [] } = (await expose('outer', { type: 'NodePort' })).spec;
    await expect.poll(() => ask(clusterIP, 80)).toMatch(/^(one|two|three)$/);
    const replies = new Set<unknown>();
    // The chance that 60 random choices miss one of three pods is below one in 10^10.
    for (let count = 0; count < 60; count += 1) replies.add(await ask(clusterIP, 80));
    expect(replies).toEqual(new Set(['one', 'two', 'three']));
    const nodes = (await cluster.api.list('nodes')) as unknown as { status: { addresses: { address: string }[] } }[];
    for (const { status } of nodes) {
      const address = status.addresses[0]?.address ?? '';
      await expect.poll(() => ask(address, ports[0]?.nodePort ?? 0)).toMatch(/^(one|two|three)$/);
    }
    await cluster.api.delete('service/outer');
    await expect.poll(() => ask(clusterIP, 80)).toBe('ECONNREFUSED');
  },
);

test('a Service is published at a port of this machine, until it is withdrawn', async () => {
  const { address, port, withdraw } = await cluster.publish('published');
  expect(await ask(address, port)).toBe('ECONNREFUSED');
  await expose('published', {});
  await expect.poll(() => ask(address, port)).toMatch(/^(one|two|three)$/);
  await expect(cluster.publish('web', { port })).rejects.toThrow('EADDRINUSE');
  await withdraw();
  await expect.poll(() => ask(address, port)).toBe('ECONNREFUSED');
});

test.runIf(has('loopbackNetwork'))(
  'pods of the host network are reached at their node, by each other too',
  async () => {
    const env = [{ name: 'TARGET', value: (await expose('host', {}, 'host')).spec.clusterIP }];
    await cluster.apply(
      pod('host', { image: 'threemaster/web', args: ['--port=8080'] }, { app: 'host' }, { hostNetwork: true }),
    );
    await cluster.waitFor('pod/host', 'Ready');
    const command = ['sh', '-c', 'wget -q -O /dev/termination-log http://$TARGET/'];
    const client = pod('asks', { image: 'busybox', command, env }, {}, { hostNetwork: true, restartPolicy: 'Never' });
    await cluster.apply(client);
    await cluster.waitFor('pod/asks', (object) => (object.status as { phase?: string }).phase === 'Succeeded');
  },
);

test.runIf(has('loopbackNetwork'))(
  'a conflict on a Service port is reported in an event and ends when the port is freed',
  async () => {
    const { createServer } = await import('node:net');
    const { clusterIP = '' } = (await expose('taken', {}, 'later')).spec;
    const other = createServer().listen(80, clusterIP);
    await new Promise((resolve) => other.once('listening', resolve));
    await cluster.apply(pod('later', { image: 'server' }, { app: 'later' }));
    const events = async (): Promise<string> => JSON.stringify(await cluster.api.list('events'));
    await expect.poll(events, { timeout: 10_000 }).toContain('another program has that port');
    other.close();
    // A port is tried again whenever Services change.
    await expose('another', {});
    await expect.poll(() => ask(clusterIP, 80)).toBe('later');
  },
);
