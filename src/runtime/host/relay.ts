/**
 * Passes messages on to children that run on other threads, and their replies and stream items back. Senders therefore
 * need no route to a child, and its messages keep their order from the moment of its spawn. A message that waits here
 * still counts in the window of the link that brought it, as it would in a mailbox.
 *
 * The thread of the child sees asks and subscriptions as those of this thread. They have negative numbers, which the
 * tables of this host never use.
 */
import { type Envelope, operation } from './envelope.ts';
import type { Arrival } from './kernel.ts';
import { noteConsumed } from './mailbox.ts';
import type { Transport } from './transport.ts';

type Opening = typeof operation.ask | typeof operation.subscribe;

interface Exchange {
  readonly id: number;
  readonly opening: Opening;
  /** The thread that has opened the exchange, and its number there. */
  readonly origin: string;
  readonly originId: number;
  readonly thread: string;
  nextSequence: number;
}

interface Waiting {
  readonly envelope: Envelope;
  readonly arrival: Arrival | null;
}

export class Relay {
  readonly #transport: Transport;
  readonly #threadOf: (path: string) => string | undefined;
  readonly #exchanges = new Map<number, Exchange>();
  readonly #byOrigin = new Map<string, Exchange>();
  /** By the thread of the receivers. No list is empty. */
  readonly #waiting = new Map<string, Waiting[]>();
  #lastId = 0;

  /** `threadOf` returns the thread to which the messages for a path are passed on. */
  constructor(transport: Transport, threadOf: (path: string) => string | undefined) {
    this.#transport = transport;
    this.#threadOf = threadOf;
  }

  /** True if `drain` would send something. */
  get isDue(): boolean {
    return this.#waiting.size > 0 && [...this.#waiting.keys()].some((thread) => this.#transport.hasRoom(thread));
  }

  /** Returns the envelope for this host to dispatch, or null if it was passed on. */
  take(envelope: Envelope, arrival: Arrival): Envelope | null {
    switch (envelope[0]) {
      case operation.tell:
      case operation.ask:
      case operation.subscribe: {
        const thread = this.#threadOf(envelope[1]);
        if (thread === undefined) return envelope;
        if (envelope[0] === operation.tell) return this.#queue(thread, envelope, arrival);
        const { id } = this.#open(envelope[0], arrival.link.peer, envelope[4], thread);
        return this.#queue(thread, renumbered(envelope, 4, id), arrival);
      }
      case operation.cancel:
      case operation.credit:
      case operation.unsubscribe: {
        if (this.#byOrigin.size === 0) return envelope;
        const opening = envelope[0] === operation.cancel ? operation.ask : operation.subscribe;
        const exchange = this.#byOrigin.get(keyOf(opening, arrival.link.peer, envelope[1]));
        if (exchange === undefined) return envelope;
        if (envelope[0] !== operation.credit) this.#close(exchange);
        return this.#queue(exchange.thread, renumbered(envelope, 1, exchange.id), arrival);
      }
      case operation.reply:
      case operation.askFailed:
      case operation.item:
      case operation.ended: {
        const exchange = envelope[1] < 0 ? this.#exchanges.get(envelope[1]) : undefined;
        if (exchange === undefined) return envelope;
        if (envelope[0] === operation.item) exchange.nextSequence = Math.max(exchange.nextSequence, envelope[2] + 1);
        else this.#close(exchange);
        return this.#passBack(exchange, renumbered(envelope, 1, exchange.originId), arrival);
      }
      default:
        return envelope;
    }
  }

  /** Sends the waiting messages for which the links have credit. */
  drain(): void {
    if (this.#waiting.size === 0) return;
    for (const [thread, waiting] of this.#waiting) {
      let sent = 0;
      for (const { envelope, arrival } of waiting) {
        if (!this.#transport.hasRoom(thread)) break;
        this.#transport.pass(thread, envelope);
        consume(arrival);
        sent += 1;
      }
      if (sent === waiting.length) this.#waiting.delete(thread);
      else waiting.splice(0, sent);
    }
  }

  /** Fails the exchanges with a lost thread, and cancels those from it. Returns the messages that still waited. */
  peerGone(peer: string): readonly Envelope[] {
    for (const exchange of this.#exchanges.values()) {
      const { id, opening, origin, originId, thread, nextSequence } = exchange;
      if (thread !== peer && origin !== peer) continue;
      this.#close(exchange);
      const isAsk = opening === operation.ask;
      if (thread !== peer) this.#queue(thread, [isAsk ? operation.cancel : operation.unsubscribe, id], null);
      else if (isAsk) this.#transport.pass(origin, [operation.askFailed, originId, 'peerFailed']);
      else this.#transport.pass(origin, [operation.ended, originId, nextSequence, 'peerFailed']);
    }
    const waiting = this.#waiting.get(peer) ?? [];
    this.#waiting.delete(peer);
    for (const { arrival } of waiting) consume(arrival);
    return waiting.map(({ envelope }) => envelope);
  }

  #queue(thread: string, envelope: Envelope, arrival: Arrival | null): null {
    const waiting = this.#waiting.get(thread) ?? [];
    waiting.push({ envelope, arrival });
    this.#waiting.set(thread, waiting);
    return null;
  }

  #passBack({ origin }: Exchange, envelope: Envelope, arrival: Arrival): Envelope | null {
    if (origin === this.#transport.thread) return envelope;
    this.#transport.pass(origin, envelope);
    consume(arrival);
    return null;
  }

  #open(opening: Opening, origin: string, originId: number, thread: string): Exchange {
    this.#lastId -= 1;
    const exchange = { id: this.#lastId, opening, origin, originId, thread, nextSequence: 0 };
    this.#exchanges.set(exchange.id, exchange);
    this.#byOrigin.set(keyOf(opening, origin, originId), exchange);
    return exchange;
  }

  #close({ id, opening, origin, originId }: Exchange): void {
    this.#exchanges.delete(id);
    this.#byOrigin.delete(keyOf(opening, origin, originId));
  }
}

function keyOf(opening: Opening, origin: string, originId: number): string {
  return `${opening} ${originId} ${origin}`;
}

function renumbered(envelope: Envelope, index: 1 | 4, id: number): Envelope {
  return (envelope as readonly unknown[]).with(index, id) as unknown as Envelope;
}

function consume(arrival: Arrival | null): void {
  if (arrival !== null) noteConsumed(arrival.link, arrival.bytes);
}
