/**
 * A UDP connection from the Service proxy to one endpoint. An endpoint on this machine gets a connected UDP socket. One
 * on another machine is reached through that machine's tunnel, an HTTPS server that carries datagrams as capsules after
 * an upgrade to `connect-udp` (RFC 9298).
 */
import { createSocket } from 'node:dgram';
import { request } from 'node:https';
import type { Socket } from 'node:net';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { CapsuleReader, datagramCapsule } from '../../../node/network/datagram-capsules.ts';
import { optionsOfTunnel } from './endpoint-connection.ts';
import { waitingBytesMax } from './limits.ts';

export interface DatagramLink {
  /** May lose datagrams. Must not be called before `connected`. */
  send(bytes: Uint8Array): void;
  close(): void;
}

/** None of them is called after `close`. */
export interface DatagramEvents {
  readonly connected: () => void;
  readonly received: (bytes: Uint8Array) => void;
  /** The endpoint refuses datagrams, or cannot be reached. */
  readonly failed: () => void;
}

export const datagramProtocol = 'connect-udp';
const pathForm = /^\/\.well-known\/masque\/udp\/([\d.]+)\/(\d+)\/$/;

/** Returns `HOST:PORT` from a path such as `/.well-known/masque/udp/10.0.0.5/53/`, or null for any other path. */
export function datagramTarget(path: string): string | null {
  const [, host, port] = pathForm.exec(path) ?? [];
  return host === undefined ? null : `${host}:${port}`;
}

export function linkDatagrams(
  endpoint: SocketAddress,
  credentials: TunnelCredentials | null,
  events: DatagramEvents,
): DatagramLink {
  const { via, host, port } = endpoint;
  if (via !== undefined) return linkThrough(via, endpoint, credentials, events);
  const socket = createSocket('udp4');
  let isClosed = false;
  socket.on('message', events.received);
  socket.on('error', () => {
    if (!isClosed) events.failed();
  });
  socket.connect(port, host, (error?: Error) => {
    if (!isClosed) (error === undefined ? events.connected : events.failed)();
  });
  return {
    send: (bytes) => socket.send(bytes),
    close: () => {
      if (isClosed) return;
      isClosed = true;
      socket.close();
    },
  };
}

function linkThrough(
  tunnel: SocketAddress,
  { host, port }: SocketAddress,
  credentials: TunnelCredentials | null,
  events: DatagramEvents,
): DatagramLink {
  let isClosed = false;
  let socket: Socket | undefined;
  const fail = (): void => {
    if (!isClosed) events.failed();
  };
  if (credentials === null) {
    setImmediate(fail);
    return { send: () => {}, close: () => (isClosed = true) };
  }
  const asked = request({
    ...optionsOfTunnel(tunnel, credentials),
    path: `/.well-known/masque/udp/${host}/${port}/`,
    headers: { connection: 'Upgrade', upgrade: datagramProtocol, 'capsule-protocol': '?1' },
  });
  asked.on('error', fail);
  asked.on('timeout', () => asked.destroy(new Error('the tunnel does not respond')));
  asked.on('response', () => asked.destroy(new Error('this tunnel takes no datagrams')));
  asked.on('upgrade', (_response, stream, first) => {
    if (isClosed) return stream.destroy();
    socket = stream as Socket;
    socket.setTimeout(0);
    readCapsules(socket, first, events.received);
    socket.on('close', fail);
    return events.connected();
  });
  asked.end();
  return {
    send: (bytes) => {
      if (socket !== undefined) writeCapsule(socket, bytes);
    },
    close: () => {
      isClosed = true;
      asked.destroy();
      socket?.destroy();
    },
  };
}

/** Calls `received` with each datagram that arrives. Ends the connection if it carries anything else. */
export function readCapsules(socket: Socket, first: Uint8Array, received: (bytes: Uint8Array) => void): void {
  const reader = new CapsuleReader();
  const read = (bytes: Uint8Array): void => {
    const datagrams = reader.read(bytes);
    if (datagrams === null) socket.destroy();
    else for (const datagram of datagrams) received(datagram);
  };
  socket.on('error', () => {});
  socket.on('data', read);
  if (first.length > 0) read(first);
}

/** Sends a datagram as a capsule. Drops it if the socket's buffer is full, as a congested network does. */
export function writeCapsule(socket: Socket, datagram: Uint8Array): void {
  if (socket.writable && socket.writableLength < waitingBytesMax) socket.write(datagramCapsule(datagram));
}
