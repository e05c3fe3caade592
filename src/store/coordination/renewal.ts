/**
 * Renews the lease of a leadership or a lock. The store extends a lease when it handles the renewal, which is never
 * before the renewal was sent. So a reply counts from the time at which the renewal was sent, however late the reply
 * arrives. If there is no reply for a while, the next renewal goes to another replica, and the first reply still
 * counts.
 */

import {
  BehaviorSubject,
  defer,
  EMPTY,
  filter,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  switchMap,
  take,
  timer,
} from 'rxjs';
import { alignedDelayMs } from '../../base/aligned-timers.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { StoreRef } from '../protocol/store.ts';
import type { Fence } from '../replica/recipes/election.ts';
import type { Granted, LeaseHolder } from './lease-holder.ts';
import { electionRetryMs, renewalsPerLease, standDownShare } from './limits.ts';

export type RenewalContext = Pick<StreamContext, 'run$' | 'scheduler' | 'now'>;

export interface Reliance {
  /** Returns the fence of the key that the lease holds, or null while its owner only waits. */
  readonly fence: () => Fence | null;
  /** Called with the time that the store took for a renewal. */
  readonly onRenewed: (tookMs: number) => void;
}

export const leaseEnded = 'the lease has ended';

/**
 * Renews the lease while there is a subscriber. Emits the reason once when the lease has ended, or when it holds a key
 * and may end soon.
 */
export function leaseEnd$(
  granted: Granted,
  candidate: LeaseHolder,
  context: RenewalContext,
  reliance: Reliance,
): Observable<string> {
  return defer(() => new Renewal(granted, candidate, context, reliance).end$);
}

class Renewal {
  readonly end$: Observable<string>;
  readonly #lease: Granted['lease'];
  readonly #candidate: LeaseHolder;
  readonly #context: RenewalContext;
  readonly #onKept: (tookMs: number) => void;
  readonly #intervalMs: number;
  readonly #safeMs: number;
  /** The pause before the next renewal. A new value replaces the current pause. */
  readonly #pauseMs$: BehaviorSubject<number>;
  /** Until this time, no other candidate can have the lease's keys. */
  readonly #safeUntilMs$: BehaviorSubject<number>;
  /** The replica that has not replied to the last renewal yet. */
  #silent: StoreRef | null = null;

  constructor(
    { lease, sinceMs, lifetimeMs }: Granted,
    candidate: LeaseHolder,
    context: RenewalContext,
    { fence, onRenewed }: Reliance,
  ) {
    this.#lease = lease;
    this.#candidate = candidate;
    this.#context = context;
    this.#onKept = onRenewed;
    this.#intervalMs = lifetimeMs / renewalsPerLease;
    this.#safeMs = lifetimeMs * standDownShare;
    this.#pauseMs$ = new BehaviorSubject(Math.max(0, sinceMs + this.#intervalMs - this.#nowMs()));
    this.#safeUntilMs$ = new BehaviorSubject(sinceMs + this.#safeMs);
    const { scheduler } = context;
    const refused$ = this.#pauseMs$.pipe(
      switchMap((pauseMs) => timer(pauseMs, scheduler)),
      mergeMap(() => this.#renew$()),
    );
    const late$ = this.#safeUntilMs$.pipe(
      switchMap((safeUntilMs) => {
        candidate.safeUntilMs = safeUntilMs;
        return timer(Math.max(0, safeUntilMs - this.#nowMs()), scheduler);
      }),
      filter(() => fence() !== null),
      map(() => {
        candidate.lengthen();
        return 'the lease could not be renewed in time';
      }),
    );
    this.end$ = merge(refused$, late$).pipe(take(1));
  }

  /** Sends one renewal. Emits only if the lease has ended. */
  #renew$(): Observable<string> {
    const { replicas } = this.#candidate;
    if (this.#silent !== null) replicas.next(this.#silent);
    const replica = replicas.current;
    this.#silent = replica;
    const sentMs = this.#nowMs();
    this.#pauseMs$.next(alignedDelayMs(this.#intervalMs, sentMs));
    const request = { type: 'leaseKeepAlive', id: this.#lease } as const;
    return this.#context
      .run$(() => this.#candidate.send(request, this.#safeMs))
      .pipe(
        mergeMap((reply) => {
          if (reply.type === 'failed' && reply.code === 'leaseNotFound') return of(leaseEnded);
          if (this.#silent === replica) this.#silent = null;
          if (reply.type === 'leaseKept') {
            const safeUntilMs = sentMs + this.#safeMs;
            if (safeUntilMs > this.#safeUntilMs$.value) this.#safeUntilMs$.next(safeUntilMs);
            this.#onKept(this.#nowMs() - sentMs);
          } else this.#pauseMs$.next(electionRetryMs);
          return EMPTY;
        }),
      );
  }

  #nowMs(): number {
    return this.#context.now().monotonicMs;
  }
}
