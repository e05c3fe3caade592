/**
 * Datagrams between a program and the relay of its node, which exchanges them with pods of other machines. Each begins
 * with the address of the pod, so a socket can use the relay for many pods.
 *
 *   0 0   0          1      127 70 3 2   31 144
 *         fragment   IPv4   address      port
 *
 * Models RFC 1928 section 7 (SOCKS), without fragments.
 */
import type { SocketAddress } from '../../kubernetes/ports/routes.ts';

export interface RelayedDatagram {
  /** The address of the pod that gets the datagram, or that has sent it. */
  readonly pod: SocketAddress;
  readonly bytes: Uint8Array;
}

export const relayHeaderBytes = 10;

const ipv4 = 1;

/** Returns what precedes the bytes of a datagram to or from a pod. Its host is an IPv4 address. */
export function relayHeader({ host, port }: SocketAddress): Uint8Array {
  return Uint8Array.of(0, 0, 0, ipv4, ...host.split('.').map(Number), port >> 8, port & 255);
}

/** Returns null if the bytes do not begin with such a header. */
export function readRelayedDatagram(bytes: Uint8Array): RelayedDatagram | null {
  const [, , fragment, type] = bytes;
  if (bytes.length < relayHeaderBytes || fragment !== 0 || type !== ipv4) return null;
  const port = ((bytes[8] ?? 0) << 8) | (bytes[9] ?? 0);
  return { pod: { host: bytes.subarray(4, 8).join('.'), port }, bytes: bytes.subarray(relayHeaderBytes) };
}
