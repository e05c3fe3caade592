/**
 * Makes reads from the cache linearizable: they first ask the store for its current revision, then wait until the cache
 * has reached it. All reads that arrive in the same turn share one such request. Later reads need a new request,
 * because the first response may be older than a write that they must see.
 */
import type { StatusError } from '../../../../kubernetes/api/status.ts';

export interface Batch {
  readonly signal: string;
  /** Is set before the signal is given. */
  outcome: { readonly type: 'passed' } | { readonly type: 'failed'; readonly error: StatusError } | null;
}

export class ReadBarrier {
  #open: Batch | null = null;
  #lastBatch = 0;

  /** Returns the batch of this turn. */
  join(): Batch {
    if (this.#open === null) {
      this.#lastBatch += 1;
      this.#open = { signal: `barrier-${this.#lastBatch}`, outcome: null };
    }
    return this.#open;
  }

  /**
   * Returns the batch at the end of the turn; null if there are no reads. The caller runs `passBarrier` for the batch,
   * then gives its signal.
   */
  takeBatch(): Batch | null {
    const batch = this.#open;
    this.#open = null;
    return batch;
  }
}
