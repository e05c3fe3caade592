/**
 * A priority queue of deadlines. The earliest comes first. Equal deadlines are in the order in which they were added.
 */
import type { MonotonicMs } from './brand.ts';

interface Entry<T> {
  readonly atMs: MonotonicMs;
  readonly order: number;
  /** Dropped when the entry is cancelled, because it can hold much memory. */
  item: T | undefined;
  cancelled: boolean;
}

/** Cancels one entry of a TimerQueue. A second call does nothing. */
export type CancelTimer = () => void;

/** Cancelled entries are removed only if there are more than this number. */
const cancelledKept = 64;

/**
 * A binary heap ordered by deadline, then by insertion. So the order of equal deadlines is deterministic, which
 * simulation requires. Cancelled entries remain until they reach the top or are the majority. This makes cancelling
 * cheap, because nearly every deadline is cancelled long before it is due.
 */
export class TimerQueue<T> {
  #heap: Entry<T>[] = [];
  #nextOrder = 0;
  #live = 0;

  /** The number of entries that were neither taken nor cancelled. */
  get length(): number {
    return this.#live;
  }

  add(atMs: MonotonicMs, item: T): CancelTimer {
    const entry: Entry<T> = { atMs, order: this.#nextOrder, item, cancelled: false };
    this.#nextOrder += 1;
    this.#live += 1;
    this.#heap.push(entry);
    this.#siftUp(this.#heap.length - 1);
    return () => {
      if (entry.cancelled) return;
      entry.cancelled = true;
      entry.item = undefined;
      this.#live -= 1;
      if (this.#heap.length > 2 * this.#live + cancelledKept) this.#dropAllCancelled();
    };
  }

  /** Returns the earliest deadline, or undefined if the queue is empty. */
  nextAtMs(): MonotonicMs | undefined {
    this.#dropCancelled();
    return this.#heap[0]?.atMs;
  }

  /** Removes and returns the first item whose deadline is at or before `nowMs`. */
  takeDue(nowMs: MonotonicMs): T | undefined {
    this.#dropCancelled();
    const first = this.#heap[0];
    if (first === undefined || first.atMs > nowMs) return undefined;
    this.#removeFirst();
    first.cancelled = true;
    this.#live -= 1;
    return first.item;
  }

  #dropCancelled(): void {
    while (this.#heap[0]?.cancelled === true) this.#removeFirst();
  }

  #dropAllCancelled(): void {
    this.#heap = this.#heap.filter(({ cancelled }) => !cancelled);
    for (let index = (this.#heap.length >> 1) - 1; index >= 0; index -= 1) this.#siftDown(index);
  }

  #removeFirst(): void {
    const last = this.#heap.pop();
    if (last === undefined || this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#siftDown(0);
  }

  #siftUp(from: number): void {
    let index = from;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!isBefore(this.#at(index), this.#at(parent))) return;
      this.#swap(index, parent);
      index = parent;
    }
  }

  #siftDown(from: number): void {
    let index = from;
    for (;;) {
      const left = 2 * index + 1;
      const right = left + 1;
      let least = index;
      if (left < this.#heap.length && isBefore(this.#at(left), this.#at(least))) least = left;
      if (right < this.#heap.length && isBefore(this.#at(right), this.#at(least))) least = right;
      if (least === index) return;
      this.#swap(index, least);
      index = least;
    }
  }

  #at(index: number): Entry<T> {
    return this.#heap[index] as Entry<T>;
  }

  #swap(left: number, right: number): void {
    const held = this.#at(left);
    this.#heap[left] = this.#at(right);
    this.#heap[right] = held;
  }
}

function isBefore<T>(left: Entry<T>, right: Entry<T>): boolean {
  return left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order);
}
