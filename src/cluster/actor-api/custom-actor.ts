/** The interface of the actors that users write. */
import type { Observable, ObservableInput } from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { ActorApi } from './actor-api.ts';
import { type ActorMessages, type UntypedBehaviour } from './define-actor.ts';
import type { Hold } from './locks.ts';

/**
 * An actor: a function that takes a context and returns a stream of effects. `Cluster.spawn` starts the default export
 * of a module. The function is called once for each incarnation of the actor. If the stream fails, the actor is
 * restarted. If the stream completes, the actor stays alive.
 */
export type CustomActor<Args = unknown> = (context: CustomActorContext<Args>) => Observable<CustomEffect>;

/**
 * A line in the cluster's log, a message to another spawned actor (`to` is its name), or a reply made by `answers$`.
 */
export type CustomEffect = Extract<Effect, { readonly type: 'log' | 'send' | 'reply' }>;

export interface CustomActorContext<Args = unknown>
  extends Pick<StreamContext<Args>, 'args' | 'random' | 'scheduler' | 'ask$'> {
  readonly name: string;
  /** The Kubernetes API. If a master fails, watches continue and requests are retried. */
  readonly api: ActorApi;
  /** The wall clock in milliseconds. In a simulated cluster, this is virtual time, as with `scheduler`. */
  readonly nowMs: () => number;
  /** Resolves after this time on the clock of the actor, unless this incarnation ends before. */
  readonly sleep: (durationMs: number) => Promise<void>;
  /** Returns another spawned actor. Pass the type of its definition: `actor<typeof counter>('counter')`. */
  readonly actor: <Actor = UntypedBehaviour>(name: string) => ActorMessages<Actor>;
  /** Adds a line to `cluster.logs$`. */
  readonly log: (message: string, fields?: Readonly<Record<string, unknown>>) => void;
  /**
   * Takes part in an election while there is a subscriber. Emits whether this actor is the leader, at first `false`.
   * `Cluster.winElection` takes part in the same elections. While this actor leads, all its writes through `api` depend
   * on that: if it has lost the leadership without noticing, they fail with a Conflict.
   * @deprecated Use `leadership$`, and write with the `api` of the leadership.
   */
  readonly leads$: (name: string) => Observable<boolean>;
  /**
   * Takes part in an election while there is a subscriber. Emits the leadership, and null while this actor does not
   * have it. Write with its `api`, `put$` and `transaction$`, which fail after the leadership was lost.
   * `Cluster.winElection` takes part in the same elections.
   */
  readonly leadership$: (name: string) => Observable<Hold | null>;
  /**
   * Waits for a lock while there is a subscriber. Emits the lock when this actor has it, and null while it does not.
   * The lock is released when you unsubscribe. `Cluster.acquireLock` uses the same locks.
   */
  readonly lock$: (name: string) => Observable<Hold | null>;
  /**
   * Returns a message to another spawned actor, where it arrives in `tells$(type)`. It is sent when this actor emits
   * it. The delivery is not confirmed.
   */
  readonly tell: (actor: string, type: string, message?: unknown) => CustomEffect;
  /** Emits the messages of one type that others send to this actor with `tell`. */
  readonly tells$: <Message>(type: string) => Observable<Message>;
  /**
   * Answers requests of one type with a value, a Promise, or the first value of an Observable. As in RxJS, an array
   * or a generator stands for its values. Merge the result into the stream that the actor returns.
   */
  readonly answers$: <Request, Reply>(
    type: string,
    reply: (request: Request) => ObservableInput<Reply> | Reply,
  ) => Observable<CustomEffect>;
}
