/** Actors whose messages are typed from their definition to `tell` and `ask`. */
import type { Observable } from 'rxjs';
import { callback, requireArgument, textMatching } from '../../base/argument-checks.ts';
import type { CustomActorContext } from './custom-actor.ts';

/** Functions by the name of their message. Each takes the payload. */
export type MessageHandlers = Readonly<Record<string, (payload: never) => unknown>>;

/** What an actor does in one incarnation. */
export interface ActorBehaviour {
  /** Handle the messages of `tell`. A Promise or an Observable runs to its end. An error is a crash of the actor. */
  readonly tells?: MessageHandlers;
  /** Answer `ask` with a value, a Promise, or the first value of an Observable. An error goes to the asker. */
  readonly asks?: MessageHandlers;
  /** The work that the actor does by itself. A Promise or an Observable runs to its end. An error is a crash. */
  readonly run?: () => unknown;
}

export type ActorContext<Args = unknown> = Pick<
  CustomActorContext<Args>,
  'name' | 'args' | 'api' | 'actor' | 'lock$' | 'leadership$' | 'sleep' | 'scheduler' | 'nowMs' | 'random' | 'log'
>;

export interface ActorDefinition<Args = unknown, Behaviour extends ActorBehaviour = ActorBehaviour> {
  /** The URL of the module whose default export this is. */
  readonly module: string;
  readonly start: (context: ActorContext<Args>) => Behaviour | Promise<Behaviour>;
}

/** The handlers of one kind. `Actor` is the type of a definition or of a behaviour. */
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

/** The arguments of `tell` or `ask` after the name of the message. */
export type PayloadOf<Handler, Options = never> = Handler extends (...payload: infer Payload) => unknown
  ? [] extends Payload
    ? [payload?: Payload[0], options?: Options]
    : [payload: Payload[0], options?: Options]
  : never;

export type AnswerOf<Handler> = Handler extends (payload: never) => infer Reply ? FirstValue<Awaited<Reply>> : never;

export type FirstValue<Reply> = Reply extends Observable<infer Value> ? Value : Reply;

/** The messages to an actor. `Actor` is the type of its definition or of its behaviour. */
export interface ActorMessages<Actor> {
  /** Sends a message. Its delivery is not confirmed. */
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

/** An actor of which nothing is known. */
export type UntypedBehaviour = Record<'tells' | 'asks', Record<string, (payload?: unknown) => unknown>>;

export const askTimeoutMs = 5_000;

/**
 * Defines an actor, which must be the default export of its module. `module` is `import.meta.url`, from where each
 * incarnation loads the code anew. `start` is called once for each incarnation, and messages wait until it has ended.
 * @example const greeter = defineActor(import.meta.url, () => ({ asks: { greet: (name: string) => `Hi ${name}` } }));
 */
export function defineActor<Args, Behaviour extends ActorBehaviour>(
  module: string,
  start: (context: ActorContext<Args>) => Behaviour | Promise<Behaviour>,
): ActorDefinition<Args, Behaviour> {
  requireArgument('defineActor: module', textMatching(/:/, 'import.meta.url'), module);
  requireArgument('defineActor: start', callback, start);
  return { module, start };
}
