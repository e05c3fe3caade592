/**
 * Keys that wait to be reconciled. There are three collections, as in client-go's workqueue:
 *
 *   queue       keys that can be taken, oldest first
 *   dirty       keys that need work: all of `queue`, and those of `processing` that were added again in the meantime
 *   processing  keys that were taken and are not done
 *
 * So a key is never processed twice at the same time. If it is added several times before it is taken, it is processed
 * once. `queue` and `processing` never contain the same key. A key can also be added later: after a delay, or after a
 * back-off that doubles with each failure until `forget` is called. The caller provides the time, and sets a timer for
 * `nextAtMs`. Models client-go util/workqueue queue.go, delaying_queue.go and default_rate_limiters.go.
 */
import { assert } from '../../base/assert.ts';
import { backoffMs } from '../../base/backoff.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Random } from '../../base/random.ts';
import { RingBuffer } from '../../base/ring-buffer.ts';
import { type CancelTimer, TimerQueue } from '../../base/timer-queue.ts';
import { backoffMaxMs, backoffMinMs, workQueueKeysMax } from './limits.ts';

/** The random part of a back-off, so that keys that failed together do not return together. */
const backoffJitter = 0.1;

interface Delayed {
  readonly atMs: MonotonicMs;
  readonly cancel: CancelTimer;
}

export class WorkQueue {
  readonly #random: Random;
  readonly #queue = new RingBuffer<string>(workQueueKeysMax);
  readonly #dirty = new Set<string>();
  readonly #processing = new Set<string>();
  readonly #failures = new Map<string, number>();
  readonly #delayed = new Map<string, Delayed>();
  readonly #delays = new TimerQueue<string>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** The number of keys that can be taken now. */
  get length(): number {
    return this.#queue.length;
  }

  /** The number of keys that were taken and are not done. */
  get processing(): number {
    return this.#processing.size;
  }

  /** The number of keys that return later. */
  get delayed(): number {
    return this.#delayed.size;
  }

  /** Marks `key` as needing work. */
  add(key: string): void {
    if (this.#dirty.has(key)) return;
    this.#dirty.add(key);
    if (!this.#processing.has(key)) this.#push(key);
  }

  /** Takes the oldest key; undefined if there is none. The caller must call `done` for the key. */
  take(): string | undefined {
    const key = this.#queue.shift();
    if (key === undefined) return undefined;
    assert(!this.#processing.has(key), 'a key is taken once at a time', { key });
    this.#dirty.delete(key);
    this.#processing.add(key);
    return key;
  }

  /** Ends the work on a key. The key waits again if it was added in the meantime. */
  done(key: string): void {
    assert(this.#processing.delete(key), 'only a key that was taken can be done', { key });
    if (this.#dirty.has(key)) this.#push(key);
  }

  /** Adds `key` after `delayMs`. If there are several delays, the earliest one applies. */
  addAfter(key: string, delayMs: number, nowMs: MonotonicMs): void {
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const atMs = (nowMs + delayMs) as MonotonicMs;
    const former = this.#delayed.get(key);
    if (former !== undefined && former.atMs <= atMs) return;
    former?.cancel();
    this.#delayed.set(key, { atMs, cancel: this.#delays.add(atMs, key) });
  }

  /** Adds `key` after a back-off, which doubles with each call until `forget`. Returns the back-off. */
  addAfterFailure(key: string, nowMs: MonotonicMs): number {
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, failures + 1);
    const fullMs = backoffMs(failures, backoffMinMs, backoffMaxMs);
    const delayMs = fullMs * (1 - backoffJitter * this.#random.fraction());
    this.addAfter(key, delayMs, nowMs);
    return delayMs;
  }

  /** Returns how often `key` has failed since the last `forget`. */
  failuresOf(key: string): number {
    return this.#failures.get(key) ?? 0;
  }

  /** Resets the back-off of `key`. */
  forget(key: string): void {
    this.#failures.delete(key);
  }

  /** Returns the time at which the next delayed key is due. */
  nextAtMs(): MonotonicMs | undefined {
    return this.#delays.nextAtMs();
  }

  /** Adds the delayed keys that are due. */
  advance(nowMs: MonotonicMs): void {
    for (let key = this.#delays.takeDue(nowMs); key !== undefined; key = this.#delays.takeDue(nowMs)) {
      this.#delayed.delete(key);
      this.add(key);
    }
  }

  #push(key: string): void {
    assert(this.#queue.push(key), 'work queue is full', { length: this.#queue.length });
  }
}
