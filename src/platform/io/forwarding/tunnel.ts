/**
 * Implements the Tunnel port, through which the other machines of a cluster reach the pods of this one. It is an HTTPS
 * server that accepts CONNECT for TCP, and upgrades to `connect-udp` for datagrams.
 */
import { createServer, type Server, type ServerOptions } from 'node:https';
import { isIPv4, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCommand, TunnelEvent } from '../../../kubernetes/ports/tunnel-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { readByStream } from '../../nodejs/sockets/http1-servers.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { organizationsOf } from '../crypto/organizations.ts';
import { listenAt } from '../sockets/listening.ts';
import { datagramProtocol, datagramTarget, linkDatagrams, readCapsules, writeCapsule } from './datagram-link.ts';
import { connectEndpoint, privateHeader } from './endpoint-connection.ts';
import { joinSockets } from './joined-sockets.ts';
import { connectionsMax } from './limits.ts';

export function openTunnel(emit: (event: TunnelEvent) => void): Port<TunnelCommand> {
  const sockets = new Set<Socket>();
  let server: Server | undefined;
  return {
    handle: (command) => {
      server = listen(command, sockets, emit);
    },
    close: () => {
      server?.close();
      for (const socket of sockets) reset(socket);
    },
  };
}

function listen(options: TunnelCommand, sockets: Set<Socket>, tell: (event: TunnelEvent) => void): Server {
  const { host, port, certificate, key, authority, group, networks } = options;
  const trust = { cert: certificate, key, ca: authority, requestCert: true };
  const server = createServer({ ...trust, noDelay: true, allowHalfOpen: true } as ServerOptions);
  server.maxConnections = connectionsMax;
  server.on('secureConnection', (socket) => {
    readByStream(socket);
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  });
  server.on('request', (_request, response) => response.writeHead(405, { allow: 'CONNECT' }).end());
  /** Returns the address of a pod or node. If the client may not reach it, refuses the request and returns null. */
  const admit = (client: TLSSocket, address: string): SocketAddress | null => {
    client.on('error', ignore);
    const target = targetOf(address, networks);
    if (!groupsOf(client).includes(group)) refuse(client, '403 Forbidden');
    else if (target === null) refuse(client, '400 Bad Request');
    else return target;
    return null;
  };
  server.on('upgrade', ({ url = '', headers, complete }, stream, first) => {
    // No request of a tunnel has a body. While one is arriving, the stream is no socket.
    if (!complete) return void stream.on('error', ignore).destroy();
    const client = stream as TLSSocket;
    const isForDatagrams = headers.upgrade === datagramProtocol;
    const target = admit(client, (isForDatagrams ? datagramTarget(url) : null) ?? '');
    return target === null ? undefined : exchangeDatagrams(client, first, target);
  });
  server.on('connect', ({ url = '', complete }, stream, first) => {
    if (!complete) return void stream.on('error', ignore).destroy();
    const client = stream as TLSSocket;
    const target = admit(client, url);
    if (target === null) return undefined;
    const join = (endpoint: Socket, isPrivate: boolean): void => {
      if (client.destroyed) return reset(endpoint);
      sockets.add(endpoint);
      endpoint.on('close', () => sockets.delete(endpoint));
      client.write(`HTTP/1.1 200 Connection Established\r\n${isPrivate ? `${privateHeader}: yes\r\n` : ''}\r\n`);
      if (first.length > 0) client.unshift(first);
      joinSockets(client, endpoint);
    };
    return connectEndpoint(target, null, join, () => refuse(client, '502 Bad Gateway'));
  });
  listenAt(server, { host, port }, tell, (message) => tell({ type: 'failed', message }));
  return server;
}

function exchangeDatagrams(client: TLSSocket, first: Buffer, target: SocketAddress): void {
  const link = linkDatagrams(target, null, {
    connected: () => {
      client.write(
        `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${datagramProtocol}\r\nCapsule-Protocol: ?1\r\n\r\n`,
      );
      readCapsules(client, first, (datagram) => link.send(datagram));
    },
    received: (datagram) => writeCapsule(client, datagram),
    // Nobody listens there. The other side then tries another endpoint.
    failed: () => client.destroy(),
  });
  client.on('close', () => link.close());
}

function refuse(client: Duplex, status: string): void {
  client.end(`HTTP/1.1 ${status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`);
}

/** Returns the address that the client names; null if it is not in these networks. */
function targetOf(text: string, networks: readonly string[]): SocketAddress | null {
  const [host = '', port = ''] = text.split(':');
  const isWithin = isIPv4(host) && networks.some((network) => host.startsWith(network));
  return isWithin && /^\d{1,5}$/.test(port) ? { host, port: Number(port) } : null;
}

/** Returns the organizations in the certificate of the client; none if the authority has not signed it. */
function groupsOf(client: TLSSocket): readonly string[] {
  if (!client.authorized) return [];
  return organizationsOf(client.getPeerCertificate().subject);
}

function ignore(): void {}
