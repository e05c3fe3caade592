/**
 * Opens a TCP connection to an endpoint of a Service: directly, through the dialer (dialer.ts) if it is a fake pod,
 * which has no socket of its own, or through the tunnel of the machine that has it. Dialer and tunnel are servers of
 * the same cluster that respond to CONNECT (RFC 9110 section 9.3.6).
 */
import { type ClientRequest, request as plainRequest } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { connect, type Socket } from 'node:net';
import { type SocketAddress, waysTo } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { portTable } from '../../nodejs/sockets/port-mapping.ts';
import { isPrivatePort } from '../../nodejs/sockets/private-ports.ts';
import { dialerHost, endpointConnectMs } from './limits.ts';

/**
 * `isPrivate` marks a port, such as a database's, that only processes of the OS user who runs the cluster may use. The
 * caller has to check its client.
 */
type Connected = (socket: Socket, isPrivate: boolean) => void;
type Failed = (reason: string) => void;

/** How a direct connection is opened. */
interface DirectOptions {
  /** The address from which it comes. */
  readonly source?: string | undefined;
  /** Receives a function that aborts the attempt. With this option, only the OS limits the time to connect. */
  readonly onAttempt?: (giveUp: () => void) => void;
}

/** With this header, a tunnel says that it has connected to a private port. */
export const privateHeader = 'threemaster-private';

/** The name in the serving certificates of all machines. */
const serverName = 'kubernetes';

/**
 * Calls exactly one of `connected` and `failed`, the latter also if the endpoint does not respond in time. The socket
 * allows half-open connections.
 */
export function connectEndpoint(
  endpoint: SocketAddress,
  credentials: TunnelCredentials | null,
  connected: Connected,
  failed: Failed,
  direct: DirectOptions = {},
): void {
  const { via } = endpoint;
  if (via !== undefined) {
    if (credentials === null) return failed('no other machine can be reached');
    return connectThrough(request({ ...optionsOfTunnel(via, credentials), ...askFor(endpoint) }), connected, failed);
  }
  const [first, second] = waysTo(endpoint);
  const attempt = (way: SocketAddress, failedThere: Failed): void =>
    way.isSimulated
      ? connectSimulated(way, connected, failedThere)
      : connectDirectly(way, connected, failedThere, direct);
  return attempt(first, (reason) => attempt(second, () => failed(reason)));
}

/** Fails unless the address is that of a fake pod of this machine. */
function connectSimulated(pod: SocketAddress, connected: Connected, failed: Failed): void {
  const port = portTable()?.dialerPort() ?? null;
  if (port === null) return failed('there is no dialer');
  const dialer = { host: dialerHost, port, agent: false, timeout: endpointConnectMs };
  return connectThrough(plainRequest({ ...dialer, ...askFor(pod) }), connected, failed);
}

function connectDirectly(
  { host, port }: SocketAddress,
  connected: Connected,
  failed: Failed,
  { source, onAttempt }: DirectOptions,
): void {
  const socket = connect({ host, port, localAddress: source, noDelay: true, allowHalfOpen: true });
  const decide = once();
  const fail = ({ message }: Error): void =>
    decide(() => {
      socket.destroy();
      failed(message);
    });
  socket.on('error', fail);
  const giveUp = (): void => fail(new Error(`${host}:${port} does not respond`));
  if (onAttempt === undefined) socket.setTimeout(endpointConnectMs, giveUp);
  else onAttempt(giveUp);
  socket.on('connect', () =>
    decide(() => {
      socket.setTimeout(0);
      connected(socket, isPrivatePort({ host, port }));
    }),
  );
}

/** Returns the options of a request to the tunnel of another machine. */
export function optionsOfTunnel(
  { host, port }: SocketAddress,
  { authority, certificate, key }: TunnelCredentials,
): RequestOptions {
  const trust = { servername: serverName, ca: authority, cert: certificate, key };
  return { host, port, ...trust, agent: false, timeout: endpointConnectMs };
}

function askFor({ host, port }: SocketAddress): RequestOptions & { readonly allowHalfOpen: true } {
  return { method: 'CONNECT', path: `${host}:${port}`, allowHalfOpen: true };
}

function connectThrough(asked: ClientRequest, connected: Connected, failed: Failed): void {
  const decide = once();
  asked.on('error', ({ message }) => decide(() => failed(message)));
  asked.on('timeout', () => asked.destroy(new Error('the tunnel does not respond')));
  // Any other reply than to CONNECT.
  asked.on('response', () => asked.destroy(new Error('this is no tunnel')));
  asked.on('connect', ({ statusCode, headers }, socket, first) => {
    if (statusCode !== 200) {
      socket.destroy();
      return decide(() => failed(`CONNECT failed with status ${statusCode}`));
    }
    socket.setTimeout(0);
    if (first.length > 0) socket.unshift(first);
    decide(() => connected(socket as Socket, privateHeader in headers));
  });
  asked.end();
}

/** Returns a function that runs the callback of its first call, and ignores later calls. */
function once(): (outcome: () => void) => void {
  let isDecided = false;
  return (outcome) => {
    if (isDecided) return;
    isDecided = true;
    outcome();
  };
}
