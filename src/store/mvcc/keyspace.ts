/**
 * The keys with their history: an ordered index of versions, the event log, and the floor, which is the revision of the
 * last compaction. Transactions, leases and watchers are built on top of it, in Mvcc.
 *
 * To write, call put and remove any number of times, then `commit`, which gives all of these writes one revision. Reads
 * before the commit see the writes. Compaction moves the floor at once, and frees memory. If the export of a snapshot
 * pins the history, the memory is freed after the last pin is released. `bytes` depends on the floor, not on pins, so
 * it is the same on all replicas.
 *
 * Follows etcd server/storage/mvcc (kvstore.go, index.go).
 */
import { assert, must } from '../../base/assert.ts';
import { DeltaEncoder } from '../../base/delta-encoding.ts';
import { OrderedMap } from '../../base/ordered-map.ts';
import { RingBuffer } from '../../base/ring-buffer.ts';
import type { Event } from './event.ts';
import { EventLog } from './event-log.ts';
import { checksumOf, HistoryHash } from './history-hash.ts';
import { appendVersion, type KeyHistory, liveVersion, nextChange, versionAt } from './key-history.ts';
import { type KeyRange, partsOf } from './key-range.ts';
import {
  costBytes,
  firstRevision,
  isTombstone,
  type KeyValue,
  type LeaseId,
  noRevision,
  type Revision,
  tombstone,
} from './key-value.ts';
import { eventOf, keyValueOf, type StoredVersion } from './stored-version.ts';

/** The number of revisions whose events are kept unpacked, for watchers that keep up. */
const recentRevisions = 64;
/** Keys with the same beginning, such as `/registry/pods/`, often have similar values. */
const groupCharacters = 15;

export class Keyspace {
  readonly #encoder = new DeltaEncoder();
  readonly #recent = new RingBuffer<readonly Event[]>(recentRevisions);
  readonly #index = new OrderedMap<KeyHistory>();
  /** The keys that exist now, so that a read of the current state does not visit deleted ones. */
  readonly #live = new OrderedMap<KeyHistory>();
  readonly #hash = new HistoryHash();
  #events: EventLog;
  #revision: Revision;
  #floor: Revision;
  /** The revision up to which versions were freed. It is below #floor only while the history is pinned. */
  #pruned: Revision;
  #open: Event[] = [];
  #openVersions: StoredVersion[] = [];
  #bytes = 0;
  #tombstoneBytes = 0;
  #pins = 0;

  /**
   * Creates an empty keyspace at revision 1. For a restore, pass the floor of a snapshot, and load its base afterwards.
   */
  constructor(floor: Revision = noRevision) {
    this.#floor = floor;
    this.#pruned = floor;
    this.#revision = Math.max(firstRevision, floor - 1) as Revision;
    this.#events = new EventLog((this.#revision + 1) as Revision);
  }

  get revision(): Revision {
    return this.#revision;
  }

  /**
   * The revision of the last compaction. Reads below it are refused, and reads at it are possible. 0 before the first
   * compaction.
   */
  get compactRevision(): Revision {
    return this.#floor;
  }

  /** The bytes of all versions that reads or watchers can still reach. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The part of `bytes` that tombstones take. */
  get tombstoneBytes(): number {
    return this.#tombstoneBytes;
  }

  /** A hash of the versions that `bytes` counts. */
  get hash(): number {
    return this.#hash.value;
  }

  get liveKeys(): number {
    return this.#live.size;
  }

  /** The oldest revision whose events watchers can read. */
  get firstEventRevision(): Revision {
    return Math.max(this.#floor, firstRevision + 1) as Revision;
  }

  /** Returns the current version of `key` or null. Includes the writes of an uncommitted transaction. */
  latest(key: string): KeyValue | null {
    const found = this.latestStored(key);
    return found === null ? null : keyValueOf(found);
  }

  /** Like `latest`, for a caller that may not need the value. */
  latestStored(key: string): StoredVersion | null {
    const history = this.#index.get(key);
    return history === undefined ? null : liveVersion(history);
  }

  /** Returns the revision of the first change of `key` at or after `revision`, or null. */
  nextChange(key: string, revision: Revision): Revision | null {
    const history = this.#index.get(key);
    return history === undefined ? null : nextChange(history, revision);
  }

  /**
   * Calls `visit` for the versions at `revision` in the order of keys, until it returns false. With null, these are the
   * current versions, including the writes of an uncommitted transaction. `revision` must not be below the floor.
   */
  scan(range: KeyRange, revision: Revision | null, visit: (keyValue: KeyValue) => boolean): void {
    this.scanStored(range, revision, (stored) => visit(keyValueOf(stored)));
  }

  /** Like `scan`, for a caller that does not need all values. */
  scanStored(range: KeyRange, revision: Revision | null, visit: (stored: StoredVersion) => boolean): void {
    if (range.except !== undefined) {
      let goesOn = true;
      for (const part of partsOf(range))
        if (goesOn) this.scanStored(part, revision, (stored) => (goesOn = visit(stored)));
      return;
    }
    if (revision === null || (revision === this.#revision && this.#open.length === 0)) {
      this.#live.scan(range.start, range.end, (history) => visit(history[history.length - 1] as StoredVersion));
      return;
    }
    assert(revision >= this.#floor, 'a scan is not below the floor', { revision, floor: this.#floor });
    this.#index.scan(range.start, range.end, (history) => {
      const found = versionAt(history, revision);
      return found === null || visit(found);
    });
  }

  /** Returns the events of a committed revision, in order. The revision must not be below `firstEventRevision`. */
  eventsAt(revision: Revision): readonly Event[] {
    assert(revision <= this.#revision, 'events of a committed revision', { revision, current: this.#revision });
    const versions = this.#events.at(revision);
    const recent = this.#recent.at(this.#recent.length - 1 - (this.#revision - revision));
    return recent ?? versions.map((version) => eventOf(version));
  }

  /** Returns the versions of a revision. Also works below the current floor if the caller has pinned the history. */
  heldVersionsAt(revision: Revision): readonly KeyValue[] {
    assert(this.#pins > 0, 'the caller holds a pin');
    return this.#events.at(revision).map((version) => keyValueOf(version));
  }

  /** Like `scanStored` at a revision, but also works below the current floor if the caller has pinned the history. */
  scanHeld(range: KeyRange, revision: Revision, visit: (stored: StoredVersion) => boolean): void {
    assert(this.#pins > 0, 'the caller holds a pin');
    this.#index.scan(range.start, range.end, (history) => {
      const found = versionAt(history, revision);
      return found === null || visit(found);
    });
  }

  /** Writes a version for the next commit and returns its event. `value` must not change any more. */
  put(key: string, value: Uint8Array, lease: LeaseId): Event {
    const history = this.#index.get(key);
    const last = history?.at(-1);
    const previous = last === undefined || isTombstone(last) ? null : last;
    const revision = (this.#revision + 1) as Revision;
    const keyValue: KeyValue = {
      key: last === undefined ? key : last.key,
      value,
      createRevision: previous === null ? revision : previous.createRevision,
      modRevision: revision,
      version: previous === null ? 1 : previous.version + 1,
      lease,
    };
    return this.#record(keyValue, history);
  }

  /** Writes a deletion for the next commit and returns its event, or null if the key does not exist. */
  remove(key: string): Event | null {
    const history = this.#index.get(key);
    const previous = history === undefined ? null : liveVersion(history);
    if (history === undefined || previous === null) return null;
    const keyValue = tombstone(previous.key, (this.#revision + 1) as Revision);
    return this.#record(keyValue, history);
  }

  /**
   * Commits the writes at a new revision and returns their events. Without writes, the revision does not change, and
   * there are no events.
   */
  commit(): readonly Event[] {
    const events = this.#open;
    if (events.length === 0) return events;
    this.#revision = (this.#revision + 1) as Revision;
    // This also holds during the restore of a snapshot, whose first revision is the floor.
    assert(this.#floor <= this.#revision, 'the floor is not above the revision', { floor: this.#floor });
    // The copy has no room for further items.
    this.#events.append(this.#revision, this.#openVersions.slice());
    this.#hash.addRevision(this.#openVersions);
    if (this.#recent.isFull()) this.#recent.shift();
    this.#recent.push(events);
    this.#openVersions = [];
    this.#open = [];
    return events;
  }

  /** Moves the floor to `revision`. It must be above the floor and at most the current revision. */
  compact(revision: Revision): void {
    assert(revision > this.#floor && revision <= this.#revision, 'compaction revision', {
      revision,
      floor: this.#floor,
      current: this.#revision,
    });
    assert(this.#open.length === 0, 'no compaction inside a transaction');
    this.#forEachUnreachable(this.#floor, revision, (keyValue) => {
      this.#bytes -= costBytes(keyValue);
      if (isTombstone(keyValue)) this.#tombstoneBytes -= costBytes(keyValue);
    });
    assert(this.#bytes >= 0, 'what is compacted was counted', { bytes: this.#bytes });
    this.#hash.compact(this.#revision - revision);
    this.#floor = revision;
    if (this.#pins === 0) this.#prune();
  }

  /** Keeps the history since the current floor in memory until the returned function is called. */
  pin(): () => void {
    let isHeld = true;
    this.#pins += 1;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.#pins -= 1;
      if (this.#pins === 0) this.#prune();
    };
  }

  /** Restores a version from before the floor. Only for the restore of a snapshot. */
  loadBase(keyValue: KeyValue): void {
    assert(keyValue.modRevision < Math.max(this.#floor, 1), 'base lies below the floor', { floor: this.#floor });
    assert(!isTombstone(keyValue), 'base holds no tombstone');
    this.#hash.addBase(this.#store(keyValue, this.#index.get(keyValue.key)));
  }

  /** Restores the events of the next revision. Only for the restore of a snapshot. */
  loadRevision(versions: readonly KeyValue[]): void {
    for (const keyValue of versions) {
      assert(keyValue.modRevision === this.#revision + 1, 'loaded revision is the next');
      this.#record(keyValue, this.#index.get(keyValue.key));
    }
    this.commit();
  }

  /** Adds the newest version of a key. `history` is undefined for a new key. */
  #store(keyValue: KeyValue, history: KeyHistory | undefined): StoredVersion {
    const { key, createRevision, modRevision, version, lease } = keyValue;
    const previous = history === undefined ? null : liveVersion(history);
    const value = isTombstone(keyValue)
      ? keyValue.value
      : this.#encoder.pack(key.slice(0, groupCharacters), keyValue.value);
    const stored = {
      key,
      value,
      createRevision,
      modRevision,
      version,
      lease,
      checksum: checksumOf(keyValue),
      previous,
    };
    const versions = history ?? [stored];
    if (history === undefined) this.#index.set(key, versions);
    else appendVersion(history, stored);
    if (isTombstone(stored)) this.#live.delete(key);
    else if (previous === null) this.#live.set(key, versions);
    this.#bytes += costBytes(stored);
    if (isTombstone(stored)) this.#tombstoneBytes += costBytes(stored);
    return stored;
  }

  #record(keyValue: KeyValue, history: KeyHistory | undefined): Event {
    const stored = this.#store(keyValue, history);
    const event = eventOf(stored, keyValue);
    this.#openVersions.push(stored);
    this.#open.push(event);
    return event;
  }

  /**
   * Frees the versions that became unreachable. Reads them from the event log, so the cost depends on the number of
   * compacted events.
   */
  #prune(): void {
    if (this.#pruned === this.#floor) return;
    assert(this.#pins === 0, 'pinned history is not freed', { pins: this.#pins });
    this.#forEachUnreachable(this.#pruned, this.#floor, (keyValue) => {
      const history = must(this.#index.get(keyValue.key), 'an unreachable version is indexed');
      const removed = history.shift();
      assert(removed === keyValue, 'versions are freed oldest first', { key: keyValue.key });
      if (history.length === 0) this.#index.delete(keyValue.key);
    });
    for (let at: number = this.#events.firstRevision; at < this.firstEventRevision; at += 1) {
      for (const version of this.#events.at(at as Revision)) version.previous = null;
    }
    this.#recent.clear();
    this.#events.dropBefore(this.firstEventRevision);
    this.#pruned = this.#floor;
  }

  /**
   * Calls `visit` for the versions that became unreachable when the floor moved between the two revisions, for each key
   * the oldest first. These are versions that an event at or below the new floor replaced, and tombstones below the new
   * floor. A tombstone at the floor is kept, because a watch can start there (etcd issue 19179).
   */
  #forEachUnreachable(oldFloor: Revision, newFloor: Revision, visit: (stored: StoredVersion) => void): void {
    for (let at = Math.max(oldFloor, firstRevision + 1); at <= newFloor; at += 1) {
      for (const version of this.#events.at(at as Revision)) {
        if (at > oldFloor && version.previous !== null) visit(version.previous);
        if (at < newFloor && isTombstone(version)) visit(version);
      }
    }
  }
}
