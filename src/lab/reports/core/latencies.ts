/**
 * Counts latencies in classes that are 5 % wide. So memory use does not depend on the number of latencies, and a
 * quantile is wrong by at most 5 %.
 */

const growth = Math.log(1.05);
const smallestMs = 0.001;

export interface LatencySummary {
  readonly count: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

export class Latencies {
  count = 0;
  /** The number of latencies in each class. Empty classes are holes. */
  readonly #counts: number[] = [];
  #maxMs = 0;

  add(ms: number): void {
    const index = ms <= smallestMs ? 0 : Math.ceil(Math.log(ms / smallestMs) / growth);
    this.#counts[index] = (this.#counts[index] ?? 0) + 1;
    this.count += 1;
    this.#maxMs = Math.max(this.#maxMs, ms);
  }

  summary(): LatencySummary {
    return { count: this.count, p50Ms: this.#quantileMs(0.5), p99Ms: this.#quantileMs(0.99), maxMs: this.#maxMs };
  }

  /** Returns the quantile for a share from 0 to 1, or 0 without latencies. */
  #quantileMs(share: number): number {
    let left = Math.max(1, Math.ceil(this.count * share));
    for (const [index, count = 0] of this.#counts.entries()) {
      left -= count;
      if (left <= 0) return Math.min(this.#maxMs, smallestMs * Math.exp(index * growth));
    }
    return this.#maxMs;
  }
}
