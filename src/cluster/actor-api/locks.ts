/**
 * The locks and leaderships of an actor that a user wrote. They are those of `Cluster.acquireLock` and
 * `Cluster.winElection`, so programs and actors can take turns.
 *
 * An actor that was paused can lose them without noticing. Therefore its writes carry a fence, with which the store
 * refuses them after another one has taken over.
 */

import {
  BehaviorSubject,
  concat,
  debounceTime,
  defer,
  distinctUntilChanged,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  Subject,
  startWith,
  switchMap,
  take,
  takeUntil,
  takeWhile,
  tap,
} from 'rxjs';
import { FencedStore } from '../../kubernetes/election/fenced-store.ts';
import { leadership$ } from '../../kubernetes/election/leadership.ts';
import { lock$ } from '../../kubernetes/election/lock.ts';
import { StoreRequests } from '../../kubernetes/election/store-requests.ts';
import type { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { Fence } from '../../kubernetes/protocol/apiserver.ts';
import type { StoreRef } from '../../kubernetes/protocol/store.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import { ActorApi } from './actor-api.ts';
import { traced } from './call-sites.ts';

/** A lock or a leadership that an actor has. Its writes are refused after it was lost. */
export interface Hold extends Pick<FencedStore, 'put$' | 'transaction$'> {
  /** The Kubernetes API. Its writes fail with a Conflict after the loss. */
  readonly api: ActorApi;
  /** The condition that the lock or leadership is still held: its key has this create revision. */
  readonly fence: Fence;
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
  readonly #afterwards$ = new Subject<() => Flow<void>>();
  readonly #refused$ = new Subject<Fence>();
  /** The fences of the elections that `leads$` has won, the last one last. */
  readonly #won = new Set<Fence>();

  constructor(connection: () => ApiConnection, context: StreamContext<StoreArgs>, stop$: Observable<unknown>) {
    this.#connection = connection;
    this.#context = context;
    this.#stop$ = stop$;
    this.upkeep$ = merge(
      context.args$.pipe(tap(({ replicas }) => this.#store.replicas.replace(replicas))),
      this.#afterwards$.pipe(mergeMap((run) => context.run$(run).pipe(finalize(() => this.#count(-1))))),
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
      return this.#elected$(name).pipe(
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
  leadership$(name: string): Observable<Hold | null> {
    return this.#elected$(name).pipe(map((fence) => this.#holdOf(fence)));
  }

  /** Emits the lock while this actor has it, and null while it waits. */
  lock$(name: string): Observable<Hold | null> {
    const candidacy = {
      prefix: `lock/${name}`,
      ttlSeconds: leaseSeconds,
      replicas$: this.#replicas$(),
      afterwards: (run: () => Flow<void>): void => {
        this.#count(1);
        this.#afterwards$.next(run);
      },
    };
    return this.#counted$(
      concat(lock$(candidacy, this.#context).pipe(takeUntil(this.#stop$)), of(null)).pipe(
        startWith(null),
        distinctUntilChanged(),
        map((fence) => this.#holdOf(fence)),
      ),
    );
  }

  #elected$(name: string): Observable<Fence | null> {
    return defer(() => {
      let won: Fence | null = null;
      const candidacy = {
        key: `election/${name}`,
        name: this.#context.self.path,
        ttlSeconds: leaseSeconds,
        replicas$: this.#replicas$(),
        refusals$: this.#refused$.pipe(
          filter((fence) => fence === won),
          map(() => 'a write was refused by the store'),
        ),
        resign$: this.#stop$,
      };
      return this.#counted$(
        leadership$(candidacy, this.#context).pipe(
          takeWhile(({ type }) => type !== 'resigned'),
          map((event) => (event.type === 'elected' ? event.fence : null)),
          startWith(null),
          distinctUntilChanged(),
          tap((fence) => {
            won = fence;
          }),
        ),
      );
    });
  }

  #holdOf(fence: Fence | null): Hold | null {
    if (fence === null) return null;
    const guard = { fence: () => fence, refused: () => this.#refused$.next(fence) };
    const store = new FencedStore(fence, this.#store, this.#context);
    return {
      fence,
      api: new ActorApi(this.#connection, this.#context, guard),
      put$: (key, value) => traced(() => store.put$(key, value)),
      transaction$: (transaction) => traced(() => store.transaction$(transaction)),
    };
  }

  #replicas$(): Observable<readonly StoreRef[]> {
    return this.#context.args$.pipe(map(({ replicas }) => replicas));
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
