/**
 * How much data a client of exec and port-forward can send at once, and how many streams it can open: as in Kubernetes.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { SpdyForwardWire } from '../../../src/kubernetes/http/spdy-wire.ts';
import type { ListenerEvent } from '../../../src/kubernetes/ports/listener-port.ts';
import { UpgradedConnection } from '../../../src/platform/io/http/upgraded-connection.ts';
import { SpdyClient } from './spdy-client.ts';

test('one client of port-forward has a thousand connections open at once', () => {
  const wire = new SpdyForwardWire();
  const client = new SpdyClient();
  const connects = Array.from({ length: 1_000 }, (_, index) => {
    const common = { port: '80', requestid: String(index) };
    const error = client.open({ ...common, streamtype: 'error' });
    const data = client.open({ ...common, streamtype: 'data' });
    return [...wire.receive(error.bytes), ...wire.receive(data.bytes)].map(({ type }) => type);
  });
  expect(connects.flat()).toEqual(Array.from({ length: 1_000 }, () => 'connect'));
});

const mebibyte = 1024 * 1024;

test.each([
  [32 * mebibyte, 1000],
  [32 * mebibyte + 1, 1009],
])('a message of %i bytes by WebSocket ends with the code %i', async (bytes, code) => {
  const received: number[] = [];
  const server = createServer();
  server.on('upgrade', (request, socket, head) => {
    const take = (event: ListenerEvent): void => {
      if (event.type !== 'received') return;
      received.push(event.bytes.length);
      connection.end();
    };
    const connection = new UpgradedConnection(1, request, socket as Socket, head, take);
    connection.switch({ type: 'switch', exchange: 1, to: 'websocket', subprotocol: '' });
    connection.receive(1);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await once(client, 'open');
  client.send(Buffer.alloc(bytes));
  const [closeCode] = await once(client, 'close');
  expect(closeCode).toBe(code);
  expect(received).toEqual(code === 1000 ? [bytes] : []);
  server.close();
});
