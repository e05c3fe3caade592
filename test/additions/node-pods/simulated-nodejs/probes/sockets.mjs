import { AsyncLocalStorage } from 'node:async_hooks';
import { createSocket } from 'node:dgram';
import dns from 'node:dns';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, createServer, isIP } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf, errorOf, host, listening } from './tools.mjs';

async function pair(options = {}) {
  const server = createServer(options);
  const client = connect({ host, port: await listening(server), ...options });
  const [[peer]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  return { server, client, peer };
}

export default {
  async order() {
    const { client, peer } = await pair();
    for (let index = 0; index < 200; index += 1) client.write(`${index},`);
    client.end();
    return text(peer);
  },
  'an address of another machine': () => codeOf(() => once(createServer().listen(0, '192.0.2.1'), 'listening')),
  'a local address of another machine': () =>
    codeOf(() => once(connect({ host, port: 1, localAddress: '192.0.2.1' }), 'connect')),
  async 'each address of a name is tried'() {
    const port = await listening(createServer());
    const lookup = (_name, _options, done) =>
      process.nextTick(
        done,
        null,
        ['::1', host].map((address) => ({ address, family: isIP(address) })),
      );
    const client = connect({ host: 'both.invalid', port, lookup });
    await once(client, 'connect');
    const [error] = await once(connect({ host: 'both.invalid', port: 1, lookup }), 'error');
    return [client.remoteFamily, error.name, error.errors.length];
  },
  'lookup with an unused argument': () =>
    new Promise((resolve) => dns.lookup('localhost', (error) => resolve(error), undefined)),
  async encodings() {
    const { client, peer } = await pair();
    client.cork();
    client.write('ff00', 'hex');
    client.write(new Uint8Array([1]));
    client.end('é');
    return [(await buffer(peer)).toString('hex'), client.bytesWritten, peer.bytesRead];
  },
  'port without waiting': () => typeof createServer().listen(0).address()?.port,
  async onread() {
    const seen = [];
    const callback = (length, bytes) => {
      seen.push(bytes.toString('utf8', 0, length));
      setTimeout(() => seen.push('|') && client.resume(), 1);
      return false;
    };
    const { client, peer } = await pair({ onread: { buffer: () => Buffer.alloc(1), callback } });
    peer.end('abc');
    await once(client, 'end');
    return [seen.join(''), client.bytesRead];
  },
  async 'lookup of datagrams'() {
    const socket = createSocket({ type: 'udp4', lookup: (_name, _family, done) => process.nextTick(done, null, host) });
    await once(socket.bind(0, host), 'listening');
    socket.send('found', socket.address().port, 'own.invalid');
    return String((await once(socket, 'message'))[0]);
  },
  async 'half-close'() {
    const { client, peer } = await pair({ allowHalfOpen: true });
    client.end('question');
    await once(peer.resume(), 'end');
    peer.end('reply');
    return text(client);
  },
  async 'events of a close'() {
    const { client, peer } = await pair();
    const seen = [];
    for (const event of ['data', 'end', 'finish', 'close']) client.on(event, () => seen.push(event));
    peer.end('x');
    await once(client, 'close');
    return seen;
  },
  async reset() {
    const { client, peer } = await pair();
    peer.resetAndDestroy();
    return errorOf(client);
  },
  async 'close with unread data'() {
    const { client, peer } = await pair({ pauseOnConnect: true });
    client.write('unread');
    await sleep(50);
    peer.destroy();
    return errorOf(client);
  },
  async 'write to a closed peer'() {
    const { client, peer } = await pair({ allowHalfOpen: true });
    peer.destroy();
    await once(client.resume(), 'end');
    const writing = setInterval(() => client.write('x'), 5);
    return errorOf(client).finally(() => clearInterval(writing));
  },
  async backpressure() {
    const { client, peer } = await pair();
    const hasRoom = client.write(Buffer.alloc(16 << 20));
    await sleep(50);
    const isWaiting = client.writableLength > 0;
    client.once('drain', () => client.end());
    return [hasRoom, isWaiting, (await buffer(peer)).length];
  },
  async refused() {
    const server = createServer();
    const port = await listening(server);
    server.close();
    return errorOf(connect(port, host));
  },
  'port in use': async () => errorOf(createServer().listen(await listening(createServer()), host)),
  'bad port': () => codeOf(() => connect(70_000)),
  async 'write before the connection'() {
    const port = await listening(createServer((peer) => peer.pipe(peer)));
    return text(connect(port, host).end('early'));
  },
  async 'connect again'() {
    const port = await listening(createServer((peer) => peer.end('hello')));
    const client = connect(port, host).resume();
    await once(client, 'close');
    await once(client.connect(port, host).resume(), 'close');
    return client.bytesRead;
  },
  async 'idle timeout'() {
    const { client } = await pair();
    const sinceMs = performance.now();
    await once(client.setTimeout(5).setTimeout(60), 'timeout');
    return [performance.now() - sinceMs > 30, client.destroyed];
  },
  async addresses() {
    const { server, client, peer } = await pair();
    return [client.remotePort === server.address().port, peer.remotePort === client.localPort, client.remoteFamily];
  },
  async 'a server waits for its connections'() {
    const { server, client } = await pair();
    const count = await new Promise((resolve) => server.close().getConnections((_, open) => resolve(open)));
    client.end();
    await once(server, 'close');
    return [count, server.listening];
  },
  async maxConnections() {
    const { server } = await pair();
    server.maxConnections = 1;
    return text(connect(server.address().port, host));
  },
  async abort() {
    return errorOf(connect({ host, port: await listening(createServer()), signal: AbortSignal.timeout(20) }));
  },
  async 'async context'() {
    const storage = new AsyncLocalStorage();
    const port = await listening(createServer((peer) => peer.end('x')));
    return new Promise((resolve) =>
      storage.run('kept', () => connect(port, host).on('data', () => resolve(storage.getStore()))),
    );
  },
  localhost: () => lookup('localhost', 4),
  async datagrams() {
    const [server, client] = [createSocket('udp4'), createSocket('udp4')];
    server.on('message', (bytes, { port, address, size }) => server.send(`${bytes} ${size}`, port, address));
    await once(server.bind(0, host), 'listening');
    client.send(['a', 'b'], server.address().port, host);
    return String((await once(client, 'message'))[0]);
  },
  async 'datagrams to itself'() {
    const socket = createSocket('udp4');
    await once(socket.bind(0), 'listening');
    await new Promise((resolve) => socket.connect(socket.address().port, resolve));
    socket.send(new Uint16Array([1, 2]));
    return [(await once(socket, 'message'))[0].length, await codeOf(() => socket.setTTL(1_000))];
  },
  'aborted datagrams': () => once(createSocket({ type: 'udp4', signal: AbortSignal.abort() }), 'close'),
  async 'replaced lookup'() {
    const { lookup: former } = dns;
    const port = await listening(createServer());
    dns.lookup = (_name, _options, done) => process.nextTick(done, null, host, 4);
    const client = connect({ host: 'own.invalid', port, family: 4 });
    dns.lookup = former;
    return once(client, 'connect');
  },
  'lookup event': async () =>
    (
      await once(
        connect(await listening(createServer()), 'localhost').on('error', () => {}),
        'lookup',
      )
    )[3],
  async 'servers of a resolver'() {
    const resolver = new dns.Resolver();
    resolver.setServers(['127.0.0.1:5353']);
    return [resolver.getServers(), await codeOf(() => resolver.setServers(['none']))];
  },
};
