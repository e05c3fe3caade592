/**
 * Connects programs that can only reach sockets of this machine to pods that have none here: those of other machines,
 * and simulated ones. The connection to the pod is opened first, so that the program is refused if the pod refuses.
 * Then this machine listens for the program alone.
 */
import { createServer, type Socket } from 'node:net';
import type { SocketAddress } from '../../../runtime/ports/routes.ts';
import type { TunnelCredentials } from '../../../runtime/ports/tunnel-port.ts';
import { reset } from '../resets.ts';
import { connectEndpoint, connectSimulated } from './endpoint-connection.ts';
import { joinSockets } from './joined-sockets.ts';
import { endpointConnectMs } from './limits.ts';

/**
 * Calls `opened` with an address for exactly one connection, which leads to `pod`. Calls it with null if the pod cannot
 * be reached. The address expires after `endpointConnectMs`.
 */
export function openLocalEnd(
  pod: SocketAddress,
  credentials: TunnelCredentials | null,
  opened: (address: SocketAddress | null) => void,
): void {
  const connected = (remote: Socket): void => listenOnce(pod.host, remote, opened);
  const failed = (): void => opened(null);
  if (pod.via === undefined) connectSimulated(pod, connected, failed);
  else connectEndpoint(pod, credentials, connected, failed);
}

function listenOnce(host: string, remote: Socket, opened: (address: SocketAddress | null) => void): void {
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    clearTimeout(timer);
    server.close();
    joinSockets(client, remote);
  });
  const giveUp = (): void => {
    server.close();
    reset(remote);
  };
  const timer = setTimeout(giveUp, endpointConnectMs);
  server.on('error', () => {
    giveUp();
    opened(null);
  });
  // Until the sockets are joined, there is no other error handler.
  remote.on('error', () => {});
  server.listen({ host, port: 0 }, () => {
    const bound = server.address();
    if (typeof bound === 'object' && bound !== null) opened({ host, port: bound.port });
  });
}
