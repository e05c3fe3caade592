/**
 * The sending half of a link to one other thread. It enforces the credit window, because the queue of the receiver's
 * port has no limit. It applies the overflow policies of waiting messages, and puts the messages of a turn into one
 * batch.
 *
 * Invariant: messages in transit <= linkWindowMessages and bytes in transit <= linkWindowBytes, except for one message
 * that is larger than the window.
 */
import { assert } from '../../base/assert.ts';
import type { Overflow } from '../actor/effect.ts';
import { linkWaitingTellsMax, linkWindowBytes, linkWindowMessages } from '../actor/limits.ts';

/** A message that is encoded or copied. `length` is its size in the window, in bytes. */
export interface Parcel {
  readonly length: number;
}

interface Waiting {
  readonly parcel: Parcel;
  /** Null for replies and stream items, whose number is already limited by asks and credit. */
  readonly overflow: Exclude<Overflow, 'reject'> | null;
}

export type Offer = 'taken' | 'rejected' | 'replaced';

/** Collects the envelopes for one thread, and decides when they can be sent. */
export class OutboundLink {
  #batch: Parcel[] = [];
  #waiting: Waiting[] = [];
  #waitingTells = 0;
  #messagesInFlight = 0;
  #bytesInFlight = 0;

  hasBatch(): boolean {
    return this.#batch.length > 0;
  }

  /** Returns whether an envelope can join the present batch: no other one waits, and there is credit. */
  mayGo(parcel: Parcel): boolean {
    return this.#waiting.length === 0 && this.#hasCredit(parcel);
  }

  /** Adds an envelope that needs no credit. */
  addControl(parcel: Parcel): void {
    this.#batch.push(parcel);
  }

  /** Adds an envelope that must not be dropped, such as a reply or a stream item. It waits for credit. */
  addBounded(parcel: Parcel): void {
    if (this.mayGo(parcel)) this.#send(parcel);
    else this.#waiting.push({ parcel, overflow: null });
  }

  /**
   * Offers a tell or an ask. `rejected` means that it was not accepted. `replaced` means that it was accepted, and an
   * older message was dropped.
   */
  offer(parcel: Parcel, overflow: Overflow): Offer {
    if (this.mayGo(parcel)) {
      this.#send(parcel);
      return 'taken';
    }
    if (overflow === 'reject') return 'rejected';
    const victim = this.#victim(overflow);
    if (victim === -1 && this.#waitingTells >= linkWaitingTellsMax) return 'rejected';
    if (victim === -1) this.#waitingTells += 1;
    else this.#waiting.splice(victim, 1);
    this.#waiting.push({ parcel, overflow });
    return victim === -1 ? 'taken' : 'replaced';
  }

  /** Handles the report that the receiver has consumed messages. Waiting messages follow in order. */
  consumed(messages: number, bytes: number): void {
    this.#messagesInFlight -= messages;
    this.#bytesInFlight -= bytes;
    assert(this.#messagesInFlight >= 0 && this.#bytesInFlight >= 0, 'more was consumed than sent', { messages, bytes });
    let sent = 0;
    for (const waiting of this.#waiting) {
      if (!this.#hasCredit(waiting.parcel)) break;
      this.#send(waiting.parcel);
      if (waiting.overflow !== null) this.#waitingTells -= 1;
      sent += 1;
    }
    this.#waiting.splice(0, sent);
    assert(this.#waitingTells >= 0 && this.#waitingTells <= this.#waiting.length, 'waiting tells are counted');
  }

  /** Returns everything that can be sent now, or null if there is nothing. */
  takeBatch(): readonly Parcel[] | null {
    const batch = this.#batch;
    if (batch.length === 0) return null;
    this.#batch = [];
    return batch;
  }

  #victim(overflow: Exclude<Overflow, 'reject'>): number {
    if (overflow === 'dropOldest') {
      if (this.#waitingTells < linkWaitingTellsMax) return -1;
      return this.#waiting.findIndex((waiting) => waiting.overflow === 'dropOldest');
    }
    return this.#waiting.findIndex(
      ({ overflow: other }) => other !== null && other !== 'dropOldest' && other.coalesce === overflow.coalesce,
    );
  }

  #hasCredit(parcel: Parcel): boolean {
    if (this.#messagesInFlight === 0) return true;
    return this.#messagesInFlight < linkWindowMessages && this.#bytesInFlight + parcel.length <= linkWindowBytes;
  }

  #send(parcel: Parcel): void {
    this.#messagesInFlight += 1;
    this.#bytesInFlight += parcel.length;
    this.#batch.push(parcel);
  }
}
