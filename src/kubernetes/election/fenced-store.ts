/**
 * Writes to the store that are carried out only while a lock or a leadership is held. The holder may have lost it
 * without noticing, for example while it was paused.
 */
import { map, type Observable } from 'rxjs';
import { utf8 } from '../../base/bytes.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { Revision } from '../../store/mvcc/key-value.ts';
import { type OperationResult, putOperation, type Transaction } from '../../store/mvcc/transaction.ts';
import { heldCompare } from '../../store/replica/recipes/election.ts';
import type { Fence } from '../protocol/apiserver.ts';
import { electionRetryMs, heldWriteTriesMax } from './limits.ts';
import type { StoreAnswer, StoreRequests } from './store-requests.ts';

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
  readonly #run$: StreamContext['run$'];

  constructor(fence: Fence, store: StoreRequests, { run$ }: Pick<StreamContext, 'run$'>) {
    this.#fence = fence;
    this.#store = store;
    this.#run$ = run$;
  }

  /** Writes a key and emits the revision. Fails with HeldWriteError. */
  put$(key: string, value: string | Uint8Array): Observable<Revision> {
    const bytes = typeof value === 'string' ? utf8(value) : value;
    // A second write of the same holder has the same result.
    const transaction = { compares: [], success: [putOperation(key, bytes)], failure: [] };
    return this.#run$(() => this.#transact(transaction, true)).pipe(map(({ revision }) => revision));
  }

  /** Runs a transaction and emits its result. Fails with HeldWriteError. */
  transaction$(transaction: Partial<Transaction>): Observable<HeldResult> {
    return this.#run$(() => this.#transact({ compares: [], success: [], failure: [], ...transaction }, false));
  }

  *#transact(inner: Transaction, isRepeatable: boolean): Flow<HeldResult> {
    const { key, createRevision } = this.#fence;
    const success = [{ type: 'transaction', transaction: inner }] as const;
    const transaction: Transaction = {
      compares: [heldCompare({ key, createRevision: createRevision as Revision })],
      success,
      failure: [],
    };
    for (let tries = 1; ; tries += 1) {
      const answer = yield* this.#store.send({ type: 'transaction', transaction });
      if (answer.type !== 'failed') return this.#resultOf(answer);
      const { code, definite } = answer;
      if ((!definite && !isRepeatable) || tries === heldWriteTriesMax)
        throw new HeldWriteError(code, definite, `the store did not answer: ${code}`);
      yield* sleep(electionRetryMs);
    }
  }

  #resultOf(answer: StoreAnswer): HeldResult {
    const [result] = answer.type === 'transaction' ? answer.results : [];
    if (answer.type === 'transaction' && result?.type === 'transaction')
      return { revision: answer.revision, succeeded: result.succeeded, results: result.results };
    throw new HeldWriteError('lockLost', true, `${this.#fence.key} is not held any more: nothing was written`);
  }
}
