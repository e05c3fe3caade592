/**
 * Leader election through a Lease object, as in Kubernetes. The holder of the Lease then also takes the election key in
 * the store (leadership.ts) from whoever has it. So its writes can carry a fencing token, and `status` finds the
 * leader, however the leader was chosen.
 *
 * A candidate has one term at most. If it cannot renew the Lease, its process exits.
 */
import {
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

export type LeaseEvent = LeadershipEvent | { readonly type: 'lost' };

export interface LeaseRules {
  /** If false, the Lease of a leader that resigns has to expire. */
  readonly releases: boolean;
  /** If false, a leader keeps working after it has lost the key in the store, until it has lost the Lease, too. */
  readonly isFenced: boolean;
}

const notRenewed: LeadershipEvent = { type: 'deposed', reason: 'the Lease could not be renewed' };

/** Emits the same events as `leadership$`, and ends with `resigned` or `lost`. */
export function leaseLeadership$(
  candidacy: Candidacy,
  lock: LeaseLock,
  { releases, isFenced }: LeaseRules,
  context: StreamContext,
): Observable<LeaseEvent> {
  const { run$ } = context;
  return defer(() => {
    let isLost = false;
    const lost$ = run$(() => lock.renew()).pipe(
      repeat(),
      filter((isRenewed) => !isRenewed),
      tap(() => (isLost = true)),
    );
    const chosen = { ...candidacy, isChosen: () => lock.isHeld(), resign$: merge(candidacy.resign$, lost$) };
    const term$ = leadership$(chosen, context).pipe(
      takeWhile(({ type }) => type !== 'resigned'),
      filter((event, index) => isFenced || index === 0 || isResignation(event)),
      map((event) => (isLost && isResignation(event) ? notRenewed : event)),
    );
    const led$ = run$(() => lock.acquire()).pipe(
      takeUntil(candidacy.resign$),
      switchMap(() => term$),
    );
    const released$ = releases ? run$(() => lock.release()).pipe(ignoreElements()) : EMPTY;
    const resigned$ = concat(released$, of<LeaseEvent>({ type: 'resigned' }));
    return concat(
      led$,
      defer(() => (isLost ? of<LeaseEvent>({ type: 'lost' }) : resigned$)),
    );
  });
}

function isResignation(event: LeadershipEvent): boolean {
  return event.type === 'deposed' && event.reason === resignedReason;
}
