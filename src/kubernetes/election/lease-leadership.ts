/**
 * Lets a Lease decide who leads, as in Kubernetes. Its holder then takes the key in the store from whoever has it. So
 * writes have a fence and `status` finds the leader, however the leader was chosen.
 */
import {
  BehaviorSubject,
  concat,
  defer,
  EMPTY,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  of,
  repeat,
  switchMap,
  takeUntil,
  takeWhile,
  tap,
} from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Candidacy, type LeadershipEvent, leadership$, resignedReason } from './leadership.ts';
import type { LeaseLock } from './lease-lock.ts';

const lost: LeadershipEvent = { type: 'deposed', reason: 'the Lease could not be renewed' };

/** Emits the same events as `leadership$`. Without `releases`, the Lease of a leader that resigns has to expire. */
export function leaseLeadership$(
  candidacy: Candidacy,
  lock: LeaseLock,
  releases: boolean,
  context: StreamContext,
): Observable<LeadershipEvent> {
  const { run$ } = context;
  return defer(() => {
    const hasResigned$ = new BehaviorSubject(false);
    const resigned$ = hasResigned$.pipe(filter(Boolean));
    const lost$ = run$(() => lock.keep());
    const term$ = leadership$({ ...candidacy, preempts: true, resign$: merge(resigned$, lost$) }, context).pipe(
      takeWhile(({ type }) => type !== 'resigned'),
      map((event) =>
        event.type === 'deposed' && event.reason === resignedReason && !hasResigned$.value ? lost : event,
      ),
    );
    const terms$ = run$(() => lock.acquire()).pipe(
      takeUntil(resigned$),
      switchMap(() => term$),
      repeat({ delay: () => (hasResigned$.value ? EMPTY : of(null)) }),
    );
    const released$ = releases ? run$(() => lock.release()).pipe(ignoreElements()) : EMPTY;
    const noted$ = candidacy.resign$.pipe(
      tap(() => hasResigned$.next(true)),
      ignoreElements(),
    );
    return merge(noted$, concat(terms$, released$, of<LeadershipEvent>({ type: 'resigned' })));
  });
}
