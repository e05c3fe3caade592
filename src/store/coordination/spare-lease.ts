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
import { electionAskTimeoutMs, spareLeaseAgeMsMax } from './limits.ts';

/** The contenders of one client share an instance. A lease that nobody takes has no keys, and expires. */
export class SpareLease {
  #spare: Granted | null = null;
  #wantedAtMs = Number.NEGATIVE_INFINITY;
  /** The number of contenders that wait for a lease. A later one must not overtake them with the spare. */
  #waiting = 0;

  /**
   * Emits a lease for a contender, which is the spare one if that is young enough and has the wanted lifetime. If the
   * previous contender has only just begun, it also takes the next spare, and completes after that.
   */
  grant$(holder: LeaseHolder, requests: HedgedRequests): Observable<Granted> {
    return defer(() => {
      const nowMs = requests.context.now().monotonicMs;
      const isRecent = (atMs: number): boolean => this.#waiting === 0 && nowMs - atMs <= spareLeaseAgeMsMax;
      const spare = this.#spare;
      const isBusy = isRecent(this.#wantedAtMs);
      this.#spare = null;
      this.#wantedAtMs = nowMs;
      const isUsable = spare?.lifetimeMs === holder.nextMs && isRecent(spare.sinceMs);
      const own$ = isUsable ? of(spare) : this.#counted$(requests.grant$());
      return isBusy ? merge(own$, this.#refill$(holder, requests)) : own$;
    });
  }

  /** Takes the state of a client in the cluster from which this one is forked. */
  restoreFrom(former: SpareLease): void {
    this.#spare = former.#spare;
    this.#wantedAtMs = former.#wantedAtMs;
  }

  #counted$(grant$: Observable<Granted>): Observable<Granted> {
    this.#waiting += 1;
    return grant$.pipe(finalize(() => (this.#waiting -= 1)));
  }

  /** Makes a single attempt, because the next contender can do without a spare. */
  #refill$(holder: LeaseHolder, { context }: HedgedRequests): Observable<never> {
    const keep = tap<Granted | { readonly type: 'failed' }>((result) => {
      if ('lease' in result) this.#spare = result;
    });
    return context.run$(() => holder.grant(electionAskTimeoutMs)).pipe(keep, ignoreElements());
  }
}
