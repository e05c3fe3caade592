/**
 * Decides when a spawned actor (one that a user has written) handles each message. Messages wait in the stash of its
 * mailbox while its function has not returned, while as many handlers are in progress as its behaviour allows, and
 * after it has begun to stop.
 */
import { assert } from '../../base/assert.ts';
import { isSend } from '../actor/control.ts';
import type { Effect } from '../actor/effect.ts';
import type { Input, RequestId } from '../actor/input.ts';
import { mailboxBytesMax } from '../actor/limits.ts';
import type { Stash } from '../actor/stash.ts';
import type { Handlers, Message } from './handlers.ts';

/** `send` waits while more messages than this are waiting or in progress. */
const roomMessages = 256;
/** It also waits while this many bytes are waiting, so that its next message finds room. */
const roomBytes = mailboxBytesMax / 2;

export class Admission {
  readonly #stash: Stash<Message>;
  readonly #handlers: Handlers;
  readonly #emit: (effect: Effect) => void;
  /** The waiting asks that their senders still wait for. */
  readonly #wanted = new Set<RequestId>();
  /** The calls of `send` that wait for room, the oldest first. */
  readonly #senders = new Set<RequestId>();
  /** 0 before the actor has started, and after it has begun to stop. */
  #concurrency = 0;
  #inProgress = 0;
  #isDraining = false;
  #isClosed = false;

  constructor(stash: Stash<Message>, handlers: Handlers, emit: (effect: Effect) => void) {
    this.#stash = stash;
    this.#handlers = handlers;
    this.#emit = emit;
  }

  open(concurrency: number): void {
    if (this.#isClosed) return;
    this.#concurrency = concurrency;
    this.#drain();
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The calls of `send` that come later fail with the end of the actor. */
  close(): void {
    if (!this.#isClosed) this.#admitSenders();
    this.#isClosed = true;
    this.#concurrency = 0;
  }

  take(input: Input): void {
    switch (input.type) {
      case 'tell':
      case 'ask':
      case 'subscribed':
        return this.#receive(input);
      case 'cancelled':
        this.#wanted.delete(input.request);
        this.#senders.delete(input.request);
        return this.#handlers.cancel(input.request);
      case 'credit':
        return this.#handlers.grant(input.stream, input.messages);
      case 'unsubscribed':
        return this.#handlers.unsubscribe(input.stream);
      default:
    }
  }

  #receive(message: Message): void {
    if (this.#stash.isFull()) return this.#reject(message);
    if (message.type === 'subscribed') this.#handlers.expect(message);
    if (message.type === 'ask') (isSend(message.body) ? this.#senders : this.#wanted).add(message.request);
    this.#stash.push(message);
    this.#drain();
  }

  #reject(message: Message): void {
    if (message.type === 'ask') this.#emit({ type: 'refuse', request: message.request, code: 'mailboxFull' });
    else if (message.type === 'subscribed') this.#emit({ type: 'end', stream: message.stream, reason: 'rejected' });
    this.#emit({ type: 'deadLetter', reason: 'mailboxFull', from: message.from.path, body: message.body.type });
  }

  #drain(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    while (this.#inProgress < this.#concurrency) {
      const message = this.#stash.shift();
      if (message === undefined) break;
      if (message.type === 'ask' && !isSend(message.body) && !this.#wanted.delete(message.request)) continue;
      this.#inProgress += 1;
      this.#handlers.handle(message, this.#finished);
    }
    this.#isDraining = false;
    if (this.#senders.size > 0 && !this.#isClosed) this.#admitSenders();
  }

  readonly #finished = (): void => {
    assert(this.#inProgress > 0, 'a handler finishes once');
    this.#inProgress -= 1;
    this.#drain();
  };

  /** The message of a sender that still waits does not count, so that many senders cannot block each other. */
  #admitSenders(): void {
    if (this.#stash.bytes >= roomBytes) return;
    for (const request of this.#senders) {
      if (this.#stash.length + this.#inProgress - this.#senders.size >= roomMessages) return;
      this.#senders.delete(request);
      this.#emit({ type: 'reply', request, body: undefined });
    }
  }
}
