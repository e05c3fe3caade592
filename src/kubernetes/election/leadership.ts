/**
 * Reports who leads, as a stream. A candidate campaigns. If it wins, it keeps the leadership as long as it can.
 * Otherwise it watches the leadership of the other candidate.
 *
 *   campaign -- won --> elected, until the lease is lost, a write is refused, or the candidate resigns
 *       ^ \---- lost -> following, until the leadership is vacant
 *       |  \--- failed
 *       +------ again, for ever
 *
 * Controllers and scheduler use this. Models client-go tools/leaderelection and etcd client/v3/concurrency/election.go.
 */

import {
  catchError,
  concat,
  defer,
  EMPTY,
  exhaustMap,
  filter,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  repeat,
  Subject,
  switchMap,
  take,
  takeUntil,
  tap,
  timer,
} from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { beats$ } from '../../runtime/actor/beats.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { LeaseId, Revision } from '../../store/mvcc/key-value.ts';
import type { Fence } from '../protocol/apiserver.ts';
import type { StoreRef } from '../protocol/store.ts';
import { type Campaign, Candidate, type Lost, type Won } from './candidate.ts';
import { type DeathWatchRef, death$ } from './death-watch.ts';
import { renewUntilLost$ } from './lease-renewal.ts';
import { electionRetryMs, lossyStepDownEveryMs, standbyPollMs, suspectRenewalMs } from './limits.ts';
import { areLinksLossy } from './link-probe.ts';

export interface Candidacy {
  /** The key in the store that represents the leadership. */
  readonly key: string;
  /** The candidate's name, which others can read. */
  readonly name: string;
  readonly ttlSeconds: number;
  /** Emits the paths of the store replicas, and again when they change. The preferred replica comes first. */
  readonly replicas$: Observable<readonly StoreRef[]>;
  /** Emits a reason when the store refuses a write of this leader, because another candidate leads already. */
  readonly refusals$: Observable<string>;
  /** Emits when the candidate should give up its leadership and stop campaigning. */
  readonly resign$: Observable<unknown>;
  /**
   * Returns the path of the actor that is the candidate `name`. It must publish `lifelines$`. If its thread dies while
   * it leads, its lease is revoked. Without this field, the other candidates wait until the lease expires.
   */
  readonly pathOf?: (name: string) => DeathWatchRef;
  /** With true, a leader steps down if its links to the other masters lose messages; see link-probe.ts. */
  readonly needsSoundLinks?: boolean;
  /**
   * For a candidate that was chosen elsewhere. Returns whether that choice still holds. While it does, the candidate
   * ends the leadership of any other one.
   */
  readonly isChosen?: () => boolean;
}

export type LeadershipEvent =
  /** All writes of the leader must carry the fence. */
  | { readonly type: 'elected'; readonly fence: Fence }
  | { readonly type: 'deposed'; readonly reason: string }
  | { readonly type: 'following'; readonly leader: string }
  /**
   * The store has answered the resignation, or did not answer in time. If the actor ended earlier, the resignation
   * would not be sent.
   */
  | { readonly type: 'resigned' };

/** The reason of a `deposed` event after the leader itself has resigned. */
export const resignedReason = 'resigned';

/** Campaigns for the leadership while there is a subscription. */
export function leadership$(candidacy: Candidacy, context: StreamContext): Observable<LeadershipEvent> {
  return defer(() => new Standing(candidacy, context).events$);
}

class Standing {
  readonly events$: Observable<LeadershipEvent>;
  readonly #candidacy: Candidacy;
  readonly #context: StreamContext;
  readonly #candidate: Candidate;
  /** Leases that were given up. They are revoked in the background. */
  readonly #left$ = new Subject<LeaseId>();
  #isLeading = false;
  /** Before this time, lossy links are no reason to step down. */
  #staysUntilMs = 0;

  constructor(candidacy: Candidacy, context: StreamContext) {
    const { key, name, ttlSeconds, replicas$, resign$ } = candidacy;
    const { run$, now } = context;
    this.#candidacy = candidacy;
    this.#context = context;
    const candidate = new Candidate({ key, name, ttlSeconds, nowMs: () => now().monotonicMs });
    this.#candidate = candidate;
    const known$ = replicas$.pipe(tap((replicas) => candidate.replicas.replace(replicas)));
    const revoked$ = this.#left$.pipe(mergeMap((lease) => run$(() => candidate.revoke(lease))));
    const standing$ = run$(() => candidate.campaign()).pipe(
      switchMap((campaign) => this.#follow$(campaign)),
      repeat(),
      takeUntil(resign$),
    );
    this.events$ = merge(
      known$.pipe(ignoreElements()),
      revoked$.pipe(ignoreElements()),
      concat(
        standing$,
        defer(() => this.#resign$()),
      ),
    );
  }

  /** Returns the events after a campaign. Completes when it is time for the next campaign. */
  #follow$(campaign: Campaign): Observable<LeadershipEvent> {
    if (campaign.type === 'won') return this.#lead$(campaign);
    this.#leave();
    if (campaign.type === 'failed') return this.#pause$();
    const { isChosen } = this.#candidacy;
    if (isChosen !== undefined) return concat(isChosen() ? this.#end$(campaign) : EMPTY, this.#pause$());
    const { leader } = campaign;
    // The key of an earlier incarnation of this actor.
    if (this.#candidacy.pathOf !== undefined && leader === this.#candidacy.name) return this.#end$(campaign);
    const following: LeadershipEvent = { type: 'following', leader };
    return concat(of(following), this.#vacancy$(campaign).pipe(ignoreElements()));
  }

  #lead$(won: Won): Observable<LeadershipEvent> {
    this.#isLeading = true;
    const elected: LeadershipEvent = { type: 'elected', fence: won.fence };
    const renewed$ = new Subject<number>();
    const ended$ = renewUntilLost$(won, this.#candidate, this.#context, {
      fence: () => won.fence,
      onRenewed: (tookMs) => renewed$.next(tookMs),
    });
    const deposed$ = merge(this.#lossy$(renewed$), ended$, this.#candidacy.refusals$).pipe(
      take(1),
      tap(() => this.#leave()),
      map((reason): LeadershipEvent => ({ type: 'deposed', reason })),
    );
    return concat(of(elected), deposed$, this.#pause$());
  }

  /** Emits a reason to step down. `renewed$` emits the time that each renewal took. */
  #lossy$(renewed$: Observable<number>): Observable<string> {
    const { run$, now, self } = this.#context;
    if (this.#candidacy.needsSoundLinks !== true) return EMPTY;
    return renewed$.pipe(
      filter((tookMs) => tookMs >= suspectRenewalMs && now().monotonicMs >= this.#staysUntilMs),
      exhaustMap(() => run$(() => areLinksLossy(self.path, this.#candidate.replicas.members))),
      filter(Boolean),
      map(() => {
        this.#staysUntilMs = now().monotonicMs + lossyStepDownEveryMs;
        return 'its links to the other masters lose messages';
      }),
    );
  }

  /** Emits when the leadership may be vacant. */
  #vacancy$(lost: Lost): Observable<unknown> {
    const { leader, createRevision, revision: seen } = lost;
    const { run$, stream$, scheduler } = this.#context;
    const { pathOf } = this.#candidacy;
    const { replicas } = this.#candidate;
    const replica = replicas.current;
    const options = { range: singleKey(this.#candidacy.key), startRevision: (seen + 1) as Revision, noPut: true };
    const request = { options, progressMs: 0, requiresLeader: true };
    const deleted$ = stream$(subscription(replica, 'watch', request, 16)).pipe(
      filter((item) => item.type === 'compacted' || (item.type === 'events' && item.events.length > 0)),
      catchError((error: unknown) => {
        if (error instanceof StreamEndedError) return EMPTY;
        throw error;
      }),
    );
    const lostSight$ = defer(() => {
      replicas.next(replica);
      return timer(electionRetryMs, scheduler);
    });
    const unseen$ = beats$(standbyPollMs, scheduler).pipe(
      exhaustMap(() => run$(() => this.#candidate.isLedBy(leader))),
      filter((isLed) => !isLed),
    );
    const ended$ =
      pathOf === undefined
        ? EMPTY
        : death$(pathOf(leader), createRevision, this.#context).pipe(
            switchMap(() => concat(this.#end$(lost), of(null))),
          );
    return merge(concat(deleted$, lostSight$), unseen$, ended$).pipe(take(1));
  }

  /** Revokes the lease of a leader that has ended. Emits nothing. */
  #end$(lost: Lost): Observable<never> {
    return this.#context.run$(() => this.#candidate.depose(lost)).pipe(ignoreElements());
  }

  #resign$(): Observable<LeadershipEvent> {
    const { lease } = this.#candidate;
    const deposed$ = this.#isLeading ? of<LeadershipEvent>({ type: 'deposed', reason: resignedReason }) : EMPTY;
    const revoked$ = lease === null ? EMPTY : this.#context.run$(() => this.#candidate.revoke(lease));
    return concat(deposed$, revoked$.pipe(ignoreElements()), of<LeadershipEvent>({ type: 'resigned' }));
  }

  #leave(): void {
    const { lease } = this.#candidate;
    this.#candidate.lease = null;
    this.#isLeading = false;
    if (lease !== null) this.#left$.next(lease);
  }

  #pause$(): Observable<never> {
    return timer(electionRetryMs, this.#context.scheduler).pipe(ignoreElements());
  }
}
