/**
 * Follows the keys of a prefix without gaps: first the existing keys, then every change, even if replicas fail. A feed
 * knows the revision up to which it is complete, so a check never has to guess whether a change is still missing.
 */

import { concat, defer, EMPTY, finalize, map, mergeMap, type Observable, repeat, retry, throwError, timer } from 'rxjs';
import { text } from '../../../base/argument-checks.ts';
import { utf8Text } from '../../../base/bytes.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { StoreRequestError } from '../../../store/client/store-request-error.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import type { KeyRange } from '../../../store/mvcc/key-range.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import type { Revision } from '../../../store/mvcc/key-value.ts';
import type { WatchItem } from '../../../store/protocol/store.ts';
import { Deadline } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import { checkArguments, runningCluster } from '../../common/argument-checks.ts';
import { clockOf } from '../../common/attempt.ts';
import { readPages } from '../stored-state.ts';
import { schedulerOf } from './clock.ts';

/** A change to a key, or a key that existed at the time of subscription. */
export interface KeyChange {
  readonly type: 'put' | 'delete';
  readonly key: string;
  /** Null for a deleted key. */
  readonly value: string | null;
  /** The value before the change. Null if there was none, and for keys that existed at the time of subscription. */
  readonly previous: string | null;
  readonly revision: number;
}

const reopenMs = 20;
const progressMs = 100;

/**
 * Returns the changes of all keys that begin with `prefix`. Each subscriber gets the existing keys first.
 * @example keys$(cluster, 'seat/').subscribe(({ key, value }) => console.log(key, value));
 */
export function keys$(cluster: Cluster, prefix: string): Observable<KeyChange> {
  checkArguments({ cluster: [cluster, runningCluster], prefix: [prefix, text()] });
  const readers = cluster.inspection.historyReaders;
  return defer(() => {
    const feed = new Feed(cluster, prefixRange(prefix));
    const release = readers.add(feed);
    return concat(feed.existing(), feed.changes()).pipe(map(keyChangeOf), finalize(release));
  });
}

/**
 * Resolves when all open feeds of the cluster have delivered everything that was committed before the call. Rejects if
 * the store does not respond.
 */
export async function feedsCaughtUp(cluster: Cluster): Promise<void> {
  const feeds = cluster.inspection.historyReaders;
  if (feeds.through === Infinity || cluster.inspection.actors.isClosed) return;
  const revision = await cluster.store.revision();
  await waitUntil(new Deadline(clockOf(cluster), Infinity), () => feeds.through >= revision);
}

class Feed {
  /** The feed is complete up to this revision. */
  through = 0;
  readonly #cluster: Cluster;
  readonly #range: KeyRange;
  /** Chooses the replica to ask, a different one for each attempt. */
  #turn = -1;

  constructor(cluster: Cluster, range: KeyRange) {
    this.#cluster = cluster;
    this.#range = range;
  }

  existing(): Observable<Event> {
    return defer(() => readPages(this.#cluster, this.#range, 0, 0)).pipe(
      retry({ delay: (error) => (error instanceof StoreRequestError ? this.#soon() : throwError(() => error)) }),
      mergeMap(({ keyValues, revision }) => {
        this.through = revision;
        const ordered = keyValues.toSorted((left, right) => left.modRevision - right.modRevision);
        return ordered.map((keyValue): Event => ({ type: 'put', keyValue, previous: null }));
      }),
    );
  }

  changes(): Observable<Event> {
    const again = { delay: (): Observable<unknown> => this.#soon() };
    return defer(() => this.#watch()).pipe(
      retry(again),
      repeat(again),
      mergeMap((item) => this.#take(item)),
    );
  }

  #watch(): Observable<WatchItem> {
    const masters = this.#cluster.inspection.roster.withPart('store');
    this.#turn += 1;
    const replica = storePath(masters[this.#turn % masters.length] ?? '');
    const options = { range: this.#range, startRevision: (this.through + 1) as Revision, previous: true };
    const { actors } = this.#cluster.inspection;
    return actors.isClosed ? EMPTY : actors.stream(replica, { type: 'watch', request: { options, progressMs } });
  }

  /** Emits when the next attempt is due. Completes without that if the cluster has stopped. */
  #soon(): Observable<unknown> {
    return this.#cluster.inspection.actors.isClosed ? EMPTY : timer(reopenMs, schedulerOf(this.#cluster));
  }

  #take(item: WatchItem): readonly Event[] {
    if (item.type === 'compacted')
      throw new Error(`changes up to revision ${item.compactRevision} were compacted before the feed received them`);
    if (item.type !== 'watching') this.through = item.type === 'events' ? item.throughRevision : item.revision;
    return item.type === 'events' ? item.events : [];
  }
}

export function keyChangeOf({ type, keyValue, previous }: Event): KeyChange {
  return {
    type,
    key: keyValue.key,
    value: type === 'put' ? utf8Text(keyValue.value) : null,
    previous: previous === null ? null : utf8Text(previous.value),
    revision: keyValue.modRevision,
  };
}
