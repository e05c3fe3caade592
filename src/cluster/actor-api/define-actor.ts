/** Actors whose messages are typed from their definition to `tell` and `ask`. */
import type { Observable } from 'rxjs';
import type { CustomActorContext } from './custom-actor.ts';

/** Handlers by message type. Each receives the payload of the message. */
export type MessageHandlers = Readonly<Record<string, (payload: never) => unknown>>;

/** The message handlers and background work of an actor. They are created anew on each restart. */
export interface ActorBehaviour {
  /**
   * Handlers for `tell` messages. A returned Promise or Observable runs to completion, and an error crashes the actor.
   */
  readonly tells?: MessageHandlers;
  /**
   * Handlers for `ask` requests. Each replies with a value, a Promise, or the first value of an Observable. An error is
   * returned to the caller.
   */
  readonly asks?: MessageHandlers;
  /** Background work of the actor. A Promise or an Observable runs to completion, and an error crashes the actor. */
  readonly run?: () => unknown;
}

export type ActorContext<Args = unknown> = Pick<
  CustomActorContext<Args>,
  'name' | 'args' | 'api' | 'actor' | 'lock$' | 'leadership$' | 'sleep' | 'scheduler' | 'nowMs' | 'random' | 'log'
>;

export interface ActorDefinition<Args = unknown, Behaviour extends ActorBehaviour = ActorBehaviour> {
  /** The URL of the module that has this definition as its default export. */
  readonly module: string;
  readonly start: (context: ActorContext<Args>) => Behaviour | Promise<Behaviour>;
}

/** The `tells` or `asks` handlers of an actor. `Actor` is the type of a definition or of a behaviour. */
export type HandlersOf<Actor, Kind extends 'tells' | 'asks'> = Actor extends {
  readonly start: (context: never) => infer Behaviour;
}
  ? HandlersOf<Awaited<Behaviour>, Kind>
  : Actor extends { readonly [Name in Kind]: infer Handlers }
    ? Handlers
    : Record<never, never>;

export interface AskOptions {
  /** Default: 5,000. */
  readonly timeoutMs?: number;
}

/** The arguments of `tell` or `ask` after the message type. */
export type PayloadOf<Handler, Options = never> = Handler extends (...payload: infer Payload) => unknown
  ? [] extends Payload
    ? [payload?: Payload[0], options?: Options]
    : [payload: Payload[0], options?: Options]
  : never;

export type AnswerOf<Handler> = Handler extends (payload: never) => infer Reply ? FirstValue<Awaited<Reply>> : never;

export type FirstValue<Reply> = Reply extends Observable<infer Value> ? Value : Reply;

/** The typed `tell` and `ask` of an actor. `Actor` is the type of its definition or of its behaviour. */
export interface ActorMessages<Actor> {
  /** Sends a one-way message. Delivery is not acknowledged, so the message can be lost. */
  tell<Type extends keyof HandlersOf<Actor, 'tells'>>(
    type: Type,
    ...rest: PayloadOf<HandlersOf<Actor, 'tells'>[Type]>
  ): void;
  /** Resolves with the reply to a request. Rejects with AskFailedError. */
  ask<Type extends keyof HandlersOf<Actor, 'asks'>>(
    type: Type,
    ...rest: PayloadOf<HandlersOf<Actor, 'asks'>[Type], AskOptions>
  ): Promise<AnswerOf<HandlersOf<Actor, 'asks'>[Type]>>;
}

/** The behaviour of an actor whose message types are unknown. */
export type UntypedBehaviour = Record<'tells' | 'asks', Record<string, (payload?: unknown) => unknown>>;

export const askTimeoutMs = 5_000;
