/**
 * The locks and leaderships of an actor that the user has spawned. The user's main program uses the same `Contender`
 * (../coordination/contender.ts), so it can compete with actors.
 *
 * An actor that was paused can lose them without noticing. Therefore its writes carry a fence (a fencing token), with
 * which the store refuses them after another one has taken over.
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
import { argumentProblem, options as optionsOf, wholeNumber } from '../../base/argument-checks.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { Contender } from '../coordination/contender.ts';
import { type Contest, electionContest, lockContest } from '../coordination/contest.ts';
import type { HoldReport } from '../coordination/hold-report.ts';
import type { FailedRequest } from '../coordination/lease-holder.ts';
import { SpareLease } from '../coordination/spare-lease.ts';
import { leaseTtlSecondsMax, leaseTtlSecondsMin } from '../replica/limits.ts';
import type { Fence } from '../replica/recipes/election.ts';
import { type FencedWrites, fencedWrites } from './fenced-writes.ts';
import type { StoreClient } from './store-client.ts';
import { invalidRequest, throwIfPermanent } from './store-request-error.ts';

/** A lock or leadership that an actor holds. */
export interface ActorHold extends FencedWrites {
  /** The fencing token: the lock or leadership is held as long as its key has this create revision. */
  readonly fence: Fence;
  /** Aborted when the lock or leadership is lost or released. */
  readonly signal: AbortSignal;
}

export interface ActorLockOptions {
  /**
   * The lease TTL: how long an unresponsive holder keeps the lock or leadership. At least 1. Default: five election
   * timeouts of the store, but at least 2, and longer while the store is slow.
   */
  readonly ttlSeconds?: number;
}

const lockOptions = optionsOf({ ttlSeconds: wholeNumber(leaseTtlSecondsMin, leaseTtlSecondsMax) });

/**
 * Returns the default TTL. A holder gives up if no renewal succeeds for two thirds of it, so it must cover a failover
 * of the store, which takes up to two election timeouts.
 */
function defaultTtlSeconds(electionTimeoutMs: number): number {
  return Math.max(2, Math.ceil((5 * electionTimeoutMs) / 1_000));
}

/** An actor competes for as long as it lives, so it waits for room in a full store. An error would crash it. */
function throwUnlessFull(failure: FailedRequest): void {
  if (failure.code !== 'noSpace') throwIfPermanent(failure);
}

export interface ActorLocksArgs {
  readonly electionTimeoutMs: number;
}

export class ActorLocks {
  /** Emits nothing. The actor merges it into its effects. */
  readonly upkeep$: Observable<never>;
  /** Emits when the actor has given up all locks and elections, after it was asked to stop. */
  readonly released$: Observable<unknown>;
  readonly #context: StreamContext<ActorLocksArgs>;
  readonly #stop$: Observable<unknown>;
  readonly #store: StoreClient;
  readonly #report: (hold: HoldReport) => void;
  /** The number of locks and elections for which the actor has not sent the last request. */
  readonly #open$ = new BehaviorSubject(0);
  /** Releases outlive the subscriptions that cause them. */
  readonly #releases$ = new Subject<Observable<unknown>>();
  readonly #refused$ = new Subject<object>();
  readonly #spare = new SpareLease();
  #isStopping = false;

  constructor(
    store: StoreClient,
    context: StreamContext<ActorLocksArgs>,
    stop$: Observable<unknown>,
    report: (hold: HoldReport) => void,
  ) {
    this.#report = report;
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
  leadership$(name: string, options?: ActorLockOptions): Observable<ActorHold | null> {
    return this.#holds$(electionContest(name, this.#context.self.path), options);
  }

  /** Emits the lock while this actor has it, and null while it waits. */
  lock$(name: string, options?: ActorLockOptions): Observable<ActorHold | null> {
    return this.#holds$(lockContest(name, { waits: true }), options);
  }

  #holds$(contest: Contest, options: ActorLockOptions | undefined): Observable<ActorHold | null> {
    return defer(() => {
      const problem = argumentProblem('options', lockOptions, options);
      if (problem !== null) throw invalidRequest(`${contest.title}: ${problem}`);
      let ending: AbortController | null = null;
      const end = (): void => {
        if (ending === null || ending.signal.aborted) return;
        this.#report({ title: contest.title, isHeld: false });
        ending.abort(new Error(`the ${contest.title} is not held any more`));
      };
      return this.#fences$(contest, options?.ttlSeconds).pipe(
        map((fence) => {
          end();
          if (fence === null) return null;
          ending = new AbortController();
          this.#report({ title: contest.title, isHeld: true });
          const writes = fencedWrites(this.#store, fence, contest.title, () => this.refuse(fence));
          return { fence, signal: ending.signal, ...writes };
        }),
        finalize(end),
      );
    });
  }

  /** Emits the fence while this actor is the holder, and null while it is not. After a loss, it competes again. */
  #fences$(contest: Contest, fixedTtlSeconds: number | undefined): Observable<Fence | null> {
    const context = this.#context;
    const ttlSeconds = fixedTtlSeconds ?? defaultTtlSeconds(context.args.electionTimeoutMs);
    const stepDown$ = (held: Fence): Observable<string> =>
      this.#refused$.pipe(
        filter((fence) => fence === held),
        map(() => 'the store has refused a write'),
      );
    return defer(() => {
      // It does not complete, because `repeat` would subscribe again without end.
      if (this.#isStopping) return NEVER.pipe(startWith(null));
      const options = {
        ttlSeconds,
        isTtlFixed: fixedTtlSeconds !== undefined,
        replicas: this.#store.refreshReplicas(),
        spare: this.#spare,
        checkFailure: throwUnlessFull,
        stepDown$,
      };
      const contender = new Contender(contest, options, context);
      return this.#counted$(
        contender.compete$().pipe(
          map((event) => (event.type === 'held' ? event.fence : null)),
          finalize(() => this.#releases$.next(contender.release$(ttlSeconds * 1_000))),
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
