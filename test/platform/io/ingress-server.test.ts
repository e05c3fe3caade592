/** The ingress on real sockets of this machine: bodies, responses, upgrades, and failing backends. */
import { createServer, request } from 'node:http';
import { connect, createServer as createSocketServer } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { openIngressServer } from '../../../src/platform/io/http/ingress-server.ts';
import { freePort } from '../../support/free-port.ts';

const closers = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

/** A server that a pod might be; returns its port. */
function backend(listener, upgrade = undefined) {
  const server = createServer(listener);
  if (upgrade !== undefined) server.on('upgrade', upgrade);
  closers.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server.address().port)));
}

/** An ingress at a free port; `decide` gets each event and returns the command that answers it. */
function ingress(decide) {
  return new Promise((resolve, reject) => {
    const port = openIngressServer((event) => {
      if (event.type === 'failed') reject(new Error(event.message));
      const command = decide(event);
      if (command !== undefined) port.handle(command);
    });
    closers.push(() => port.close());
    freePort().then((free) => {
      port.handle({ type: 'listen', host: '127.0.0.1', port: free, isSecure: false });
      resolve(free);
    }, reject);
  });
}

function ask(port, options = {}, body = '') {
  return new Promise((resolve, reject) => {
    const asked = request({ host: '127.0.0.1', port, agent: false, ...options }, (reply) => {
      const parts = [];
      reply.on('data', (part) => parts.push(part));
      reply.on('end', () => resolve({ status: reply.statusCode, headers: reply.headers, text: parts.join('') }));
      reply.on('error', reject);
    });
    asked.on('error', reject);
    asked.end(body);
  });
}

const forwardTo = (port) => (event) =>
  event.type === 'requested' ? { type: 'forward', exchange: event.exchange, host: '127.0.0.1', port } : undefined;

test('forwards a request with its body and client details, and returns the response', async () => {
  const port = await backend((asked, reply) => {
    reply.writeHead(201, { 'x-own': 'yes', connection: 'close' });
    reply.write(`${asked.method} ${asked.url} ${asked.headers.host} ${asked.headers['x-forwarded-for']} `);
    asked.pipe(reply);
  });
  const { status, headers, text } = await ask(
    await ingress(forwardTo(port)),
    { method: 'POST', path: '/a?b=c', headers: { host: 'shop.example', 'x-forwarded-for': '10.1.1.1' } },
    'x'.repeat(200_000),
  );
  expect([status, headers['x-own'], text.length]).toEqual([201, 'yes', 200_000 + text.indexOf('xxx')]);
  expect(text.slice(0, text.indexOf('xxx'))).toBe('POST /a?b=c shop.example 10.1.1.1, 127.0.0.1 ');
});

test('tries another backend if one refuses the connection', async () => {
  const port = await backend((asked, reply) => asked.pipe(reply));
  const closed = await freePort();
  const unreached = [];
  const address = await ingress((event) => {
    if (event.type === 'requested')
      return { type: 'forward', exchange: event.exchange, host: '127.0.0.1', port: closed };
    if (event.type !== 'unreached') return undefined;
    unreached.push(event.message);
    return { type: 'forward', exchange: event.exchange, host: '127.0.0.1', port };
  });
  expect(await ask(address, { method: 'PUT' }, 'whole')).toMatchObject({ status: 200, text: 'whole' });
  expect(unreached).toEqual([`connect ECONNREFUSED 127.0.0.1:${closed}`]);
});

test("an aborted backend response aborts the client's response", async () => {
  const port = await backend((_asked, reply) => {
    reply.writeHead(200, { 'content-length': 100 });
    reply.write('part', () => reply.destroy());
  });
  await expect(ask(await ingress(forwardTo(port)))).rejects.toThrow();
});

test('a backend that closes without a response is a bad gateway', async () => {
  const port = await backend((asked) => asked.socket.destroy());
  expect(await ask(await ingress(forwardTo(port)))).toMatchObject({ status: 502 });
});

test('proxies a WebSocket, including data sent right after the headers', async () => {
  const port = await backend(undefined, (asked, socket, head) => {
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nconnection: Upgrade\r\nupgrade: ${asked.headers.upgrade}\r\n\r\n`,
    );
    if (head.length > 0) socket.write(head);
    socket.pipe(socket);
  });
  const socket = connect(await ingress(forwardTo(port)), '127.0.0.1');
  closers.push(() => socket.destroy());
  socket.write('GET /chat HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: websocket\r\n\r\nhello');
  let seen = '';
  await new Promise((resolve) =>
    socket.on('data', (part) => {
      seen += part;
      if (seen.endsWith('hello')) resolve();
    }),
  );
  expect(seen.split('\r\n')[0]).toBe('HTTP/1.1 101 Switching Protocols');
});

/**
 * Sends raw texts on one connection, the next one when the reply to the last is there. Returns the bodies of the
 * replies.
 */
async function converse(port, texts) {
  const socket = connect(port, '127.0.0.1');
  closers.push(() => socket.destroy());
  const bodies = [];
  for (const text of texts) {
    let seen = '';
    const answered = new Promise((resolve, reject) => {
      socket.on('close', () => reject(new Error(`closed after ${seen}`)));
      socket.on('data', (part) => {
        seen += part;
        const [, length, body] = /content-length: (\d+).*?\r\n\r\n(.*)$/is.exec(seen) ?? [];
        if (body?.length === Number(length)) resolve(body);
      });
    });
    socket.write(text);
    bodies.push(await answered);
    socket.removeAllListeners('data');
  }
  return bodies;
}

test.each(['h2c', 'HTTP/2.0, h2c', 'TLS/1.2'])(
  'each request of a connection is routed separately when clients offer %s',
  async (offered) => {
    const port = await backend(async (asked, reply) => {
      const body = Buffer.concat(await asked.toArray());
      const text = `${asked.method} ${asked.url} ${body} ${asked.headers.upgrade}`;
      reply.writeHead(200, { 'content-length': text.length }).end(text);
    });
    const paths = [];
    const address = await ingress((event) => {
      if (event.type === 'requested') paths.push(event.path);
      return forwardTo(port)(event);
    });
    const head = `Host: a\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: ${offered}\r\nHTTP2-Settings: AA\r\n`;
    expect(
      await converse(address, [
        `GET /one HTTP/1.1\r\n${head}\r\n`,
        `POST /two HTTP/1.1\r\n${head}Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n`,
        'GET /three HTTP/1.1\r\nHost: a\r\n\r\n',
      ]),
    ).toEqual(['GET /one  undefined', 'POST /two hello undefined', 'GET /three  undefined']);
    expect(paths).toEqual(['/one', '/two', '/three']);
  },
);

test("a rejected upgrade returns the backend's response", async () => {
  const port = await backend((asked, reply) => reply.writeHead(403).end(`not to ${asked.url}`));
  const socket = connect(await ingress(forwardTo(port)), '127.0.0.1');
  socket.write('GET /chat HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: websocket, h2c\r\n\r\n');
  const said = Buffer.concat(await socket.toArray()).toString();
  expect([said.slice(0, 12), said.slice(-12)]).toEqual(['HTTP/1.1 403', 'not to /chat']);
});

test.each(['POST', 'PUT', 'PATCH', 'DELETE', 'GET', 'OPTIONS'])(
  'a body of unknown length arrives with the method %s',
  async (method) => {
    const port = await backend((asked, reply) => asked.pipe(reply));
    const options = { method, headers: { 'transfer-encoding': 'chunked' } };
    expect(await ask(await ingress(forwardTo(port)), options, 'hello')).toMatchObject({ status: 200, text: 'hello' });
  },
);

test.each(['close', 'keep-alive'])(
  'an upload that the backend refuses early is drained, and the refusal arrives (%s)',
  async (connection) => {
    const server = createSocketServer({ allowHalfOpen: true }, (socket) => {
      socket.on('error', () => {});
      socket.once('data', () => {
        // As Go's server: it answers, reads nothing more, and closes.
        socket.pause().end('HTTP/1.1 401 Unauthorized\r\nContent-Length: 3\r\nConnection: close\r\n\r\nwho');
        setTimeout(() => socket.destroy(), 200);
      });
    });
    closers.push(() => server.close());
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    const client = connect(await ingress(forwardTo(server.address().port)), '127.0.0.1');
    closers.push(() => client.destroy());
    const bytes = 40_000_000;
    // Like many clients, this one looks for the reply when it has sent everything.
    client.pause();
    client.write(`POST /x HTTP/1.1\r\nHost: a\r\nConnection: ${connection}\r\nContent-Length: ${bytes}\r\n\r\n`);
    await new Promise((resolve, reject) => {
      client.on('error', reject);
      client.write(Buffer.alloc(bytes), resolve);
    });
    const said = await new Promise((resolve) => {
      client.once('data', resolve).resume();
    });
    expect(String(said)).toMatch(/^HTTP\/1.1 401 .*\r\n\r\n/s);
  },
);
