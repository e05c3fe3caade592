/**
 * Decides when a spawned actor handles each message. Messages wait in their order while its function has not returned,
 * while as many handlers are in progress as its behaviour allows, and after it has begun to stop.
 */
import { assert } from '../../base/assert.ts';
import { RingBuffer } from '../../base/ring-buffer.ts';
import type { Effect } from '../actor/effect.ts';
import type { Input, RequestId } from '../actor/input.ts';
import { mailboxInputsMax } from '../actor/limits.ts';
import type { Handlers, Message } from './handlers.ts';
import type { SpawnedBody } from './messages.ts';

/** `send` waits while more messages than this are waiting or in progress. */
const roomMessages = 256;

export class Inbox {
  readonly waiting = new RingBuffer<Message>(mailboxInputsMax);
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

  constructor(handlers: Handlers, emit: (effect: Effect) => void) {
    this.#handlers = handlers;
    this.#emit = emit;
  }

  open(concurrency: number): void {
    this.#concurrency = concurrency;
    this.#drain();
  }

  close(): void {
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
    if (this.waiting.isFull()) return this.#reject(message);
    if (message.type === 'subscribed') this.#handlers.expect(message);
    if (message.type === 'ask') (isSend(message) ? this.#senders : this.#wanted).add(message.request);
    this.waiting.push(message);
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
      const message = this.waiting.shift();
      if (message === undefined) break;
      if (message.type === 'ask' && !isSend(message) && !this.#wanted.delete(message.request)) continue;
      this.#inProgress += 1;
      this.#handlers.handle(message, this.#finished);
    }
    this.#isDraining = false;
    if (this.#senders.size > 0) this.#admitSenders();
  }

  readonly #finished = (): void => {
    assert(this.#inProgress > 0, 'a handler finishes once');
    this.#inProgress -= 1;
    this.#drain();
  };

  /** The message of a sender that still waits does not count, so that many senders cannot block each other. */
  #admitSenders(): void {
    for (const request of this.#senders) {
      if (this.waiting.length + this.#inProgress - this.#senders.size >= roomMessages) return;
      this.#senders.delete(request);
      this.#emit({ type: 'reply', request, body: undefined });
    }
  }
}

function isSend({ body }: Message): boolean {
  return (body as SpawnedBody).control === 'send';
}
