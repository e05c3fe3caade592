/**
 * Empties the links of a thread that is about to be removed. A marker follows the last message to each peer, and the
 * peer returns it behind its own last message. Without this, the end of the thread would lose the last messages of its
 * actors, and those to them would not even become dead letters.
 */
import { operation } from './envelope.ts';
import type { Transport } from './transport.ts';

export class Drain {
  readonly #transport: Transport;
  readonly #childChanges: () => number;
  /** The threads that cannot respond. Null unless the thread is draining. */
  #paused: ReadonlySet<string> | null = null;
  /** The peers that have not returned their marker. */
  readonly #awaited = new Set<string>();
  /** The value of `childChanges` when the markers were sent. */
  #markedAt = -1;

  /** `childChanges` counts what happens to the children on this thread, which can still come and go. */
  constructor(transport: Transport, childChanges: () => number) {
    this.#transport = transport;
    this.#childChanges = childChanges;
  }

  begin(paused: readonly string[]): void {
    this.#paused = new Set(paused);
    this.#markedAt = -1;
  }

  /** Notes that a peer has returned its marker, or that the link to it was lost. */
  replied(peer: string): void {
    this.#awaited.delete(peer);
  }

  /** Must be called at the end of each turn. Returns true once, when the links are empty. */
  advance(): boolean {
    const transport = this.#transport;
    if (this.#paused === null || this.#awaited.size > 0 || transport.nextReleaseAtMs() !== undefined) return false;
    if (this.#markedAt !== this.#childChanges()) {
      this.#markedAt = this.#childChanges();
      // A paused or blocked peer grants no credit.
      transport.sendWaiting();
      for (const peer of transport.peers()) if (!this.#paused.has(peer)) this.#awaited.add(peer);
      for (const peer of this.#awaited) transport.pass(peer, [operation.marker, false]);
    }
    if (this.#awaited.size === 0) this.#paused = null;
    return this.#paused === null;
  }
}
