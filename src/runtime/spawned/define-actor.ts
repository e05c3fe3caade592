/** Actors whose messages are typed from their definition to `tell` and `ask`. */
import type { Observable, ObservableInput } from 'rxjs';
import type { StreamContext } from '../actor/actor.ts';
import type { ActorStatus } from '../actor/failure.ts';
import type { ActorStream } from './actor-stream.ts';
import type { CustomEffect } from './custom-effect.ts';
import type { ContextServices } from './services.ts';
import type { ChildOptions } from './spawn-options.ts';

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
  /**
   * The streams that others can subscribe to. Each handler is called once per subscriber, and returns an Observable, a
   * generator or an array. A generator waits for a slow subscriber. An error is passed to the subscriber.
   */
  readonly streams?: MessageHandlers;
  /**
   * The number of `tells` and `asks` handlers that can be in progress at once. With 1, the next message waits until the
   * handler has finished, also across `await`. Default: no limit.
   */
  readonly concurrency?: number;
  /**
   * Cleans up when the actor stops or crashes, after its children have ended. A stop waits up to two seconds for a
   * returned Promise or Observable. After a crash, the hook cannot send messages or wait. A kill does not call it.
   */
  readonly stop?: () => unknown;
}

/** The context that `defineActor` passes. It also has the members of `ContextServices`. */
export type ActorContext<Args = unknown> = Omit<CustomActorContext<Args>, 'ask$' | 'tell' | 'tells$' | 'answers$'>;

export interface ActorDefinition<Args = unknown, Behaviour extends ActorBehaviour = ActorBehaviour> {
  /** The URL of the module that has this definition as its default export. */
  readonly module: string;
  readonly start: (context: ActorContext<Args>) => Behaviour | Promise<Behaviour>;
}

/** The `tells`, `asks` or `streams` handlers of an actor. `Actor` is the type of a definition or of a behaviour. */
export type HandlersOf<Actor, Kind extends 'tells' | 'asks' | 'streams'> = Actor extends {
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

/** The type of the items that a `streams` handler publishes. */
export type StreamItemOf<Handler> = Handler extends (payload: never) => infer Items
  ? Awaited<Items> extends Observable<infer Item> | AsyncIterable<infer Item> | Iterable<infer Item>
    ? Item
    : unknown
  : never;

declare const handlers: unique symbol;

/**
 * A reference to a spawned actor. It stays valid across restarts, and can be sent in messages and arguments. `Actor` is
 * the type of a definition, or an interface with some of its `tells`, `asks` and `streams`.
 */
export interface ActorRef<Actor = UntypedBehaviour> extends ActorMessages<Actor> {
  /** The path of the actor, such as `chat` or `chat/lobby`. */
  readonly name: string;
  /** Never present. It lets the compiler refuse a reference to an actor that lacks a handler. */
  readonly [handlers]?: {
    readonly tells: HandlersOf<Actor, 'tells'>;
    readonly asks: { [Type in keyof HandlersOf<Actor, 'asks'>]: AnswerOf<HandlersOf<Actor, 'asks'>[Type]> };
    readonly streams: {
      [Type in keyof HandlersOf<Actor, 'streams'>]: StreamItemOf<HandlersOf<Actor, 'streams'>[Type]>;
    };
  };
  /** Emits the status of the actor, initially and on each change. */
  readonly status$: Observable<ActorStatus>;
  /**
   * Sends a one-way message like `tell`, and resolves when it has arrived and the mailbox has room for more. Rejects
   * with AskFailedError.
   */
  send<Type extends keyof HandlersOf<Actor, 'tells'>>(
    type: Type,
    ...rest: PayloadOf<HandlersOf<Actor, 'tells'>[Type], AskOptions>
  ): Promise<void>;
  /** Returns one of the actor's `streams`, to subscribe to or to read with `for await`. */
  stream$<Type extends keyof HandlersOf<Actor, 'streams'>>(
    type: Type,
    ...rest: PayloadOf<HandlersOf<Actor, 'streams'>[Type]>
  ): ActorStream<StreamItemOf<HandlersOf<Actor, 'streams'>[Type]>>;
  /** Stops the actor and its children. Resolves when it has ended. */
  stop(): Promise<void>;
}

/** The behaviour of an actor whose message types are unknown. */
export type UntypedBehaviour = Record<'tells' | 'asks' | 'streams', Record<string, (payload?: unknown) => unknown>>;

export const askTimeoutMs = 5_000;

/**
 * An actor: a function that takes a context and returns a stream of effects. `Cluster.spawn` starts the default export
 * of a module. The function is called when the actor starts, and again after each restart. If the stream fails, the
 * actor is restarted. If the stream completes, the actor stays alive.
 */
export type CustomActor<Args = unknown> = (context: CustomActorContext<Args>) => Observable<CustomEffect>;

export interface CustomActorContext<Args = unknown>
  extends Pick<StreamContext<Args>, 'args' | 'random' | 'scheduler' | 'ask$'>,
    ContextServices {
  /** The path of this actor, such as `chat` or `chat/lobby`. */
  readonly name: string;
  /** Aborted when this incarnation stops or crashes. Pass it to work that the runtime cannot end, such as `fetch`. */
  readonly signal: AbortSignal;
  /**
   * Starts a child at the path `PARENT/NAME`. It ends when this actor stops or crashes. Rejects
   * if the name is taken, and with the child's error if its start fails.
   */
  readonly spawn: <ChildArgs, Behaviour extends ActorBehaviour>(
    name: string,
    actor: ActorDefinition<ChildArgs, Behaviour>,
    ...options: undefined extends ChildArgs
      ? [ChildOptions<NoInfer<ChildArgs>>?]
      : [ChildOptions & { readonly args: NoInfer<ChildArgs> }]
  ) => Promise<ActorRef<Behaviour>>;
  /** Stops this actor and its children. It is not restarted. */
  readonly stop: () => void;
  /** The wall clock in milliseconds. In a simulated cluster, this is virtual time, as with `scheduler`. */
  readonly nowMs: () => number;
  /** Resolves after this time on the actor's clock, unless the actor is stopped or restarted first. */
  readonly sleep: (durationMs: number) => Promise<void>;
  /** Returns a reference to a spawned actor. Pass the type of its definition: `actor<typeof counter>('counter')`. */
  readonly actor: <Actor = UntypedBehaviour>(name: string) => ActorRef<Actor>;
  /** Adds a line to `cluster.logs$`. */
  readonly log: (message: string, fields?: Readonly<Record<string, unknown>>) => void;
  /**
   * Returns an effect that sends a message to another spawned actor, where it arrives in `tells$(type)`. The message is
   * sent when this actor emits the effect. Delivery is not acknowledged, so the message can be lost.
   */
  readonly tell: (actor: string, type: string, message?: unknown) => CustomEffect;
  /** Emits the messages of one type that others send to this actor with `tell`. */
  readonly tells$: <Message>(type: string) => Observable<Message>;
  /**
   * Replies to `ask` requests of one type with a value, a Promise, or the first value of an Observable. As in RxJS, an
   * array or a generator is treated as a stream of its values. Merge the result into the stream that the actor returns.
   */
  readonly answers$: <Request, Reply>(
    type: string,
    reply: (request: Request) => ObservableInput<Reply> | Reply,
  ) => Observable<CustomEffect>;
}
