/**
 * Passes each envelope (envelope.ts) that a host has received to the part that handles its kind, such as the table of
 * asks or of streams. Envelopes without a receiver are counted as dead letters, and their flow control credit is
 * returned to the link.
 */

import { unreachable } from '../../../base/assert.ts';
import { isStopRequest } from '../../actor/control.ts';
import type { AnyProtocol, Tell } from '../../actor/protocol.ts';
import type { HostParts } from '../host-parts.ts';
import type { Arrival, Kernel } from '../kernel.ts';
import { type Envelope, operation } from './envelope.ts';
import { type InboundLink, noteConsumed } from './mailbox.ts';
import type { HeldMessage } from './restart-buffer.ts';

type Addressed = Extract<Envelope, readonly [(typeof operation)['tell' | 'ask' | 'subscribe'], ...unknown[]]>;

/** Dispatches one envelope from `link`. `bytes` is its size in the link's window. */
export function dispatchEnvelope(parts: HostParts, link: InboundLink, envelope: Envelope, bytes: number): void {
  const { kernel, transport, asks, streams, watches, children } = parts;
  const arrival: Arrival = { link, bytes };
  const { peer } = link;
  if (intercept(parts, peer, envelope, bytes)) return consume(arrival);
  switch (envelope[0]) {
    case operation.tell:
      return deliverTell(kernel, arrival, envelope);
    case operation.ask:
      if (!asks.receiveAsk(peer, envelope, arrival)) consume(arrival);
      return;
    case operation.reply:
      if (!asks.receiveReply(envelope[1], envelope[2], arrival)) discard(kernel, arrival, 'reply');
      return;
    case operation.askFailed:
      consume(arrival);
      return asks.receiveFailure(envelope[1], envelope[2], envelope[3]);
    case operation.subscribe:
      if (kernel.cellAt(envelope[1]) === undefined) consume(arrival);
      return streams.receiveSubscribe(peer, envelope, arrival);
    case operation.credit:
      if (!streams.receiveCredit(peer, envelope[1], envelope[2], arrival)) consume(arrival);
      return;
    case operation.unsubscribe:
      consume(arrival);
      return streams.receiveUnsubscribe(peer, envelope[1]);
    case operation.item:
      if (!streams.receiveItem(envelope[1], envelope[2], envelope[3], arrival)) discard(kernel, arrival, 'item');
      return;
    case operation.ended:
      consume(arrival);
      return streams.receiveEnded(envelope[1], envelope[2], envelope[3], envelope[4]);
    case operation.cancel:
      consume(arrival);
      return asks.receiveCancel(peer, envelope[1]);
    case operation.watch:
      return watches.watchers.receiveWatch(peer, envelope[1], envelope[2], isAboutToStart(parts, envelope[1]));
    case operation.unwatch:
      return watches.watchers.receiveUnwatch(peer, envelope[1], envelope[2]);
    case operation.watchedAck:
      return watches.watchers.receiveAck(peer, envelope[1], envelope[2]);
    case operation.watched:
      if (envelope[4] === true) consume(arrival);
      return watches.receiveWatched(peer, envelope[1], envelope[2], envelope[3]);
    case operation.childOrder:
      return children.hosted.receive(peer, envelope[1], envelope[2]);
    case operation.childEvent:
      return children.receive(envelope[1], envelope[2]);
    case operation.marker:
      consume(arrival);
      return envelope[1] ? parts.drain.replied(peer) : transport.pass(peer, [operation.marker, true]);
    case operation.ping:
      kernel.send(peer, kernel.thread, peer, [operation.pong]);
      return;
    case operation.pong:
      return;
    case operation.consumed:
      return transport.peerConsumed(peer, envelope[1], envelope[2]);
    default:
      return unreachable(envelope);
  }
}

function isAboutToStart({ children, lifecycle }: HostParts, path: string): boolean {
  return children.hosted.isExpected(path) || lifecycle.isExpected(path);
}

/** Returns whether the host keeps an envelope for a later incarnation, or responds to it itself. */
function intercept(parts: HostParts, peer: string, envelope: Envelope, bytes: number): boolean {
  const { kernel, held, children, stops } = parts;
  const isAddressed =
    envelope[0] === operation.tell || envelope[0] === operation.ask || envelope[0] === operation.subscribe;
  if (isAddressed && children.hosted.isExpected(envelope[1])) children.hosted.holdMessages(envelope[1]);
  else if (envelope[0] === operation.ask && isStopRequest(envelope[6])) {
    // The supervisor of the top-level actors is no spawned actor, and responds for itself.
    const role = kernel.cellAt(envelope[1])?.role;
    if (role !== undefined && role.isSpawned !== true) return false;
    stops.receive(peer, envelope, envelope[6]);
    return true;
  }
  const isFull = isAddressed && (kernel.cellAt(envelope[1])?.mailbox.isOverLimit ?? held.isOverLimit(envelope[1]));
  if (isFull) refuse(parts, peer, envelope);
  return isFull || held.take(peer, envelope, bytes);
}

/** Turns a message for a full mailbox into a dead letter, and tells its sender if that waits for an outcome. */
function refuse({ kernel, streams }: HostParts, peer: string, envelope: Addressed): void {
  const [, to, from] = envelope;
  const body = envelope[0] === operation.tell ? envelope[4] : envelope[6];
  kernel.addDeadLetter('mailboxFull', to, from, body.type);
  if (envelope[0] === operation.ask) kernel.send(peer, to, from, [operation.askFailed, envelope[4], 'mailboxFull']);
  else if (envelope[0] === operation.subscribe) streams.reject(peer, envelope);
}

/** Dispatches a message that has waited for its receiver. Its link has the credit back already. */
export function dispatchHeld(parts: HostParts, { peer, envelope, bytes }: HeldMessage): void {
  dispatchEnvelope(parts, { peer, messages: 0, bytes: 0 }, envelope, bytes);
}

function deliverTell(
  kernel: Kernel,
  arrival: Arrival,
  [, to, from, incarnation, body]: Extract<Envelope, readonly [typeof operation.tell, ...unknown[]]>,
): void {
  const cell = kernel.cellAt(to);
  if (cell === undefined) {
    consume(arrival);
    kernel.addDeadLetter('noSuchActor', to, from, body.type);
    return;
  }
  kernel.deliver(cell, { type: 'tell', from: { path: from, incarnation }, body: body as Tell<AnyProtocol> }, arrival);
}

function discard(kernel: Kernel, arrival: Arrival, type: string): void {
  consume(arrival);
  kernel.addDeadLetter(type === 'reply' ? 'lateReply' : 'earlierIncarnation', kernel.thread, arrival.link.peer, type);
}

function consume({ link, bytes }: Arrival): void {
  noteConsumed(link, bytes);
}
