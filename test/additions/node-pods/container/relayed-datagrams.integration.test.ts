/** UDP sockets of a program that exchange datagrams with pods of another machine. The relay here answers itself. */

import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ContainerFaults } from '../../../../src/additions/node-pods/container/container-faults.ts';
import { ServiceRoutes } from '../../../../src/additions/node-pods/container/service-routes.ts';
import { leadToServices } from '../../../../src/additions/node-pods/threads/service-connections.ts';
import { noPodFaults } from '../../../../src/kubernetes/ports/pod-faults.ts';
import { readRelayedDatagram, relayHeader } from '../../../../src/node/network/relayed-datagram.ts';
import { tcpPrototype, udpPrototype } from '../../../../src/platform/nodejs/sockets/socket-handles.ts';

const pod = { host: '127.70.1.2', port: 53 };
const other = { host: '127.70.1.3', port: 53 };
const open: Socket[] = [];

async function bound(): Promise<Socket> {
  const socket = createSocket('udp4');
  open.push(socket);
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  return socket;
}

// Other test files run in this process afterwards, and need the sockets of Node.js as they were.
const prototypes = [tcpPrototype(), udpPrototype()].map((each) => [each, Object.getOwnPropertyDescriptors(each)]);

beforeAll(async () => {
  const relay = await bound();
  // Another pod is always faster.
  relay.on('message', (bytes, { port, address }) => {
    const datagram = readRelayedDatagram(bytes);
    if (datagram === null) return;
    if (datagram.pod.host === pod.host) relay.send([relayHeader(other), 'intruder'], port, address);
    relay.send([relayHeader(datagram.pod), `to ${datagram.pod.host}: ${datagram.bytes}`], port, address);
  });
  const tunnels = { pods: { '127.70.1.0/24': { host: '10.0.0.2', port: 9 } }, nodes: {} };
  const address = { host: '127.0.0.1', port: relay.address().port };
  const routes = { isWhole: true, set: [], removed: [], tunnels, relay: address };
  const startup = { address: '127.70.0.2', hasOwnNetwork: true, routes };
  const { port1: port } = new MessageChannel();
  const faults = new ContainerFaults(
    { location: startup, faults: noPodFaults, runState: new SharedArrayBuffer(4) },
    port,
  );
  leadToServices(new ServiceRoutes(startup, port), faults);
});

afterAll(() => {
  for (const socket of open) socket.close();
  for (const [prototype, members] of prototypes) Object.defineProperties(prototype, members);
});

/** Resolves with the next datagram, and its sender. */
async function next(socket: Socket): Promise<string> {
  const [bytes, { address, port, size }] = (await once(socket, 'message')) as [Buffer, RemoteInfo];
  expect(size).toBe(bytes.length);
  return `${address}:${port} ${bytes}`;
}

/** Resolves with the number of bytes that the socket reports. */
function send(socket: Socket, text: string, ...to: readonly [port: number, host: string] | []): Promise<number> {
  return new Promise((resolve, reject) => {
    const done = (error: Error | null, bytes: number): void => (error === null ? resolve(bytes) : reject(error));
    if (to.length === 0) socket.send(text, done);
    else socket.send(text, ...to, done);
  });
}

test('a socket exchanges datagrams with several pods, and sees their addresses', async () => {
  const socket = await bound();
  for (const { host, port } of [other, { host: other.host, port: 8_125 }]) {
    const reply = next(socket);
    expect(await send(socket, 'hello', port, host)).toBe(5);
    expect(await reply).toBe(`${host}:${port} to ${host}: hello`);
  }
});

test('a connected socket receives only from its pod', async () => {
  const socket = await bound();
  socket.connect(pod.port, pod.host);
  await once(socket, 'connect');
  expect(socket.remoteAddress()).toMatchObject({ address: pod.host, port: pod.port });
  const reply = next(socket);
  expect(await send(socket, 'hello')).toBe(5);
  expect(await reply).toBe(`${pod.host}:${pod.port} to ${pod.host}: hello`);
  socket.disconnect();
  const later = next(socket);
  await send(socket, 'bye', pod.port, pod.host);
  expect(await later).toBe(`${other.host}:${other.port} intruder`);
});

test('local datagrams bypass the relay', async () => {
  const [socket, neighbour] = [await bound(), await bound()];
  const { port } = neighbour.address();
  const heard = next(neighbour);
  expect(await send(socket, 'hello', port, '127.0.0.1')).toBe(5);
  expect(await heard).toBe(`127.0.0.1:${socket.address().port} hello`);
});
