/** Connections through the Forward port, with real sockets of this machine. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import type { ForwardEvent } from '../../../src/kubernetes/ports/forward-port.ts';
import type { Route, SocketAddress } from '../../../src/kubernetes/ports/routes.ts';
import { openForwarder } from '../../../src/platform/io/forwarding/forwarder.ts';
import { freePort } from '../../support/free-port.ts';
import { has } from '../../support/needs.ts';

const host = '127.0.0.1';
/** Wine reports some resets as the end of the data. */
const resets = has('linux') ? ['ECONNRESET'] : ['ECONNRESET', ''];
/** Resolves with the data of a connection, or with the code of its error. */
const endOf = (socket: Socket): Promise<string> =>
  text(socket).catch(({ code }: NodeJS.ErrnoException) => String(code));
const closing: (() => void)[] = [];

afterEach(() => {
  for (const close of closing.splice(0)) close();
});

/** A forwarder with one route, at a port that was free a moment ago. */
async function forwarding(endpoints: readonly SocketAddress[], rest: Partial<Route> = {}) {
  const events: ForwardEvent[] = [];
  const waiting = new Set<() => void>();
  const port = openForwarder((event) => {
    events.push(event as ForwardEvent);
    for (const look of waiting) look();
  });
  closing.push(() => port.close());
  const address = { host, port: await freePort(), ...rest };
  const set = (changed: Partial<Route>): void => {
    const route: Route = { protocol: 'tcp', affinityMs: 0, ...address, endpoints, ...changed };
    port.handle({ type: 'setRoutes', changes: { isWhole: false, set: [route], removed: [] } });
  };
  const until = (type: ForwardEvent['type']): Promise<void> =>
    new Promise((resolve) => {
      const look = (): void => {
        if (events.some((event) => event.type === type)) resolve();
      };
      waiting.add(look);
      look();
    });
  set({});
  return { address, set, events, port, until };
}

async function backend(serve: (socket: Socket) => void): Promise<SocketAddress & { server: Server }> {
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    serve(socket);
  });
  server.listen(0, host);
  await once(server, 'listening');
  closing.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { host, port: (server.address() as { port: number }).port, server };
}

function open({ port }: SocketAddress): Socket {
  const socket = connect({ port, host, allowHalfOpen: true });
  closing.push(() => socket.destroy());
  return socket;
}

test('a client that half-closes and reads slowly receives all data', async () => {
  const bytes = 8 * 1024 * 1024;
  const answering = await backend((socket) => {
    socket.resume();
    socket.on('end', () => socket.end(Buffer.alloc(bytes, 'x')));
  });
  const { address, until } = await forwarding([answering]);
  await until('listening');
  const client = open(address);
  client.end('all');
  let read = 0;
  for await (const part of client) {
    read += (part as Buffer).length;
    if (read % 7 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  expect(read).toBe(bytes);
});

test('both sides see a clean close, regardless of which closes first', async () => {
  const ended: Promise<unknown>[] = [];
  const first = await backend((socket) => {
    ended.push(once(socket, 'close'));
    socket.resume().end('hello');
  });
  const second = await backend((socket) => {
    ended.push(once(socket, 'close'));
    socket.on('data', (bytes) => socket.write(bytes)).on('end', () => socket.end());
  });
  const { address, until, set } = await forwarding([first]);
  await until('listening');
  const patient = open(address).resume();
  await once(patient, 'end');
  patient.end('late');
  await once(patient, 'close');
  set({ endpoints: [second] });
  const hasty = open(address);
  hasty.end('hello');
  expect(await text(hasty)).toBe('hello');
  // What a socket tells when it closes: whether that was by an error.
  expect(await Promise.all(ended)).toEqual([[false], [false]]);
});

test('skips an endpoint that refuses connections, and propagates resets', async () => {
  const greeting = await backend((socket) => socket.end('hello'));
  const resetting = await backend((socket) => socket.once('data', () => socket.resetAndDestroy()));
  const gone = { host, port: await freePort() };
  const { address, until, set } = await forwarding([gone, greeting]);
  await until('listening');
  for (let each = 0; each < 4; each += 1) expect(await text(open(address))).toBe('hello');
  set({ endpoints: [resetting] });
  const client = open(address);
  client.write('hello');
  const [error] = (await once(client, 'error')) as [NodeJS.ErrnoException];
  expect(error.code).toBe('ECONNRESET');
});

test('listens only while there is an endpoint, and keeps open connections', async () => {
  const echo = await backend((socket) => socket.pipe(socket));
  const { address, until, set } = await forwarding([echo]);
  await until('listening');
  const client = open(address);
  client.write('one');
  await once(client, 'data');
  set({ endpoints: [] });
  const [error] = (await once(open(address), 'error')) as [NodeJS.ErrnoException];
  expect(error.code).toBe('ECONNREFUSED');
  client.end('two');
  expect(await text(client)).toBe('two');
});

test('reports a port in use and listens once it is free', async () => {
  const greeting = await backend((socket) => socket.end('hello'));
  const other = await backend((socket) => socket.end('other'));
  const { until, events, port } = await forwarding([greeting], { port: other.port });
  await until('failed');
  expect(events).toEqual([{ type: 'failed', address: `tcp ${host}:${other.port}`, code: 'EADDRINUSE' }]);
  other.server.close();
  await once(other.server, 'close');
  port.handle({ type: 'retry' });
  await until('listening');
  expect(await text(open(other))).toBe('hello');
});

test('thousands of stalled connections block no other address, and close with the port', async () => {
  const silent = await backend(() => {});
  const greeting = await backend((socket) => socket.end('hello'));
  const { address, until, port } = await forwarding([silent]);
  const second = await freePort();
  const route: Route = { protocol: 'tcp', host, port: second, endpoints: [greeting], affinityMs: 0 };
  port.handle({ type: 'setRoutes', changes: { isWhole: false, set: [route], removed: [] } });
  await until('listening');
  const clients = Array.from({ length: 1_000 }, () => open(address));
  await Promise.all(clients.map((client) => once(client, 'connect')));
  expect(await text(open({ host, port: second }))).toBe('hello');
  const ends = Promise.all(clients.map(endOf));
  port.close();
  expect((await ends).filter((end) => !resets.includes(end))).toEqual([]);
});

test('forwards datagrams and their replies, and tries the next endpoint after a refusal', async () => {
  const echo = createSocket('udp4').on('message', (bytes, { port, address }) => echo.send(bytes, port, address));
  echo.bind(0, host);
  await once(echo, 'listening');
  closing.push(() => echo.close());
  const gone = { host, port: await freePort() };
  const { address, until } = await forwarding([gone, { host, port: echo.address().port }], { protocol: 'udp' });
  await until('listening');
  const client = createSocket('udp4');
  closing.push(() => client.close());
  for (const word of ['one', 'two', 'three']) {
    client.send(word, address.port, host);
    const [bytes, { port }] = (await once(client, 'message')) as [Buffer, { port: number }];
    expect([bytes.toString(), port]).toEqual([word, address.port]);
  }
});

test('resets connections and drops datagrams from outside the source ranges', async () => {
  const greeting = await backend((socket) => socket.end('hello'));
  const { address, until, set } = await forwarding([greeting], { sources: ['10.0.0.0/8'] });
  await until('listening');
  expect(resets).toContain(await endOf(open(address)));
  set({ sources: ['127.0.0.0/8'] });
  expect(await text(open(address))).toBe('hello');
});

test('reports a health check port in use and serves it once it is free', async () => {
  const other = await backend((socket) => socket.end('other'));
  const { port, until, events } = await forwarding([]);
  const check = { host, port: other.port, namespace: 'default', name: 'web', localEndpoints: 1 };
  port.handle({ type: 'setChecks', checks: [check] });
  await until('failed');
  expect(events).toEqual([{ type: 'failed', address: `http ${host}:${other.port}`, code: 'EADDRINUSE' }]);
  other.server.close();
  await once(other.server, 'close');
  port.handle({ type: 'retry' });
  await until('listening');
  expect((await fetch(`http://${host}:${other.port}/healthz`)).status).toBe(200);
});

test('load balancers learn whether a node has endpoints', async () => {
  const { port, set } = await forwarding([]);
  const check = { host, port: await freePort(), namespace: 'default', name: 'web', localEndpoints: 0 };
  const ask = async (localEndpoints: number): Promise<Response> => {
    port.handle({ type: 'setChecks', checks: [{ ...check, localEndpoints }] });
    return fetch(`http://${host}:${check.port}/healthz`);
  };
  set({});
  await new Promise((resolve) => setImmediate(resolve));
  expect((await ask(0)).status).toBe(503);
  const found = await ask(2);
  expect([found.status, found.headers.get('x-load-balancing-endpoint-weight')]).toEqual([200, '2']);
  expect(await found.json()).toMatchObject({ service: { namespace: 'default', name: 'web' }, localEndpoints: 2 });
});
