/**
 * Waits for changes in the store. They continue when a replica dies or is cut off from the others. A watch alone does
 * not notice the second case.
 */
import { Observable } from 'rxjs';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { StoreClient, StoreReplyOf } from '../../store/client/store-client.ts';
import { isTransient, StoreRequestError } from '../../store/client/store-request-error.ts';
import type { Event } from '../../store/mvcc/event.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../store/mvcc/key-value.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';

const retryMs = 20;
/** The key is read again after this time, in case the watched replica is cut off from the others. */
const lookAgainMs = 1_000;

/**
 * Emits what `read` makes of a key, which is undefined if it does not exist: now, and whenever that is not the same as
 * before. Completes if a read finds the cluster stopped.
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
      /** The changes up to this revision have been emitted. */
      let through = 0;
      let formerRead: StoreReplyOf<'range'> | undefined;
      const show = (found: KeyValue | undefined, revision: number): void => {
        const value = read(found);
        const isNew = last === undefined || !isSame(last, value);
        last = value;
        through = revision;
        if (isNew) subscriber.next(value);
      };
      const look = async (): Promise<void> => {
        const reply = await retry(new Deadline(fabric, Infinity), () => store.range(singleKey(key)), {
          isRetryable: (error) => !subscriber.closed && isTemporary(error),
          minMs: retryMs,
        });
        // A read skips changes, so it only counts after a watch has had its time to deliver them. A recovery can take
        // the revision back.
        const known = formerRead === undefined || reply.revision < formerRead.revision ? reply : formerRead;
        if (known === reply || known.revision > through) show(known.keyValues[0], known.revision);
        formerRead = reply;
        cancel();
        if (!subscriber.closed) cancel = follow(store.watch(singleKey(key), through + 1), fabric, show, lookOn);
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

/** Shows each change until the returned function is called. Calls `look` once, when the next read is due. */
function follow(
  events$: Observable<Event>,
  fabric: FabricClock,
  show: (found: KeyValue | undefined, revision: Revision) => void,
  look: () => void,
): () => void {
  let isDue = true;
  const lookOnce = (): void => {
    isDue = false;
    look();
  };
  let cancelTimer = fabric.after(lookAgainMs, lookOnce);
  // The history that the watch needs may have been compacted.
  const lookSoon = (): void => {
    cancelTimer();
    if (isDue) cancelTimer = fabric.after(retryMs, lookOnce);
  };
  const watching = events$.subscribe({
    next: ({ type, keyValue }) => show(type === 'put' ? keyValue : undefined, keyValue.modRevision),
    error: lookSoon,
    complete: lookSoon,
  });
  return () => {
    cancelTimer();
    watching.unsubscribe();
  };
}
