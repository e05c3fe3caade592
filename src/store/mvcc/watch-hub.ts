/**
 * Watchers on the keyspace. The hub has no queues of events. Each watcher has its next revision, and `pull` reads the
 * history when the host has room. So a slow watcher costs nothing. Each response comes from one consistent history:
 * events are ordered and unique, without gaps. A revision is never split, unless the response says so.
 *
 * The watchers of an event are found with a map of keys and an interval index, not by checking all watchers. A watcher
 * becomes ready with the first matching event and is announced once. It is idle again after it was pulled to the end.
 * Events outside of a watcher's `valuesOf` mostly tell it the revision, so they alone are not announced before
 * `releaseDeferred`.
 *
 * Follows etcd server/storage/mvcc/watchable_store.go. Difference: there are no lists of unsynced and victim watchers,
 * because events are not pushed.
 */

import { assert, must } from '../../base/assert.ts';
import { hasBug } from '../../base/bugs.ts';
import type { Event } from './event.ts';
import { IntervalIndex } from './interval-index.ts';
import { costBytes, type Revision } from './key-value.ts';
import type { Keyspace } from './keyspace.ts';
import { pullRevisionsMax, savedResponsesMax, watchResponseBytesMax, watchResponseEventsMax } from './limits.ts';
import {
  makeWatcher,
  type PullResult,
  shownTo,
  type Watcher,
  type WatcherId,
  type WatchOptions,
  wants,
  wantsValue,
} from './watcher.ts';

export class WatchHub {
  readonly #watchers = new Map<WatcherId, Watcher>();
  readonly #byKey = new Map<string, Set<Watcher>>();
  readonly #byRange = new IntervalIndex<Watcher>();
  readonly #ready = new Set<Watcher>();
  readonly #deferred = new Set<Watcher>();
  #keyspace: Keyspace;
  #nextId = 1;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  get size(): number {
    return this.#watchers.size;
  }

  get hasDeferred(): boolean {
    return this.#deferred.size > 0;
  }

  has(id: WatcherId): boolean {
    return this.#watchers.has(id);
  }

  /** Starts a watch. If its start is below the compaction revision, the first pull cancels it. */
  watch(options: WatchOptions): WatcherId {
    const id = this.#nextId as WatcherId;
    this.#nextId += 1;
    const current = this.#keyspace.revision;
    const start = options.startRevision === 0 ? ((current + 1) as Revision) : options.startRevision;
    const watcher = makeWatcher(id, options, start, current);
    this.#watchers.set(id, watcher);
    this.#index(watcher);
    if (start <= current) this.#markPending(watcher);
    return id;
  }

  /** Ends a watch. Ignores unknown watchers, because a cancelled one is already removed. */
  cancel(id: WatcherId): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#watchers.delete(id);
    watcher.isPending = false;
    if (!watcher.isSingle) {
      this.#byRange.remove(watcher.options.range, watcher);
      return;
    }
    const sharing = must(this.#byKey.get(watcher.options.range.start), 'a key watcher is indexed');
    sharing.delete(watcher);
    if (sharing.size === 0) this.#byKey.delete(watcher.options.range.start);
  }

  /** Informs the hub of the events of the newest revision. */
  dispatch(events: readonly Event[]): void {
    assert(events[0]?.keyValue.modRevision === this.#keyspace.revision, 'the newest revision is dispatched');
    for (const event of events) {
      const { key } = event.keyValue;
      const exact = this.#byKey.get(key);
      if (exact !== undefined) for (const watcher of exact) this.#offer(watcher, event);
      this.#byRange.forEachAt(key, (watcher) => this.#offer(watcher, event));
    }
  }

  /**
   * Must be called before the history is compacted up to `revision`. Reads the events that watchers have had no chance
   * to pull yet, so that only a watcher that is slow or still reads the past is cancelled, as in etcd.
   */
  saveBefore(revision: Revision): void {
    this.releaseDeferred();
    for (const watcher of this.#ready) {
      const { isPending, nextRevision, beganAt } = watcher;
      if (!isPending || nextRevision <= beganAt || nextRevision < this.#keyspace.compactRevision) continue;
      while (watcher.nextRevision <= revision && watcher.saved.length < savedResponsesMax) {
        const response = this.#read(watcher, watchResponseEventsMax, watchResponseBytesMax);
        watcher.saved.push({ ...response, more: true });
        watcher.isPending = true;
      }
    }
  }

  /** Makes the watchers ready whose events have all been outside of their `valuesOf`. */
  releaseDeferred(): void {
    if (!this.hasDeferred) return;
    for (const watcher of this.#deferred) this.#ready.add(watcher);
    this.#deferred.clear();
  }

  /**
   * Returns the watchers that became ready since the last call. Pull each of them until its result says that there is
   * no more.
   */
  takeReady(): WatcherId[] {
    if (this.#ready.size === 0) return [];
    const ready = [...this.#ready].filter((watcher) => watcher.isPending).map(({ id }) => id);
    this.#ready.clear();
    return ready;
  }

  /**
   * Reads the next events of a watcher. Returns whole revisions, up to `eventsMax` events and about `bytesMax` bytes,
   * but at least one revision, or a fragment of it if the watcher allows fragments. Cancels the watcher if its next
   * revision is compacted. The events are shared with the store and must not be changed.
   */
  pull(id: WatcherId, eventsMax: number, bytesMax: number): PullResult {
    assert(eventsMax > 0 && bytesMax > 0, 'room for a response', { eventsMax, bytesMax });
    const watcher = must(this.#watchers.get(id), 'a pulled watcher exists');
    const saved = watcher.saved.shift();
    if (saved !== undefined) return saved;
    const { compactRevision } = this.#keyspace;
    if (!watcher.isPending || watcher.nextRevision >= compactRevision) return this.#read(watcher, eventsMax, bytesMax);
    this.cancel(id);
    return { type: 'cancelled', compactRevision };
  }

  #read(watcher: Watcher, eventsMax: number, bytesMax: number): PullResult & { readonly type: 'events' } {
    const room = { events: eventsMax, bytes: bytesMax };
    const events: Event[] = [];
    const fragment = watcher.isPending && this.#collect(watcher, events, room);
    if (watcher.isPending && watcher.nextRevision > this.#keyspace.revision) watcher.isPending = false;
    const through = watcher.isPending ? watcher.nextRevision - 1 : this.#keyspace.revision;
    assert(through <= this.#keyspace.revision, 'no watcher is ahead of the store', { id: watcher.id, through });
    return { type: 'events', events, throughRevision: through as Revision, fragment, more: watcher.isPending };
  }

  /**
   * Returns the revision up to which the watcher has all events, for a progress notification. Null while events wait,
   * or while revisions before the start of the watch are still to come.
   */
  progress(id: WatcherId): Revision | null {
    const watcher = must(this.#watchers.get(id), 'a watcher asked for progress exists');
    const current = this.#keyspace.revision;
    if (watcher.isPending || watcher.options.startRevision > current + 1) return null;
    return current;
  }

  /** Changes to a keyspace from a snapshot. It may be far ahead, so idle watchers may have missed events. */
  replaceKeyspace(keyspace: Keyspace): void {
    const before = this.#keyspace.revision;
    assert(keyspace.revision >= before, 'a snapshot is not older', { before, after: keyspace.revision });
    this.#keyspace = keyspace;
    this.releaseDeferred();
    for (const watcher of this.#watchers.values()) {
      if (watcher.isPending) continue;
      watcher.nextRevision = Math.max(watcher.nextRevision, before + 1) as Revision;
      if (watcher.nextRevision <= keyspace.revision) this.#markPending(watcher);
    }
  }

  #index(watcher: Watcher): void {
    if (!watcher.isSingle) {
      this.#byRange.add(watcher.options.range, watcher);
      return;
    }
    const sharing = this.#byKey.get(watcher.options.range.start);
    if (sharing === undefined) this.#byKey.set(watcher.options.range.start, new Set([watcher]));
    else sharing.add(watcher);
  }

  #offer(watcher: Watcher, event: Event): void {
    const revision = event.keyValue.modRevision;
    const isAnnounced = watcher.isPending && !this.#deferred.has(watcher);
    if (isAnnounced || revision < watcher.nextRevision || !wants(watcher, event)) return;
    if (!watcher.isPending) {
      watcher.nextRevision = revision;
      watcher.nextEvent = 0;
      watcher.isPending = true;
    }
    if (wantsValue(watcher, event)) {
      this.#deferred.delete(watcher);
      this.#ready.add(watcher);
    } else this.#deferred.add(watcher);
  }

  #markPending(watcher: Watcher): void {
    assert(!watcher.isPending, 'a watcher is announced once', { id: watcher.id });
    watcher.isPending = true;
    this.#ready.add(watcher);
  }

  /** Appends whole revisions to `events`. Returns true if it stopped inside a revision. */
  #collect(watcher: Watcher, events: Event[], room: { events: number; bytes: number }): boolean {
    const last = this.#keyspace.revision;
    for (let scanned = 0; scanned < pullRevisionsMax; scanned += 1) {
      if (watcher.isSingle && watcher.nextEvent === 0) this.#skipToChange(watcher);
      if (watcher.nextRevision > last) return false;
      const matching = this.#matchingAt(watcher);
      const taken = fitting(matching, room, events.length === 0, watcher.options.fragment === true);
      if (taken === 0 && matching.length > 0) return false;
      for (let index = 0; index < taken; index += 1) events.push(matching[index] as Event);
      if (taken < matching.length) {
        watcher.nextEvent += taken;
        return true;
      }
      watcher.nextRevision = (watcher.nextRevision + 1) as Revision;
      watcher.nextEvent = 0;
    }
    return false;
  }

  /**
   * Moves a watcher of a single key to the next change of that key, from the key's own history. This avoids reading all
   * events.
   */
  #skipToChange(watcher: Watcher): void {
    const next = this.#keyspace.nextChange(watcher.options.range.start, watcher.nextRevision);
    watcher.nextRevision = next ?? ((this.#keyspace.revision + 1) as Revision);
  }

  /** Returns the matching events of the next revision that were not delivered yet. */
  #matchingAt(watcher: Watcher): Event[] {
    const revision = watcher.nextRevision;
    if (revision < this.#keyspace.firstEventRevision) return [];
    BUG: if (hasBug('lost-event') && revision % 40 === 0) return [];
    const hidesPrevious = watcher.options.previous !== true || revision === this.#keyspace.compactRevision;
    const matching: Event[] = [];
    for (const event of this.#keyspace.eventsAt(revision)) {
      if (wants(watcher, event)) matching.push(shownTo(watcher, event, hidesPrevious));
    }
    return watcher.nextEvent === 0 ? matching : matching.slice(watcher.nextEvent);
  }
}

/**
 * Returns how many events of a revision go into the response: all, none, or a part if the revision alone would be too
 * large.
 */
function fitting(
  matching: readonly Event[],
  room: { events: number; bytes: number },
  isFirst: boolean,
  mayFragment: boolean,
): number {
  let count = 0;
  let { bytes } = room;
  while (count < matching.length && count < room.events && bytes > 0) {
    const event = matching[count] as Event;
    bytes -= costBytes(event.keyValue) + (event.previous === null ? 0 : costBytes(event.previous));
    count += 1;
  }
  const isWhole = count === matching.length && (bytes >= 0 || count === 1);
  if (!isWhole && !isFirst) return 0;
  const taken = isWhole || mayFragment ? count : matching.length;
  room.events -= taken;
  room.bytes = bytes;
  return taken;
}
