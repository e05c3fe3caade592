/**
 * Opens a TCP connection in the simulated pod network, for socket-stack.ts. A SYN without a reply is retransmitted,
 * with the backoff of Linux.
 */
import { backoffMs } from '../../../base/backoff.ts';
import type { Network, NetworkHost } from './network.ts';

export interface Handshake {
  readonly client: NetworkHost;
  /** Returns the last owner of the server's address. */
  readonly server: () => NetworkHost | undefined;
  readonly isCancelled: () => boolean;
  /** Is called when the server's SYN-ACK or reset has arrived. */
  readonly replied: (server: NetworkHost) => void;
  readonly failed: (code: 'ETIMEDOUT' | 'EHOSTUNREACH') => void;
}

const firstTimeoutMs = 1_000;
/** net.ipv4.tcp_syn_retries, which makes 127 seconds. */
const retriesMax = 6;
/** How long a node asks for the owner of an address before it reports that there is none: see arp(7). */
const arpTimeoutMs = 3_000;

export function sendSyn(network: Network, handshake: Handshake, retries = 0): void {
  const { nowMs, schedule } = network.world;
  const { client, isCancelled, replied, failed } = handshake;
  const server = handshake.server();
  if (isCancelled()) return;
  if (server === undefined) return network.sendSegment(client, client, () => failed('EHOSTUNREACH'));
  const dueMs = nowMs() + backoffMs(retries, firstTimeoutMs, Infinity);
  const retry = (): void =>
    schedule(Math.max(0, dueMs - nowMs()), () =>
      retries === retriesMax ? failed('ETIMEDOUT') : sendSyn(network, handshake, retries + 1),
    );
  const arrive = (): void => {
    if (server.down === 'removal' && !network.isCut({ ...server, down: undefined }, client))
      schedule(arpTimeoutMs, () => failed('EHOSTUNREACH'));
    else network.sendSegment(server, client, () => (server.down === undefined ? replied(server) : retry()), retry);
  };
  network.sendSegment(client, server, arrive, retry);
}
