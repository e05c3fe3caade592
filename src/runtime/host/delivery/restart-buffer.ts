/**
 * Buffers the messages to an actor that has no mailbox yet: a crashed actor that waits for its restart, as with Akka's
 * backoff supervision, or a child whose spawn is on its way. These messages do not count in the credit windows of their
 * links, so they hold up no other actor of the thread.
 */
import { mailboxBytesMax, mailboxInputsMax } from '../../actor/limits.ts';
import { Emitter } from '../emitter.ts';
import { type Envelope, operation } from './envelope.ts';

export interface HeldMessage {
  readonly peer: string;
  readonly envelope: Envelope;
  readonly bytes: number;
}

interface Queue {
  messages: HeldMessage[];
  bytes: number;
  /** The asks and subscriptions among the messages. Their cancellations and credit must wait behind them. */
  readonly exchanges: Set<string>;
}

/** Leaves room in the mailbox of the next incarnation. */
const heldMax = mailboxInputsMax / 2;

export class RestartBuffer {
  readonly released = new Emitter<[HeldMessage]>();
  readonly #queues = new Map<string, Queue>();

  /** Holds the messages to `path` from now on. Returns false if they are held already. */
  hold(path: string): boolean {
    if (this.#queues.has(path)) return false;
    this.#queues.set(path, { messages: [], bytes: 0, exchanges: new Set() });
    return true;
  }

  /** Returns whether the message has to wait, and keeps it in that case. */
  take(peer: string, envelope: Envelope, bytes: number): boolean {
    if (this.#queues.size === 0) return false;
    const queue = this.#queueOf(peer, envelope);
    if (queue === undefined) return false;
    queue.messages.push({ peer, envelope, bytes });
    queue.bytes += bytes;
    return true;
  }

  /** See Mailbox.isOverLimit. */
  isOverLimit(path: string): boolean {
    const queue = this.#queues.get(path);
    return queue !== undefined && (queue.messages.length >= heldMax || queue.bytes >= mailboxBytesMax);
  }

  countOf(path: string): number {
    return this.#queues.get(path)?.messages.length ?? 0;
  }

  /** Ends the wait, and emits the messages in their order. */
  release(path: string): void {
    const queue = this.#queues.get(path);
    this.#queues.delete(path);
    for (const message of queue?.messages ?? []) this.released.emit(message);
  }

  /**
   * Drops the asks and subscriptions of a lost thread and keeps its tells, because the thread's next link reuses their
   * ids.
   */
  peerGone(peer: string): void {
    for (const queue of this.#queues.values()) {
      queue.messages = queue.messages.filter((held) => held.peer !== peer || held.envelope[0] === operation.tell);
      queue.bytes = queue.messages.reduce((sum, { bytes }) => sum + bytes, 0);
      for (const key of queue.exchanges) if (key.startsWith(`${peer} `)) queue.exchanges.delete(key);
    }
  }

  #queueOf(peer: string, envelope: Envelope): Queue | undefined {
    switch (envelope[0]) {
      case operation.tell:
      case operation.ask:
      case operation.subscribe: {
        const queue = this.#queues.get(envelope[1]);
        if (queue === undefined) return undefined;
        if (envelope[0] !== operation.tell) queue.exchanges.add(`${peer} ${envelope[0]} ${envelope[4]}`);
        return queue;
      }
      case operation.cancel:
        return this.#queueWith(`${peer} ${operation.ask} ${envelope[1]}`);
      case operation.credit:
      case operation.unsubscribe:
        return this.#queueWith(`${peer} ${operation.subscribe} ${envelope[1]}`);
      default:
        return undefined;
    }
  }

  #queueWith(exchange: string): Queue | undefined {
    for (const queue of this.#queues.values()) if (queue.exchanges.has(exchange)) return queue;
    return undefined;
  }
}
