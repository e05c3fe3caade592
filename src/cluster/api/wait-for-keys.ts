/**
 * Waits for changes in the store. They continue when a replica dies or is cut off from the others. A watch alone does
 * not notice the second case.
 */
import { Observable } from 'rxjs';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { StoreClient } from '../../store/client/store-client.ts';
import { isTransient, StoreRequestError } from '../../store/client/store-request-error.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../store/mvcc/key-value.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';

const retryMs = 20;
/** The key is read again after this time, in case the watched replica is cut off from the others. */
const lookAgainMs = 1_000;

/**
 * Emits what `read` makes of a key, which is undefined if it does not exist: now, and whenever that is not the same as
 * before. Completes when the cluster stops.
 */
export function valueOf$<Value>(
  store: StoreClient,
  fabric: FabricClock,
  key: string,
  read: (found: KeyValue | undefined) => Value,
  isSame: (last: Value, next: Value) => boolean = Object.is,
): Observable<Value> {
  return fabric.observable(
    new Observable<Value>((subscriber) => {
      let cancel = (): void => {};
      let last: Value | undefined;
      const look = async (): Promise<void> => {
        const { keyValues, revision } = await retry(new Deadline(fabric, Infinity), () => store.range(singleKey(key)), {
          isRetryable: (error) => !subscriber.closed && isTemporary(error),
          minMs: retryMs,
        });
        const value = read(keyValues[0]);
        if (last === undefined || !isSame(last, value)) subscriber.next(value);
        last = value;
        if (!subscriber.closed) cancel = whenChanged(store, fabric, key, revision, lookOn);
      };
      const fail = (error: unknown): void => {
        if (subscriber.closed) return;
        if (error instanceof StoreRequestError && error.code === 'cancelled') subscriber.complete();
        else subscriber.error(error);
      };
      const lookOn = (): void => void look().catch(fail);
      lookOn();
      return () => cancel();
    }),
  );
}

function isTemporary(error: unknown): boolean {
  return (
    error instanceof StoreRequestError && error.code !== 'cancelled' && (!error.definite || isTransient(error.code))
  );
}

/** Calls `then` once, when a key may have changed after `revision`. The returned function cancels the call. */
function whenChanged(
  store: StoreClient,
  fabric: FabricClock,
  key: string,
  revision: Revision,
  then: () => void,
): () => void {
  const stop = (): void => {
    cancelTimer();
    watching.unsubscribe();
  };
  const end = (): void => {
    stop();
    then();
  };
  let cancelTimer = fabric.after(lookAgainMs, end);
  // The watched replica may have just died. The next read chooses another one.
  const endSoon = (): void => {
    cancelTimer();
    cancelTimer = fabric.after(retryMs, end);
  };
  const watching = store
    .watch(singleKey(key), revision + 1)
    .subscribe({ next: end, error: endSoon, complete: endSoon });
  return stop;
}
