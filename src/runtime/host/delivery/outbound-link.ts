/**
 * The sending half of a link to one other thread, which `Transport` keeps for each peer. It enforces the credit window,
 * because the queue of the receiver's port has no limit. It applies the overflow policies of waiting messages, and puts
 * the messages of a turn into one batch.
 *
 * Invariant: messages in transit <= linkWindowMessages, and their bytes without the last one < linkWindowBytes.
 * So a message only waits while the window is full, and a receiver that consumes a full window always refills it.
 * Only the last messages of a thread exceed the window; see `sendWaiting`.
 */
import { assert } from '../../../base/assert.ts';
import type { Overflow } from '../../actor/effect.ts';
import {
  linkBacklogBytesMax,
  linkBacklogMessagesMax,
  linkQueueBytesMax,
  linkQueueMessagesMax,
  linkWindowBytes,
  linkWindowMessages,
} from '../../actor/limits.ts';

/** A message that is encoded or copied. `length` is its size in the window, in bytes. */
export interface Parcel {
  readonly length: number;
}

interface Waiting {
  readonly parcel: Parcel;
  /** Null for replies and stream items, whose number is already limited by asks and credit. */
  readonly overflow: Overflow | null;
}

/** `lost`: a fault has dropped the message. */
export type Offer = 'taken' | 'rejected' | 'replaced' | 'lost';

/** Collects the envelopes for one thread, and decides when they can be sent. */
export class OutboundLink {
  #batch: Parcel[] = [];
  #waiting: Waiting[] = [];
  /** The waiting messages that have the overflow policy `queue`, and those that have another one. */
  readonly #queue = { messages: 0, bytes: 0 };
  readonly #backlog = { messages: 0, bytes: 0 };
  #messagesInFlight = 0;
  #bytesInFlight = 0;

  hasBatch(): boolean {
    return this.#batch.length > 0;
  }

  /** Returns whether an envelope can join the current batch: no other one waits, and there is credit. */
  mayGo(): boolean {
    return this.#waiting.length === 0 && this.#hasCredit();
  }

  /** Adds an envelope that needs no credit. */
  addControl(parcel: Parcel): void {
    this.#batch.push(parcel);
  }

  /** Adds an envelope that must not be dropped, such as a reply or a stream item. It waits for credit. */
  addBounded(parcel: Parcel): void {
    if (this.mayGo()) this.#send(parcel);
    else this.#waiting.push({ parcel, overflow: null });
  }

  /**
   * Offers a tell, an ask or a subscription. `rejected` means that it was not accepted. `replaced` means that it was
   * accepted, and an older message was dropped.
   */
  offer(parcel: Parcel, overflow: Overflow): Offer {
    if (this.mayGo()) {
      this.#send(parcel);
      return 'taken';
    }
    const victim = this.#victim(overflow);
    if (victim === -1 && (overflow === 'queue' ? this.#isQueueFull() : this.#isBacklogFull())) return 'rejected';
    if (victim !== -1) for (const dropped of this.#waiting.splice(victim, 1)) this.#count(dropped, -1);
    const waiting: Waiting = { parcel, overflow };
    this.#waiting.push(waiting);
    this.#count(waiting, 1);
    return victim === -1 ? 'taken' : 'replaced';
  }

  /** Handles the report that the receiver has consumed messages. Waiting messages follow in order. */
  consumed(messages: number, bytes: number): void {
    this.#messagesInFlight -= messages;
    this.#bytesInFlight -= bytes;
    assert(this.#messagesInFlight >= 0 && this.#bytesInFlight >= 0, 'more was consumed than sent', { messages, bytes });
    if (this.#waiting.length === 0) return;
    let sent = 0;
    for (const waiting of this.#waiting) {
      if (!this.#hasCredit()) break;
      this.#send(waiting.parcel);
      this.#count(waiting, -1);
      sent += 1;
    }
    this.#waiting.splice(0, sent);
    assert(this.#backlog.messages >= 0 && this.#backlog.messages <= this.#waiting.length, 'the backlog is counted');
  }

  /** Sends the waiting messages without credit. The limits of the queues bound their number. */
  sendWaiting(): void {
    for (const waiting of this.#waiting.splice(0)) {
      this.#send(waiting.parcel);
      this.#count(waiting, -1);
    }
  }

  /** Returns everything that can be sent now, or null if there is nothing. */
  takeBatch(): readonly Parcel[] | null {
    const batch = this.#batch;
    if (batch.length === 0) return null;
    this.#batch = [];
    return batch;
  }

  /** Returns the index of the waiting message that gives way to one with the policy `overflow`, or -1. */
  #victim(overflow: Overflow): number {
    if (overflow === 'reject' || overflow === 'queue') return -1;
    if (overflow === 'dropOldest')
      return this.#isBacklogFull() ? this.#waiting.findIndex((waiting) => waiting.overflow === 'dropOldest') : -1;
    return this.#waiting.findIndex(
      ({ overflow: other }) => typeof other === 'object' && other?.coalesce === overflow.coalesce,
    );
  }

  #count({ parcel, overflow }: Waiting, sign: 1 | -1): void {
    if (overflow === null) return;
    const count = overflow === 'queue' ? this.#queue : this.#backlog;
    count.messages += sign;
    count.bytes += sign * parcel.length;
  }

  #isQueueFull(): boolean {
    return this.#queue.messages >= linkQueueMessagesMax || this.#queue.bytes >= linkQueueBytesMax;
  }

  #isBacklogFull(): boolean {
    return this.#backlog.messages >= linkBacklogMessagesMax || this.#backlog.bytes >= linkBacklogBytesMax;
  }

  #hasCredit(): boolean {
    return this.#messagesInFlight < linkWindowMessages && this.#bytesInFlight < linkWindowBytes;
  }

  #send(parcel: Parcel): void {
    this.#messagesInFlight += 1;
    this.#bytesInFlight += parcel.length;
    this.#batch.push(parcel);
  }
}
