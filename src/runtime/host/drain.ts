/**
 * Empties the links of a thread that is about to be removed. A marker follows the last message to each peer, and the
 * peer returns it behind its own last message. Without this, the end of the thread would lose the last messages of its
 * actors, and those to them would not even become dead letters.
 */
import { operation } from './envelope.ts';
import type { Transport } from './transport.ts';

export class Drain {
  readonly #transport: Transport;
  /** The peers that have no marker yet. */
  #unsent: readonly string[] = [];
  /** The peers that have not returned it. Null unless the thread is draining. */
  #awaited: Set<string> | null = null;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** `peers` are the threads that can answer. */
  begin(peers: readonly string[]): void {
    this.#unsent = peers.filter((peer) => peer !== this.#transport.thread && this.#transport.isConnected(peer));
    this.#awaited = new Set(this.#unsent);
  }

  /** Takes a returned marker, or the loss of its link. */
  answered(peer: string): void {
    this.#awaited?.delete(peer);
  }

  /** Must be called at the end of each turn. Returns true once, when the links are empty. */
  advance(): boolean {
    if (this.#awaited === null || this.#transport.nextReleaseAtMs() !== undefined) return false;
    for (const peer of this.#unsent) this.#transport.pass(peer, [operation.marker, false]);
    this.#unsent = [];
    if (this.#awaited.size > 0) return false;
    this.#awaited = null;
    return true;
  }
}
