/**
 * The loop of one client of a workload, for `stress` and `compare`. It runs one operation after another until the time
 * is over, without a pause or at a given rate.
 */

import type { Random } from '../../base/random.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { OutcomeKind } from './core/meter.ts';

/**
 * The pause after a failure. A cluster without a leader refuses at once, and would get thousands of requests a second.
 */
const pauseMs = 20;
/** The pause after an operation that took no time. Without it, other clients would never run. */
const instantMs = 0.01;

export interface Pace {
  /** It can move to a later time while the clients work. */
  readonly endMs: () => number;
  /** Operations a second of all clients. Null if there is no limit. */
  readonly rate: number | null;
}

interface ClientPlace {
  readonly client: number;
  readonly clients: number;
  /** Draws the moment of each operation within its period. Without it, the clients take even turns. */
  readonly arrivals?: Random | undefined;
}

/** Runs one of several clients, and resolves when it has ended. Rejects like `operate`. */
export async function runClient(
  cluster: Cluster,
  operate: () => Promise<{ readonly type: OutcomeKind }>,
  { endMs, rate }: Pace,
  place: ClientPlace,
): Promise<void> {
  const { client, clients } = place;
  const everyMs = rate === null ? 0 : (clients * 1_000) / rate;
  // The only operation of a client must not fall behind the end of the run.
  const arrivals = everyMs < endMs() - cluster.nowMs() ? place.arrivals : undefined;
  let phase = arrivals?.fraction() ?? 0;
  let nextMs = cluster.nowMs() + (arrivals === undefined ? (everyMs * client) / clients : everyMs * phase);
  for (;;) {
    const waitMs = nextMs - cluster.nowMs();
    const untilMs = endMs();
    if (waitMs > 0) await cluster.sleep(Math.min(waitMs, untilMs - cluster.nowMs()));
    if (cluster.nowMs() >= endMs()) return;
    // It has woken up for an end that has moved since.
    if (waitMs > 0 && nextMs > untilMs && endMs() !== untilMs) continue;
    const startMs = cluster.nowMs();
    const { type } = await operate();
    const hasFailed = type !== 'done' && type !== 'conflict';
    const isInstant = cluster.nowMs() - startMs < instantMs;
    const nextPhase = arrivals?.fraction() ?? 0;
    const dueMs = startMs + everyMs * (1 + nextPhase - phase);
    phase = nextPhase;
    nextMs = Math.max(dueMs, cluster.nowMs() + (hasFailed ? pauseMs : isInstant ? 1 : 0));
  }
}
