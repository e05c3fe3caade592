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
  NEVER,
  type Observable,
  Subject,
  startWith,
  switchMap,
  take,
  takeUntil,
  tap,
} from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { Contender } from '../coordination/contender.ts';
import { type Contest, electionContest, lockContest } from '../coordination/contest.ts';
import type { Fence } from '../replica/recipes/election.ts';
import { type FencedWrites, fencedWrites } from './fenced-writes.ts';
import type { StoreClient } from './store-client.ts';
import { throwIfPermanent } from './store-request-error.ts';

/** A lock or leadership that an actor holds. */
export interface ActorHold extends FencedWrites {
  /** The fencing token: the lock or leadership is held as long as its key has this create revision. */
  readonly fence: Fence;
  /** Aborted when the lock or leadership is lost or released. */
  readonly signal: AbortSignal;
}

const leaseSeconds = 2;

export class ActorLocks {
  /** Emits nothing. The actor merges it into its effects. */
  readonly upkeep$: Observable<never>;
  /** Emits when the actor has given up all locks and elections, after it was asked to stop. */
  readonly released$: Observable<unknown>;
  readonly #context: StreamContext;
  readonly #stop$: Observable<unknown>;
  readonly #store: StoreClient;
  /** The number of locks and elections for which the actor has not sent the last request. */
  readonly #open$ = new BehaviorSubject(0);
  /** Releases outlive the subscriptions that cause them. */
  readonly #releases$ = new Subject<Observable<unknown>>();
  readonly #refused$ = new Subject<object>();
  #isStopping = false;

  constructor(store: StoreClient, context: StreamContext, stop$: Observable<unknown>) {
    this.#context = context;
    this.#stop$ = stop$;
    this.#store = store;
    this.upkeep$ = merge(
      stop$.pipe(tap(() => (this.#isStopping = true))),
      context.args$.pipe(tap(() => store.refreshReplicas())),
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

  /** Ends the hold with this fence, because a write that carries it was refused. */
  refuse(fence: object): void {
    this.#refused$.next(fence);
  }

  /** Emits the leadership while this actor has it, and null while it does not. */
  leadership$(name: string): Observable<ActorHold | null> {
    return this.#holds$(electionContest(name, this.#context.self.path));
  }

  /** Emits the lock while this actor has it, and null while it waits. */
  lock$(name: string): Observable<ActorHold | null> {
    return this.#holds$(lockContest(name, { waits: true }));
  }

  #holds$(contest: Contest): Observable<ActorHold | null> {
    return defer(() => {
      let ending: AbortController | null = null;
      const end = (): void => ending?.abort(new Error(`the ${contest.title} is not held any more`));
      return this.#fences$(contest).pipe(
        map((fence) => {
          end();
          if (fence === null) return null;
          ending = new AbortController();
          const writes = fencedWrites(this.#store, fence, contest.title, () => this.refuse(fence));
          return { fence, signal: ending.signal, ...writes };
        }),
        finalize(end),
      );
    });
  }

  /** Emits the fence while this actor is the holder, and null while it is not. After a loss, it competes again. */
  #fences$(contest: Contest): Observable<Fence | null> {
    const context = this.#context;
    const stepDown$ = (held: Fence): Observable<string> =>
      this.#refused$.pipe(
        filter((fence) => fence === held),
        map(() => 'the store has refused a write'),
      );
    return defer(() => {
      // It does not complete, because `repeat` would subscribe again without end.
      if (this.#isStopping) return NEVER.pipe(startWith(null));
      const options = {
        ttlSeconds: leaseSeconds,
        isTtlFixed: false,
        replicas: this.#store.refreshReplicas(),
        checkFailure: throwIfPermanent,
        stepDown$,
      };
      const contender = new Contender(contest, options, context);
      return this.#counted$(
        contender.compete$().pipe(
          map((event) => (event.type === 'held' ? event.fence : null)),
          finalize(() => this.#releases$.next(contender.release$(leaseSeconds * 1_000))),
          takeUntil(this.#stop$),
          endWith(null),
          startWith(null),
          distinctUntilChanged(),
        ),
      );
    });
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
