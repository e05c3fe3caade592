/** The interface of the actors that users write. */
import type { Observable, ObservableInput } from 'rxjs';
import type { StreamContext } from '../actor/actor.ts';
import type { Effect } from '../actor/effect.ts';
import type { ActorBehaviour, ActorDefinition, ActorRef, UntypedBehaviour } from './define-actor.ts';
import type { ContextServices } from './services.ts';
import type { ChildOptions } from './spawn-options.ts';

/**
 * An actor: a function that takes a context and returns a stream of effects. `Cluster.spawn` starts the default export
 * of a module. The function is called when the actor starts, and again after each restart. If the stream fails, the
 * actor is restarted. If the stream completes, the actor stays alive.
 */
export type CustomActor<Args = unknown> = (context: CustomActorContext<Args>) => Observable<CustomEffect>;

/**
 * A line in the cluster's log, a message to another spawned actor (`to` is its name), or a reply made by `answers$`.
 */
export type CustomEffect = Extract<Effect, { readonly type: 'log' | 'send' | 'reply' }>;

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
