/**
 * Keeps a leadership with leases that fit the speed of the store. A short lease lets others take over soon from a
 * leader that is paused or cut off. On a busy machine it would expire although the leader is alive. So if the store
 * answers slowly, the leader moves to a longer lease before that can happen, and back when the store has been fast for
 * a while.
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
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { Candidate, Granted, Won } from './candidate.ts';
import { calmRenewals, renewalsPerLease, stretchedLeaseSecondsMax } from './limits.ts';
import { leaseEnd$ } from './renewal.ts';

/**
 * Emits the reason once when the leadership cannot be relied on any more. `onRenewed` is called with the time that each
 * renewal took.
 */
export function renewUntilLost$(
  won: Won,
  candidate: Candidate,
  context: StreamContext,
  onRenewed: (tookMs: number) => void,
): Observable<string> {
  return defer(() => {
    const lease$ = new BehaviorSubject<Granted>(won);
    const change$ = new Subject<'lengthen' | 'shorten'>();
    let quickAnswers = 0;
    const onKept = (tookMs: number): void => {
      onRenewed(tookMs);
      const { lifetimeMs } = lease$.value;
      const isSlow = tookMs > lifetimeMs / renewalsPerLease;
      quickAnswers = isSlow ? 0 : quickAnswers + 1;
      if (isSlow && lifetimeMs < stretchedLeaseSecondsMax * 1000) change$.next('lengthen');
      else if (quickAnswers >= calmRenewals && lifetimeMs > candidate.usualMs) change$.next('shorten');
    };
    const ended$ = lease$.pipe(switchMap((granted) => leaseEnd$(granted, candidate, context, onKept)));
    const uncertain$ = change$.pipe(
      exhaustMap((change) => {
        candidate[change]();
        return context.run$(() => candidate.moveLease(won.fence));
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
