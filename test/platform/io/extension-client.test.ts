/**
 * Goal: for every behaviour of an extension API server, the client gets the requested part of the response, or one
 * error in time. Method: real servers on the loopback address.
 */
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterEach, expect, test } from 'vitest';
import { selfSigned } from '../../../src/additions/shell/stand-ins/self-signed.ts';
import { utf8Text } from '../../../src/base/bytes.ts';
import type { ExtensionEvent, ExtensionRequest } from '../../../src/kubernetes/ports/extensions-port.ts';
import { openExtensionClient } from '../../../src/platform/io/http/extension-client.ts';
import type { Port } from '../../../src/runtime/actor/port.ts';

const identity = selfSigned({ hostname: 'api.default.svc', address: '127.0.0.1' });
const closing: (() => void)[] = [];

afterEach(() => {
  for (const close of closing.splice(0)) close();
});

async function serve(reply: RequestListener): Promise<number> {
  const server = createServer({ ...identity, requestCert: true, rejectUnauthorized: false }, reply);
  server.listen({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  closing.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

class Client {
  readonly port: Port;
  readonly #events: ExtensionEvent[] = [];
  #wake = (): void => {};

  constructor() {
    this.port = openExtensionClient((event) => {
      this.#events.push(event as ExtensionEvent);
      this.#wake();
    });
    closing.push(() => this.port.close());
  }

  ask(port: number, fields: Partial<ExtensionRequest> = {}): void {
    const command: ExtensionRequest = {
      type: 'request',
      id: 1,
      isStreamed: false,
      method: 'GET',
      origin: 'https://api.default.svc:443',
      target: '/apis/a/../b?c=%20',
      endpoints: [{ host: '127.0.0.1', port, isPod: false }],
      authorities: identity.cert,
      isUnverified: false,
      client: null,
      headers: {},
      body: new Uint8Array(0),
      timeoutMs: 10_000,
      responseBytesMax: 1_000,
      ...fields,
    };
    this.port.handle(command);
  }

  /** Resolves with the next event. */
  async next(): Promise<ExtensionEvent> {
    while (this.#events.length === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
    return this.#events.shift() as ExtensionEvent;
  }
}

test('a request is forwarded unchanged, with the front proxy certificate', async () => {
  const port = await serve(({ url, headers, socket }, response) => {
    const { subject } = (socket as TLSSocket).getPeerCertificate();
    response.writeHead(418, { 'x-more': 'yes' });
    response.end([url, headers.host, headers['x-remote-group'], subject.CN].join(' '));
  });
  const client = new Client();
  const headers = { 'x-remote-group': ['a', 'b'] };
  client.ask(port, { headers, client: { certificate: identity.cert, key: identity.key } });
  const event = await client.next();
  expect(event).toMatchObject({ type: 'replied', id: 1, status: 418, headers: { 'x-more': 'yes' } });
  expect(event.type === 'replied' ? utf8Text(event.bytes) : '').toMatch(
    /^\/apis\/a\/\.\.\/b\?c=%20 api\.default\.svc a, b api\.default\.svc$/,
  );
});

test('a stream is read only on demand', async () => {
  const sent: number[] = [];
  const port = await serve((_request, response) => {
    const more = (): void => {
      sent.push(1);
      if (sent.length < 1_000 && response.write(Buffer.alloc(64 * 1024))) setImmediate(more);
    };
    more();
  });
  const client = new Client();
  client.ask(port, { isStreamed: true });
  expect(await client.next()).toMatchObject({ type: 'begun', status: 200 });
  client.port.handle({ type: 'allow', id: 1, pieces: 2 });
  expect(await client.next()).toMatchObject({ type: 'piece' });
  expect(await client.next()).toMatchObject({ type: 'piece' });
  expect(sent.length).toBeLessThan(1_000);
  client.port.handle({ type: 'abandon', id: 1 });
  client.ask(port, { id: 2, endpoints: [{ host: '127.0.0.1', port: 1, isPod: false }] });
  // Nothing more of the stream comes before this.
  expect(await client.next()).toMatchObject({ type: 'failed', id: 2 });
});

test.for([true, false])('the end of a stream says whether it broke off: %s', async (isBroken) => {
  const port = await serve((_request, response) => {
    response.write('a', () => (isBroken ? response.destroy() : response.end()));
  });
  const client = new Client();
  client.ask(port, { isStreamed: true });
  client.port.handle({ type: 'allow', id: 1, pieces: 10 });
  let event = await client.next();
  while (event.type === 'begun' || event.type === 'piece') event = await client.next();
  expect(event).toEqual({ type: 'ended', id: 1, ...(isBroken && { isBroken }) });
});

test.each([
  ['is not trusted', {}, 'tls: failed to verify certificate: x509: certificate signed by unknown authority'],
  ['is slow', { authorities: identity.cert, timeoutMs: 50 }, 'context deadline exceeded'],
  ['is trusted unseen, and slow', { isUnverified: true, timeoutMs: 50 }, 'context deadline exceeded'],
  [
    'cannot be told who asks',
    { headers: { 'x-remote-user': 'a\nb' } },
    'Invalid character in header content ["x-remote-user"]',
  ],
])('a server that %s', async (_case, fields, message) => {
  const port = await serve(() => {});
  const client = new Client();
  client.ask(port, { authorities: '', ...fields });
  expect(await client.next()).toEqual({ type: 'failed', id: 1, message });
  client.ask(port, { authorities: '', ...fields, isStreamed: true });
  expect(await client.next()).toEqual({ type: 'unreached', id: 1, message });
});
