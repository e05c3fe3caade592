/**
 * Decides when an API server is connected again to a replica that has restarted. The client of etcd retries refused
 * connections with the default backoff of gRPC, so the longer a replica was down, the later its return is noticed.
 */
import type { MonotonicMs } from '../../../../base/brand.ts';
import type { Random } from '../../../../base/random.ts';
import type { Watched } from '../../../../runtime/actor/interactions.ts';
import type { ReplicaChoice } from './replica-choice.ts';

const firstPauseMs = 1_000;
const longestPauseMs = 120_000;
const multiplier = 1.6;
const jitter = 0.2;

export class ReconnectBackoff {
  readonly #replicas: Pick<ReplicaChoice, 'connectAt'>;
  readonly #random: Random;
  readonly #goneSinceMs = new Map<string, MonotonicMs>();

  constructor(replicas: Pick<ReplicaChoice, 'connectAt'>, random: Random) {
    this.#replicas = replicas;
    this.#random = random;
  }

  observe({ path, status, incarnation }: Watched, nowMs: MonotonicMs): void {
    const sinceMs = this.#goneSinceMs.get(path);
    // A replica without an incarnation is starting together with this API server.
    if (status === 'terminated' && incarnation > 0) {
      this.#goneSinceMs.set(path, sinceMs ?? nowMs);
      this.#replicas.connectAt(path, Number.POSITIVE_INFINITY);
    }
    if (status !== 'running' || sinceMs === undefined) return;
    this.#goneSinceMs.delete(path);
    let attemptAtMs = sinceMs + firstPauseMs;
    for (let pauseMs = firstPauseMs; attemptAtMs < nowMs;) {
      pauseMs = Math.min(longestPauseMs, pauseMs * multiplier);
      attemptAtMs += pauseMs * (1 + jitter * (2 * this.#random.fraction() - 1));
    }
    this.#replicas.connectAt(path, attemptAtMs);
  }
}
