/** The fenced writes of an actor that holds a lock or a leadership: Observables around those of `StoreClient`. */
import { map, Observable } from 'rxjs';
import { traced } from '../../runtime/spawned/call-sites.ts';
import type { Revision } from '../mvcc/key-value.ts';
import type { OperationResult, Transaction } from '../mvcc/transaction.ts';
import type { Fence } from '../replica/recipes/election.ts';
import { putTransaction, type StoreClient } from './store-client.ts';
import { lockLost, StoreRequestError } from './store-request-error.ts';

/** The result of a transaction. `succeeded` tells whether its compares were true. */
interface HeldResult {
  readonly revision: Revision;
  readonly succeeded: boolean;
  readonly results: readonly OperationResult[];
}

export interface FencedWrites {
  /** Writes a key and emits the revision. Fails like `transaction$`. */
  put$(key: string, value: string | Uint8Array): Observable<Revision>;
  /**
   * Runs a transaction at most once, and emits its result. Fails with a StoreRequestError, which has the code
   * `lockLost` if the lock or leadership is lost. Unless the error is `definite`, the transaction may have run, or may
   * still run.
   */
  transaction$(transaction: Partial<Transaction>): Observable<HeldResult>;
}

/** Programs can tell these errors by their name. */
class HeldWriteError extends StoreRequestError {
  override name = 'HeldWriteError';
}

/** `title` names the lock or leadership. `onRefused` is called after a write has failed with `lockLost`. */
export function fencedWrites(store: StoreClient, fence: Fence, title: string, onRefused: () => void): FencedWrites {
  const write$ = (transaction: Partial<Transaction>): Observable<HeldResult> =>
    new Observable((subscriber) => {
      store
        .fencedTransaction(fence, transaction, () => !subscriber.closed)
        .then(
          (reply) => {
            if (reply === null) {
              // The writer gets its error first, because the loss usually unsubscribes it.
              subscriber.error(new HeldWriteError(lockLost(title)));
              return onRefused();
            }
            const { revision, succeeded, results } = reply;
            subscriber.next({ revision, succeeded, results });
            subscriber.complete();
          },
          (error: unknown) => subscriber.error(error instanceof StoreRequestError ? new HeldWriteError(error) : error),
        );
    });
  return {
    put$: (key, value) => traced(() => write$(putTransaction(key, value)).pipe(map(({ revision }) => revision))),
    transaction$: (transaction) => traced(() => write$(transaction)),
  };
}
