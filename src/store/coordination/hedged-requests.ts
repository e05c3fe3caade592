/**
 * Sends the requests of a contender, a participant that competes for a lock or a leadership (contender.ts), to the
 * replicas of the store. A silent replica may be dead or only slow, so the next one is asked while the earlier attempts
 * stay open. Any number of them can take effect, at any time. So this is only for reads, for requests about leases, and
 * for writes whose comparisons make a retry harmless. All other writes use `StoreClient`.
 */
import { defer, EMPTY, merge, mergeMap, type Observable, of, Subject, switchMap, take, timer } from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import type { FailoverList } from '../../base/failover-list.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import type { StoreRef } from '../protocol/store.ts';
import type { StoreRequest } from '../replica/store-request.ts';
import type { FailedRequest, Granted, LeaseHolder, StoreResponse } from './lease-holder.ts';
import { electionAskTimeoutMs, electionRetryMs, hedgedAskTimeoutMs, refusedRetryMs } from './limits.ts';

/** An actor has all of this. A program builds it from its connection to the cluster. */
export type ContenderContext = Pick<StreamContext, 'run$' | 'stream$' | 'scheduler' | 'now'>;

/** Throws if a request must not be retried after this failure. */
export type CheckFailure = (failure: FailedRequest) => void;

export class HedgedRequests {
  readonly context: ContenderContext;
  readonly #holder: LeaseHolder;
  readonly #checkFailure: CheckFailure;

  constructor(holder: LeaseHolder, context: ContenderContext, checkFailure: CheckFailure = () => {}) {
    this.#checkFailure = checkFailure;
    this.#holder = holder;
    this.context = context;
  }

  get replicas(): FailoverList<StoreRef> {
    return this.#holder.replicas;
  }

  /** Emits a new lease. Those of other attempts have no keys, and expire. */
  grant$(): Observable<Granted> {
    return this.#first$(
      () => this.#holder.grant(hedgedAskTimeoutMs),
      (result) => 'lease' in result,
    );
  }

  /** Emits the reply to a request, or the failure that says that its lease has ended. */
  reply$(request: StoreRequest): Observable<StoreResponse> {
    return this.#first$<StoreResponse>(() => this.#holder.send(request, hedgedAskTimeoutMs), isConclusive);
  }

  /** Emits the first result of `attempt` that is final. */
  #first$<Result>(
    attempt: () => Flow<Result | FailedRequest>,
    isFinal: (result: Result | FailedRequest) => result is Result,
  ): Observable<Result> {
    const { run$, scheduler } = this.context;
    const { replicas } = this;
    return defer(() => {
      const pauseMs$ = new Subject<number>();
      let asked: StoreRef | null = null;
      let failures = 0;
      const attempt$ = (): Observable<Result> => {
        if (asked !== null) replicas.next(asked);
        asked = replicas.current;
        pauseMs$.next(electionAskTimeoutMs);
        return run$(attempt).pipe(
          mergeMap((result) => {
            if (isFinal(result)) return of(result);
            this.#checkFailure(result);
            asked = null;
            pauseMs$.next(backoffMs(failures, refusedRetryMs, electionRetryMs));
            failures += 1;
            return EMPTY;
          }),
        );
      };
      const again$ = pauseMs$.pipe(switchMap((pauseMs) => timer(pauseMs, scheduler)));
      return merge(again$, of(0)).pipe(mergeMap(attempt$), take(1));
    });
  }
}

function isConclusive(reply: StoreResponse): reply is StoreResponse {
  return reply.type !== 'failed' || reply.code === 'leaseNotFound';
}
