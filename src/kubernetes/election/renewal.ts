/**
 * Renews the lease of a leadership or a lock. The store extends a lease when it handles the renewal, which is never
 * before the renewal was sent. So an answer counts from the time at which the renewal was sent, however late the answer
 * arrives. If there is no answer for a while, the next renewal goes to another replica, and the first answer still
 * counts.
 */

import { BehaviorSubject, defer, EMPTY, map, merge, mergeMap, type Observable, of, switchMap, take, timer } from 'rxjs';
import { untilBeat } from '../../base/beats.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { StoreRef } from '../protocol/store.ts';
import type { Candidate, Granted } from './candidate.ts';
import { electionRetryMs, renewalsPerLease, standDownShare } from './limits.ts';

/**
 * Renews the lease while there is a subscriber. Emits the reason once when the lease cannot be relied on any more.
 * `onKept` is called with the time that the store took for a renewal.
 */
export function leaseEnd$(
  granted: Granted,
  candidate: Candidate,
  context: StreamContext,
  onKept: (tookMs: number) => void = () => {},
): Observable<string> {
  return defer(() => new Renewal(granted, candidate, context, onKept).end$);
}

class Renewal {
  readonly end$: Observable<string>;
  readonly #lease: Granted['lease'];
  readonly #candidate: Candidate;
  readonly #context: StreamContext;
  readonly #onKept: (tookMs: number) => void;
  readonly #intervalMs: number;
  readonly #safeMs: number;
  /** The pause before the next renewal. A new value replaces the present pause. */
  readonly #pauseMs$: BehaviorSubject<number>;
  /** Until this time, no other candidate can have the lease's keys. */
  readonly #safeUntilMs$: BehaviorSubject<number>;
  /** The replica that has not answered the last renewal yet. */
  #silent: StoreRef | null = null;

  constructor(
    { lease, sinceMs, lifetimeMs }: Granted,
    candidate: Candidate,
    context: StreamContext,
    onKept: (tookMs: number) => void,
  ) {
    this.#lease = lease;
    this.#candidate = candidate;
    this.#context = context;
    this.#onKept = onKept;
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
      switchMap((safeUntilMs) => timer(Math.max(0, safeUntilMs - this.#nowMs()), scheduler)),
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
    this.#pauseMs$.next(untilBeat(this.#intervalMs, sentMs));
    const request = { type: 'leaseKeepAlive', id: this.#lease } as const;
    return this.#context
      .run$(() => this.#candidate.send(request, this.#safeMs))
      .pipe(
        mergeMap((answer) => {
          if (answer.type === 'failed' && answer.code === 'leaseNotFound') return of('the lease has ended');
          if (this.#silent === replica) this.#silent = null;
          if (answer.type === 'leaseKept') {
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
