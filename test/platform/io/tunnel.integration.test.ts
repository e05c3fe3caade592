/** Connections to pods of another machine, through its tunnel. */

import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { WorkerConnections } from '../../../src/additions/containers/programs/worker-connections.ts';
import type { ClusterCertificates } from '../../../src/cluster/topology/identity.ts';
import type { ForwardEvent } from '../../../src/kubernetes/ports/forward-port.ts';
import { noPodFaults } from '../../../src/kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../src/kubernetes/ports/routes.ts';
import type { TunnelCommand, TunnelEvent } from '../../../src/kubernetes/ports/tunnel-port.ts';
import { readRelayedDatagram, relayHeader } from '../../../src/node/network/relayed-datagram.ts';
import { makeCertificates, makeClientCertificate } from '../../../src/platform/data-directory/certificates.ts';
import { DatagramRelay } from '../../../src/platform/io/forwarding/datagram-relay.ts';
import { openForwarder } from '../../../src/platform/io/forwarding/forwarder.ts';
import { openTunnel } from '../../../src/platform/io/forwarding/tunnel.ts';
import { mapPodPorts } from '../../../src/platform/nodejs/sockets/port-mapping.ts';
import { makePrivate } from '../../../src/platform/nodejs/sockets/private-ports.ts';
import { PortTable } from '../../../src/platform/system/port-table.ts';
import type { Port } from '../../../src/runtime/actor/port.ts';
import { freePort } from '../../support/free-port.ts';
import { has } from '../../support/needs.ts';

const host = '127.0.0.1';
const group = 'system:masters';
const open: Port[] = [];
let certificates: ClusterCertificates;
let tunnel: SocketAddress;

beforeAll(async () => {
  certificates = await makeCertificates();
  const { authority, server, serverKey } = certificates;
  tunnel = await new Promise((resolve) => {
    const port = openTunnel((event) => resolve(event as TunnelEvent & { readonly type: 'listening' }));
    open.push(port);
    const command: TunnelCommand = {
      type: 'listen',
      host,
      port: 0,
      certificate: server,
      key: serverKey,
      authority,
      group,
      networks: ['127.0.0.'],
    };
    port.handle(command);
  });
});

afterAll(() => {
  for (const port of open) port.close();
});

/** Returns an address of this machine that leads to a port of a pod through the tunnel. */
async function routeTo(
  protocol: 'tcp' | 'udp',
  port: number,
  groups = [group],
  podHost = host,
): Promise<{ readonly host: string; readonly port: number }> {
  const own = await makeClientCertificate(certificates, 'machine', groups);
  const args = { tunnel: { ...own, authority: certificates.authority } };
  const address = { host, port: await freePort() };
  await new Promise<void>((resolve) => {
    const forwarder = openForwarder(
      (event) => (event as ForwardEvent).type === 'listening' && resolve(),
      undefined,
      args,
    );
    open.push(forwarder);
    const endpoint = { host: podHost, port, via: tunnel };
    const route = { protocol, ...address, endpoints: [endpoint], affinityMs: 0 } as const;
    forwarder.handle({ type: 'setRoutes', changes: { isWhole: true, set: [route], removed: [] } });
  });
  return address;
}

/** Serves each connection with `serve` at an address that leads through the tunnel. */
async function reach(serve: (socket: Socket) => void, groups = [group], podHost = host): Promise<Socket> {
  const port = await listenAsPod(serve, podHost);
  return connect({ ...(await routeTo('tcp', port, groups, podHost)), allowHalfOpen: true });
}

/** Resolves with the port at which a server for `serve` listens. */
async function listenAsPod(serve: (socket: Socket) => void, podHost = host): Promise<number> {
  const pod = createServer({ allowHalfOpen: true }, serve).listen(0, podHost);
  await once(pod, 'listening');
  open.push({ handle: () => {}, close: () => pod.close() });
  return (pod.address() as { port: number }).port;
}

/** Gives up the last address of `localEndOf`. */
let giveUp = (): void => {};

/** Returns an address for one connection to a port of the pod; null if it is refused. */
async function localEndOf(port: number): Promise<SocketAddress | null> {
  const own = await makeClientCertificate(certificates, 'machine', [group]);
  const credentials = { ...own, authority: certificates.authority };
  const connections = new WorkerConnections(noPodFaults, credentials, 'tunnel');
  open.push({ handle: () => {}, close: () => connections.close() });
  const dial = { peer: { host, port, via: tunnel }, isApi: false };
  return new Promise((resolve) => (giveUp = connections.open({ address: '127.70.0.2' }, dial, resolve, () => {})));
}

/** Resolves with an address that answers each datagram with the same bytes. */
async function echoAt(podHost: string): Promise<SocketAddress> {
  const pod = createSocket('udp4', (bytes, { port, address }) => pod.send(bytes, port, address));
  open.push({ handle: () => {}, close: () => pod.close() });
  await new Promise<void>((resolve) => pod.bind(0, podHost, resolve));
  return { host: podHost, port: pod.address().port };
}

test('reaches a pod on another machine, regardless of which side sends first', async () => {
  const client = await reach((socket) => {
    socket.write('hello ');
    socket.pipe(socket);
  });
  client.end('world');
  expect(await text(client)).toBe('hello world');
});

test.runIf(has('linux') && process.getuid?.() === 0)(
  'another user reaches only ports that are not private',
  async () => {
    mapPodPorts(new PortTable());
    const podPort = await listenAsPod((socket) => socket.on('error', () => {}).end('hello'));
    const { port } = await routeTo('tcp', podPort);
    const replyTo = (uid: number) =>
      new Promise((resolve) =>
        execFile('bash', ['-c', `cat </dev/tcp/${host}/${port}`], { uid, cwd: '/' }, (_, output) => resolve(output)),
      );
    expect(await replyTo(65_534)).toBe('hello');
    makePrivate({ host, port: podPort });
    expect([await replyTo(65_534), await replyTo(0)]).toEqual(['', 'hello']);
  },
);

test('a client that half-closes receives all data', async () => {
  const client = await reach((socket) => {
    socket.resume();
    socket.on('end', () => socket.end(Buffer.alloc(4_000_000, 'x')));
  });
  client.end('all');
  expect((await text(client)).length).toBe(4_000_000);
});

test.each([
  ['a certificate of another group', ['users'], host],
  ...(has('loopbackNetwork')
    ? [['a server of the other machine that is neither pod nor node', [group], '127.0.1.1'] as const]
    : []),
])('%s is refused', async (_what, groups, podHost) => {
  const client = await reach((socket) => socket.end('reached'), groups, podHost);
  await expect(text(client)).rejects.toThrow('ECONNRESET');
});

test('an upgrade whose body is still arriving is disconnected, and the tunnel goes on', async () => {
  const { certificate: cert, key } = await makeClientCertificate(certificates, 'machine', [group]);
  const client = connectTls({ ...tunnel, cert, key, ca: certificates.authority }).on('error', () => {});
  client
    .resume()
    .write('GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: a\r\nContent-Length: 6\r\n\r\nab');
  await new Promise((resolve) => client.on('close', resolve));
  expect(await text(await reach((socket) => socket.end('hello')))).toBe('hello');
});

test('a single-use address forwards to a pod and accepts no second client', async () => {
  const port = await listenAsPod((socket) => socket.end('hello'));
  const address = await localEndOf(port);
  expect(await text(connect({ port: 0, ...address }))).toBe('hello');
  await expect(text(connect({ port: 0, ...address }))).rejects.toThrow('ECONNRESET');
});

test('there is no address for a port at which the pod does not listen', async () => {
  expect(await localEndOf(await freePort())).toBeNull();
});

test('an address that is given up is closed, and the pod is disconnected', async () => {
  let disconnected = (): void => {};
  const isDisconnected = new Promise<void>((resolve) => (disconnected = resolve));
  const port = await listenAsPod((socket) => socket.resume().on('end', () => socket.end(disconnected)));
  const address = await localEndOf(port);
  giveUp();
  await isDisconnected;
  await expect(text(connect({ port: 0, ...address }))).rejects.toThrow('ECONNREFUSED');
});

test('datagrams reach a pod of another machine, and its replies come back', async () => {
  const pod = createSocket('udp4', (bytes, { port, address }) => pod.send(`${bytes.length}`, port, address));
  await new Promise<void>((resolve) => pod.bind(0, host, resolve));
  const client = createSocket('udp4');
  open.push({ handle: () => {}, close: () => [pod, client].forEach((each) => each.close()) });
  const { port, host: address } = await routeTo('udp', pod.address().port);
  for (const size of [0, 1, 63, 20_000, 60_000]) {
    const answered = once(client, 'message');
    client.send(Buffer.alloc(size), port, address);
    expect(String((await answered)[0])).toBe(String(size));
  }
});

test.runIf(has('loopbackNetwork'))(
  'a relay passes datagrams on to the pods that they name, and the replies back',
  async () => {
    const own = await makeClientCertificate(certificates, 'machine', [group]);
    const credentials = { ...own, authority: certificates.authority };
    const relay = await new Promise<SocketAddress>((resolve, reject) => {
      const tunnelTo = (pod: string): SocketAddress | undefined => (pod === '127.0.0.9' ? undefined : tunnel);
      const opened = new DatagramRelay({ credentials, tunnelTo, listening: resolve, failed: reject });
      open.push({ handle: () => {}, close: () => opened.close() });
    });
    const client = createSocket('udp4');
    open.push({ handle: () => {}, close: () => client.close() });
    const pods = await Promise.all(['127.0.0.9', '127.0.0.2', '127.0.0.3'].map(echoAt));
    const replies = new Set<string>();
    const areThere = new Promise<void>((resolve) =>
      client.on('message', (bytes) => {
        const { pod, bytes: reply } = readRelayedDatagram(bytes) ?? { pod: null, bytes: [] };
        replies.add(`${pod?.host}:${pod?.port} ${reply}`);
        if (replies.size === 2) resolve();
      }),
    );
    for (const pod of pods) client.send([relayHeader(pod), Buffer.from(pod.host)], relay.port, relay.host);
    await areThere;
    // The first one is a pod of this machine.
    expect([...replies].sort()).toEqual(pods.slice(1).map((pod) => `${pod.host}:${pod.port} ${pod.host}`));
  },
);
