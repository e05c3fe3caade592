/**
 * A contender competes for a lock or a leadership in the store, and holds it once it has won. The user's programs,
 * their actors, the controllers and the scheduler all use this loop.
 *
 *   grant a lease --> enter --> held --> lost --> revoke the lease, and begin again
 *                      ^  \
 *                      +-- waiting, until the key ahead is deleted
 *
 * A holder is notified of the loss before anyone else can take over, unless it is paused or a clock is wrong: it counts
 * its lease from the moment at which it sent the last confirmed renewal, and gives up before that time has run out
 * (renewal.ts). A waiter relies on nothing, so it keeps its place through an outage for as long as the store keeps its
 * lease. It writes nothing while it waits. Models etcd client/v3/concurrency, and the deadline loop of
 * client/v3/lease.go.
 */

import {
  concat,
  defer,
  EMPTY,
  every,
  filter,
  from,
  ignoreElements,
  map,
  merge,
  mergeMap,
  NEVER,
  type Observable,
  of,
  repeat,
  Subject,
  startWith,
  take,
  takeWhile,
  tap,
  timer,
} from 'rxjs';
import type { FailoverList } from '../../base/failover-list.ts';
import type { KeyValue, LeaseId, Revision } from '../mvcc/key-value.ts';
import type { StoreRef } from '../protocol/store.ts';
import type { Fence } from '../replica/recipes/election.ts';
import type { StoreReply } from '../replica/store-request.ts';
import { type Contest, type ContestOutcome, keyQuery, type Steps } from './contest.ts';
import { type CheckFailure, type ContenderContext, HedgedRequests } from './hedged-requests.ts';
import { deletion$ } from './key-deletion.ts';
import { type Granted, LeaseHolder } from './lease-holder.ts';
import { renewUntilLost$ } from './lease-renewal.ts';
import { electionRetryMs } from './limits.ts';
import { leaseEnded } from './renewal.ts';
import type { SpareLease } from './spare-lease.ts';

export interface ContenderOptions {
  readonly ttlSeconds: number;
  /** Without it, a holder moves to a longer lease while the store is slow. */
  readonly isTtlFixed: boolean;
  /** For a component of the cluster, whose leases pods cannot use. */
  readonly isReserved?: true;
  /** The replicas to ask. The caller keeps the list up to date. */
  readonly replicas: FailoverList<StoreRef>;
  /** That of the client, if it can compete many times a second. */
  readonly spare?: SpareLease;
  /** Its error ends the competition. Default: every failure is retried. */
  readonly checkFailure?: CheckFailure;
  /** Emits a reason for the holder to give up. `renewed$` emits the time that each renewal took. */
  readonly stepDown$?: (fence: Fence, renewed$: Observable<number>) => Observable<string>;
}

export type HoldEvent =
  /** Repeated after each renewal. Nobody else can take over within `validMs`. */
  | { readonly type: 'held'; readonly fence: Fence; readonly validMs: number }
  | { readonly type: 'waiting'; readonly ahead: KeyValue }
  | { readonly type: 'taken' }
  /** The lease cannot be relied on any more. A waiter gets this, too. */
  | { readonly type: 'lost'; readonly reason: string };

type Waiting = Extract<HoldEvent, { type: 'waiting' }>;
type Occupied = Extract<ContestOutcome, { type: 'occupied' }>;

export class Contender {
  readonly #contest: Contest;
  readonly #options: ContenderOptions;
  readonly #context: ContenderContext;
  readonly #holder: LeaseHolder;
  readonly #requests: HedgedRequests;
  /** Emits the time that each renewal took. */
  readonly #renewed$ = new Subject<number>();

  constructor(contest: Contest, options: ContenderOptions, context: ContenderContext) {
    this.#contest = contest;
    this.#options = options;
    this.#context = context;
    const nowMs = () => context.now().monotonicMs;
    this.#holder = new LeaseHolder({ name: contest.value, nowMs, ...options });
    this.#requests = new HedgedRequests(this.#holder, context, options.checkFailure);
  }

  /**
   * Competes while there is a subscriber, also after a loss. Completes after `taken`. The lease of a subscriber that
   * leaves is not revoked, also if it leaves at a loss: call `release$`, or let it expire.
   */
  compete$(): Observable<HoldEvent> {
    const left$ = new Subject<readonly LeaseId[]>();
    // Others need not wait until the lease expires, and this contender does not wait behind its own old key.
    const leave$ = defer(() => {
      left$.next(this.#holder.leases);
      this.#holder.leases = [];
      return EMPTY;
    });
    const pause$ = timer(electionRetryMs, this.#context.scheduler).pipe(ignoreElements());
    const granted$ = this.#options.spare?.grant$(this.#holder, this.#requests) ?? this.#requests.grant$();
    const term$ = granted$.pipe(
      mergeMap((granted) => this.#term$(granted)),
      takeWhile(({ type }) => type === 'held' || type === 'waiting', true),
      mergeMap((event): Observable<HoldEvent> => {
        if (event.type === 'lost') return concat(of(event), leave$, pause$);
        if (event.type !== 'occupied') return of(event);
        this.#holder.shorten();
        const vacant$ = deletion$(event, this.#requests, NEVER).pipe(ignoreElements());
        return concat(leave$, of<Waiting>({ type: 'waiting', ahead: event.ahead }), vacant$);
      }),
    );
    const revoked$ = left$.pipe(mergeMap((leases) => this.#revoke$(leases, this.#options.ttlSeconds * 1_000)));
    return merge(revoked$.pipe(ignoreElements()), term$.pipe(repeat())).pipe(
      takeWhile(({ type }) => type !== 'taken', true),
    );
  }

  /**
   * Revokes the lease that the contender has at the time of this call, which deletes its key. Emits whether the store
   * has confirmed that within `timeoutMs`. If not, the key is deleted when the lease expires.
   */
  release$(timeoutMs: number): Observable<boolean> {
    return this.#revoke$(this.#holder.leases, timeoutMs);
  }

  /** Revokes the lease of another holder, also if it has moved to a new one since its key was read. Emits nothing. */
  depose$({ key, lease, createRevision }: KeyValue): Observable<never> {
    const revoke$ = (id: LeaseId) => this.#requests.reply$({ type: 'leaseRevoke', id });
    return revoke$(lease).pipe(
      mergeMap(() => this.#requests.reply$({ type: 'range', query: keyQuery(key), serializable: false })),
      mergeMap((reply) => (reply.type === 'range' ? reply.keyValues : [])),
      filter((now) => now.createRevision === createRevision && now.lease !== lease),
      mergeMap((moved) => this.depose$(moved)),
    );
  }

  #revoke$(leases: readonly LeaseId[], timeoutMs: number): Observable<boolean> {
    const revoked$ = from(leases).pipe(
      mergeMap((id) => this.#requests.reply$({ type: 'leaseRevoke', id })),
      every(() => true),
    );
    return merge(revoked$, timer(timeoutMs, this.#context.scheduler).pipe(map(() => false))).pipe(take(1));
  }

  /** Competes with one lease, until `lost`, `taken` or `occupied`. */
  #term$(granted: Granted): Observable<HoldEvent | Occupied> {
    const holder = this.#holder;
    holder.leases = [granted.lease];
    let held: Fence | null = null;
    const lost = (reason: string): HoldEvent => ({ type: 'lost', reason });
    const ended$ = renewUntilLost$(granted, holder, this.#context, {
      fence: () => held,
      onRenewed: (tookMs) => this.#renewed$.next(tookMs),
    });
    // The reply that makes a contender the holder can be so late that its lease has expired since. Then only the next
    // renewal tells.
    const held$ = (fence: Fence): Observable<HoldEvent> =>
      this.#renewed$.pipe(
        startWith(null),
        map(() => Math.floor(holder.safeUntilMs - this.#context.now().monotonicMs)),
        filter((validMs) => validMs > 0),
        tap(() => {
          held = fence;
        }),
        map((validMs) => ({ type: 'held', fence, validMs })),
      );
    const { stepDown$ = () => NEVER } = this.#options;
    const entered$ = this.#run$(this.#contest.enter(granted.lease)).pipe(
      mergeMap((event): Observable<HoldEvent | Occupied> => {
        if (event.type === 'expired') return of(lost(leaseEnded));
        if (event.type !== 'held') return of(event);
        return merge(stepDown$(event.fence, this.#renewed$).pipe(map(lost)), held$(event.fence));
      }),
    );
    return merge(ended$.pipe(map(lost)), entered$);
  }

  /** Carries out the steps of a contest. Emits each wait, and then the outcome. */
  #run$(steps: Steps<ContestOutcome>): Observable<Waiting | ContestOutcome> {
    let result: StoreReply | Revision | null = null;
    const resume = (next: StoreReply | Revision): Observable<never> => {
      result = next;
      return EMPTY;
    };
    const step$ = defer((): Observable<Waiting | ContestOutcome> => {
      const { done, value } = result === null ? steps.next() : steps.next(result);
      if (done === true) return of(value);
      if (value.type === 'request') {
        const expired$ = of<ContestOutcome>({ type: 'expired' });
        const reply$ = this.#requests.reply$(value.request);
        return reply$.pipe(mergeMap((reply) => (reply.type === 'failed' ? expired$ : resume(reply))));
      }
      this.#holder.shorten();
      const deleted$ = deletion$(value, this.#requests, this.#renewed$).pipe(mergeMap(resume));
      return concat(of<Waiting>({ type: 'waiting', ahead: value.ahead }), deleted$);
    });
    return step$.pipe(
      repeat(),
      takeWhile(({ type }) => type === 'waiting', true),
    );
  }
}
