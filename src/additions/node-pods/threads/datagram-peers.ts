/**
 * Remembers who has sent datagrams to the sockets of this thread. NetworkPolicies always allow replies. The connection
 * tracking of Linux does the same for other containers, and forgets a peer after the same time.
 */
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';

const rememberedMs = 30_000;
/** The maximum number of peers of one socket. A new one replaces the oldest. */
const peersMax = 1_000;

export class DatagramPeers {
  /** For each socket, when a peer has last sent something. The order is that of the times. */
  readonly #heard = new WeakMap<object, Map<string, number>>();

  note(socket: object, peer: SocketAddress, nowMs: number): void {
    const heard = this.#heard.get(socket) ?? new Map<string, number>();
    this.#heard.set(socket, heard);
    const key = keyOf(peer);
    heard.delete(key);
    heard.set(key, nowMs);
    const [oldest] = heard.keys();
    if (heard.size > peersMax && oldest !== undefined) heard.delete(oldest);
  }

  /** Returns whether a datagram to `peer` is a reply. */
  canReply(socket: object, peer: SocketAddress, nowMs: number): boolean {
    const heardMs = this.#heard.get(socket)?.get(keyOf(peer));
    return heardMs !== undefined && nowMs - heardMs <= rememberedMs;
  }
}

function keyOf({ host, port }: SocketAddress): string {
  return `${host} ${port}`;
}
