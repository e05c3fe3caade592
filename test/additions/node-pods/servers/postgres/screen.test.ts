/** Which clients reach the server, however their first bytes are cut. */
import { expect, test } from 'vitest';
import { startMessage } from '../../../../../src/additions/node-pods/servers/postgres/messages.ts';
import { screen } from '../../../../../src/additions/node-pods/servers/postgres/screen.ts';

const tlsRequest = Buffer.from('0000000804d2162f', 'hex');

function screened(bytes: Buffer, chunkBytes: number): { readonly passed: Buffer; readonly reply: string } {
  let reply = '';
  const take = screen({ end: (text: Buffer) => (reply += text) } as never);
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) parts.push(take(bytes.subarray(at, at + chunkBytes)));
  return { passed: Buffer.concat(parts), reply };
}

test.for([1, 5, 8, Infinity])('refuses only replication, in chunks of %d bytes', (chunkBytes) => {
  const start = (replication: string): Buffer => Buffer.concat([tlsRequest, startMessage({ user: 'a', replication })]);
  const { passed, reply } = screened(start('database'), chunkBytes);
  expect(reply).toContain('replication is not supported');
  expect(passed.length).toBeLessThanOrEqual(tlsRequest.length);
  for (const bytes of [start('False'), tlsRequest, startMessage({ user: 'a' }), Buffer.from('GET / HTTP/1.1\r\n')])
    expect(screened(bytes, chunkBytes)).toEqual({ passed: bytes, reply: '' });
});
