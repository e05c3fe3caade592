/**
 * Competes for a lock or a leadership with one lease, and holds it. Programs and actors both use this class.
 *
 *   grant a lease --> enter --> held --> lost
 *                      ^  \
 *                      +-- waiting, until the key ahead is deleted
 *
 * A holder is notified of the loss before anyone else can take over, unless it is paused or a clock is wrong: it counts
 * its lease from the moment at which it sent the last confirmed renewal, and gives up before that time has run out
 * (renewal.ts). A waiter relies on nothing, so it keeps its place through an outage for as long as the store keeps its
 * lease. Models etcd client/v3/concurrency, and the deadline loop of client/v3/lease.go.
 */

import {
  catchError,
  concat,
  defer,
  EMPTY,
  filter,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  repeat,
  Subject,
  startWith,
  switchMap,
  take,
  takeWhile,
  tap,
  timer,
} from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import type { FailoverList } from '../../base/failover-list.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { LeaseId, Revision } from '../../store/mvcc/key-value.ts';
import type { Fence } from '../../store/replica/recipes/election.ts';
import type { StoreRequest } from '../../store/replica/store-request.ts';
import type { StoreRef } from '../protocol/store.ts';
import type { Contest, Standing } from './contest.ts';
import { type Granted, LeaseHolder } from './lease-holder.ts';
import { renewUntilLost$ } from './lease-renewal.ts';
import { deadLeaseRetryMs, electionAskTimeoutMs, electionRetryMs, hedgedAskTimeoutMs, queueLookMs } from './limits.ts';
import { leaseEnded, type RenewalContext } from './renewal.ts';
import type { StoreResponse } from './store-requests.ts';

/** An actor has all of this. A program builds it from its connection to the cluster. */
export type ContenderContext = RenewalContext & Pick<StreamContext, 'stream$'>;

export interface ContenderOptions {
  readonly ttlSeconds: number;
  /** Without it, a holder moves to a longer lease while the store is slow. */
  readonly isTtlFixed: boolean;
  /** The replicas to ask. The caller keeps the list up to date. */
  readonly replicas: FailoverList<StoreRef>;
}

export type HoldEvent =
  /** Repeated after each renewal. Nobody else can take over within `validMs`. */
  | { readonly type: 'held'; readonly fence: Fence; readonly validMs: number }
  | { readonly type: 'taken' }
  /** The lease cannot be relied on any more. A waiter gets this, too. */
  | { readonly type: 'lost'; readonly reason: string };

export class Contender {
  readonly #contest: Contest;
  readonly #context: ContenderContext;
  readonly #holder: LeaseHolder;

  constructor(contest: Contest, options: ContenderOptions, context: ContenderContext) {
    this.#contest = contest;
    this.#context = context;
    const nowMs = () => context.now().monotonicMs;
    this.#holder = new LeaseHolder({ name: contest.value, nowMs, ...options });
  }

  /**
   * Competes while there is a subscriber. Completes after `taken` or `lost`. Call `release$` before you subscribe
   * again, or the new lease waits behind the old one.
   */
  compete$(): Observable<HoldEvent> {
    const granted$ = this.#hedged$(() => this.#holder.grant(hedgedAskTimeoutMs));
    return defer(() => {
      this.#holder.lease = null;
      return granted$;
    }).pipe(
      mergeMap((granted) => this.#with$(granted)),
      takeWhile(({ type }) => type === 'held', true),
    );
  }

  /**
   * Revokes the lease that the contender has at the time of this call, which deletes its key. Emits whether the store
   * has confirmed that within `timeoutMs`. If not, the key is deleted when the lease expires.
   */
  release$(timeoutMs: number): Observable<boolean> {
    const { lease } = this.#holder;
    if (lease === null) return of(true);
    const revoked$ = this.#request$({ type: 'leaseRevoke', id: lease }).pipe(map(() => true));
    return merge(revoked$, timer(timeoutMs, this.#context.scheduler).pipe(map(() => false))).pipe(take(1));
  }

  #with$(granted: Granted): Observable<HoldEvent> {
    const holder = this.#holder;
    holder.lease = granted.lease;
    let held: Fence | null = null;
    const renewed$ = new Subject<unknown>();
    const lost$ = renewUntilLost$(granted, holder, this.#context, {
      fence: () => held,
      onRenewed: (tookMs) => renewed$.next(tookMs),
    }).pipe(map((reason): HoldEvent => ({ type: 'lost', reason })));
    // The reply that makes a contender the holder can be so late that its lease has expired since. Then only the next
    // renewal tells.
    const held$ = (fence: Fence): Observable<HoldEvent> =>
      renewed$.pipe(
        startWith(null),
        map(() => Math.floor(holder.safeUntilMs - this.#context.now().monotonicMs)),
        filter((validMs) => validMs > 0),
        tap(() => {
          held = fence;
        }),
        map((validMs) => ({ type: 'held', fence, validMs })),
      );
    const won$ = this.#wait$(granted.lease).pipe(mergeMap((end) => (end.type === 'held' ? held$(end.fence) : of(end))));
    return merge(lost$, won$);
  }

  /** Enters the contest again and again, and emits how the wait has ended. */
  #wait$(lease: LeaseId): Observable<Exclude<Standing, { type: 'waiting' }> | Extract<HoldEvent, { type: 'lost' }>> {
    return this.#request$({ type: 'transaction', transaction: this.#contest.enter(lease) }).pipe(
      mergeMap((reply) => {
        if (reply.type !== 'transaction') return of({ type: 'lost', reason: leaseEnded } as const);
        const standing = this.#contest.read(lease, reply);
        if (standing.type !== 'waiting') return of(standing);
        this.#holder.shorten();
        return this.#deletion$(standing.key, reply.revision);
      }),
      repeat(),
      take(1),
    );
  }

  /** Completes when a key may have been deleted after `revision`. Emits nothing. */
  #deletion$(key: string, revision: Revision): Observable<never> {
    const { stream$, scheduler } = this.#context;
    const options = { range: singleKey(key), startRevision: (revision + 1) as Revision, noPut: true };
    const request = { options, progressMs: 0, requiresLeader: true };
    const deleted$ = stream$(subscription(this.#holder.replicas.current, 'watch', request, 16)).pipe(
      filter((item) => item.type === 'compacted' || (item.type === 'events' && item.events.length > 0)),
      catchError((error: unknown) => {
        if (error instanceof StreamEndedError) return EMPTY;
        throw error;
      }),
    );
    // A watch ends when its replica dies. The next request finds another one.
    const ended$ = concat(deleted$, timer(electionRetryMs, scheduler));
    return merge(ended$, timer(queueLookMs, scheduler)).pipe(take(1), ignoreElements());
  }

  /** Emits the reply to an idempotent request, or the failure that says that its lease has ended. */
  #request$(request: StoreRequest): Observable<StoreResponse> {
    return this.#hedged$(() => conclusive(this.#holder.send(request, hedgedAskTimeoutMs)));
  }

  /**
   * Emits the first result of `attempt` that is not null. A silent replica may be dead or only slow, so the next one is
   * asked while the earlier attempts stay open.
   */
  #hedged$<Result>(attempt: () => Flow<Result | null>): Observable<Result> {
    const { run$, scheduler } = this.#context;
    const { replicas } = this.#holder;
    return defer(() => {
      const pauseMs$ = new Subject<number>();
      let asked: StoreRef | null = null;
      let failures = 0;
      const attempt$ = (): Observable<Result> => {
        if (asked !== null) replicas.next(asked);
        asked = replicas.current;
        pauseMs$.next(electionAskTimeoutMs);
        return run$(attempt).pipe(
          mergeMap((result) => {
            if (result !== null) return of(result);
            asked = null;
            pauseMs$.next(backoffMs(failures, deadLeaseRetryMs, electionRetryMs));
            failures += 1;
            return EMPTY;
          }),
        );
      };
      const again$ = pauseMs$.pipe(switchMap((pauseMs) => timer(pauseMs, scheduler)));
      return merge(again$, of(0)).pipe(mergeMap(attempt$), take(1));
    });
  }
}

/** Returns null for a failure that a retry can overcome. */
function* conclusive(sending: Flow<StoreResponse>): Flow<StoreResponse | null> {
  const reply = yield* sending;
  return reply.type === 'failed' && reply.code !== 'leaseNotFound' ? null : reply;
}
