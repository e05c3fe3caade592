/**
 * The small HTTP server of our `etcd` stand-in for envtest. It answers the health checks by which tests find out
 * whether etcd is running, and tells our `kube-apiserver` the socket of the cluster process.
 */
import type { ServerHttp2Stream } from 'node:http2';
import { createServer, type Server, type Socket } from 'node:net';
import { type FlagValues, lastOf } from './core/read-flags.ts';
import { etcdVersion } from './core/versions.ts';

/** The path at which `kube-apiserver` asks for the socket of the cluster. */
export const socketPath = '/threemaster/socket';

const usualUrl = 'http://localhost:2379';
const clientProblem =
  'this etcd is a threemaster stub that holds no data; for a working etcd API, use `threemaster start --serve-etcd`';

/** Returns the URLs at which etcd is to listen. */
export function clientUrlsOf(flags: FlagValues): readonly string[] {
  const names = ['listen-client-urls', 'listen-client-http-urls'];
  const urls = names.flatMap((name) => lastOf(flags, name)?.split(',') ?? []);
  return urls.length === 0 ? [usualUrl] : urls;
}

/**
 * Listens at the URLs. Calls `fail` with a line for the user if that does not work. Returns a function that closes the
 * ports.
 */
export function serveHealthChecks(
  urls: readonly string[],
  cluster: Promise<string>,
  fail: (problem: string) => void,
): () => void {
  const servers: Server[] = [];
  for (const url of urls) {
    const { hostname, port, protocol } = new URL(url);
    if (protocol !== 'http:') fail(`this program serves http:// only, not ${url}`);
    const server = createServer((socket) => serve(socket, cluster));
    server.on('error', (error) => fail(`cannot listen at ${url}: ${error.message}`));
    servers.push(server.listen(Number(port || 80), bare(hostname)));
  }
  return () => {
    for (const server of servers) server.close();
  };
}

/** Returns a host as sockets need it: IPv6 addresses without brackets. */
export function bare(hostname: string): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

/** Responds to HTTP/1.1 itself: loading the HTTP server of Node.js would take longer than everything else here. */
function serve(socket: Socket, cluster: Promise<string>): void {
  let head = '';
  socket.on('error', () => {});
  socket.on('data', (bytes: Buffer) => {
    if (head === '' && bytes.toString('latin1').startsWith('PRI ')) return void refuseClient(socket, bytes);
    head += bytes.toString('latin1');
    if (!head.includes('\r\n\r\n')) return;
    const [, path = ''] = head.split(' ');
    head = '';
    void responseTo(path, cluster).then(([status, body]) => {
      const headers = `Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\nConnection: close`;
      socket.end(`HTTP/1.1 ${status}\r\n${headers}\r\n\r\n${body}`);
    });
  });
}

/** Tells clients of etcd, which use HTTP/2, where the data are. */
async function refuseClient(socket: Socket, begun: Buffer): Promise<void> {
  socket.removeAllListeners('data').pause();
  const { createServer: createHttp2Server } = await import('node:http2');
  const server = createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
    const status = { 'grpc-status': '12', 'grpc-message': encodeURI(clientProblem) };
    stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...status }, { endStream: true });
  });
  socket.unshift(begun);
  server.emit('connection', socket);
}

async function responseTo(path: string, cluster: Promise<string>): Promise<readonly [string, string]> {
  switch (path.split('?')[0]) {
    case '/health':
      return ['200 OK', '{"health":"true","reason":""}'];
    case '/livez':
    case '/readyz':
      return ['200 OK', 'ok\n'];
    case '/version':
      return ['200 OK', JSON.stringify({ etcdserver: etcdVersion, etcdcluster: etcdVersion })];
    case socketPath:
      return ['200 OK', await cluster];
    default:
      return ['404 Not Found', '404 page not found\n'];
  }
}
