/**
 * Follows the keys of a prefix without gaps: first the existing keys, then every change, even if replicas fail. A feed
 * knows the revision up to which it is complete, so a check never has to guess whether a change is still missing.
 */

import { Observable, type Subscriber, Subscription } from 'rxjs';
import { text } from '../../../src/base/argument-checks.ts';
import { utf8Text } from '../../../src/base/bytes.ts';
import type { WatchItem } from '../../../src/kubernetes/protocol/store.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';
import { prefixRange } from '../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../src/store/mvcc/key-value.ts';
import { StoreRequestError } from '../../cluster/api/store-client.ts';
import { type Cluster, partsOf, runningOf } from '../../cluster/cluster.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { checkArguments, runningCluster } from '../lab-calls.ts';

/** A change of a key, or an existing key at the beginning. */
export interface KeyChange {
  readonly type: 'put' | 'delete';
  readonly key: string;
  /** Null for a deleted key. */
  readonly value: string | null;
  /** The value before the change. Null if there was none, and for existing keys at the beginning. */
  readonly previous: string | null;
  readonly revision: number;
}

const reopenMs = 20;
const progressMs = 100;
const pollMs = 10;

/**
 * Returns the changes of all keys that begin with `prefix`. Each subscriber gets the existing keys first.
 * @example keys$(cluster, 'seat/').subscribe(({ key, value }) => console.log(key, value));
 */
export function keys$(cluster: Cluster, prefix: string): Observable<KeyChange> {
  checkArguments({ cluster: [cluster, runningCluster], prefix: [prefix, text()] });
  return new Observable((subscriber) => new Feed(cluster, prefix, subscriber).subscription);
}

/**
 * Resolves when all open feeds of the cluster have delivered everything that was committed before the call. Rejects if
 * the store does not answer.
 */
export async function feedsCaughtUp(cluster: Cluster): Promise<void> {
  const feeds = runningOf(cluster).faults.historyReaders;
  if (feeds.size === 0 || partsOf(cluster).bridge.isClosed) return;
  const revision = await cluster.store.revision();
  while ([...feeds].some((feed) => feed.through < revision)) await cluster.sleep(pollMs);
}

class Feed {
  readonly subscription = new Subscription();
  /** The feed is complete up to this revision. */
  through = 0;
  readonly #cluster: Cluster;
  readonly #prefix: string;
  readonly #subscriber: Subscriber<KeyChange>;
  #stream = new Subscription();
  #cancelTimer = (): void => {};
  /** Chooses the replica to ask, a different one for each attempt. */
  #turn = 0;

  constructor(cluster: Cluster, prefix: string, subscriber: Subscriber<KeyChange>) {
    this.#cluster = cluster;
    this.#prefix = prefix;
    this.#subscriber = subscriber;
    const feeds = runningOf(cluster).faults.historyReaders.add(this);
    this.subscription.add(() => {
      feeds.delete(this);
      this.#cancelTimer();
      this.#stream.unsubscribe();
    });
    void this.#begin();
  }

  async #begin(): Promise<void> {
    try {
      const { keyValues, revision } = await this.#cluster.store.range(prefixRange(this.#prefix));
      if (this.subscription.closed) return;
      for (const keyValue of keyValues.toSorted((left, right) => left.modRevision - right.modRevision))
        this.#tell({ type: 'put', keyValue, previous: null });
      this.through = revision;
      this.#open();
    } catch (error) {
      if (!(error instanceof StoreRequestError)) return this.#subscriber.error(error);
      this.#soon(() => void this.#begin());
    }
  }

  #open(): void {
    const masters = this.#cluster.masters();
    const master = masters[this.#turn % masters.length] ?? '';
    this.#turn += 1;
    const startRevision = (this.through + 1) as Revision;
    const options = { range: prefixRange(this.#prefix), startRevision, previous: true };
    const again = (): void => this.#soon(() => this.#open());
    this.#stream = partsOf(this.#cluster)
      .bridge.stream(storePath(master), { type: 'watch', request: { options, progressMs } })
      .subscribe({ next: (item) => this.#take(item), error: again, complete: again });
  }

  #soon(run: () => void): void {
    const { bridge, fabric } = partsOf(this.#cluster);
    if (this.subscription.closed) return;
    // The cluster has stopped, so there are no more changes.
    if (bridge.isClosed) return this.#subscriber.complete();
    this.#cancelTimer = fabric.after(reopenMs, run);
  }

  #take(item: WatchItem): void {
    switch (item.type) {
      case 'watching':
        return;
      case 'events':
        for (const event of item.events) this.#tell(event);
        this.through = item.throughRevision;
        return;
      case 'progress':
        this.through = item.revision;
        return;
      case 'compacted':
        this.#subscriber.error(
          new Error(`changes up to revision ${item.compactRevision} were compacted before the feed received them`),
        );
    }
  }

  #tell(event: Event): void {
    this.#subscriber.next(keyChangeOf(event));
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
