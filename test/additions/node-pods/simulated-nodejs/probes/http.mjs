import { once } from 'node:events';
import { openSync, writeFileSync } from 'node:fs';
import http, { createServer, get, request } from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net, { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { WebSocket, WebSocketServer } from 'ws';
import { codeOf, errorOf, host, listening } from './tools.mjs';

const serve = async (handle, options = {}) => `http://${host}:${await listening(createServer(options, handle))}`;
const echo = (incoming, response) => incoming.pipe(response);
const responseOf = async (sent) => (await once(sent, 'response'))[0];
const isNow = (date) => Math.abs(Date.parse(date) - Date.now()) < 60_000;

async function echoOver(Socket) {
  const server = createServer();
  new WebSocketServer({ server, perMessageDeflate: true }).on('connection', (peer) =>
    peer.on('message', (data) => peer.send(`${data.length}`)),
  );
  const socket = new Socket(`ws://${host}:${await listening(server)}`);
  socket.addEventListener('open', () => socket.send('x'.repeat(100_000)));
  return new Promise((resolve) => socket.addEventListener('message', ({ data }) => resolve(data)));
}

export default {
  async headers() {
    const { headers } = await responseOf(get(await serve((_, response) => response.end('x'))));
    return [Object.keys(headers).sort(), isNow(headers.date)];
  },
  async 'keep-alive'() {
    const url = await serve(echo);
    const first = get(url, (response) => response.resume());
    await once(first, 'close');
    await new Promise(setImmediate);
    const second = get(url);
    await responseOf(second);
    return [first.reusedSocket, second.reusedSocket];
  },
  async 'limit of the global agent'() {
    const ports = new Set();
    const url = await serve(({ socket }, response) => response.end(String(ports.add(socket.remotePort).size)));
    const before = http.globalAgent.maxSockets;
    http.globalAgent.maxSockets = 1;
    const replies = await Promise.all([1, 2, 3].map(async () => text(await responseOf(get(url)))));
    http.globalAgent.maxSockets = before;
    return replies;
  },
  'assigned global agent': () =>
    [http, https].map((module) => {
      const before = module.globalAgent;
      const agent = Object.assign(new module.Agent(), { addRequest() {} });
      module.globalAgent = agent;
      const isUsed = module.request({ host }).agent === agent;
      module.globalAgent = before;
      return isUsed;
    }),
  'hang-up': async () => errorOf(get(await serve(({ socket }) => socket.destroy()))),
  async 'cut body'() {
    const url = await serve(({ socket }, response) => response.write('x', () => socket.destroy()));
    return codeOf(async () => text(await responseOf(get(url))));
  },
  async 'client timeout'() {
    return (await once(get(await serve(() => {}), { timeout: 20 }), 'timeout')).length;
  },
  async 'slow request'() {
    const url = await serve(echo, { headersTimeout: 40, requestTimeout: 50, connectionsCheckingInterval: 20 });
    const socket = connect(new URL(url).port, host);
    socket.write('GET / HT');
    return text(socket);
  },
  async continue() {
    const sent = request(await serve(echo), { method: 'POST', headers: { expect: '100-continue' } });
    return text(await responseOf(sent.on('continue', () => sent.end('body'))));
  },
  async 'close of an idle connection'() {
    const server = createServer(echo);
    await text(await responseOf(get({ host, port: await listening(server) })));
    return once(server.close(), 'close');
  },
  async 'fetch of JSON'() {
    const response = await fetch(new Request(await serve(echo), { method: 'POST', body: '{"a":1}' }));
    return [response instanceof Response, response.headers instanceof Headers, await response.json()];
  },
  async 'fetch of a large body'() {
    return (await (await fetch(await serve(echo), { method: 'PUT', body: 'x'.repeat(2e6) })).text()).length;
  },
  async 'fetch of gzip'() {
    const url = await serve((_, response) => response.setHeader('content-encoding', 'gzip').end(gzipSync('packed')));
    return (await fetch(url)).text();
  },
  async 'fetch with a redirect'() {
    const location = await serve(echo);
    return (await fetch(await serve((_, response) => response.writeHead(302, { location }).end()))).redirected;
  },
  async 'fetch with a timeout'() {
    return fetch(await serve(() => {}), { signal: AbortSignal.timeout(20) }).catch(({ name }) => name);
  },
  'fetch from a dying server': () => codeOf(async () => fetch(await serve(({ socket }) => socket.destroy()))),
  'WebSocket of ws': () => echoOver(WebSocket),
  'WebSocket of Node.js': () => echoOver(globalThis.WebSocket ?? WebSocket),
  async 'HTTP/2'() {
    const session = http2.connect(`http://${host}:${await listening(http2.createServer(echo))}`);
    const call = async (length) => {
      const stream = session.request({ ':method': 'POST' }).end('x'.repeat(length));
      return [isNow((await responseOf(stream)).date), (await text(stream)).length];
    };
    return Promise.all([1, 200_000].map(call));
  },
  async 'HTTP/2 timeout'() {
    const session = http2.connect(`http://${host}:${await listening(http2.createServer(() => {}))}`);
    return new Promise((resolve) => session.request().setTimeout(20, () => resolve('timed out')));
  },
  async 'order of headers'() {
    const url = await serve((_, response) => response.setHeader('first', 1).end('x'));
    return (await responseOf(get(url))).rawHeaders.filter((_, index) => index % 2 === 0);
  },
  async 'HTTP/2 connection'() {
    const server = http2.createServer();
    const port = await listening(server);
    const session = http2.connect(`http://${host}:${port}`);
    const wasConnecting = session.connecting;
    const [[peer]] = await Promise.all([once(server, 'session'), once(session, 'connect')]);
    const hasPorts = [session.socket.remotePort === port, peer.socket.localPort === port];
    server.close();
    return [wasConnecting, hasPorts, await codeOf(() => once(http2.connect(`http://${host}:${port}`), 'connect'))];
  },
  async 'HTTP/2 response in one segment'() {
    const port = await listening(http2.createServer((_, response) => response.end('whole')));
    const joining = net.createServer((client) => {
      const server = client.pipe(connect(port, host));
      const chunks = [];
      const flush = () => client.write(Buffer.concat(chunks.splice(0)));
      server.on('data', (chunk) => chunks.push(chunk) === 1 && setTimeout(flush, 30));
    });
    const stream = http2.connect(`http://${host}:${await listening(joining)}`).request();
    await responseOf(stream);
    return text(stream);
  },
  async 'HTTP/2 files'() {
    const path = join(process.env.FOLDER, 'page');
    writeFileSync(path, 'abcdef');
    const replies = {
      '/file': (stream) => stream.respondWithFile(path, {}, { offset: 1, length: 3 }),
      '/descriptor': (stream) => stream.respondWithFD(openSync(path)),
      '/absent': (stream) =>
        stream.respondWithFile(`${path}-absent`, {}, { onError: ({ code }) => stream.end(code, stream.respond()) }),
    };
    const server = http2.createServer().on('stream', (stream, headers) => replies[headers[':path']](stream));
    const session = http2.connect(`http://${host}:${await listening(server)}`);
    const call = async (route) => {
      const stream = session.request({ ':path': route });
      const [headers, body] = await Promise.all([responseOf(stream), text(stream)]);
      return [headers['content-length'], isNow(headers.date), body];
    };
    return Promise.all(Object.keys(replies).map(call));
  },
};
