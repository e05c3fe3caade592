/**
 * Writes to the store that are carried out only while a lock or a leadership is held. The holder may have lost it
 * without noticing, for example while it was paused.
 */
import { catchError, finalize, map, type Observable, throwError } from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import { utf8 } from '../../base/bytes.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { Revision } from '../../store/mvcc/key-value.ts';
import { type OperationResult, putOperation, type Transaction } from '../../store/mvcc/transaction.ts';
import { type Fence, readWhileHeld, whileHeld } from '../../store/replica/recipes/election.ts';
import { electionAskTimeoutMs, electionRetryMs, heldWriteDeadlineMs, heldWriteTimeoutMsMax } from './limits.ts';
import type { StoreRequests, StoreResponse } from './store-requests.ts';

/** A write that did not succeed. `lockLost`: the lock or the leadership is lost, and nothing was written. */
class HeldWriteError extends Error {
  readonly code: string;
  /** True if the write certainly had no effect. */
  readonly definite: boolean;

  constructor(code: string, definite: boolean, message: string) {
    super(message);
    this.name = 'HeldWriteError';
    this.code = code;
    this.definite = definite;
  }
}

/** The result of a transaction. `succeeded` tells whether its compares were true. */
export interface HeldResult {
  readonly revision: Revision;
  readonly succeeded: boolean;
  readonly results: readonly OperationResult[];
}

export class FencedStore {
  readonly #fence: Fence;
  readonly #store: StoreRequests;
  readonly #context: Pick<StreamContext, 'run$' | 'now'>;
  readonly #onRefused: () => void;

  /** `onRefused` is called after a write has failed with `lockLost`. */
  constructor(fence: Fence, store: StoreRequests, context: Pick<StreamContext, 'run$' | 'now'>, onRefused: () => void) {
    this.#fence = fence;
    this.#store = store;
    this.#context = context;
    this.#onRefused = onRefused;
  }

  /** Writes a key and emits the revision. Fails with HeldWriteError. */
  put$(key: string, value: string | Uint8Array): Observable<Revision> {
    const bytes = typeof value === 'string' ? utf8(value) : value;
    // A second write of the same holder has the same result.
    return this.#write$({ success: [putOperation(key, bytes)] }, true).pipe(map(({ revision }) => revision));
  }

  /** Runs a transaction and emits its result. Fails with HeldWriteError. */
  transaction$(transaction: Partial<Transaction>): Observable<HeldResult> {
    return this.#write$(transaction, false);
  }

  #write$(inner: Partial<Transaction>, isRepeatable: boolean): Observable<HeldResult> {
    return this.#context
      .run$(() => this.#transact(inner, isRepeatable))
      .pipe(
        catchError((error: unknown) => {
          const isRefused = error instanceof HeldWriteError && error.code === 'lockLost';
          // The writer gets its error first, because the loss usually unsubscribes it.
          return throwError(() => error).pipe(finalize(() => isRefused && this.#onRefused()));
        }),
      );
  }

  *#transact(inner: Partial<Transaction>, isRepeatable: boolean): Flow<HeldResult> {
    const transaction = whileHeld(this.#fence, inner);
    const endMs = this.#context.now().monotonicMs + heldWriteDeadlineMs;
    const remainingMs = (): number => Math.ceil(endMs - this.#context.now().monotonicMs);
    let isIndeterminate = false;
    for (let tries = 1; ; tries += 1) {
      const timeoutMs = Math.max(1, Math.min(remainingMs(), heldWriteTimeoutMs(tries, isRepeatable)));
      const reply = yield* this.#store.send({ type: 'transaction', transaction }, timeoutMs);
      if (reply.type !== 'failed') return this.#resultOf(reply);
      isIndeterminate ||= !reply.definite;
      if ((isIndeterminate && !isRepeatable) || remainingMs() <= electionRetryMs)
        throw new HeldWriteError(reply.code, !isIndeterminate, `the store did not reply: ${reply.code}`);
      yield* sleep(electionRetryMs);
    }
  }

  #resultOf(reply: StoreResponse): HeldResult {
    const result = reply.type === 'transaction' ? readWhileHeld(reply) : null;
    if (reply.type === 'transaction' && result !== null) return { revision: reply.revision, ...result };
    throw new HeldWriteError('lockLost', true, `${this.#fence.key} is not held any more: nothing was written`);
  }
}

/** A write that cannot be retried gets all the time at once. Others try the next replica first. */
function heldWriteTimeoutMs(tries: number, isRepeatable: boolean): number {
  return isRepeatable ? backoffMs(tries - 1, electionAskTimeoutMs, heldWriteTimeoutMsMax) : heldWriteTimeoutMsMax;
}
