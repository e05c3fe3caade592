/** Connections that are ended at once, on real sockets of this machine. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { reset } from '../../../src/platform/nodejs/sockets/resets.ts';

async function pair(): Promise<readonly [Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const accepted = once(server, 'connection');
  const client = connect({ ...(server.address() as AddressInfo), host: '127.0.0.1', allowHalfOpen: true });
  const [socket] = (await accepted) as [Socket];
  server.close();
  return [client, socket];
}

test('the other side of a reset connection gets an error', async () => {
  const [client, socket] = await pair();
  reset(client);
  expect((await once(socket, 'error'))[0]).toMatchObject({ code: 'ECONNRESET' });
});

test('a connection that is just ending is closed as well', async () => {
  const [client, socket] = await pair();
  const closed = once(client, 'close');
  client.end();
  reset(client);
  expect(await closed).toEqual([false]);
  socket.destroy();
});
