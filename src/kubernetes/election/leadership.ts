/**
 * The leader election that decides which master runs the controllers or the scheduler, as a stream of events. A
 * `Contender` (src/store/coordination) competes for a key in the store, and the winner gets a fence, which is a fencing
 * token for its writes. This file adds what only masters can do: they notice the death of a leader, and a leader probes
 * its links.
 *
 * Models client-go tools/leaderelection.
 */

import {
  concat,
  defer,
  distinctUntilChanged,
  EMPTY,
  exhaustMap,
  filter,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  switchMap,
  takeUntil,
  tap,
  timer,
} from 'rxjs';
import { utf8Text } from '../../base/bytes.ts';
import { FailoverList } from '../../base/failover-list.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { Contender, type HoldEvent } from '../../store/coordination/contender.ts';
import { raceContest } from '../../store/coordination/contest.ts';
import { electionAskTimeoutMs, electionRetryMs } from '../../store/coordination/limits.ts';
import type { KeyValue } from '../../store/mvcc/key-value.ts';
import type { StoreRef } from '../../store/protocol/store.ts';
import type { Fence } from '../protocol/apiserver.ts';
import { type DeathWatchRef, death$ } from './death-watch.ts';
import { lossyStepDownEveryMs, suspectRenewalMs } from './limits.ts';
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
   * Returns the path of the actor that is the candidate `name`. It must publish `deathWatches$`. If its thread dies
   * while it leads, its lease is revoked. Without this field, the other candidates wait until the lease expires.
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
   * The store has replied to the resignation, or did not respond in time. If the actor ended earlier, the resignation
   * would not be sent.
   */
  | { readonly type: 'resigned' };

/** The reason of a `deposed` event after the leader itself has resigned. */
export const resignedReason = 'resigned';

/** Campaigns for the leadership while there is a subscription. */
export function leadership$(candidacy: Candidacy, context: StreamContext): Observable<LeadershipEvent> {
  return defer(() => new Candidate(candidacy, context).events$);
}

class Candidate {
  readonly events$: Observable<LeadershipEvent>;
  readonly #candidacy: Candidacy;
  readonly #context: StreamContext;
  readonly #replicas = new FailoverList<StoreRef>([]);
  readonly #contender: Contender;
  #isLeading = false;
  /** Before this time, lossy links are no reason to step down. */
  #staysUntilMs = 0;

  constructor(candidacy: Candidacy, context: StreamContext) {
    const { key, name, ttlSeconds, replicas$, refusals$, resign$ } = candidacy;
    this.#candidacy = candidacy;
    this.#context = context;
    const stepDown$ = (_fence: Fence, renewed$: Observable<number>) => merge(this.#lossy$(renewed$), refusals$);
    const options = { ttlSeconds, isTtlFixed: false, isReserved: true, replicas: this.#replicas, stepDown$ } as const;
    this.#contender = new Contender(raceContest(key, name), options, context);
    const known$ = replicas$.pipe(tap((replicas) => this.#replicas.replace(replicas)));
    const campaign$ = this.#contender.compete$().pipe(
      distinctUntilChanged((last, next) => last.type === 'held' && next.type === 'held'),
      switchMap((event) => this.#report$(event)),
      takeUntil(resign$),
    );
    const resigned$ = defer(() => this.#resign$());
    this.events$ = merge(known$.pipe(ignoreElements()), concat(campaign$, resigned$));
  }

  #report$(event: HoldEvent): Observable<LeadershipEvent> {
    const hasLed = this.#isLeading;
    this.#isLeading = event.type === 'held';
    if (event.type === 'held') return of({ type: 'elected', fence: event.fence });
    if (event.type === 'waiting') return this.#follow$(event.ahead);
    return event.type === 'lost' && hasLed ? of({ type: 'deposed', reason: event.reason }) : EMPTY;
  }

  /** Reports the leader, and ends its leadership if it has died or must give way. */
  #follow$(holder: KeyValue): Observable<LeadershipEvent> {
    const { name, pathOf, isChosen } = this.#candidacy;
    const leader = utf8Text(holder.value);
    const deposed$ = this.#contender.depose$(holder);
    if (isChosen !== undefined) {
      const chosen$ = timer(0, electionRetryMs, this.#context.scheduler).pipe(filter(isChosen));
      return chosen$.pipe(exhaustMap(() => deposed$));
    }
    const following$ = of<LeadershipEvent>({ type: 'following', leader });
    if (pathOf === undefined) return following$;
    // The key was left by an earlier incarnation of this actor, so it is removed at once.
    if (leader === name) return deposed$;
    const ended$ = death$(pathOf(leader), holder.createRevision, this.#context);
    return concat(following$, ended$.pipe(mergeMap(() => deposed$)));
  }

  /** Emits a reason to step down. `renewed$` emits the time that each renewal took. */
  #lossy$(renewed$: Observable<number>): Observable<string> {
    const { run$, now, self } = this.#context;
    if (this.#candidacy.needsSoundLinks !== true) return EMPTY;
    return renewed$.pipe(
      filter((tookMs) => tookMs >= suspectRenewalMs && now().monotonicMs >= this.#staysUntilMs),
      exhaustMap(() => run$(() => areLinksLossy(self.path, this.#replicas.members))),
      filter(Boolean),
      map(() => {
        this.#staysUntilMs = now().monotonicMs + lossyStepDownEveryMs;
        return 'its links to the other masters lose messages';
      }),
    );
  }

  #resign$(): Observable<LeadershipEvent> {
    const deposed$ = this.#isLeading ? of<LeadershipEvent>({ type: 'deposed', reason: resignedReason }) : EMPTY;
    const revoked$ = this.#contender.release$(electionAskTimeoutMs);
    return concat(deposed$, revoked$.pipe(ignoreElements()), of<LeadershipEvent>({ type: 'resigned' }));
  }
}
