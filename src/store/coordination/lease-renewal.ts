/**
 * Renews the lease of whoever holds a leadership or a lock, and adapts its length to the speed of the store. A short
 * lease lets others take over soon from a holder that is paused or cut off. On a busy machine it would expire although
 * the holder is alive. So if the store responds slowly, the holder moves to a longer lease before that can happen, and
 * back when the store has been fast for a while.
 */
import {
  BehaviorSubject,
  defer,
  EMPTY,
  exhaustMap,
  merge,
  mergeMap,
  type Observable,
  of,
  Subject,
  switchMap,
  take,
} from 'rxjs';
import type { Granted, LeaseHolder } from './lease-holder.ts';
import { calmRenewals, renewalsPerLease } from './limits.ts';
import { leaseEnd$, type Reliance, type RenewalContext } from './renewal.ts';

/** Emits the reason once when the lock or leadership cannot be relied on any more. */
export function renewUntilLost$(
  granted: Granted,
  candidate: LeaseHolder,
  context: RenewalContext,
  { fence, onRenewed }: Reliance,
): Observable<string> {
  return defer(() => {
    const lease$ = new BehaviorSubject(granted);
    const change$ = new Subject<'lengthen' | 'shorten'>();
    let quickReplies = 0;
    const onKept = (tookMs: number): void => {
      onRenewed(tookMs);
      const { lifetimeMs } = lease$.value;
      const isSlow = tookMs > lifetimeMs / renewalsPerLease;
      // A reply must be quick enough for the usual lease, or the move back to it would fail.
      quickReplies = tookMs > candidate.usualMs / renewalsPerLease ? 0 : quickReplies + 1;
      if (isSlow && lifetimeMs < candidate.longestMs) change$.next('lengthen');
      else if (quickReplies >= calmRenewals && lifetimeMs > candidate.usualMs) change$.next('shorten');
    };
    const ended$ = lease$.pipe(
      switchMap((lease) => leaseEnd$(lease, candidate, context, { fence, onRenewed: onKept })),
    );
    const uncertain$ = change$.pipe(
      exhaustMap((change) => {
        const held = fence();
        if (held === null) return EMPTY;
        candidate[change]();
        return context.run$(() => candidate.moveLease(held, lease$.value.lease));
      }),
      mergeMap((moved) => {
        if (moved === 'unknown') return of('the store did not say which lease the leadership has');
        if (moved !== null) lease$.next(moved);
        return EMPTY;
      }),
    );
    return merge(ended$, uncertain$).pipe(take(1));
  });
}
