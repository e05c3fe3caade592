/**
 * Implements a store watch on top of an external etcd's Watch stream. After a disconnect, it resumes from the next
 * revision, on the same or another member. Events are buffered here until the subscriber can take them.
 */
import { emptyBytes } from '../../../base/bytes.ts';
import type { Event } from '../../mvcc/event.ts';
import { containsKey } from '../../mvcc/key-range.ts';
import type { Revision } from '../../mvcc/key-value.ts';
import type { WatchOptions } from '../../mvcc/watcher.ts';
import { type WatchResponse, watchFilters, watchRequest, watchResponse } from '../watch-messages.ts';
import type { Incoming } from './incoming.ts';
import type { EtcdRange } from './key-space.ts';

/** The meaning of a message from the etcd. */
export type WatchUpdate =
  /** There may be new events. */
  | { readonly type: 'events' }
  /** The watch has started for the first time, at this revision. */
  | { readonly type: 'watching'; readonly revision: Revision }
  | { readonly type: 'compacted'; readonly compactRevision: Revision }
  /** The etcd has ended the watch. */
  | { readonly type: 'cancelled'; readonly reason: string };

/** Events for one item of the stream, as `WatchItem` has them. */
export interface Portion {
  readonly events: readonly Event[];
  readonly throughRevision: Revision;
  readonly fragment: boolean;
}

/** Stream items are kept small, because a heartbeat on the same connection may have to wait behind one. */
const eventsPerItem = 500;
const bytesPerItem = 64 * 1024;
/** If more events wait, the watch is interrupted until the subscriber has taken all of them. */
const waitingEventsMax = 10_000;
const waitingBytesMax = 16 * 1024 * 1024;

export class EtcdWatch {
  readonly #options: WatchOptions;
  readonly #range: EtcdRange;
  readonly #incoming: Incoming;
  readonly #waiting: Event[] = [];
  /** The first revision that has not arrived yet. 0 until the etcd has reported where the watch begins. */
  #nextRevision: Revision;
  #hasStarted = false;
  #waitingBytes = 0;

  constructor(options: WatchOptions, range: EtcdRange, incoming: Incoming) {
    this.#options = options;
    this.#range = range;
    this.#incoming = incoming;
    this.#nextRevision = options.startRevision;
  }

  /** All matching events up to this revision have arrived. */
  get throughRevision(): Revision {
    return Math.max(0, this.#nextRevision - 1) as Revision;
  }

  get hasEvents(): boolean {
    return this.#waiting.length > 0;
  }

  get isFull(): boolean {
    return this.#waiting.length > waitingEventsMax || this.#waitingBytes > waitingBytesMax;
  }

  /** Returns the message that starts or continues the watch. */
  request(): Uint8Array {
    const { noPut = false, noDelete = false, previous = false } = this.#options;
    const filters = [...(noPut ? [watchFilters.noPut] : []), ...(noDelete ? [watchFilters.noDelete] : [])];
    return watchRequest.encode({ create: { ...this.#range, startRevision: this.#nextRevision, filters, previous } });
  }

  /** Handles a message. Throws if the bytes are not a WatchResponse. */
  take(bytes: Uint8Array): WatchUpdate {
    const response = watchResponse.decode(bytes);
    const revision = (response.header?.revision ?? 0) as Revision;
    if (response.compactRevision > 0) {
      return { type: 'compacted', compactRevision: response.compactRevision as Revision };
    }
    if (response.canceled) return { type: 'cancelled', reason: response.cancelReason };
    if (response.created) {
      if (this.#nextRevision === 0) this.#nextRevision = (revision + 1) as Revision;
      const isFirst = !this.#hasStarted;
      this.#hasStarted = true;
      return isFirst ? { type: 'watching', revision } : { type: 'events' };
    }
    this.#add(response);
    return { type: 'events' };
  }

  /** Takes the events for the next item; null if none wait. Whole revisions, unless the watch allows fragments. */
  next(): Portion | null {
    const [first] = this.#waiting;
    if (first === undefined) return null;
    let count = 0;
    let bytes = 0;
    while (count < this.#waiting.length) {
      const isSplit = this.#revisionAt(count) === this.#revisionAt(count - 1);
      const isEnough = count >= eventsPerItem || bytes >= bytesPerItem;
      if (isEnough && (this.#options.fragment === true || !isSplit)) break;
      bytes += bytesOf(this.#waiting[count] as Event);
      count += 1;
    }
    const last = this.#revisionAt(count - 1);
    const fragment = this.#revisionAt(count) === last;
    const events = this.#waiting.splice(0, count);
    this.#waitingBytes -= bytes;
    const isLast = this.#waiting.length === 0;
    const through = fragment ? last - 1 : isLast ? Math.max(last, this.throughRevision) : last;
    return { events, throughRevision: through as Revision, fragment };
  }

  #revisionAt(index: number): number {
    return this.#waiting[index]?.keyValue.modRevision ?? -1;
  }

  /** A message without fragments contains whole revisions. */
  #add(response: WatchResponse): void {
    const last = response.events.at(-1)?.keyValue?.modRevision ?? 0;
    for (const event of this.#incoming.events(response)) {
      // After an interruption, an event can only arrive twice through a fault of the etcd.
      if (event.keyValue.modRevision < this.#nextRevision) continue;
      const shown = this.#shown(event);
      this.#waiting.push(shown);
      this.#waitingBytes += bytesOf(shown);
    }
    if (last >= this.#nextRevision) this.#nextRevision = (last + 1) as Revision;
  }

  #shown(event: Event): Event {
    const { valuesOf } = this.#options;
    if (valuesOf === undefined || containsKey(valuesOf, event.keyValue.key)) return event;
    return { ...event, keyValue: { ...event.keyValue, value: emptyBytes }, previous: null };
  }
}

function bytesOf({ keyValue, previous }: Event): number {
  return keyValue.value.length + (previous?.value.length ?? 0);
}
