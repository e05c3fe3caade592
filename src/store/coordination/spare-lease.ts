/**
 * A lease that a client takes in advance while it competes for locks in quick succession. Its grant shares the commit
 * in which the previous contender enters, so a free lock then costs two commits instead of three.
 *
 * A grant within the request that enters would save that commit for every lock. But then a request that arrives late
 * could take the lock after its release. As it is, such a request fails, because each lease is used only once.
 */
import { defer, finalize, ignoreElements, merge, type Observable, of, tap } from 'rxjs';
import type { HedgedRequests } from './hedged-requests.ts';
import type { Granted, LeaseHolder } from './lease-holder.ts';
import { electionAskTimeoutMs, spareLeaseAgeMsMax, spareLeaseLifetimeMsMax, spareLeaseStreak } from './limits.ts';

/** The contenders of one client share an instance. A lease that nobody takes has no keys, and expires. */
export class SpareLease {
  /** `wantedMs` is the requested lifetime, which an etcd raises to its minimum. */
  #spare: { readonly granted: Granted; readonly wantedMs: number } | null = null;
  /** The latest contenders that have followed each other quickly, and have wanted leases of the same lifetime. */
  #streak = { length: 0, lifetimeMs: 0, lastAtMs: Number.NEGATIVE_INFINITY };
  /** The number of contenders that wait for a lease. A later one must not overtake them with the spare. */
  #waiting = 0;

  /**
   * Emits a lease for a contender, which is the spare one if that is young enough. In a long streak, it also takes the
   * next spare, and completes after that.
   */
  grant$(holder: LeaseHolder, requests: HedgedRequests): Observable<Granted> {
    return defer(() => {
      const nowMs = requests.context.now().monotonicMs;
      const lifetimeMs = holder.nextMs;
      const isRecent = (atMs: number): boolean => nowMs - atMs <= spareLeaseAgeMsMax;
      const continues =
        this.#waiting === 0 && this.#streak.lifetimeMs === lifetimeMs && isRecent(this.#streak.lastAtMs);
      const spare = this.#spare;
      this.#spare = null;
      this.#streak = { length: continues ? this.#streak.length + 1 : 1, lifetimeMs, lastAtMs: nowMs };
      const isUsable = spare?.wantedMs === lifetimeMs && continues && isRecent(spare.granted.sinceMs);
      const own$ = isUsable ? of(spare.granted) : this.#counted$(requests.grant$());
      if (this.#streak.length < spareLeaseStreak || lifetimeMs > spareLeaseLifetimeMsMax) return own$;
      // The spare is requested first, so that it arrives before a reply that ends the contender.
      return merge(this.#refill$(holder, requests), own$);
    });
  }

  /** Takes the state of a client in the cluster from which this one is forked. */
  restoreFrom(former: SpareLease): void {
    this.#spare = former.#spare;
    this.#streak = former.#streak;
  }

  #counted$(grant$: Observable<Granted>): Observable<Granted> {
    this.#waiting += 1;
    return grant$.pipe(finalize(() => (this.#waiting -= 1)));
  }

  /** Makes a single attempt, because the next contender can do without a spare. */
  #refill$(holder: LeaseHolder, { context }: HedgedRequests): Observable<never> {
    const wantedMs = holder.nextMs;
    const keep = tap<Granted | { readonly type: 'failed' }>((result) => {
      if ('lease' in result) this.#spare = { granted: result, wantedMs };
    });
    return context.run$(() => holder.grant(electionAskTimeoutMs)).pipe(keep, ignoreElements());
  }
}
