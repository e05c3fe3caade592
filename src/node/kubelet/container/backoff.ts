/**
 * Exponential back-off: the first retry does not wait, the second waits the minimum, and each later one twice as long
 * as the one before, up to the maximum. After a long time without failures it begins again.
 * Models client-go util/flowcontrol/backoff.go as kubelet uses it for crashing containers and failing pulls.
 */

import { nextBackoffMs } from '../../../base/backoff.ts';
import type { MonotonicMs } from '../../../base/brand.ts';

export interface BackoffLimits {
  readonly minMs: number;
  readonly maxMs: number;
  readonly resetAfterMs: number;
}

export class Backoff {
  readonly #limits: BackoffLimits;
  #durationMs = 0;
  #countedAtMs = 0 as MonotonicMs;

  constructor(limits: BackoffLimits) {
    this.#limits = limits;
  }

  /** Returns how long after a failure at `failedAtMs` the next attempt may begin. */
  waitMs(failedAtMs: MonotonicMs): number {
    return this.#isForgotten(failedAtMs) ? 0 : this.#durationMs;
  }

  /** Counts an attempt at `nowMs` that follows a failure at `failedAtMs`, so that the next one waits longer. */
  count(failedAtMs: MonotonicMs, nowMs: MonotonicMs): void {
    const { minMs, maxMs } = this.#limits;
    this.#durationMs = nextBackoffMs(this.waitMs(failedAtMs), minMs, maxMs);
    this.#countedAtMs = nowMs;
  }

  #isForgotten(failedAtMs: MonotonicMs): boolean {
    return this.#durationMs === 0 || failedAtMs - this.#countedAtMs > this.#limits.resetAfterMs;
  }
}
