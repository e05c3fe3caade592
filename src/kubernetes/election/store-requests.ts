/** Sends requests to the replicas of the store. It uses one replica until that replica fails, then the next one. */
import { FailoverList } from '../../base/failover-list.ts';
import { ask, type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { StoreReply, StoreRequest } from '../../store/replica/store-request.ts';
import type { StoreRef } from '../protocol/store.ts';
import { electionAskTimeoutMs, electionRetryMs } from './limits.ts';

export type StoreResponse =
  | Exclude<StoreReply, { type: 'failed' }>
  /** `definite`: the request had no effect. */
  | { readonly type: 'failed'; readonly code: string; readonly definite: boolean };

export class StoreRequests {
  /** Paths of store replicas. */
  readonly replicas: FailoverList<StoreRef>;

  /** The number of requests in a row that have found no replica. */
  #misses = 0;

  constructor(replicas = new FailoverList<StoreRef>([])) {
    this.replicas = replicas;
  }

  /** Waits before another attempt if all replicas are down, because a request then fails without any delay. */
  protected *pauseIfAllDown(): Flow<void> {
    if (this.#misses >= this.replicas.members.length) yield* sleep(electionRetryMs);
  }

  *send(request: StoreRequest, timeoutMs: number = electionAskTimeoutMs): Flow<StoreResponse> {
    const replica = this.replicas.current;
    const outcome = yield* ask(replica, 'request', request, timeoutMs);
    const failure = outcome.type === 'failed' ? outcome.failure : failureIn(outcome.reply);
    this.#misses = failure?.code === 'noSuchActor' ? this.#misses + 1 : 0;
    if (failure === null) return (outcome as { readonly reply: Exclude<StoreReply, { type: 'failed' }> }).reply;
    this.replicas.next(replica);
    return { type: 'failed', code: failure.code, definite: failure.definite };
  }
}

function failureIn(reply: StoreReply): { readonly code: string; readonly definite: boolean } | null {
  return reply.type === 'failed' ? reply.error : null;
}
