/**
 * The wire format between hosts, each of which runs the actors of one thread. An envelope wraps a message with its
 * routing data. Envelopes are arrays instead of objects, because each message has one: `[operation, ...]`. Asks and
 * subscriptions have a number that is unique on the asking host. Replies refer to this number, so they need no path.
 */

import type { ActorStatus, SendFailureCode, StreamEndReason } from '../../actor/failure.ts';
import type { Body } from '../../actor/protocol.ts';
import type { ThrownError } from '../../actor/thrown.ts';
import type { ChildEvent, ChildOrder } from '../supervision/child-message.ts';

/**
 * The first element of an envelope. The values are part of the format between threads of one version, and are never
 * stored.
 */
export const operation = {
  tell: 1,
  ask: 2,
  cancel: 3,
  reply: 4,
  askFailed: 5,
  subscribe: 6,
  credit: 7,
  unsubscribe: 8,
  item: 9,
  ended: 10,
  watch: 11,
  unwatch: 12,
  watched: 13,
  ping: 14,
  pong: 15,
  consumed: 16,
  repeatedItem: 17,
  watchedAck: 18,
  childOrder: 19,
  childEvent: 20,
  marker: 21,
} as const;

type Operation = typeof operation;

/** The status of a watched actor. A later report of the same host has a higher `version`. */
export type StatusReport = readonly [version: number, incarnation: number, status: ActorStatus, needsAck: boolean];

export type Envelope =
  | readonly [op: Operation['tell'], to: string, from: string, incarnation: number, body: Body]
  | readonly [
      op: Operation['ask'],
      to: string,
      from: string,
      incarnation: number,
      id: number,
      timeoutMs: number,
      body: Body,
      /** Which lost messages of this exchange are sent again: those of a partition, or all. */
      retransmits?: 'cuts' | 'losses',
    ]
  | readonly [op: Operation['cancel'], id: number]
  | readonly [op: Operation['reply'], id: number, body: unknown]
  | readonly [op: Operation['askFailed'], id: number, code: SendFailureCode, cause?: ThrownError | undefined]
  | readonly [
      op: Operation['subscribe'],
      to: string,
      from: string,
      incarnation: number,
      id: number,
      credit: number,
      body: Body,
      isReliable?: true,
    ]
  | readonly [op: Operation['credit'], id: number, messages: number]
  | readonly [op: Operation['unsubscribe'], id: number]
  | readonly [op: Operation['item'], id: number, sequence: number, body: unknown]
  | readonly [op: Operation['ended'], id: number, sequence: number, reason: StreamEndReason, cause?: ThrownError]
  | readonly [op: Operation['watch'], path: string, id: number]
  | readonly [op: Operation['unwatch'], path: string, id: number]
  /** The status of a spawned actor is ordered: it stays behind the messages of that actor. */
  | readonly [op: Operation['watched'], path: string, id: number, report: StatusReport, isOrdered?: true]
  | readonly [op: Operation['watchedAck'], path: string, version: number]
  | readonly [op: Operation['childOrder'], path: string, order: ChildOrder]
  | readonly [op: Operation['childEvent'], path: string, event: ChildEvent]
  /** See drain.ts. */
  | readonly [op: Operation['marker'], isReturned: boolean]
  | readonly [op: Operation['ping']]
  | readonly [op: Operation['pong']]
  /** Refills the window of the sender by the messages and bytes that were consumed. */
  | readonly [op: Operation['consumed'], messages: number, bytes: number];

export type AskEnvelope = Extract<Envelope, readonly [Operation['ask'], ...unknown[]]>;

/** An item with the same body as the item before it in the batch. The decoder replaces it by a complete item. */
export type DuplicateItem = readonly [op: Operation['repeatedItem'], id: number, sequence: number];

/** Returns the body of a tell, an ask or a subscription, and which of them it is. Null for other envelopes. */
export function sentBody(
  envelope: Envelope,
): { readonly way: 'tell' | 'ask' | 'subscribe'; readonly body: Body } | null {
  if (envelope[0] === operation.tell) return { way: 'tell', body: envelope[4] };
  if (envelope[0] === operation.ask) return { way: 'ask', body: envelope[6] };
  return envelope[0] === operation.subscribe ? { way: 'subscribe', body: envelope[6] } : null;
}

/** Returns the type of the message in an envelope. Returns an empty string if it has none. */
export function bodyTypeOf(envelope: Envelope): string {
  const isBody = (part: unknown): boolean => typeof part === 'object' && part !== null && 'type' in part;
  const body = envelope.find(isBody) as Body | undefined;
  return body?.type ?? '';
}

/**
 * Returns whether an envelope can be sent although the window is used up. Control envelopes are few, and some of them
 * refill the window. A cancellation is not a control envelope, because it must not overtake its ask.
 */
export function isControl(envelope: Envelope): boolean {
  return envelope[0] >= operation.watch && envelope[0] !== operation.marker && !isOrderedStatus(envelope);
}

export function isOrderedStatus(envelope: Envelope): boolean {
  return envelope[0] === operation.watched && envelope[4] === true;
}

/** Returns the part of an envelope that is the same in each repetition of a run. A stack depends on the machine. */
export function repeatablePart(envelope: Envelope): readonly unknown[] {
  if (envelope[0] === operation.childOrder || envelope[0] === operation.childEvent)
    return [envelope[0], envelope[1], envelope[2].type];
  if (envelope[0] === operation.ended && envelope.length > 4)
    return [envelope[0], envelope[1], envelope[2], envelope[3]];
  return envelope[0] === operation.askFailed ? [envelope[0], envelope[1], envelope[2]] : envelope;
}
