/**
 * A fair lock for actors: the same queue as that of `Cluster.acquireLock`. The place in the queue belongs to a lease
 * that is renewed while there is a subscriber.
 */

import {
  catchError,
  concat,
  defer,
  distinctUntilChanged,
  EMPTY,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  mergeMap,
  NEVER,
  type Observable,
  of,
  repeat,
  switchMap,
  take,
  takeWhile,
  tap,
  timer,
} from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { LeaseId, Revision } from '../../store/mvcc/key-value.ts';
import type { Fence } from '../../store/replica/recipes/election.ts';
import { enqueue, readQueue } from '../../store/replica/recipes/lock.ts';
import type { StoreRef } from '../protocol/store.ts';
import { Candidate, type Granted } from './candidate.ts';
import { electionRetryMs, queueLookMs } from './limits.ts';
import { leaseEnd$ } from './renewal.ts';

export interface LockCandidacy {
  /** The keys of the queue begin with it. */
  readonly prefix: string;
  readonly ttlSeconds: number;
  /** Emits the paths of the store replicas, and again when they change. The preferred replica comes first. */
  readonly replicas$: Observable<readonly StoreRef[]>;
  /** Runs a flow that outlives the subscription: it releases the lock. */
  readonly afterwards: (run: () => Flow<void>) => void;
}

/**
 * Waits for the lock while there is a subscriber. Emits its fence when this actor has it, and null when it is lost;
 * then waits again.
 */
export function lock$(candidacy: LockCandidacy, context: StreamContext): Observable<Fence | null> {
  return defer(() => new Contender(candidacy, context).fence$);
}

class Contender {
  readonly fence$: Observable<Fence | null>;
  readonly #prefix: string;
  readonly #context: StreamContext;
  readonly #candidate: Candidate;
  readonly #afterwards: LockCandidacy['afterwards'];

  constructor({ prefix, ttlSeconds, replicas$, afterwards }: LockCandidacy, context: StreamContext) {
    const { run$, now, scheduler } = context;
    this.#prefix = prefix;
    this.#afterwards = afterwards;
    this.#context = context;
    const candidate = new Candidate({ key: prefix, name: '', ttlSeconds, nowMs: () => now().monotonicMs });
    this.#candidate = candidate;
    const known$ = replicas$.pipe(
      tap((replicas) => candidate.replicas.replace(replicas)),
      ignoreElements(),
    );
    const pause$ = timer(electionRetryMs, scheduler).pipe(ignoreElements());
    const attempt$ = run$(() => candidate.grant()).pipe(
      switchMap((granted) => (granted === null ? EMPTY : this.#with$(granted))),
    );
    this.fence$ = merge(known$, concat(attempt$, pause$).pipe(repeat())).pipe(distinctUntilChanged());
  }

  /** Emits the fence when it is this contender's turn. Emits null and completes when the lease has ended. */
  #with$(granted: Granted): Observable<Fence | null> {
    const ended$ = leaseEnd$(granted, this.#candidate, this.#context).pipe(map(() => null));
    return merge(this.#turn$(granted.lease), ended$).pipe(
      takeWhile((fence) => fence !== null, true),
      // Others need not wait until the lease expires, and this contender does not wait behind its own old key.
      finalize(() => this.#afterwards(() => this.#candidate.revokeOfDead(granted.lease))),
    );
  }

  #turn$(lease: LeaseId): Observable<Fence> {
    const { run$, scheduler } = this.#context;
    const again$ = defer(() => this.#turn$(lease));
    return run$(() => this.#candidate.send({ type: 'transaction', transaction: enqueue(this.#prefix, lease) })).pipe(
      mergeMap((answer) => {
        if (answer.type !== 'transaction')
          return concat(timer(electionRetryMs, scheduler).pipe(ignoreElements()), again$) as Observable<Fence>;
        const outcome = readQueue(this.#prefix, lease, answer.results);
        if (outcome.type === 'held') return concat(of(outcome.fence), NEVER);
        // If the own key is gone, the lease has ended, and `ended$` is about to emit.
        if (outcome.type === 'lost') return NEVER;
        this.#candidate.shorten();
        return concat(this.#deletion$(outcome.behind.key, answer.revision), again$) as Observable<Fence>;
      }),
    );
  }

  /** Completes when a key may have been deleted after `revision`. Emits nothing. */
  #deletion$(key: string, revision: Revision): Observable<never> {
    const { stream$, scheduler } = this.#context;
    const options = { range: singleKey(key), startRevision: (revision + 1) as Revision, noPut: true };
    const request = { options, progressMs: 0, requiresLeader: true };
    const deleted$ = stream$(subscription(this.#candidate.replicas.current, 'watch', request, 16)).pipe(
      filter((item) => item.type === 'compacted' || (item.type === 'events' && item.events.length > 0)),
      catchError((error: unknown) => {
        if (error instanceof StreamEndedError) return EMPTY;
        throw error;
      }),
    );
    return merge(deleted$, timer(queueLookMs, scheduler)).pipe(take(1), ignoreElements());
  }
}
