/**
 * Computes packet delays for injected network faults (latency and loss). A lost UDP datagram is dropped. TCP
 * retransmits a lost segment with exponential backoff, so a program sees loss as extra delay.
 */
import type { Random } from '../../base/random.ts';
import type { PacketFault } from '../../kubernetes/ports/pod-faults.ts';

/** The first and the longest retransmission timeout of Linux. */
export const retransmissionMinMs = 200;
export const retransmissionMaxMs = 120_000;
/** The TCP keepalive settings that libuv uses once a connection is idle. */
export const keepAlive = { intervalMs: 1_000, probes: 10 } as const;

/** Returns the delay of a datagram, or null if it is lost. */
export function datagramDelayMs({ drop, delayMinMs, delayMaxMs }: PacketFault, random: Random): number | null {
  return drop > 0 && random.chance(drop) ? null : delayMinMs + (delayMaxMs - delayMinMs) * random.fraction();
}

/** Returns the delay of a TCP segment in a direction that is not cut. */
export function segmentDelayMs(fault: PacketFault, random: Random): number {
  let waitedMs = 0;
  for (let timeoutMs = retransmissionMinMs; timeoutMs < retransmissionMaxMs; timeoutMs *= 2) {
    const delayMs = datagramDelayMs(fault, random);
    if (delayMs !== null) return waitedMs + delayMs;
    waitedMs += timeoutMs;
  }
  return waitedMs;
}
