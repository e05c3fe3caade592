/** Probes and hooks with real servers: successful responses, and redirects that are followed. */
import { createServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { Reader } from 'protobufjs/minimal.js';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { probeNetwork } from '../../../../src/additions/containers/programs/network-probe.ts';

let port = 0;
const asked: string[] = [];
const server = createServer(({ url = '', headers }, response) => {
  asked.push(`${url} ${headers.host}`);
  const [path = '', query] = url.split('?');
  if (path === '/round') response.writeHead(307, { location: path }).end();
  else if (path === '/to') response.writeHead(302, { location: query }).end('gone');
  else response.writeHead(Number(path.slice(1))).end();
});

beforeAll(async () => {
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  ({ port } = server.address() as AddressInfo);
});
afterAll(() => server.close());

function probe(path: string, more: { isHook?: boolean; isTls?: boolean } = {}) {
  asked.length = 0;
  const headers = [{ name: 'Host', value: 'web' }];
  const action = { type: 'http', host: '', port, path, isTls: false, headers, ...more } as const;
  return probeNetwork(action, '127.0.0.1', 5_000.5);
}

test.each([
  ['/200', true, ''],
  ['/404', false, 'HTTP probe failed with statuscode: 404'],
  ['/304', true, 'Probe terminated redirects, Response body: '],
  ['/to?/204', true, ''],
  ['/to?/500', false, 'HTTP probe failed with statuscode: 500'],
  ['/to?http://elsewhere.example/500', true, 'Probe terminated redirects, Response body: gone'],
])('a probe of %s: %s %s', async (path, isSuccessful, message) => {
  expect(await probe(path)).toEqual({ isSuccessful, message });
});

test('a redirect without a host keeps the one that the probe names, and another port of the host is followed', async () => {
  await probe('/to?/200');
  expect(asked).toEqual(['/to?/200 web', '/200 web']);
  await probe(`/to?http://127.0.0.1:${port}/200`);
  expect(asked.at(-1)).toBe(`/200 127.0.0.1:${port}`);
});

test('gives up on a redirect loop', async () => {
  const verdict = await probe('/round');
  expect(verdict).toMatchObject({
    isSuccessful: false,
    message: expect.stringContaining('stopped after 10 redirects'),
  });
  expect(asked).toHaveLength(10);
});

test.each(['/404', '/500', '/to?/500'])('a hook has run when the server answers %s', async (path) => {
  expect(await probe(path, { isHook: true })).toEqual({ isSuccessful: true, message: '' });
});

test('an HTTPS hook falls back to HTTP, but a probe does not', async () => {
  expect(await probe('/200', { isHook: true, isTls: true })).toMatchObject({ isSuccessful: true });
  expect(asked).toHaveLength(1);
  expect(await probe('/200', { isTls: true })).toMatchObject({ isSuccessful: false });
});

test.each([0, 5, 127, 128, 300, 20_000])('a gRPC probe names a service with %d characters', async (length) => {
  const bodies: Buffer[] = [];
  const health = createHttp2Server().on('stream', (stream) => {
    const parts: Buffer[] = [];
    stream.on('data', (part: Buffer) => parts.push(part));
    stream.on('end', () => {
      bodies.push(Buffer.concat(parts));
      stream.respond({ ':status': 200, 'grpc-status': '0' });
      stream.end(Buffer.from([0, 0, 0, 0, 2, 8, 1]));
    });
  });
  await new Promise<void>((resolve) => {
    health.listen(0, '127.0.0.1', resolve);
  });
  onTestFinished(() => void health.close());
  const service = 's'.repeat(length);
  const action = { type: 'grpc', port: (health.address() as AddressInfo).port, service } as const;
  expect(await probeNetwork(action, '127.0.0.1', 5_000)).toEqual({ isSuccessful: true, message: '' });
  const [body = Buffer.alloc(0)] = bodies;
  const reader = Reader.create(body.subarray(5));
  expect(length === 0 ? [] : [reader.uint32(), reader.string()]).toEqual(length === 0 ? [] : [0x0a, service]);
  expect(reader.pos).toBe(reader.len);
});
