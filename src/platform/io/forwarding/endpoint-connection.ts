/**
 * Connects to an endpoint: directly, or through the tunnel of the machine that has it. A tunnel is an HTTPS server of
 * the same cluster that answers CONNECT (RFC 9110 section 9.3.6).
 */
import { type RequestOptions, request } from 'node:https';
import { connect, type Socket } from 'node:net';
import type { SocketAddress } from '../../../runtime/ports/routes.ts';
import type { TunnelCredentials } from '../../../runtime/ports/tunnel-port.ts';
import { endpointConnectMs } from './limits.ts';

/** The name in the serving certificates of all machines. */
const serverName = 'kubernetes';

/**
 * Calls exactly one of `connected` and `failed`, the latter also if the endpoint does not answer in time. The socket
 * allows half-open connections.
 */
export function connectEndpoint(
  endpoint: SocketAddress,
  credentials: TunnelCredentials | null,
  connected: (socket: Socket) => void,
  failed: () => void,
): void {
  const { host, port, via } = endpoint;
  if (via !== undefined) {
    if (credentials === null) return failed();
    return connectThrough(via, endpoint, credentials, connected, failed);
  }
  const socket = connect({ host, port, noDelay: true, allowHalfOpen: true });
  const decide = once();
  const fail = (): void =>
    decide(() => {
      socket.destroy();
      failed();
    });
  socket.on('error', fail);
  socket.setTimeout(endpointConnectMs, fail);
  socket.on('connect', () =>
    decide(() => {
      socket.setTimeout(0);
      connected(socket);
    }),
  );
  return undefined;
}

/** Returns the options of a request to the tunnel of another machine. */
export function optionsOfTunnel(
  { host, port }: SocketAddress,
  { authority, certificate, key }: TunnelCredentials,
): RequestOptions {
  const trust = { servername: serverName, ca: authority, cert: certificate, key };
  return { host, port, ...trust, agent: false, timeout: endpointConnectMs };
}

function connectThrough(
  tunnel: SocketAddress,
  { host, port }: SocketAddress,
  credentials: TunnelCredentials,
  connected: (socket: Socket) => void,
  failed: () => void,
): void {
  const options: RequestOptions & { readonly allowHalfOpen: true } = {
    ...optionsOfTunnel(tunnel, credentials),
    method: 'CONNECT',
    path: `${host}:${port}`,
    allowHalfOpen: true,
  };
  const asked = request(options);
  const decide = once();
  asked.on('error', () => decide(failed));
  asked.on('timeout', () => asked.destroy(new Error('the tunnel does not answer')));
  // Any other reply than to CONNECT.
  asked.on('response', () => asked.destroy(new Error('this is no tunnel')));
  asked.on('connect', ({ statusCode }, socket, first) => {
    if (statusCode !== 200) {
      socket.destroy();
      return decide(failed);
    }
    socket.setTimeout(0);
    if (first.length > 0) socket.unshift(first);
    decide(() => connected(socket as Socket));
  });
  asked.end();
}

/** Returns a function that carries out only its first argument. */
function once(): (outcome: () => void) => void {
  let isDecided = false;
  return (outcome) => {
    if (isDecided) return;
    isDecided = true;
    outcome();
  };
}
