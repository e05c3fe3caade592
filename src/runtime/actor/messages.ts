/**
 * Messages to other actors. The address of the receiver decides which messages the compiler accepts, and which types
 * their replies and items have. Flows, streams and step machines send these messages with `ask` and `askAll` (flow.ts),
 * with `ask$` and `stream$` (interactions.ts), and with `Exchanges`.
 */
import type { Effect, Overflow } from './effect.ts';
import type { ActorPath, Body, ItemOf, Protocol, ReplyOf, RequestOf } from './protocol.ts';

declare const replied: unique symbol;

/** A request to another actor. */
export interface AskRequest<Reply = unknown> {
  readonly to: string;
  readonly body: Body;
  readonly timeoutMs: number;
  /** See the effect `ask`. */
  readonly isReliable?: boolean;
  /** Never present. It tells the compiler the type of the reply. */
  readonly [replied]?: Reply;
}

/** A request as the step of a flow. */
export interface AskStep<Reply = unknown> extends AskRequest<Reply> {
  readonly type: 'ask';
}

/** A subscription to a stream of another actor. */
export interface StreamRequest<Item = unknown> {
  readonly to: string;
  readonly body: Body;
  /** The number of items that can be in transit. */
  readonly credit: number;
  /** See the effect `subscribe`. */
  readonly isReliable?: boolean;
  /** Never present. It tells the compiler the type of the items. */
  readonly [replied]?: Item;
}

export function askRequest<P extends Protocol, Type extends keyof P['asks'] & string>(
  to: ActorPath<P>,
  type: Type,
  request: RequestOf<P['asks'][Type]>,
  timeoutMs: number,
): AskStep<ReplyOf<P['asks'][Type]>> {
  return { type: 'ask', to, body: { type, request }, timeoutMs };
}

export function subscription<P extends Protocol, Type extends keyof P['streams'] & string>(
  to: ActorPath<P>,
  type: Type,
  request: RequestOf<P['streams'][Type]>,
  credit: number,
): StreamRequest<ItemOf<P['streams'][Type]>> {
  return { to, body: { type, request }, credit };
}

/** Returns a request or a subscription that outlasts a partition, as the TCP connection for which it stands would. */
export function reliably<Message extends AskRequest | StreamRequest>(message: Message): Message {
  return { isReliable: true, ...message };
}

/** Returns the effect that sends a message without a reply. */
export function tell<P extends Protocol, Type extends keyof P['tells'] & string>(
  to: ActorPath<P>,
  type: Type,
  message: P['tells'][Type],
  overflow?: Overflow,
): Extract<Effect, { type: 'send' }> {
  const body = { type, message };
  return overflow === undefined ? { type: 'send', to, body } : { type: 'send', to, body, overflow };
}
