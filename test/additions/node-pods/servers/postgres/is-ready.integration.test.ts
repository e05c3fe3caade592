/** What `pg_isready` makes of the first reply of a server. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { isReady } from '../../../../../src/additions/node-pods/servers/postgres/is-ready.ts';
import { encode } from '../../../../../src/additions/node-pods/servers/postgres/messages.ts';

const starting = encode('E', 'SFATAL\0C57P03\0Mthe database system is starting up\0\0');

test.for([
  ['a request for a password', encode('R', '\0\0\0\x03'), 0],
  ['an unknown user', encode('E', 'SFATAL\0C28000\0\0'), 0],
  ['a server that starts', starting, 1],
  ['only a part of that reply', starting.subarray(0, 9), 2],
] as const)('has the exit code for %s', async ([, reply, exitCode]) => {
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(reply)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  expect(await isReady(['-p', String(port), '-t', '0'], {}, '127.0.0.1')).toMatchObject({ exitCode });
});
