/** A watch of the store that continues at another replica if its replica dies, is cut off, or falls silent. */
import { Observable, Subscription } from 'rxjs';
import { type StreamEndedError } from '../../runtime/actor/failure.ts';
import type { Revision } from '../mvcc/key-value.ts';
import type { WatchOptions } from '../mvcc/watcher.ts';
import type { WatchItem, WatchRequest } from '../protocol/store.ts';
import type { StoreClock } from './store-connection.ts';

/** A stream from one replica. After `avoid`, the next stream comes from another one. */
interface ReplicaStream {
  readonly items$: Observable<WatchItem>;
  readonly avoid: () => void;
}

export interface WatchSources {
  readonly open: (request: WatchRequest) => ReplicaStream;
  /** Errors if the store supports no such range. */
  readonly rangeCheck$: Observable<unknown>;
}

/** Progress shows that the replica lives, and keeps the position of a quiet watch ahead of compactions. */
const progressMs = 500;
/** A replica is given up after one to two times this silence. */
const silenceMs = 1_000;
const retryMs = 50;

/**
 * Emits the items of all streams, from a start revision above 0. Each event comes once. Completes after `compacted`.
 */
export function resumingWatch(
  options: WatchOptions,
  { open, rangeCheck$ }: WatchSources,
  clock: Pick<StoreClock, 'after'>,
): Observable<WatchItem> {
  return new Observable((subscriber) => {
    let { startRevision } = options;
    let attempt = Subscription.EMPTY;
    let cancelTimer = (): void => {};
    const stop = (): void => {
      cancelTimer();
      attempt.unsubscribe();
    };
    const connect = (): void => {
      const { items$, avoid } = open({ options: { ...options, startRevision }, progressMs, requiresLeader: true });
      let isHeard = true;
      const retry = (): void => {
        stop();
        avoid();
        cancelTimer = clock.after(retryMs, connect);
      };
      const checkSilence = (): void => {
        if (!isHeard) return retry();
        isHeard = false;
        cancelTimer = clock.after(silenceMs, checkSilence);
      };
      const next = (item: WatchItem): void => {
        isHeard = true;
        startRevision = resumeFrom(startRevision, item);
        subscriber.next(item);
      };
      const error = ({ reason }: StreamEndedError): void => {
        retry();
        if (reason === 'rejected') subscriber.add(rangeCheck$.subscribe({ error: (cause) => subscriber.error(cause) }));
      };
      checkSilence();
      attempt = items$.subscribe({ next, error, complete: () => subscriber.complete() });
    };
    connect();
    return stop;
  });
}

/** Returns the first revision that is still to come after an item. */
function resumeFrom(before: Revision, item: WatchItem): Revision {
  if (item.type === 'compacted' || item.type === 'watching') return before;
  return Math.max(before, (item.type === 'events' ? item.throughRevision : item.revision) + 1) as Revision;
}
