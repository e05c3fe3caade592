/**
 * A contender is a participant that competes for a lock or a leadership (contender.ts). This file lets it wait until
 * the key ahead of it in the queue is deleted. It uses one watch, and an occasional read in case the watch has lost a
 * message.
 */
import {
  catchError,
  concat,
  defer,
  EMPTY,
  filter,
  ignoreElements,
  merge,
  mergeMap,
  type Observable,
  repeat,
  Subject,
  take,
  takeUntil,
  timer,
} from 'rxjs';
import { alignedDelayMs } from '../../base/aligned-timers.ts';
import { backoffMs } from '../../base/backoff.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import { singleKey } from '../mvcc/key-range.ts';
import type { Revision } from '../mvcc/key-value.ts';
import { type Blocker, keyQuery } from './contest.ts';
import type { HedgedRequests } from './hedged-requests.ts';
import { electionRetryMs, waiterPollMsMax, waiterPollMsMin } from './limits.ts';

/**
 * Emits a revision at which the key is gone, and completes. `renewed$` emits after each renewal of the waiter's lease.
 * If a renewal has failed over to another replica, the watch moves there too.
 */
export function deletion$(
  { ahead, revision }: Blocker,
  requests: HedgedRequests,
  renewed$: Observable<unknown>,
): Observable<Revision> {
  const { replicas, context } = requests;
  const { stream$, scheduler, now } = context;
  const polled$ = new Subject<void>();
  let existsAt = revision;
  const read$ = requests.reply$({ type: 'range', query: keyQuery(ahead.key), serializable: false }).pipe(
    mergeMap((reply) => {
      if (reply.type !== 'range') return [];
      if (reply.keyValues[0]?.createRevision !== ahead.createRevision) return [reply.revision];
      existsAt = reply.revision;
      polled$.next();
      return [];
    }),
  );
  const watch$ = defer(() => {
    const replica = replicas.current;
    const options = { range: singleKey(ahead.key), startRevision: (existsAt + 1) as Revision, noPut: true };
    return stream$(subscription(replica, 'watch', { options, progressMs: 0, requiresLeader: true }, 16)).pipe(
      mergeMap((item) => (item.type === 'events' ? item.events.map(({ keyValue }) => keyValue.modRevision) : [])),
      takeUntil(merge(renewed$, polled$).pipe(filter(() => replicas.current !== replica))),
      catchError((error: unknown) => {
        if (!(error instanceof StreamEndedError)) throw error;
        replicas.next(replica);
        return EMPTY;
      }),
    );
  });
  const pause$ = (delayMs: number): Observable<never> => timer(delayMs, scheduler).pipe(ignoreElements());
  let polls = 0;
  const poll$ = defer(() => {
    const delayMs = backoffMs(polls, waiterPollMsMin, waiterPollMsMax);
    polls += 1;
    return concat(pause$(alignedDelayMs(delayMs, now().monotonicMs)), read$);
  });
  // A watch also ends after a compaction. The read then gives the next one a newer start.
  const watched$ = concat(watch$, read$, pause$(electionRetryMs));
  return merge(watched$.pipe(repeat()), poll$.pipe(repeat())).pipe(take(1));
}
