/**
 * The highest number of requests that were in progress at the same time in the last complete second. A number that is
 * read every few seconds would otherwise miss most of them.
 * Models apiserver pkg/server/filters/maxinflight.go requestWatermark.
 */

const periodMs = 1_000;

export class Peak {
  #present = 0;
  #highest = 0;
  /** The highest number in the period before the current one. */
  #reported = 0;
  #periodStartMs = 0;

  /** Changes the current number: 1 for a request that begins, -1 for one that ends. */
  add(change: 1 | -1, nowMs: number): void {
    this.#advance(nowMs);
    this.#present += change;
    if (this.#present > this.#highest) this.#highest = this.#present;
  }

  at(nowMs: number): number {
    this.#advance(nowMs);
    return this.#reported;
  }

  #advance(nowMs: number): void {
    const ageMs = nowMs - this.#periodStartMs;
    if (ageMs < periodMs) return;
    // After two periods without a call, no request has begun or ended in the last complete period.
    this.#reported = ageMs < 2 * periodMs ? this.#highest : this.#present;
    this.#highest = this.#present;
    this.#periodStartMs = nowMs - (ageMs % periodMs);
  }
}
