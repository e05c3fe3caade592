/**
 * A cache of the objects of one resource, which one watch keeps up to date, and the changes of this cache.
 * ApiConnection runs the watches.
 *
 *   listing    The watch begins with all objects. They are collected separately until the bookmark that ends the list.
 *              Then they replace the cache at once. Missing objects were deleted while there was no watch.
 *   watching   Each event changes the cache. Bookmarks increase the revision.
 *
 * If a watch ends, the next one continues after the last revision, on the same server or another one, so no change is
 * lost. An event is ignored if the cache already has the object at this revision or a later one, so no change is
 * reported twice. If the history after that revision is gone (410), the informer lists the objects again. The list is
 * never older than the cache, so an informer does not go back in time. Models client-go tools/cache/reflector.go,
 * watchList. In client-go, changes also pass through a queue; here they are passed on in the step in which they arrive.
 */

import { mark } from '../../base/marks.ts';
import type { Memo } from '../../runtime/actor/memo.ts';
import type { IndexFunction } from '../api/object-index.ts';
import { type KubeObject, objectKey } from '../api/object-meta.ts';
import { Indexer } from './indexer.ts';
import {
  isInitialEventsEnd,
  parseWatchEvents,
  revisionOf,
  type WatchEvent,
  type WatchSelection,
  type WatchStart,
} from './watch-event.ts';

export type Change<T extends KubeObject = KubeObject> =
  | { readonly type: 'added'; readonly object: T }
  | { readonly type: 'updated'; readonly old: T; readonly object: T }
  /** `object` is the last known state. */
  | { readonly type: 'deleted'; readonly object: T };

export interface InformerOptions<T extends KubeObject = KubeObject> extends WatchSelection {
  readonly indexes?: Readonly<Record<string, IndexFunction<T>>>;
  /** Returns the part of an object that the cache keeps. Absent: the whole object. Must not change its argument. */
  readonly keep?: (object: T) => T;
  /** The resource may not exist. */
  readonly isOptional?: boolean;
  /** False: `hasSynced` does not wait for the first list. */
  readonly isAwaited?: false;
}

/** If more watches of an optional informer have failed, `hasSynced` does not wait for it any more. */
const fruitlessWatchesMax = 6;

/**
 * The result of reading a chunk. `relist`: the history is gone. `refused`: the server has ended the watch with an
 * error.
 */
export type ReadOutcome = 'reading' | 'relist' | 'refused';

export class Informer<T extends KubeObject = KubeObject> {
  readonly indexer: Indexer<T>;
  readonly #keep: ((object: T) => T) | undefined;
  readonly #isOptional: boolean;
  readonly #isAwaited: boolean;
  readonly #memo: Memo;
  #selection: WatchSelection;
  #requested: WatchSelection;
  /** Collects the objects of a list until it is complete; null while watching. */
  #listed: Map<string, T> | null = null;
  #mustList = true;
  #revision = 0;
  #fruitlessWatches = 0;

  constructor(options: InformerOptions<T>, memo: Memo) {
    this.#selection = options;
    this.#requested = options;
    this.#memo = memo;
    this.#keep = options.keep;
    this.#isOptional = options.isOptional ?? false;
    this.#isAwaited = options.isAwaited ?? true;
    this.indexer = new Indexer<T>(options.indexes);
  }

  /** The objects that the cache shows. */
  get selection(): WatchSelection {
    return this.#selection;
  }

  /** The objects that the next watch asks for. They differ from `selection` between `reselect` and the next list. */
  get requested(): WatchSelection {
    return this.#requested;
  }

  /**
   * Whether the cache has received a complete list of the requested objects. Also true for an optional informer that
   * cannot get its first list, and for an informer with `isAwaited: false`.
   */
  get hasSynced(): boolean {
    if (!this.#isAwaited) return true;
    if (this.#revision > 0) return this.#selection === this.#requested;
    return this.#isOptional && this.#fruitlessWatches > fruitlessWatchesMax;
  }

  /** Whether the current watch begins with a list that is not complete yet. */
  get isListing(): boolean {
    return this.#listed !== null;
  }

  /** The number of watches since the last event or bookmark, including the current watch. */
  get fruitlessWatches(): number {
    return this.#fruitlessWatches;
  }

  /**
   * The cache shows the selected objects as they were at this revision of the store, or at a later one. 0 before the
   * first list.
   */
  get revision(): number {
    return this.#revision;
  }

  get(key: string): T | undefined {
    return this.indexer.get(key);
  }

  /** Returns the start of the next watch. Drops the objects of an incomplete list. */
  begin(timeoutSeconds: number): WatchStart {
    this.#fruitlessWatches += 1;
    this.#listed = this.#mustList ? new Map() : null;
    return { type: this.#mustList ? 'list' : 'resume', revision: this.#revision, timeoutSeconds };
  }

  /** Makes the next watch begin with a list. */
  forgetHistory(): void {
    this.#mustList = true;
  }

  /** Makes the next watch list other objects of the same resource. The current watch must not be read any more. */
  reselect(selection: WatchSelection): void {
    this.#requested = selection;
    this.forgetHistory();
  }

  /** Reads a chunk of the watch. Adds its changes to `changes`, in the order of the store. */
  read(chunk: Uint8Array, changes: Change<T>[]): ReadOutcome {
    for (const raw of parseWatchEvents<T>(chunk, this.#memo)) {
      const event = this.#kept(raw);
      if (event.type === 'ERROR') {
        if (event.object.code !== 410) return 'refused';
        this.forgetHistory();
        return 'relist';
      }
      this.#take(event, changes);
    }
    this.#fruitlessWatches = 0;
    return 'reading';
  }

  #kept(event: WatchEvent<T>): WatchEvent<T> {
    if (this.#keep === undefined || event.type === 'ERROR' || event.type === 'BOOKMARK') return event;
    return { ...event, object: this.#keep(event.object) };
  }

  #take(event: Exclude<WatchEvent<T>, { type: 'ERROR' }>, changes: Change<T>[]): void {
    const revision = revisionOf(event.object);
    if (this.#listed !== null) {
      if (event.type === 'BOOKMARK') {
        if (isInitialEventsEnd(event.object)) this.#replace(this.#listed, revision, changes);
      } else if (event.type === 'DELETED') this.#listed.delete(objectKey(event.object));
      else this.#listed.set(objectKey(event.object), event.object);
      return;
    }
    if (event.type === 'DELETED') this.#delete(event.object, revision, changes);
    else if (event.type !== 'BOOKMARK') this.#set(event.object, revision, changes);
    this.#revision = Math.max(this.#revision, revision);
  }

  #replace(listed: ReadonlyMap<string, T>, revision: number, changes: Change<T>[]): void {
    if (this.#revision > 0 && this.#selection === this.#requested) mark('informerRelisted');
    this.#selection = this.#requested;
    for (const key of Array.from(this.indexer.keys())) {
      if (listed.has(key)) continue;
      mark('deletionMissed');
      const object = this.indexer.delete(key);
      if (object !== undefined) changes.push({ type: 'deleted', object });
    }
    for (const object of listed.values()) this.#set(object, revisionOf(object), changes);
    this.#listed = null;
    // Some extension API servers return lists without a revision. A watch cannot continue from such a list.
    this.#mustList = revision === 0;
    this.#revision = Math.max(this.#revision, revision, 1);
  }

  #set(object: T, revision: number, changes: Change<T>[]): void {
    const known = this.indexer.get(objectKey(object));
    if (known !== undefined && revision > 0 && revision <= revisionOf(known)) return;
    if (known !== undefined && known.metadata.uid !== object.metadata.uid) {
      // The object was deleted and created again while there was no watch. Report two changes, as a watch would have
      // done.
      changes.push({ type: 'deleted', object: known });
      this.indexer.set(object);
      changes.push({ type: 'added', object });
      return;
    }
    this.indexer.set(object);
    changes.push(known === undefined ? { type: 'added', object } : { type: 'updated', old: known, object });
  }

  #delete(object: T, revision: number, changes: Change<T>[]): void {
    const key = objectKey(object);
    const known = this.indexer.get(key);
    if (known === undefined || revision < revisionOf(known)) return;
    this.indexer.delete(key);
    changes.push({ type: 'deleted', object });
  }
}
