/**
 * Waits for changes in the store. They continue when a replica dies or is cut off from the others. A watch alone does
 * not notice the second case.
 */
import { Observable } from 'rxjs';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { Revision } from '../../store/mvcc/key-value.ts';
import type { Fabric } from '../fabric/fabric.ts';
import { isPassing, type StoreClient, StoreRequestError } from './store-client.ts';

const retryMs = 20;
/** The key is read again after this time, in case the watched replica is cut off from the others. */
const lookAgainMs = 1_000;

/**
 * Repeats a request until the store answers. Errors that are temporary, or limited to one replica, are retried. The
 * request must be safe to run twice. Rejects with the reason of `signal` when it is aborted, and with the last error
 * when the fabric's time reaches `endMs`.
 */
export async function patiently<Result>(
  fabric: Fabric,
  signal: AbortSignal | undefined,
  ask: () => Promise<Result>,
  endMs: number = Number.POSITIVE_INFINITY,
): Promise<Result> {
  for (;;) {
    signal?.throwIfAborted();
    try {
      return await abortable(signal, ask());
    } catch (error) {
      if (!(error instanceof StoreRequestError) || error.code === 'cancelled') throw error;
      if ((error.definite && !isPassing(error.code)) || fabric.monotonicMs() >= endMs) throw error;
    }
    await fabric.sleep(retryMs);
  }
}

/** Settles as `promise` does, but rejects with the reason of `signal` as soon as it is aborted. */
export function abortable<Result>(signal: AbortSignal | undefined, promise: Promise<Result>): Promise<Result> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/** Resolves when a key changes after `revision`. It can also resolve without a change, so read the key again. */
export function untilChanged(store: StoreClient, fabric: Fabric, key: string, revision: Revision): Promise<void> {
  return fabric.drive(new Promise((resolve) => void whenChanged(store, fabric, key, revision, resolve)));
}

/**
 * Emits the value of a key, or null if the key does not exist: now, and after each change. Completes when the cluster
 * stops.
 */
export function valueOf$<Value>(
  store: StoreClient,
  fabric: Fabric,
  key: string,
  read: (value: Uint8Array | null) => Value,
): Observable<Value> {
  return fabric.observable(
    new Observable<Value>((subscriber) => {
      const ending = new AbortController();
      let cancel = (): void => {};
      let last: Value | undefined;
      const look = async (): Promise<void> => {
        const { keyValues, revision } = await patiently(fabric, ending.signal, () => store.range(singleKey(key)));
        const value = read(keyValues[0]?.value ?? null);
        if (value !== last) subscriber.next(value);
        last = value;
        if (!subscriber.closed) cancel = whenChanged(store, fabric, key, revision, lookOn);
      };
      const fail = (error: unknown): void => {
        if (ending.signal.aborted) return;
        if (error instanceof StoreRequestError && error.code === 'cancelled') subscriber.complete();
        else subscriber.error(error);
      };
      const lookOn = (): void => void look().catch(fail);
      lookOn();
      return () => {
        ending.abort();
        cancel();
      };
    }),
  );
}

/** Calls `then` once, when untilChanged would resolve. The returned function cancels the call. */
function whenChanged(
  store: StoreClient,
  fabric: Fabric,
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
