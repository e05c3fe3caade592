/**
 * Back-pressure for the requests of one connection. Those beyond its limits wait with their bodies unread, so flow
 * control stops the client, and the queues that all clients share stay short.
 */
import { smallReplyBytes } from '../../../runtime/actor/limits.ts';
import { activeBodyBytesMax, activeRequestsMax } from './limits.ts';

interface Entry {
  /** 0 for a small body. */
  readonly bytes: number;
  readonly start: () => void;
}

export class RequestGate {
  readonly #activeMax: number;
  readonly #active = new Set<Entry>();
  /** Small requests do not wait for large ones. */
  readonly #small = new Set<Entry>();
  readonly #large = new Set<Entry>();
  #bytes = 0;
  #isAdmitting = false;

  constructor(activeMax: number = activeRequestsMax) {
    this.#activeMax = activeMax;
  }

  get waiting(): number {
    return this.#small.size + this.#large.size;
  }

  /** Calls `start` when the request has its turn, which may be at once. Returns the function that ends or cancels it. */
  enter(bodyBytes: number, start: () => void): () => void {
    const entry = { bytes: bodyBytes > smallReplyBytes ? bodyBytes : 0, start };
    const queue = entry.bytes > 0 ? this.#large : this.#small;
    queue.add(entry);
    this.#admit();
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
      const queue = this.#large.size > 0 && this.#bytes < activeBodyBytesMax ? this.#large : this.#small;
      const [entry] = queue;
      if (entry === undefined) break;
      queue.delete(entry);
      this.#active.add(entry);
      this.#bytes += entry.bytes;
      entry.start();
    }
    this.#isAdmitting = false;
  }
}
