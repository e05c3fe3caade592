/**
 * Fills the cache from the store: one complete read, then one watch of all keys from the next revision on. If the watch
 * ends or its replica fails, the watch continues at another replica. If the history from there on has been compacted,
 * the whole store is read again.
 */

import { mark } from '../../../../base/marks.ts';
import { isExpired } from '../../../../kubernetes/api/status-errors.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Exchanges, StreamReader } from '../../../../runtime/actor/exchanges.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { subscription } from '../../../../runtime/actor/messages.ts';
import type { Event } from '../../../../store/mvcc/event.ts';
import { everyKey, prefixRange } from '../../../../store/mvcc/key-range.ts';
import { firstRevision, type KeyValue, type Revision } from '../../../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../../../store/mvcc/transaction.ts';
import type { WatchItem, WatchRequest } from '../../../../store/protocol/store.ts';
import type { ObjectEnvironment } from '../environment.ts';
import {
  historyRevisions,
  storeReadTimeoutMs,
  storeWatchCredit,
  storeWatchCreditBatch,
  syncPageKeys,
} from '../limits.ts';
import { allocationPrefix } from '../storage/allocation.ts';
import { registryPrefix } from '../storage/storage-prefix.ts';
import { readRange, readRevision } from '../storage/store-client.ts';
import { readDefaultsMark, withCurrentDefaults } from '../storage/stored-defaults.ts';
import type { CacheEvent } from './watch-cache.ts';

/** The result of one item of the store's watch. */
export type FeedOutcome =
  | { readonly type: 'changes'; readonly changes: readonly CacheEvent[] }
  /** The history has been compacted: the whole store must be read again. */
  | { readonly type: 'lost' };

export interface StoreState {
  readonly keyValues: readonly KeyValue[];
  /** The revision of `keyValues`. */
  readonly revision: Revision;
  /**
   * The latest revision of the store at the time of the read. The cache is complete when it has reached this revision.
   */
  readonly current: Revision;
}

const nothing: FeedOutcome = { type: 'changes', changes: [] };

export class StoreFeed {
  readonly #environment: ObjectEnvironment;
  readonly #exchanges: Exchanges;
  /** The current watch; null if there is none. */
  #followed: { readonly replica: string; readonly subscription: number } | null = null;
  /** Since when an item of the watch is due; null if none is. */
  #awaitedSinceMs: number | null = null;
  #consumed = 0;
  /** Events of a revision that has not arrived completely. A list must show all events of a revision or none. */
  #begun: readonly Event[] = [];

  constructor(environment: ObjectEnvironment, exchanges: Exchanges) {
    this.#environment = environment;
    this.#exchanges = exchanges;
  }

  get isFollowing(): boolean {
    return this.#followed !== null;
  }

  /** Watches the preferred replica from the cache's revision on, and ends any other watch. Its items go to `reader`. */
  follow(reader: StreamReader<WatchItem>): readonly Effect[] {
    const { cache, replicas, stamp } = this.#environment;
    const effects: Effect[] = this.#leave();
    const replica = replicas.current(stamp.monotonicMs);
    this.#consumed = 0;
    this.#begun = [];
    this.#awaitedSinceMs = stamp.monotonicMs;
    const startRevision = (cache.revision + 1) as Revision;
    // The watch covers all keys, because the cache follows the store's revision. It omits the values of keys that hold
    // no object.
    const options = { range: everyKey, startRevision, fragment: true, valuesOf: prefixRange(registryPrefix) };
    const request: WatchRequest = { options, progressMs: 0, requiresLeader: true };
    const subscribing = this.#exchanges.subscribe(subscription(replica, 'watch', request, storeWatchCredit), reader);
    this.#followed = { replica, subscription: subscribing.id };
    effects.push(subscribing);
    return effects;
  }

  /** Returns whether the watched replica is no longer the preferred one. */
  get isOutdated(): boolean {
    const { replicas, stamp } = this.#environment;
    return this.#followed !== null && replicas.current(stamp.monotonicMs) !== this.#followed.replica;
  }

  /**
   * Given the store's current revision, returns whether the watch has been silent for too long although an item is due.
   * A network partition can have dropped the watch request, its last events or the notice of its end.
   */
  isStalled(revision: Revision): boolean {
    const { cache, stamp } = this.#environment;
    if (revision > cache.revision) this.#awaitedSinceMs ??= stamp.monotonicMs;
    return this.isFollowing && stamp.monotonicMs - (this.#awaitedSinceMs ?? stamp.monotonicMs) >= storeReadTimeoutMs;
  }

  /** Handles an item of the watch. */
  take(item: WatchItem): FeedOutcome {
    const { cache, memory, stamp } = this.#environment;
    this.#awaitedSinceMs = null;
    this.#consumed += 1;
    switch (item.type) {
      case 'watching':
        return nothing;
      case 'events': {
        const changes = cache.apply(this.#completed(this.#wholeRevisions(item)), stamp.monotonicMs);
        cache.advance(item.throughRevision);
        memory.passed(cache.revision, stamp.wallMs);
        return { type: 'changes', changes };
      }
      case 'progress':
        cache.advance(item.revision);
        return nothing;
      case 'compacted':
        // The replica has ended the watch, so the API server need not unsubscribe.
        this.#leave();
        mark('cacheRebuilt');
        return { type: 'lost' };
    }
  }

  /** Returns the events of complete revisions. A revision that is too large for one item arrives in several items. */
  #wholeRevisions({ events, fragment, throughRevision }: Extract<WatchItem, { type: 'events' }>): readonly Event[] {
    if (!fragment && this.#begun.length === 0) return events;
    const all = [...this.#begun, ...events];
    const end = all.findIndex(({ keyValue }) => keyValue.modRevision > throughRevision);
    this.#begun = end === -1 ? [] : all.slice(end);
    return end === -1 ? all : all.slice(0, end);
  }

  #completed(events: readonly Event[]): readonly Event[] {
    const environment = this.#environment;
    const [first] = events;
    if (first === undefined || first.keyValue.modRevision > environment.defaultsSince) return events;
    return events.map((event) =>
      event.type === 'put' ? { ...event, keyValue: withCurrentDefaults(environment, event.keyValue) } : event,
    );
  }

  /**
   * Grants the store flow-control credit for the items consumed so far, in batches. Must be called once in each turn.
   */
  credit(): readonly Effect[] {
    if (this.#followed === null || this.#consumed < storeWatchCreditBatch) return [];
    const messages = this.#consumed;
    this.#consumed = 0;
    return [{ type: 'credit', id: this.#followed.subscription, messages }];
  }

  /** The watch has ended. Its replica is not used for a while. */
  ended(): void {
    if (this.#followed === null) return;
    mark('storeWatchBroken');
    this.#environment.replicas.suspect(this.#followed.replica, this.#environment.stamp.monotonicMs);
    this.#followed = null;
  }

  #leave(): Effect[] {
    if (this.#followed === null) return [];
    const { subscription: id } = this.#followed;
    this.#followed = null;
    return this.#exchanges.close(id) ? [{ type: 'unsubscribe', id }] : [];
  }
}

/**
 * Reads the store as it was `historyRevisions` ago. The watch then repeats the changes since that revision, which gives
 * the cache a history. So clients can resume watches that they had at another API server. If that revision has been
 * compacted, reads the current state.
 */
export function* readStore(environment: ObjectEnvironment): Flow<StoreState> {
  const current = yield* readRevision(environment);
  environment.defaultsSince = yield* readDefaultsMark(environment);
  const past = Math.max(current - historyRevisions, environment.cache.revision, firstRevision) as Revision;
  try {
    return { ...(yield* readAt(environment, past)), current };
  } catch (error: unknown) {
    if (!isExpired(error)) throw error;
    return { ...(yield* readAt(environment, 0 as Revision)), current };
  }
}

/**
 * Reads all keys that the cache keeps, at a revision (0: the latest), in pages. Values are views into messages: copy
 * the ones that you keep.
 */
function* readAt(environment: ObjectEnvironment, at: Revision): Flow<Omit<StoreState, 'current'>> {
  const keyValues: KeyValue[] = [];
  let revision = at;
  for (const { start, end } of [prefixRange(registryPrefix), prefixRange(allocationPrefix)]) {
    for (let from = start; ;) {
      const query = rangeQuery({ start: from, end }, { revision, limit: syncPageKeys });
      const reply = yield* readRange(environment, query);
      if (revision === 0) revision = reply.revision;
      for (const keyValue of reply.keyValues) keyValues.push(withCurrentDefaults(environment, keyValue));
      const last = reply.keyValues.at(-1);
      if (!reply.more || last === undefined) break;
      from = `${last.key}\0`;
    }
  }
  return { keyValues, revision };
}
