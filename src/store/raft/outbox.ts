/**
 * Collects the messages of one batch of inputs, by the time when they can be sent. Granted votes, requests for votes
 * and acknowledgements wait until their state is durable. All other messages are sent at once. This includes appends,
 * because a leader replicates while it writes.
 */
import { assert } from '../../base/assert.ts';
import type { LogIndex, Message, ReadContext } from './message.ts';

export interface ReadReply {
  readonly context: ReadContext;
  readonly index: LogIndex;
}

export class Outbox {
  #messages: Message[] = [];
  #messagesAfterPersist: Message[] = [];
  #reads: ReadReply[] = [];

  send(message: Message): void {
    assert(message.to !== message.from && message.to > 0, 'receiver of a message', {
      to: message.to,
      type: message.type,
    });
    this.#messages.push(message);
  }

  sendAfterPersist(message: Message): void {
    assert(message.to !== message.from && message.to > 0, 'receiver of a message', {
      to: message.to,
      type: message.type,
    });
    this.#messagesAfterPersist.push(message);
  }

  /**
   * Adds an acknowledgement of an append. Replaces an earlier one to the same leader, because the new one covers it.
   */
  acknowledge(message: Extract<Message, { type: 'appendReply' }>): void {
    const last = this.#messagesAfterPersist.at(-1);
    const same = last?.type === 'appendReply' && last.to === message.to && last.term === message.term;
    assert(message.rejection === null, 'a refusal does not wait for the disk', {
      to: message.to,
      index: message.index,
    });
    if (!same) return this.sendAfterPersist(message);
    if (message.index > last.index) this.#messagesAfterPersist[this.#messagesAfterPersist.length - 1] = message;
  }

  respond(contexts: readonly ReadContext[], index: LogIndex): void {
    for (const context of contexts) this.#reads.push({ context, index });
  }

  isEmpty(): boolean {
    return this.#messages.length + this.#messagesAfterPersist.length + this.#reads.length === 0;
  }

  /** Returns all collected messages in the order of sending. */
  take(): {
    readonly messages: readonly Message[];
    readonly messagesAfterPersist: readonly Message[];
    readonly reads: readonly ReadReply[];
  } {
    const taken = { messages: this.#messages, messagesAfterPersist: this.#messagesAfterPersist, reads: this.#reads };
    this.#messages = [];
    this.#messagesAfterPersist = [];
    this.#reads = [];
    return taken;
  }
}
