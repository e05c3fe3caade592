/**
 * Translates etcd `WatchCreateRequest`s into store watches, and store events into etcd events. Models etcd
 * server/etcdserver/api/v3rpc/watch.go.
 */
import type { Event } from '../mvcc/event.ts';
import type { KeyRange } from '../mvcc/key-range.ts';
import type { WatchOptions } from '../mvcc/watcher.ts';
import type { Draft } from './codec.ts';
import { failures } from './failure.ts';
import { keyRangeOf, revisionOf } from './range.ts';
import { type WatchCreateRequest, type WatchResponse, watchFilters } from './watch-messages.ts';

/** The ID in replies that concern no watch or all watches. */
export const noWatch = -1;

/** Returns the options of the watch, or an error. */
export function watchOptionsOf(request: WatchCreateRequest): WatchOptions | string {
  if (request.startRevision < 0) return failures.compacted.message;
  const range = watchedRange(request);
  if (request.rangeEnd && range.end !== null && range.end <= range.start) return 'mvcc: watcher range is empty';
  return {
    range,
    startRevision: revisionOf(request.startRevision),
    noPut: request.filters.includes(watchFilters.noPut),
    noDelete: request.filters.includes(watchFilters.noDelete),
    previous: request.previous,
    fragment: request.fragment,
  };
}

/** A watch without a key starts at the lowest key. Unlike in reads, an empty end means that there is no end. */
function watchedRange({ key, rangeEnd }: WatchCreateRequest): KeyRange {
  return keyRangeOf({ key: key === '' ? '\0' : key, rangeEnd: rangeEnd === '' ? null : rangeEnd });
}

export function eventsReply(events: readonly Event[]): NonNullable<Draft<WatchResponse>['events']> {
  return events.map(({ type, keyValue, previous }) => ({ type: type === 'put' ? 0 : 1, keyValue, previous }));
}
