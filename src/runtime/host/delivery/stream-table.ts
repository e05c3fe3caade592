/**
 * The open streams between the actors of one thread and others, both as publisher and as subscriber. Items have a
 * sequence number. If a subscriber misses an item, its stream ends with `gap`, and if a publisher exceeds its credit,
 * the stream ends with `overflow`. A peer is the thread at the other end, and a `Cell` is the host's state for one
 * actor.
 */

import { assert, must } from '../../../base/assert.ts';
import type { Effect } from '../../actor/effect.ts';
import type { StreamEndReason } from '../../actor/failure.ts';
import type { AnyProtocol, Subscribe } from '../../actor/protocol.ts';
import type { ThrownError } from '../../actor/thrown.ts';
import type { Cell } from '../cell.ts';
import type { Arrival, Kernel } from '../kernel.ts';
import { type Envelope, operation } from './envelope.ts';
import type { Offer } from './outbound-link.ts';
import { Retransmission } from './retransmission.ts';

type SubscribeEffect = Extract<Effect, { type: 'subscribe' }>;
type SubscribeEnvelope = Extract<Envelope, readonly [typeof operation.subscribe, ...unknown[]]>;

/** Sends a message to the other end of a stream. */
type Send = (envelope: Envelope) => Offer;

interface Subscription {
  readonly cell: Cell;
  readonly id: number;
  readonly peer: string;
  readonly to: string;
  readonly send: Send;
  nextSequence: number;
}

interface Publication {
  readonly cell: Cell;
  readonly peer: string;
  /** The path of the subscriber. */
  readonly from: string;
  readonly send: Send;
  readonly subscription: number;
  credit: number;
  nextSequence: number;
}

export class StreamTable {
  readonly #kernel: Kernel;
  readonly #subscriptions = new Map<number, Subscription>();
  readonly #publications = new Map<number, Publication>();
  /** For each subscribing thread: the local stream by the subscription number of that thread. */
  readonly #streamOf = new Map<string, Map<number, number>>();
  #lastSubscription = 0;
  #lastStream = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  subscribe(cell: Cell, effect: SubscribeEffect): void {
    assert(effect.credit >= 0, 'credit of a subscription');
    const peer = this.#kernel.routeOf(effect.to);
    const { path, incarnation } = cell.self;
    this.#lastSubscription += 1;
    const subscription = this.#lastSubscription;
    const { to, credit, body, isReliable = cell.spec.usesTcp === true } = effect;
    const parts = [operation.subscribe, to, path, incarnation, subscription, credit, body] as const;
    const send = this.#sender(peer ?? '', path, to, isReliable);
    if (peer === undefined || send(isReliable ? [...parts, true] : parts) === 'rejected') {
      this.#kernel.addDeadLetter(peer === undefined ? 'noRoute' : 'mailboxFull', effect.to, path, effect.body.type);
      const refuse = (): void => this.#kernel.deliver(cell, { type: 'ended', id: effect.id, reason: 'noSuchActor' });
      if (peer === undefined && this.#kernel.hidesAbsence(to, cell)) this.#kernel.noticeDeath(to, cell, refuse);
      else refuse();
      return;
    }
    this.#subscriptions.set(subscription, { cell, id: effect.id, peer, to, send, nextSequence: 0 });
    cell.subscriptions.set(effect.id, subscription);
  }

  grantCredit(cell: Cell, id: number, messages: number): void {
    assert(messages > 0, 'credit is given, not taken');
    const subscription = cell.subscriptions.get(id);
    const entry = subscription === undefined ? undefined : this.#subscriptions.get(subscription);
    if (entry === undefined || subscription === undefined) return;
    entry.send([operation.credit, subscription, messages]);
  }

  unsubscribe(cell: Cell, id: number): void {
    const subscription = cell.subscriptions.get(id);
    if (subscription === undefined) return;
    this.#tellUnsubscribed(subscription);
    this.#forgetSubscription(subscription);
  }

  receiveSubscribe(peer: string, envelope: SubscribeEnvelope, arrival: Arrival): void {
    const [, to, from, incarnation, subscription, credit, body, isReliable = false] = envelope;
    const send = this.#sender(peer, to, from, isReliable);
    const cell = this.#kernel.cellAt(to);
    if (cell === undefined) {
      this.#kernel.addDeadLetter('noSuchActor', to, from, body.type);
      send(ended(subscription, 0, 'noSuchActor', this.#kernel.crashOf(to)));
      return;
    }
    this.#lastStream += 1;
    const stream = this.#lastStream;
    this.#publications.set(stream, { cell, peer, from, send, subscription, credit, nextSequence: 0 });
    const known = this.#streamOf.get(peer) ?? new Map<number, number>();
    this.#streamOf.set(peer, known.set(subscription, stream));
    cell.streams.add(stream);
    const address = { path: from, incarnation };
    this.#kernel.deliver(
      cell,
      { type: 'subscribed', from: address, stream, credit, body: body as Subscribe<AnyProtocol> },
      arrival,
    );
  }

  reject(peer: string, [, to, from, , subscription, , , isReliable]: SubscribeEnvelope): void {
    this.#sender(peer, to, from, isReliable === true)(ended(subscription, 0, 'rejected'));
  }

  receiveCredit(peer: string, subscription: number, messages: number, arrival: Arrival): boolean {
    const stream = this.#streamOf.get(peer)?.get(subscription);
    const entry = stream === undefined ? undefined : this.#publications.get(stream);
    if (entry === undefined || stream === undefined) return false;
    entry.credit += messages;
    this.#kernel.deliver(entry.cell, { type: 'credit', stream, messages }, arrival);
    return true;
  }

  receiveUnsubscribe(peer: string, subscription: number): void {
    const stream = this.#streamOf.get(peer)?.get(subscription);
    const entry = stream === undefined ? undefined : this.#forgetPublication(stream);
    if (entry === undefined || stream === undefined) return;
    this.#kernel.deliver(entry.cell, { type: 'unsubscribed', stream });
  }

  emit(cell: Cell, stream: number, body: unknown): void {
    const entry = this.#publications.get(stream);
    if (entry === undefined) return;
    assert(entry.cell === cell, 'an actor emits only on streams of its own');
    if (entry.credit === 0) {
      this.end(cell, stream, 'overflow');
      this.#kernel.deliver(cell, { type: 'unsubscribed', stream });
      return;
    }
    entry.credit -= 1;
    const envelope: Envelope = [operation.item, entry.subscription, entry.nextSequence, body];
    entry.nextSequence += 1;
    entry.send(envelope);
  }

  end(cell: Cell, stream: number, reason: StreamEndReason, cause?: ThrownError): void {
    const entry = this.#publications.get(stream);
    if (entry === undefined) return;
    assert(entry.cell === cell, 'an actor ends only streams of its own');
    this.#forgetPublication(stream);
    entry.send(ended(entry.subscription, entry.nextSequence, reason, cause));
  }

  receiveItem(subscription: number, sequence: number, body: unknown, arrival: Arrival): boolean {
    const entry = this.#subscriptions.get(subscription);
    if (entry === undefined) return false;
    assert(sequence >= entry.nextSequence, 'no item comes twice');
    if (sequence !== entry.nextSequence) {
      this.#tellUnsubscribed(subscription);
      this.#endSubscription(subscription, 'gap');
      return false;
    }
    entry.nextSequence += 1;
    this.#kernel.deliver(entry.cell, { type: 'item', id: entry.id, body }, arrival);
    return true;
  }

  receiveEnded(subscription: number, sequence: number, reason: StreamEndReason, cause?: ThrownError): void {
    const entry = this.#subscriptions.get(subscription);
    if (entry === undefined) return;
    this.#endSubscription(subscription, sequence === entry.nextSequence ? reason : 'gap', cause);
  }

  peerGone(peer: string): void {
    for (const [subscription, entry] of this.#subscriptions) {
      if (entry.peer === peer)
        this.#kernel.noticeDeath(entry.to, entry.cell, () => this.#endSubscription(subscription, 'peerFailed'));
    }
    for (const stream of this.#streamOf.get(peer)?.values() ?? []) {
      const { from, cell } = must(this.#forgetPublication(stream), 'a stream of the lost thread');
      const cancel = (): void => this.#kernel.deliver(cell, { type: 'unsubscribed', stream });
      this.#kernel.withheld.whenReachable(from, cell.self.path, cancel);
    }
    this.#streamOf.delete(peer);
  }

  actorGone(cell: Cell, cause?: ThrownError): void {
    for (const id of cell.subscriptions.keys()) this.unsubscribe(cell, id);
    for (const stream of cell.streams) this.end(cell, stream, 'peerFailed', cause);
    assert(cell.subscriptions.size === 0 && cell.streams.size === 0, 'an actor that is gone has no streams');
  }

  #sender(peer: string, from: string, to: string, isReliable: boolean): Send {
    if (!isReliable) {
      // The next message reveals a lost item, but nothing would reveal a lost end.
      return (envelope) =>
        envelope[0] === operation.ended
          ? new Retransmission(this.#kernel, peer, from, to).send(envelope)
          : this.#kernel.send(peer, from, to, envelope);
    }
    const retransmission = new Retransmission(this.#kernel, peer, from, to);
    return (envelope) => retransmission.send(envelope);
  }

  #tellUnsubscribed(subscription: number): void {
    this.#subscriptions.get(subscription)?.send([operation.unsubscribe, subscription]);
  }

  #endSubscription(subscription: number, reason: StreamEndReason, cause?: ThrownError): void {
    const entry = this.#forgetSubscription(subscription);
    if (entry !== undefined)
      this.#kernel.deliver(entry.cell, { type: 'ended', id: entry.id, reason, ...(cause && { cause }) });
  }

  #forgetSubscription(subscription: number): Subscription | undefined {
    const entry = this.#subscriptions.get(subscription);
    if (entry === undefined) return undefined;
    this.#subscriptions.delete(subscription);
    entry.cell.subscriptions.delete(entry.id);
    return entry;
  }

  #forgetPublication(stream: number): Publication | undefined {
    const entry = this.#publications.get(stream);
    if (entry === undefined) return undefined;
    this.#publications.delete(stream);
    entry.cell.streams.delete(stream);
    this.#streamOf.get(entry.peer)?.delete(entry.subscription);
    return entry;
  }
}

function ended(subscription: number, sequence: number, reason: StreamEndReason, cause?: ThrownError): Envelope {
  const parts = [operation.ended, subscription, sequence, reason] as const;
  return cause === undefined ? parts : [...parts, cause];
}
