/** Opens UDP sockets with the pod's address, for built-in programs such as `nc -u` and `agnhost netexec`. */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Container } from '../../node-pods/container/container.ts';
import { ownEnd } from './http-asking.ts';

/** Listens at all addresses of the pod. Rejects if the port is in use. */
export async function bindDatagrams({ address }: Pick<Container, 'address'>, port: number): Promise<Socket> {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  socket.bind(port);
  await once(socket, 'listening');
  // A datagram that cannot be sent is lost, as usual in UDP.
  return socket.on('error', () => {});
}

/** Connects a socket to a single port. If possible, the local address is that of the pod. */
export async function connectDatagrams(
  container: Pick<Container, 'address'>,
  socket: Socket,
  host: string,
  port: number,
): Promise<void> {
  const { localAddress } = ownEnd(container, host);
  if (localAddress !== undefined) {
    socket.bind(0, localAddress);
    await once(socket, 'listening');
  }
  socket.connect(port, host);
  await once(socket, 'connect');
}
