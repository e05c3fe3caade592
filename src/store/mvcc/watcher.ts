/** A watch on a range of keys, with its options and its position. */
import type { Brand } from '../../base/brand.ts';
import { emptyBytes } from '../../base/bytes.ts';
import type { Event } from './event.ts';
import { containsKey, isSingleKey, type KeyRange } from './key-range.ts';
import type { Revision } from './key-value.ts';

export type WatcherId = Brand<number, 'WatcherId'>;

export interface WatchOptions {
  readonly range: KeyRange;
  /** The first revision to deliver. 0 means the next one. It may be in the future. */
  readonly startRevision: Revision;
  readonly noPut?: boolean;
  readonly noDelete?: boolean;
  /** Delivers the previous version with each event. */
  readonly previous?: boolean;
  /**
   * Limits values to the keys in this range. The events of other keys have an empty value, and can come a tick late.
   * Default: all values.
   */
  readonly valuesOf?: KeyRange;
  /** Allows a response to end inside a revision that is too large for one response. */
  readonly fragment?: boolean;
}

export interface Watcher {
  readonly id: WatcherId;
  readonly options: WatchOptions;
  readonly isSingle: boolean;
  /** The revision of the store when the watch began. */
  readonly beganAt: Revision;
  /**
   * All events below this revision were delivered or do not match. If the watcher is not pending, it can be behind the
   * current revision, because the revisions between do not match.
   */
  nextRevision: Revision;
  /** The number of events of `nextRevision` that were already delivered in fragments. */
  nextEvent: number;
  /** True while events wait that may match. */
  isPending: boolean;
  /** The responses that were read before a compaction, and that the next pulls return. */
  readonly saved: PullResult[];
}

/** The result of a pull. All matching events up to `throughRevision` have been delivered. */
export type PullResult =
  | {
      readonly type: 'events';
      readonly events: readonly Event[];
      readonly throughRevision: Revision;
      /** The response ends inside a revision. The next response has the rest. */
      readonly fragment: boolean;
      /** There may be more events. The watcher is not announced again before it was pulled to the end. */
      readonly more: boolean;
    }
  | { readonly type: 'cancelled'; readonly compactRevision: Revision };

export function makeWatcher(id: WatcherId, options: WatchOptions, nextRevision: Revision, beganAt: Revision): Watcher {
  return {
    id,
    options,
    isSingle: isSingleKey(options.range),
    beganAt,
    nextRevision,
    nextEvent: 0,
    isPending: false,
    saved: [],
  };
}

/** Returns the event in the form that the watcher receives. */
export function shownTo(watcher: Watcher, event: Event, hidesPrevious: boolean): Event {
  const shown = hidesPrevious && event.previous !== null ? { ...event, previous: null } : event;
  if (wantsValue(watcher, event)) return shown;
  return { ...shown, keyValue: { ...shown.keyValue, value: emptyBytes }, previous: null };
}

/** Returns whether the watcher receives the value of a matching event. */
export function wantsValue({ options: { valuesOf } }: Watcher, { keyValue }: Event): boolean {
  return valuesOf === undefined || containsKey(valuesOf, keyValue.key);
}

/** Returns whether the event matches the watcher. */
export function wants(watcher: Watcher, event: Event): boolean {
  const { options } = watcher;
  if (event.type === 'put' ? options.noPut === true : options.noDelete === true) return false;
  return containsKey(options.range, event.keyValue.key);
}
