/**
 * In the leader elections of the controllers and the scheduler, reports the death of a leader to the other candidates
 * before its lease expires. Each of them subscribes to a stream of the leader's actor. The leader confirms once that it
 * leads with the key that the other candidate has seen. If the stream then fails because the actor has ended, nobody
 * renews the lease any more, and it can be revoked. A leader that is paused or cut off keeps its stream, and so its
 * lease.
 */

import {
  catchError,
  concat,
  filter,
  ignoreElements,
  map,
  NEVER,
  type Observable,
  of,
  repeat,
  take,
  tap,
  timer,
} from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import type { Input } from '../../runtime/actor/input.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import type { ActorPath, AnyProtocol } from '../../runtime/actor/protocol.ts';
import { publishes } from '../../runtime/actor/serving.ts';
import type { Revision } from '../../store/mvcc/key-value.ts';
import type { Fence } from '../protocol/apiserver.ts';
import { lifelineRetryMs } from './limits.ts';

/** The stream by which the other candidates notice the death of a leader. A candidate can have further messages. */
export interface DeathWatchProtocol extends AnyProtocol {
  readonly streams: {
    readonly lifeline: { readonly request: { readonly createRevision: Revision }; readonly item: null };
  };
}

export type DeathWatchRef = ActorPath<DeathWatchProtocol>;

/** Confirms this actor's leadership to other candidates. `fence$` emits the current fence, and null when it is lost. */
export function deathWatches$(
  inputs$: Observable<Input<DeathWatchProtocol>>,
  fence$: Observable<Fence | null>,
): Observable<Effect> {
  return publishes(inputs$, 'lifeline', ({ request }) => lifeline$(fence$, request.createRevision));
}

/** Emits once when this actor leads with the key that has this create revision, and never completes. */
export function lifeline$(fence$: Observable<Fence | null>, createRevision: Revision): Observable<null> {
  const confirmed$ = fence$.pipe(
    filter((fence) => fence?.createRevision === createRevision),
    take(1),
    map(() => null),
  );
  return concat(confirmed$, NEVER);
}

/** Emits if the actor at `path` ends after it has confirmed that its key has this create revision. */
export function death$(path: DeathWatchRef, createRevision: Revision, context: StreamContext): Observable<unknown> {
  const { stream$, scheduler } = context;
  let isConfirmed = false;
  return stream$(subscription(path, 'lifeline', { createRevision }, 1)).pipe(
    tap(() => {
      isConfirmed = true;
    }),
    ignoreElements(),
    catchError((error: unknown) => {
      if (!(error instanceof StreamEndedError)) throw error;
      return of(error.reason);
    }),
    repeat({ delay: () => timer(lifelineRetryMs, scheduler) }),
    filter((reason) => reason === 'peerFailed' && isConfirmed),
    take(1),
  );
}
