/** The gRPC server, as the client of @grpc/grpc-js and a plain one of HTTP/2 see it. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { Client, compressionAlgorithms, credentials, Metadata, status } from '@grpc/grpc-js';
import { afterAll, expect, test, vi } from 'vitest';
import { makeCertificates, makeClientCertificate } from '../../../src/platform/data-directory/certificates.ts';
import { framed, MessageReader } from '../../../src/platform/io/etcd/grpc-frames.ts';
import { openGrpcServer } from '../../../src/platform/io/etcd/tls-transport.ts';

const messageBytesMax = 200_000;
const certificates = await makeCertificates();
const admin = await makeClientCertificate(certificates, 'ann', ['admins']);
const events = [];
const server = openGrpcServer((event) => {
  events.push(event);
  const { type, call, method, bytes } = event;
  if (method === '/t/Echo') server.handle({ type: 'end', call, bytes });
  if (method === '/t/Fail') server.handle({ type: 'fail', call, code: 9, message: '100 % größer\n' });
  if (type === 'received') server.handle({ type: 'write', call, bytes });
  if (type === 'written') server.handle({ type: 'receive', call });
  if (type === 'finished') server.handle({ type: 'end', call });
});
const { server: certificate, serverKey: key, authority } = certificates;
const methods = { calls: ['/t/Echo', '/t/Fail', '/t/Wait'], streams: ['/t/Stream'], waits: [] };
const place = { host: '127.0.0.1', port: 0, certificate, key, authority };
server.handle({ type: 'listen', groups: ['admins'], messageBytesMax, ...place, ...methods });
await vi.waitUntil(() => events.length > 0, 20_000);
const address = `127.0.0.1:${events[0].port}`;
const clients = [];
const asItIs = (bytes) => bytes;

afterAll(() => {
  for (const client of clients) client.close();
  server.close();
});

function clientOf(user = admin, options = {}) {
  const secure = credentials.createSsl(...[authority, user.key, user.certificate].map((pem) => Buffer.from(pem)));
  const client = new Client(address, secure, { 'grpc.ssl_target_name_override': 'localhost', ...options });
  clients.push(client);
  return client;
}

function call(client, method, bytes = Buffer.alloc(0), metadata = new Metadata()) {
  return new Promise((resolve) =>
    client.makeUnaryRequest(method, asItIs, asItIs, bytes, metadata, (error, reply) => resolve(error ?? reply)),
  );
}

/** Resolves with the gRPC status, or else with that of HTTP. Without `body`, the request stays open. */
async function statusOf(path, body, headers = {}) {
  const tls = { ca: authority, cert: admin.certificate, key: admin.key, servername: 'localhost' };
  const session = connect(`https://${address}`, tls);
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers });
  if (body !== undefined) stream.end(body);
  const [response] = await once(stream, 'response');
  session.destroy();
  return Number(response['grpc-status'] ?? response[':status']);
}

test.each(['identity', 'gzip', 'deflate'])('messages with the encoding %s arrive up to the limit', async (encoding) => {
  const client = clientOf(admin, { 'grpc.default_compression_algorithm': compressionAlgorithms[encoding] });
  for (const length of [0, 1, 16_384, messageBytesMax]) {
    const bytes = Buffer.alloc(length, 'abc');
    expect(bytes.equals(await call(client, '/t/Echo', bytes))).toBe(true);
  }
  const refusal = await call(client, '/t/Echo', Buffer.alloc(messageBytesMax + 1));
  expect(refusal).toMatchObject({ code: status.RESOURCE_EXHAUSTED });
});

test('a call has the token and the name of its client, and a failure has its code and message', async () => {
  const metadata = new Metadata();
  metadata.set('token', 'abc');
  expect(await call(clientOf(), '/t/Fail', undefined, metadata)).toMatchObject({ code: 9, details: '100 % größer\n' });
  expect(events.findLast(({ type }) => type === 'called').credentials).toEqual({
    token: 'abc',
    commonName: 'ann',
    groups: ['admins'],
  });
});

test('an unknown method and a client outside of the group are refused', async () => {
  const other = await makeClientCertificate(certificates, 'bob', ['guests']);
  const before = events.length;
  expect(await call(clientOf(), '/t/None')).toMatchObject({ code: status.UNIMPLEMENTED });
  expect(await call(clientOf(other), '/t/Echo')).toMatchObject({ code: status.PERMISSION_DENIED });
  expect(events).toHaveLength(before);
});

test('a stream passes messages in order, and ends with a status', async () => {
  const stream = clientOf().makeBidiStreamRequest('/t/Stream', asItIs, asItIs);
  const sent = Array.from({ length: 50 }, (_, index) => String(index).repeat(index * 100));
  for (const text of sent) stream.write(Buffer.from(text));
  stream.end();
  expect((await stream.toArray()).map(String)).toEqual(sent);
});

test('a call is closed when its client cancels it, and at its deadline', async () => {
  const lastTypes = () => events.slice(-2).map(({ type }) => type);
  const waiting = clientOf().makeUnaryRequest('/t/Wait', asItIs, asItIs, Buffer.alloc(0), () => {});
  await expect.poll(() => events.at(-1).method).toBe('/t/Wait');
  waiting.cancel();
  await expect.poll(lastTypes).toEqual(['called', 'closed']);
  expect(await statusOf('/t/Stream', undefined, { 'grpc-timeout': '20m' })).toBe(status.DEADLINE_EXCEEDED);
  expect(lastTypes()).toEqual(['opened', 'closed']);
});

const message = framed(Buffer.from('abc'));
const compressed = Buffer.from([1, ...message.subarray(1)]);

test.each([
  ['no message', Buffer.alloc(0), {}, status.UNIMPLEMENTED],
  ['half a message', message.subarray(0, 6), {}, status.UNIMPLEMENTED],
  ['two messages', Buffer.concat([message, message]), {}, status.UNIMPLEMENTED],
  ['an unknown encoding', compressed, { 'grpc-encoding': 'zstd' }, status.UNIMPLEMENTED],
  ['damaged compression', compressed, { 'grpc-encoding': 'gzip' }, status.INTERNAL],
  ['another content type', message, { 'content-type': 'text/plain' }, 415],
])('a call with %s is refused, and does not reach the actor', async (_, body, headers, expected) => {
  const before = events.length;
  expect(await statusOf('/t/Echo', body, headers)).toBe(expected);
  expect(events).toHaveLength(before);
});

test('messages are reassembled wherever the stream is split', () => {
  const texts = ['', 'a', 'bcdefgh', '', 'ij'];
  const data = Buffer.concat(texts.map((text) => framed(Buffer.from(text))));
  for (let size = 1; size <= data.length; size += 1) {
    const read = [];
    const reader = new MessageReader(7, (_, bytes) => read.push(String(bytes)));
    for (let start = 0; start < data.length; start += size) reader.take(data.subarray(start, start + size));
    expect(read).toEqual(texts);
  }
});
