/** The common parts of HTTP servers: bodies with a limit, headers, and an end that does not wait for clients. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { utf8Text } from '../../../src/base/bytes.ts';
import { collectBody, headersOf } from '../../../src/platform/io/http/incoming-request.ts';
import { listenAt, OpenSockets } from '../../../src/platform/io/sockets/listening.ts';

/** A request whose body is collected, up to 3 bytes, and what is notified of it. */
function collected(): { readonly request: PassThrough; readonly told: readonly string[] } {
  const request = new PassThrough();
  const told: string[] = [];
  collectBody(
    request,
    3,
    (body) => told.push(utf8Text(body)),
    () => told.push('too large'),
  );
  return { request, told };
}

test.each([
  [['abc'], ['abc']],
  [['a', 'b', 'c'], ['abc']],
  [[], ['']],
  [['abc', 'd'], ['too large']],
  [['abcd', 'e', 'f'], ['too large']],
])('a body of %j within 3 bytes comes as %j', async (parts, expected) => {
  const { request, told } = collected();
  for (const part of parts) request.write(part);
  request.end();
  await once(request, 'close');
  expect(told).toEqual(expected);
});

test('an aborted body is discarded', async () => {
  const { request, told } = collected();
  request.write('ab');
  await setImmediate();
  request.destroy();
  await once(request, 'close');
  expect(told).toEqual([]);
});

test('repeated headers are joined, and HTTP/2 pseudo-headers are dropped', () => {
  const headers = { ':path': '/x', 'set-cookie': ['a', 'b'], accept: '*/*', via: undefined };
  expect(headersOf({ headers } as never)).toEqual({ 'set-cookie': 'a,b', accept: '*/*' });
});

test('a server reports its address or a port in use, and closes lingering connections', async () => {
  const told: string[] = [];
  const server = createServer();
  const sockets = new OpenSockets(server);
  const port = await new Promise<number>((resolve, reject) => {
    listenAt(server, { host: '127.0.0.1', port: 0 }, (event) => resolve(event.port), reject);
  });
  const second = createServer();
  listenAt(
    second,
    { host: '127.0.0.1', port },
    () => told.push('listening'),
    (message) => told.push(message),
  );
  await expect.poll(() => told).toEqual([expect.stringContaining('EADDRINUSE')]);
  const client = connect(port, '127.0.0.1').on('error', () => {});
  await once(server, 'connection');
  server.close();
  sockets.destroy();
  await once(server, 'close');
  client.destroy();
});
