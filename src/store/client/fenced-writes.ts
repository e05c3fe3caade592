/**
 * The writes of an actor that holds a lock or a leadership. Each write carries a fence (a fencing token), so the store
 * refuses it after the actor has lost what it held. The methods wrap those of `StoreClient` in Observables.
 */
import { map, Observable } from 'rxjs';
import { traced } from '../../runtime/spawned/call-sites.ts';
import type { KeyValue, Revision } from '../mvcc/key-value.ts';
import type { OperationResult, Transaction } from '../mvcc/transaction.ts';
import type { Fence } from '../replica/recipes/election.ts';
import type { ValueChange } from './key-updates.ts';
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
  /** Changes a value as `store.update` does, and emits the key as it was written. Fails like `transaction$`. */
  update$(key: string, change: ValueChange): Observable<KeyValue>;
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
  /** `write` resolves with null if the fence has refused it. */
  const fenced$ = <Result>(write: (isWanted: () => boolean) => Promise<Result | null>): Observable<Result> =>
    new Observable((subscriber) => {
      write(() => !subscriber.closed).then(
        (result) => {
          if (result === null) {
            // The writer gets its error first, because the loss usually unsubscribes it.
            subscriber.error(new HeldWriteError(lockLost(title)));
            return onRefused();
          }
          subscriber.next(result);
          subscriber.complete();
        },
        (error: unknown) => subscriber.error(error instanceof StoreRequestError ? new HeldWriteError(error) : error),
      );
    });
  const write$ = (transaction: Partial<Transaction>): Observable<HeldResult> =>
    fenced$((isWanted) => store.fencedTransaction(fence, transaction, isWanted)).pipe(
      map(({ revision, succeeded, results }) => ({ revision, succeeded, results })),
    );
  return {
    put$: (key, value) => traced(() => write$(putTransaction(key, value)).pipe(map(({ revision }) => revision))),
    update$: (key, change) => traced(() => fenced$((isWanted) => store.fencedUpdate(fence, key, change, isWanted))),
    transaction$: (transaction) => traced(() => write$(transaction)),
  };
}
