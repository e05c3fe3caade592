/**
 * Starts and gracefully stops the HTTP servers of the built-in programs of `worker` pods, such as the nginx and agnhost
 * stand-ins. A server listens at the address of its pod.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Server as Listener } from 'node:net';
import type { Container } from '../../node-pods/container/container.ts';
import type { AsyncCall } from './async-tool.ts';

/** The maximum size of a request's body. */
const bodyBytesMax = 16 * 1024 * 1024;

/** Matches a loopback address in a server's configuration, such as `127.0.0.1:8080`, or Redis' optional `-::1`. */
const loopback = /^-?(?:localhost|127\.0\.0\.1|::1|\[::1\])(?::\d+)?$/;

/** A port, and the addresses for it as the configuration of a server has them. */
export interface Binding {
  readonly port: number;
  readonly addresses: readonly string[];
}

export type Handler = (request: IncomingMessage, url: URL, response: ServerResponse) => Promise<void> | void;

/** A certificate, its chain and its key, as PEM. */
export interface ServerIdentity {
  readonly cert: string;
  readonly key: string;
}

/**
 * Starts an HTTP server, or an HTTPS server if there is an identity. Resolves when it listens. If a handler throws, the
 * response is 500.
 */
export async function serve(
  container: Container,
  at: number | Binding,
  handler: Handler,
  identity?: ServerIdentity,
): Promise<Server> {
  const listener = (request: IncomingMessage, response: ServerResponse): void => {
    Promise.resolve()
      .then(() => handler(request, urlOf(request), response))
      .catch((error: Error) => respond(response, 500, `${error.message}\n`));
  };
  const server = identity === undefined ? createServer(listener) : createSecureServer(identity, listener);
  await listenAt(container, server, typeof at === 'number' ? { port: at, addresses: [] } : at);
  return server;
}

/** Listens at the pod's loopback address if the configuration names no other, and otherwise at all of its addresses. */
export async function listenAt(container: Container, server: Listener, { port, addresses }: Binding): Promise<void> {
  const isLocal = addresses.length > 0 && addresses.every((address) => loopback.test(address));
  await (isLocal ? once(server.listen(port, '127.0.0.1'), 'listening') : container.listen(server, port));
}

/** Returns the URL of a request. A path that begins with two slashes does not contain a host. */
function urlOf({ url = '/' }: IncomingMessage): URL {
  return new URL(url.startsWith('/') ? `http://pod${url}` : url, 'http://pod');
}

/** A server or a socket that can be closed. */
export interface Closing {
  close(done: () => void): unknown;
  closeAllConnections?(): void;
  closeIdleConnections?(): void;
}

/** When the container is asked to stop, closes the servers, waits for running requests, and ends the program. */
export function endPolitely(container: Container, servers: readonly Closing[]): void {
  container.onSignal(() => void closeAll(servers).then(() => container.exit(0)));
}

/** Resolves when all running requests have received their responses. */
async function closeAll(servers: readonly Closing[]): Promise<void> {
  const closed = servers.map(
    (server) =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeIdleConnections?.();
      }),
  );
  await Promise.all(closed);
}

/**
 * Runs servers until the program is asked to stop, or until `ended` resolves with an exit code. Running requests are
 * completed first.
 */
export async function serveUntilEnd(
  call: AsyncCall,
  servers: readonly Closing[],
  ended: Promise<number> = new Promise(() => {}),
): Promise<number> {
  const asked = call.askedToEnd().then(() => closeAll(servers));
  try {
    return await Promise.race([ended, asked.then(() => 0)]);
  } finally {
    for (const server of servers) {
      server.closeAllConnections?.();
      close(server);
    }
  }
}

/** Closes a server that may be closed already. */
function close(server: Closing): void {
  try {
    server.close(() => {});
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SOCKET_DGRAM_NOT_RUNNING') throw error;
  }
}

export function respond(
  response: ServerResponse,
  status: number,
  body: string | Uint8Array,
  type = 'text/plain; charset=utf-8',
): void {
  if (response.headersSent) return void response.end();
  response.writeHead(status, { 'Content-Type': type, 'Content-Length': Buffer.byteLength(body) });
  response.end(body);
}

/** Reads the body of a request. Rejects if it is too large. */
export async function bodyOf(request: IncomingMessage): Promise<Buffer> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request) {
    bytes += (part as Buffer).length;
    if (bytes > bodyBytesMax) throw new Error(`the body is larger than ${bodyBytesMax} bytes`);
    parts.push(part as Buffer);
  }
  return Buffer.concat(parts);
}

/** Returns the value of `--name=value` or `--name value`. */
export function option(args: readonly string[], name: string): string | undefined {
  for (const [index, arg] of args.entries()) {
    if (arg === `--${name}`) return args[index + 1];
    if (arg.startsWith(`--${name}=`)) return arg.slice(name.length + 3);
  }
  return undefined;
}
