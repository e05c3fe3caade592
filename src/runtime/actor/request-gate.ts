/**
 * Back-pressure for the requests of one client. Those beyond its limits wait, so that the queues that all clients share
 * stay short. A server leaves their bodies unread, and flow control then stops the client.
 */
import { activeBytesMax, smallReplyBytes } from './limits.ts';

interface Entry {
  /** 0 for a small body. */
  readonly bytes: number;
  readonly start: () => void;
}

/** A set that gives up its entries in order. */
class Queue extends Set<Entry> {
  /** A new iterator would pass over all removed entries again. This one never reaches the end. */
  readonly #next = this.values();

  shift(): Entry | undefined {
    const entry = this.size === 0 ? undefined : this.#next.next().value;
    if (entry !== undefined) this.delete(entry);
    return entry;
  }
}

export class RequestGate {
  readonly #activeMax: number;
  readonly #active = new Set<Entry>();
  readonly #keepsOrder: boolean;
  readonly #small = new Queue();
  readonly #large = new Queue();
  #bytes = 0;
  #isAdmitting = false;

  /** Unless it `keepsOrder`, small requests do not wait for large ones. */
  constructor(activeMax: number, { keepsOrder = false } = {}) {
    this.#activeMax = activeMax;
    this.#keepsOrder = keepsOrder;
  }

  get waiting(): number {
    return this.#small.size + this.#large.size;
  }

  /** Calls `start` when the request has its turn, possibly at once. The returned function ends or cancels it. */
  enter(bodyBytes: number, start: () => void): () => void {
    const entry = { bytes: bodyBytes > smallReplyBytes ? bodyBytes : 0, start };
    const queue = entry.bytes > 0 || this.#keepsOrder ? this.#large : this.#small;
    if (this.waiting === 0 && entry.bytes === 0 && this.#active.size < this.#activeMax) {
      this.#active.add(entry);
      start();
    } else {
      queue.add(entry);
      this.#admit();
    }
    return () => {
      queue.delete(entry);
      if (!this.#active.delete(entry)) return;
      this.#bytes -= entry.bytes;
      this.#admit();
    };
  }

  #admit(): void {
    if (this.#isAdmitting) return;
    this.#isAdmitting = true;
    while (this.#active.size < this.#activeMax) {
      const queue = this.#large.size > 0 && this.#bytes < activeBytesMax ? this.#large : this.#small;
      const entry = queue.shift();
      if (entry === undefined) break;
      this.#active.add(entry);
      this.#bytes += entry.bytes;
      entry.start();
    }
    this.#isAdmitting = false;
  }
}
