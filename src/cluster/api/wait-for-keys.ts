/**
 * Follows the value of one store key, for `cluster.leaderOf$` and `roleLeader$`. It continues when a replica dies or is
 * partitioned from the others. A watch alone does not notice a partition, so the key is also read periodically.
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
const rereadMs = 1_000;

/**
 * Emits the current value of a key, as converted by `read`, and then each different value. `read` gets undefined if the
 * key does not exist. Completes if a read finds the cluster stopped.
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
      const reread = async (): Promise<void> => {
        const reply = await retry(new Deadline(fabric, Infinity), () => store.range(singleKey(key)), {
          isRetryable: (error) => !subscriber.closed && isTemporary(error),
          minMs: retryMs,
        });
        // A read can skip changes, so its result is emitted only at the next read, after the watch has had time to
        // deliver them. The exceptions are the first read, and a lower revision, which a disaster recovery can cause.
        const known = formerRead === undefined || reply.revision < formerRead.revision ? reply : formerRead;
        if (known === reply || known.revision > through) show(known.keyValues[0], known.revision);
        formerRead = reply;
        cancel();
        if (!subscriber.closed) cancel = follow(store.watch(singleKey(key), through + 1), fabric, show, startRead);
      };
      const fail = (error: unknown): void => {
        if (subscriber.closed) return;
        if (error instanceof StoreRequestError && error.code === 'cancelled') subscriber.complete();
        else subscriber.error(error);
      };
      const startRead = (): void => void reread().catch(fail);
      startRead();
      return () => cancel();
    }),
  );
}

function isTemporary(error: unknown): boolean {
  return (
    error instanceof StoreRequestError && error.code !== 'cancelled' && (!error.definite || isTransient(error.code))
  );
}

/**
 * Passes each change to `show` until the returned function is called. Calls `reread` once, when the next read is due.
 */
function follow(
  events$: Observable<Event>,
  fabric: FabricClock,
  show: (found: KeyValue | undefined, revision: Revision) => void,
  reread: () => void,
): () => void {
  let isDue = true;
  const rereadOnce = (): void => {
    isDue = false;
    reread();
  };
  let cancelTimer = fabric.after(rereadMs, rereadOnce);
  // The history that the watch needs may have been compacted.
  const rereadSoon = (): void => {
    cancelTimer();
    if (isDue) cancelTimer = fabric.after(retryMs, rereadOnce);
  };
  const watching = events$.subscribe({
    next: ({ type, keyValue }) => show(type === 'put' ? keyValue : undefined, keyValue.modRevision),
    error: rereadSoon,
    complete: rereadSoon,
  });
  return () => {
    cancelTimer();
    watching.unsubscribe();
  };
}
