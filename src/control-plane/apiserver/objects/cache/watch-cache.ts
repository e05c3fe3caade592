/**
 * An API server's copy of the cluster's state: all objects at one revision of the store, and the last changes of each
 * resource, so that a watch can start in the past.
 *
 * The cache is filled by one watch of all keys of the store. So its revision also covers keys that hold no objects, and
 * a read that must not be stale only has to wait until this revision is high enough. Invariant: `revision` never
 * decreases, and neither do the revisions of events.
 */

import { assert } from '../../../../base/assert.ts';
import { ownBytes } from '../../../../base/bytes.ts';
import { DeltaEncoder } from '../../../../base/delta-encoding.ts';
import { OrderedMap } from '../../../../base/ordered-map.ts';
import { RingBuffer } from '../../../../base/ring-buffer.ts';
import { atOnce, type Sliced } from '../../../../base/slices.ts';
import type { CustomResourceDefinition } from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { Event } from '../../../../store/mvcc/event.ts';
import { prefixRange } from '../../../../store/mvcc/key-range.ts';
import { type KeyValue, noLease, type Revision } from '../../../../store/mvcc/key-value.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { historyAgeMs, historyBytesMax, historyEventsMax, historyEventsMin } from '../limits.ts';
import { allocationPrefix } from '../storage/allocation.ts';
import { registryPrefix } from '../storage/storage-prefix.ts';
import { namespacePrefix, type StoredResource, storageKey } from '../storage/stored-resource.ts';
import { CacheEntry } from './cache-entry.ts';
import { FieldIndex, pinnedValueOf } from './field-index.ts';
import { isUnfiltered, type Selection, selects } from './selection.ts';

/** A change of one object. */
export interface CacheEvent {
  readonly revision: number;
  /** Null if the object was deleted. */
  readonly entry: CacheEntry | null;
  /** Null if the object was created. */
  readonly previous: CacheEntry | null;
}

interface Remembered extends CacheEvent {
  readonly atMs: number;
}

interface ResourceState {
  readonly entries: OrderedMap<CacheEntry>;
  /** Null until a selection needs it. */
  byField: FieldIndex<CacheEvent> | null;
  readonly history: RingBuffer<Remembered>;
  /** The size of the objects in the history. */
  historyBytes: number;
  /** The history contains all events after this revision. */
  historyFloor: number;
  /** The revision of the last change. */
  changedAt: number;
}

/** Bytes are copied about this many times as fast as they are decoded. */
const copiesPerDecoding = 8;

export class WatchCache {
  readonly #catalog: Catalog;
  readonly #encoder = new DeltaEncoder();
  readonly #resources = new Map<StoredResource, ResourceState>();
  /** The keys of the addresses that are in use; see allocation.ts. */
  readonly #allocations = new Set<string>();
  /** Keys below /registry whose kind has no definition, because the definition has not arrived yet or was deleted. */
  #unclaimed = new OrderedMap<KeyValue>();
  #revision = 0;
  /** The revision of the last complete state. */
  #floor = 0;
  #isSynced = false;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** The cache has all changes of the store up to this revision. */
  get revision(): number {
    return this.#revision;
  }

  /** False until the store has been read completely, and while it is read again. */
  get isSynced(): boolean {
    return this.#isSynced;
  }

  /** Marks the cache as incomplete before the store is read again. The objects stay until they are replaced. */
  unsync(): void {
    this.#isSynced = false;
  }

  /** Marks the cache as complete. */
  markSynced(): void {
    this.#isSynced = true;
  }

  /** Replaces all contents by the state of the store at `revision`. The history begins there. */
  replace(keyValues: readonly KeyValue[], revision: number): void {
    atOnce(this.replaceInSlices(keyValues, revision));
  }

  /** Does the same as `replace`. Between its slices, the cache has only a part of the objects. */
  *replaceInSlices(keyValues: readonly KeyValue[], revision: number): Sliced<void> {
    assert(revision >= this.#revision, 'the cache does not go back', { revision, before: this.#revision });
    this.#resources.clear();
    this.#allocations.clear();
    this.#unclaimed = new OrderedMap();
    this.#floor = revision;
    yield* this.#replaceDefinitions(keyValues);
    const { definitions } = this.#catalog;
    for (const keyValue of keyValues) {
      const owner = this.#catalog.ownerOf(keyValue.key);
      if (owner === undefined) this.#keepForeign({ type: 'put', keyValue });
      else if (owner.stored !== definitions) {
        const state = this.#state(owner.stored);
        state.byField = null;
        state.entries.set(keyValue.key, new CacheEntry(owner, keyValue, this.#encoder));
      }
      yield keyValue.value.length / copiesPerDecoding;
    }
    this.#revision = revision;
  }

  /** Takes the definitions first, because they decide which kinds the other keys belong to. */
  *#replaceDefinitions(keyValues: readonly KeyValue[]): Sliced<void> {
    const { definitions } = this.#catalog;
    const present = new Set<string>();
    for (const keyValue of keyValues) {
      if (!keyValue.key.startsWith(definitions.prefix)) continue;
      const owner = this.#catalog.ownerOf(keyValue.key);
      if (owner === undefined) continue;
      present.add(owner.name);
      const entry = new CacheEntry(owner, keyValue, this.#encoder);
      this.#state(definitions).entries.set(keyValue.key, entry);
      this.#define(owner.name, entry, this.#floor);
      yield keyValue.value.length;
    }
    for (const { definition } of this.#catalog.customs()) {
      const name = definition.metadata.name ?? '';
      if (!present.has(name)) this.#define(name, null, this.#floor);
    }
  }

  /**
   * Updates the catalog. Takes over the objects of a kind that has just been defined, and gives up those of a kind
   * whose definition is gone.
   */
  #define(name: string, entry: CacheEntry | null, revision: number): void {
    const source =
      entry === null
        ? null
        : {
            key: entry.key,
            createRevision: entry.createRevision,
            read: () => entry.object as CustomResourceDefinition,
            decode: () => entry.decode() as CustomResourceDefinition,
          };
    const { added, removed } = this.#catalog.define(name, source);
    if (removed !== null) this.#release(removed);
    if (added !== null) this.#adopt(added, revision);
    const kept = added === null ? this.#catalog.custom(name)?.stored : undefined;
    if (kept !== undefined) {
      this.scanAll(kept, (each) => {
        each.forgetFacts();
        return true;
      });
    }
  }

  #adopt(stored: StoredResource, revision: number): void {
    const state = this.#state(stored);
    // The history of a former definition with the same name belongs to another kind.
    state.historyFloor = revision;
    state.changedAt = revision;
    const { start, end } = prefixRange(stored.prefix);
    const found: KeyValue[] = [];
    this.#unclaimed.scan(start, end, (keyValue) => {
      found.push(keyValue);
      return true;
    });
    for (const keyValue of found) {
      const owner = this.#catalog.ownerOf(keyValue.key);
      if (owner === undefined) continue;
      this.#unclaimed.delete(keyValue.key);
      state.entries.set(keyValue.key, new CacheEntry(owner, keyValue, this.#encoder));
    }
  }

  #release(stored: StoredResource): void {
    this.scanAll(stored, ({ key, createRevision, revision, bytes }) => {
      const revisions = { createRevision: createRevision as Revision, modRevision: revision as Revision };
      this.#unclaimed.set(key, { key, value: ownBytes(bytes), ...revisions, version: 1, lease: noLease });
      return true;
    });
    this.#resources.delete(stored);
  }

  /** Handles a change of a key that holds no object of a known kind. */
  #keepForeign({ type, keyValue }: Pick<Event, 'type' | 'keyValue'>): void {
    const { key } = keyValue;
    if (key.startsWith(allocationPrefix)) {
      if (type === 'put') this.#allocations.add(key);
      else this.#allocations.delete(key);
    } else if (key.startsWith(registryPrefix)) {
      if (type === 'put') this.#unclaimed.set(key, { ...keyValue, value: ownBytes(keyValue.value) });
      else this.#unclaimed.delete(key);
    }
  }

  /**
   * Applies changes, which must be in the order of their revisions. Returns the changes of objects. Call `advance` when
   * a revision is complete. `nowMs` is monotonic.
   */
  apply(events: readonly Event[], nowMs: number): readonly CacheEvent[] {
    const changes: CacheEvent[] = [];
    let latest = this.#revision + 1;
    for (const event of events) {
      const { key, modRevision } = event.keyValue;
      assert(modRevision >= latest, 'events are new, and in the order of their revisions', {
        key,
        modRevision,
        latest,
      });
      latest = modRevision;
      const owner = this.#catalog.ownerOf(key);
      if (owner !== undefined) {
        const state = this.#state(owner.stored);
        const entry = event.type === 'put' ? new CacheEntry(owner, event.keyValue, this.#encoder) : null;
        const previous = (entry === null ? state.entries.delete(key) : state.entries.set(key, entry)) ?? null;
        if (entry === null && previous === null) continue;
        assert(previous === null || previous.revision < modRevision, 'an object only gets newer', { key, modRevision });
        const change = { revision: modRevision, entry, previous, atMs: nowMs };
        remember(state, change);
        changes.push(change);
        if (owner.stored === this.#catalog.definitions) this.#define(owner.name, entry, change.revision);
      } else this.#keepForeign(event);
    }
    return changes;
  }

  /** Records that everything up to `revision` has been applied. */
  advance(revision: number): void {
    if (revision > this.#revision) this.#revision = revision;
  }

  get(stored: StoredResource, namespace: string, name: string): CacheEntry | undefined {
    return this.#resources.get(stored)?.entries.get(storageKey(stored, namespace, name));
  }

  isAllocated(key: string): boolean {
    return this.#allocations.has(key);
  }

  /** Returns the number of objects of a resource in all namespaces. */
  count(stored: StoredResource): number {
    return this.#resources.get(stored)?.entries.size ?? 0;
  }

  /**
   * Visits the selected objects in the order of their keys until `visit` returns false. Starts at the key `from`, or at
   * the first key if `from` is null.
   */
  scan(stored: StoredResource, selection: Selection, from: string | null, visit: (entry: CacheEntry) => boolean): void {
    const entries = this.#resources.get(stored)?.entries;
    if (entries === undefined) return;
    const hasNamespace = selection.namespace !== '' || !stored.info.isNamespaced;
    if (selection.name !== '' && hasNamespace) {
      const only = entries.get(storageKey(stored, selection.namespace, selection.name));
      if (only !== undefined && (from === null || only.key >= from) && selects(selection, only)) visit(only);
      return;
    }
    const pinned = pinnedValueOf(stored, selection) ?? '';
    if (pinned !== '') {
      for (const entry of this.#fieldIndex(stored).entriesWith(pinned)) {
        if (entry.key >= (from ?? '') && selects(selection, entry) && !visit(entry)) return;
      }
      return;
    }
    const range = prefixRange(namespacePrefix(stored, selection.namespace));
    const isPlain = isUnfiltered(selection) && selection.name === '';
    entries.scan(from !== null && from > range.start ? from : range.start, range.end, (entry) =>
      isPlain || selects(selection, entry) ? visit(entry) : true,
    );
  }

  /** Visits every object of a resource in key order until `visit` returns false. */
  scanAll(stored: StoredResource, visit: (entry: CacheEntry) => boolean): void {
    this.#resources.get(stored)?.entries.scan('', null, visit);
  }

  /**
   * Returns the objects of a resource in a namespace, in the order of their keys; in all namespaces if `namespace` is
   * empty.
   */
  entriesOf(stored: StoredResource, namespace = ''): readonly CacheEntry[] {
    const { start, end } = prefixRange(namespacePrefix(stored, namespace));
    const found: CacheEntry[] = [];
    this.#resources.get(stored)?.entries.scan(start, end, (entry) => {
      found.push(entry);
      return true;
    });
    return found;
  }

  /** Returns whether no object of the resource has changed since `revision`. */
  isUnchangedSince(stored: StoredResource, revision: number): boolean {
    const state = this.#resources.get(stored);
    return (state?.changedAt ?? this.#floor) <= revision;
  }

  /**
   * Returns the changes of a resource after `revision`, in ascending order; undefined if the history does not go back
   * that far. Changes that cannot concern `selection` may be left out.
   */
  historySince(stored: StoredResource, revision: number, selection?: Selection): readonly CacheEvent[] | undefined {
    const state = this.#state(stored);
    if (revision < state.historyFloor) return undefined;
    const pinned = (selection && pinnedValueOf(stored, selection)) ?? '';
    if (pinned !== '')
      return this.#fieldIndex(stored)
        .eventsWith(pinned)
        .filter((event) => event.revision > revision);
    const events: CacheEvent[] = [];
    for (let index = state.history.length - 1; index >= 0; index -= 1) {
      const event = state.history.at(index) as Remembered;
      if (event.revision <= revision) break;
      events.push(event);
    }
    return events.reverse();
  }

  #fieldIndex(stored: StoredResource): FieldIndex<CacheEvent> {
    const state = this.#state(stored);
    state.byField ??= new FieldIndex(this.entriesOf(stored), [...state.history]);
    return state.byField;
  }

  #state(stored: StoredResource): ResourceState {
    const known = this.#resources.get(stored);
    if (known !== undefined) return known;
    const state: ResourceState = {
      entries: new OrderedMap(),
      byField: null,
      history: new RingBuffer(historyEventsMax),
      historyBytes: 0,
      historyFloor: this.#floor,
      changedAt: this.#floor,
    };
    this.#resources.set(stored, state);
    return state;
  }
}

function remember(state: ResourceState, event: Remembered): void {
  const { history } = state;
  assert(event.revision >= state.changedAt, 'the history is in the order of the revisions');
  while (history.length >= historyEventsMin && !isKept(state, event.atMs)) {
    const oldest = history.shift() as Remembered;
    state.byField?.forgetOldestEvent();
    state.historyBytes -= sizeOf(oldest);
    state.historyFloor = oldest.revision;
  }
  history.push(event);
  state.byField?.apply(event);
  state.historyBytes += sizeOf(event);
  state.changedAt = event.revision;
}

/** Returns whether the oldest event stays in the history when a new one is added. */
function isKept({ history, historyBytes }: ResourceState, nowMs: number): boolean {
  const isYoung = nowMs - (history.at(0) as Remembered).atMs < historyAgeMs;
  return isYoung && !history.isFull() && historyBytes < historyBytesMax;
}

/** Returns the size of an event. The event of a deletion keeps the last state of the object. */
function sizeOf({ entry, previous }: CacheEvent): number {
  return (entry ?? previous)?.byteLength ?? 0;
}
