/**
 * The inputs of an actor: everything that can happen to it. The host passes them to the actor one at a time. Each input
 * carries the time at which the current turn began, where a turn is one pass of the host's loop.
 */
import type { MonotonicMs, WallMs } from '../../base/brand.ts';
import type { Address } from './address.ts';
import type { ActorStatus, SendFailure, StreamEndReason } from './failure.ts';
import type { AnyProtocol, Ask, Protocol, Subscribe, Tell } from './protocol.ts';
import type { ThrownError } from './thrown.ts';

/** The time at which a turn began. All inputs of the turn have the same time. */
export interface ClockReading {
  readonly monotonicMs: MonotonicMs;
  readonly wallMs: WallMs;
}

/** Identifies a request that this actor received, until it is answered. Valid only on this host. */
export type RequestId = number;
/** Identifies a stream from this actor to one subscriber. Valid only on this host. */
export type StreamId = number;

/** The events of an actor's ports, by the names of the ports. An actor without a type for them gets unknown events. */
export type PortEvents = object;
export type AnyEvents = Readonly<Record<string, unknown>>;

/** `P` is the protocol of the actor, `Events` are the events of its ports, and `Args` are its arguments. */
export type InputBody<P extends Protocol = AnyProtocol, Events extends PortEvents = AnyEvents, Args = unknown> =
  | { readonly type: 'started' }
  | { readonly type: 'tell'; readonly from: Address; readonly body: Tell<P> }
  /** Respond with a `reply` effect within `timeoutMs`. Later replies are dropped. */
  | {
      readonly type: 'ask';
      readonly from: Address;
      readonly request: RequestId;
      readonly timeoutMs: number;
      readonly body: Ask<P>;
    }
  /** The asking actor has cancelled, died or timed out. A reply would be dropped. */
  | { readonly type: 'cancelled'; readonly request: RequestId }
  /** `id` is the one from this actor's `ask` effect. */
  | { readonly type: 'reply'; readonly id: number; readonly body: unknown }
  | { readonly type: 'askFailed'; readonly id: number; readonly failure: SendFailure }
  /** A new subscriber. The actor may emit `credit` items before it gets more credit. */
  | {
      readonly type: 'subscribed';
      readonly from: Address;
      readonly stream: StreamId;
      readonly credit: number;
      readonly body: Subscribe<P>;
    }
  | { readonly type: 'credit'; readonly stream: StreamId; readonly messages: number }
  | { readonly type: 'unsubscribed'; readonly stream: StreamId }
  /** An item of the stream to which this actor subscribed under `id`. */
  | { readonly type: 'item'; readonly id: number; readonly body: unknown }
  | { readonly type: 'ended'; readonly id: number; readonly reason: StreamEndReason; readonly cause?: ThrownError }
  | { readonly type: 'watched'; readonly path: string; readonly incarnation: number; readonly status: ActorStatus }
  /** Only for spawned actors: the result of each `spawn` effect, in their order. */
  | { readonly type: 'spawned'; readonly isTaken: boolean }
  /** The result of `stopChildren`. */
  | { readonly type: 'childrenEnded' }
  /**
   * `lateMs`: how late the timer fired. `watchedLagMs`: how far the threads of watched actors are behind with their
   * work, at most; 0 unless the timer was set with `tellsLag`. Pauses of threads do not count.
   */
  | { readonly type: 'timer'; readonly key: string; readonly lateMs: number; readonly watchedLagMs: number }
  /** An event of one of this actor's ports, such as a completed write or an HTTP request. */
  | {
      [Port in keyof Events & string]: { readonly type: 'io'; readonly port: Port; readonly event: Events[Port] };
    }[keyof Events & string]
  /** The arguments of this actor have changed. Later incarnations start with the new ones. */
  | { readonly type: 'reconfigured'; readonly args: Args }
  /** The actor must finish its work and end with a `stop` effect. Otherwise the host ends it after a grace period. */
  | { readonly type: 'stop' };

export type Input<P extends Protocol = AnyProtocol, Events extends PortEvents = AnyEvents, Args = unknown> = InputBody<
  P,
  Events,
  Args
> &
  ClockReading;
