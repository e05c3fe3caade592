/**
 * The locks and leaderships of a user's actor. Programs use the same `Contender`, so programs and actors can compete.
 *
 * An actor that was paused can lose them without noticing. Therefore its writes carry a fence, with which the store
 * refuses them after another one has taken over.
 */

import {
  BehaviorSubject,
  debounceTime,
  defer,
  distinctUntilChanged,
  endWith,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  repeat,
  Subject,
  startWith,
  switchMap,
  take,
  takeUntil,
  tap,
  timer,
} from 'rxjs';
import { ActorApi } from '../../kubernetes/actor-api/actor-api.ts';
import { Contender } from '../../kubernetes/election/contender.ts';
import { type Contest, electionContest, lockContest } from '../../kubernetes/election/contest.ts';
import { FencedStore } from '../../kubernetes/election/fenced-store.ts';
import { electionRetryMs } from '../../kubernetes/election/limits.ts';
import { StoreRequests } from '../../kubernetes/election/store-requests.ts';
import type { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { Fence } from '../../kubernetes/protocol/apiserver.ts';
import type { StoreRef } from '../../kubernetes/protocol/store.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { traced } from '../../runtime/spawned/call-sites.ts';
import type { Fence as StoreFence } from '../../store/replica/recipes/election.ts';

/** The handle of a lock or leadership that an actor holds. Its writes are fenced, so they fail once it is lost. */
export interface ActorLockHandle extends Pick<FencedStore, 'put$' | 'transaction$'> {
  /** A fenced Kubernetes API client, whose writes fail with a Conflict once the lock or leadership is lost. */
  readonly api: ActorApi;
  /** The fencing token: the lock or leadership is held as long as its key has this create revision. */
  readonly fence: Fence;
  /** Aborted when the lock or leadership is lost or released. */
  readonly signal: AbortSignal;
}

/** The arguments of a spawned actor that are used here. */
interface StoreArgs {
  readonly replicas: readonly StoreRef[];
}

const leaseSeconds = 2;

export class ActorLocks {
  /** Emits nothing. The actor merges it into its effects. */
  readonly upkeep$: Observable<never>;
  /** Emits when the actor has given up all locks and elections, after it was asked to stop. */
  readonly released$: Observable<unknown>;
  readonly #connection: () => ApiConnection;
  readonly #context: StreamContext<StoreArgs>;
  readonly #stop$: Observable<unknown>;
  readonly #store = new StoreRequests();
  /** The number of locks and elections for which the actor has not sent the last request. */
  readonly #open$ = new BehaviorSubject(0);
  /** Releases outlive the subscriptions that cause them. */
  readonly #releases$ = new Subject<Observable<unknown>>();
  readonly #refused$ = new Subject<Fence>();
  /** The fences of the elections that `leads$` has won, the last one last. */
  readonly #won = new Set<Fence>();

  constructor(connection: () => ApiConnection, context: StreamContext<StoreArgs>, stop$: Observable<unknown>) {
    this.#connection = connection;
    this.#context = context;
    this.#stop$ = stop$;
    this.#store.replicas.replace(context.args.replicas);
    this.upkeep$ = merge(
      context.args$.pipe(tap(({ replicas }) => this.#store.replicas.replace(replicas))),
      this.#releases$.pipe(mergeMap((release$) => this.#counted$(release$))),
    ).pipe(ignoreElements());
    this.released$ = stop$.pipe(
      switchMap(() => this.#open$),
      // A lock that ends in this step begins its release in the same step.
      debounceTime(0, context.scheduler),
      filter((count) => count === 0),
      take(1),
    );
  }

  /** Returns the API for all work of the actor. While the actor leads, its writes depend on that. */
  api(): ActorApi {
    return new ActorApi(this.#connection, this.#context, {
      fence: () => [...this.#won].at(-1) ?? null,
      refused: (fence) => this.#refused$.next(fence),
    });
  }

  /** Emits whether this actor leads. */
  leads$(name: string): Observable<boolean> {
    return defer(() => {
      let won: Fence | null = null;
      const leave = (): void => {
        if (won !== null) this.#won.delete(won);
      };
      return this.#fences$(this.#election(name)).pipe(
        tap((fence) => {
          leave();
          won = fence;
          if (fence !== null) this.#won.add(fence);
        }),
        finalize(leave),
        map((fence) => fence !== null),
      );
    });
  }

  /** Emits the leadership while this actor has it, and null while it does not. */
  leadership$(name: string): Observable<ActorLockHandle | null> {
    return this.#holds$(this.#election(name));
  }

  /** Emits the lock while this actor has it, and null while it waits. */
  lock$(name: string): Observable<ActorLockHandle | null> {
    return this.#holds$(lockContest(name, { waits: true }));
  }

  #election(name: string): Contest {
    return electionContest(name, this.#context.self.path);
  }

  #holds$(contest: Contest): Observable<ActorLockHandle | null> {
    return defer(() => {
      let ending: AbortController | null = null;
      const end = (): void => ending?.abort(new Error(`the ${contest.title} is not held any more`));
      return this.#fences$(contest).pipe(
        map((fence) => {
          end();
          if (fence === null) return null;
          ending = new AbortController();
          return this.#holdOf(fence, ending.signal);
        }),
        finalize(end),
      );
    });
  }

  /** Emits the fence while this actor is the holder, and null while it is not. After a loss, it competes again. */
  #fences$(contest: Contest): Observable<StoreFence | null> {
    const context = this.#context;
    const options = { ttlSeconds: leaseSeconds, isTtlFixed: false, replicas: this.#store.replicas };
    return defer(() => {
      const contender = new Contender(contest, options, context);
      let held: StoreFence | null = null;
      const term$ = contender.compete$().pipe(
        map((event) => (held = event.type === 'held' ? event.fence : null)),
        takeUntil(this.#refused$.pipe(filter((fence) => fence === held))),
        endWith(null),
        // Others need not wait until the lease expires, and this actor does not wait behind its own old key.
        finalize(() => this.#releases$.next(contender.release$(leaseSeconds * 1_000))),
      );
      return this.#counted$(
        term$.pipe(
          repeat({ delay: () => timer(electionRetryMs, context.scheduler) }),
          takeUntil(this.#stop$),
          endWith(null),
          startWith(null),
          distinctUntilChanged(),
        ),
      );
    });
  }

  #holdOf(fence: StoreFence, signal: AbortSignal): ActorLockHandle {
    const refused = (): void => this.#refused$.next(fence);
    const store = new FencedStore(fence, this.#store, this.#context, refused);
    return {
      fence,
      signal,
      api: new ActorApi(this.#connection, this.#context, { fence: () => fence, refused }),
      put$: (key, value) => traced(() => store.put$(key, value)),
      transaction$: (transaction) => traced(() => store.transaction$(transaction)),
    };
  }

  #counted$<T>(source$: Observable<T>): Observable<T> {
    return defer(() => {
      this.#count(1);
      return source$.pipe(finalize(() => this.#count(-1)));
    });
  }

  #count(change: number): void {
    this.#open$.next(this.#open$.value + change);
  }
}
