/**
 * Goal: for every behaviour of a server, there is one result in time, with the error messages of Go's HTTP client.
 * Method: real servers on the loopback address, each with a different error.
 */
import { once } from 'node:events';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { selfSigned } from '../../../src/additions/shell/stand-ins/self-signed.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import type { WebhookCommand, WebhookEvent } from '../../../src/kubernetes/ports/webhooks-port.ts';
import { openWebhookClient } from '../../../src/platform/io/http/webhook-client.ts';
import type { Port } from '../../../src/runtime/actor/port.ts';

const identity = selfSigned({ hostname: 'hook.default.svc', address: '127.0.0.1' });
const closing: (() => void)[] = [];

afterEach(() => {
  for (const close of closing.splice(0)) close();
});

async function listen(server: Server): Promise<number> {
  server.listen({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  closing.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

function serve(reply: RequestListener): Promise<number> {
  return listen(createServer(identity, reply));
}

class Client {
  readonly #waiting = new Map<number, (event: WebhookEvent) => void>();
  readonly #port: Port;
  #lastId = 0;

  constructor() {
    const emit = (event: unknown): void => {
      const { id } = event as WebhookEvent;
      this.#waiting.get(id)?.(event as WebhookEvent);
    };
    this.#port = openWebhookClient(emit);
    closing.push(() => this.#port.close());
  }

  /** Resolves with the status and the text of the response, or with what went wrong. */
  async ask(url: string, fields: Partial<WebhookCommand> = {}): Promise<string> {
    this.#lastId += 1;
    const id = this.#lastId;
    const command: WebhookCommand = {
      type: 'post',
      id,
      url,
      endpoints: null,
      authorities: identity.cert,
      body: utf8('{"a":1}'),
      timeoutMs: 10_000,
      responseBytesMax: 1_000,
      ...fields,
    };
    const event = await new Promise<WebhookEvent>((resolve) => {
      this.#waiting.set(id, resolve);
      this.#port.handle(command);
    });
    return event.type === 'failed' ? event.message : `${event.status} ${utf8Text(event.bytes)}`;
  }
}

const echo: RequestListener = (request, response) => {
  const { method, url, headers } = request;
  request.toArray().then((chunks) => {
    const socket = request.socket.remotePort;
    response.end(`${method} ${url} ${headers.host} ${Buffer.concat(chunks).toString('utf8')} ${socket}`);
  });
};

test('a request is a JSON POST, and connections are reused', async () => {
  const port = await serve(echo);
  const client = new Client();
  const first = await client.ask(`https://127.0.0.1:${port}/path?timeout=1s`);
  expect(first).toMatch(new RegExp(`^200 POST /path\\?timeout=1s 127\\.0\\.0\\.1:${port} {"a":1} \\d+$`));
  expect(await client.ask(`https://127.0.0.1:${port}/path?timeout=1s`)).toBe(first);
});

test('a Service is called by its name, at the first endpoint that responds', async () => {
  const port = await serve(echo);
  const free = await listen(createHttpServer());
  closing.pop()?.();
  const endpoints = [free, port].map((each) => ({ host: '127.0.0.1', port: each, isPod: true }));
  const reply = await new Client().ask('https://hook.default.svc:443/path', { endpoints });
  expect(reply).toMatch(/^200 POST \/path hook\.default\.svc {"a":1} \d+$/);
});

test('certificates are checked', async () => {
  const port = await serve(echo);
  const client = new Client();
  const endpoints = [{ host: '127.0.0.1', port, isPod: false }];
  const failed = 'tls: failed to verify certificate: x509: ';
  expect(await client.ask(`https://127.0.0.1:${port}`, { authorities: '' })).toBe(
    `${failed}certificate signed by unknown authority`,
  );
  expect(await client.ask('https://other.default.svc', { endpoints })).toBe(
    `${failed}certificate is valid for localhost, hook.default.svc, not other.default.svc`,
  );
});

const faults: readonly (readonly [string, RequestListener, string])[] = [
  ['never answers', () => {}, 'context deadline exceeded'],
  ['hangs up', (request) => request.socket.destroy(), 'EOF'],
  ['breaks off', (request, response) => response.write('{', () => request.socket.destroy()), 'unexpected EOF'],
  [
    'answers too much',
    (_request, response) => response.end('x'.repeat(2_000)),
    'the response has more than 1000 bytes',
  ],
  [
    'changes the protocol',
    (request) => request.socket.write('HTTP/1.1 101 Go\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n'),
    'unexpected upgrade of the connection',
  ],
  ['redirects', (_request, response) => response.writeHead(302, { location: '/' }).end(), '302 '],
];

test.each(faults)('a server that %s', async (_case, listener, message) => {
  const port = await serve(listener);
  const timeoutMs = message.startsWith('context') ? 100 : 10_000;
  expect(await new Client().ask(`https://127.0.0.1:${port}`, { timeoutMs })).toBe(message);
});

test('fails for a server without TLS and for an unreachable one', async () => {
  const port = await listen(createHttpServer());
  const client = new Client();
  expect(await client.ask(`https://127.0.0.1:${port}`)).toBe('http: server gave HTTP response to HTTPS client');
  closing.shift()?.();
  expect(await client.ask(`https://127.0.0.1:${port}`)).toBe(`dial tcp 127.0.0.1:${port}: connect: connection refused`);
  expect(await client.ask('nonsense')).toBe('Invalid URL');
  const authorities = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  expect(await client.ask(`https://127.0.0.1:${port}`, { authorities })).toMatch(/./);
});
