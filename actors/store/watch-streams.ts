/**
 * Serves the watches of one store replica as streams to other actors. It sends events while the subscriber has flow
 * control credit, and progress items if there are no events. If there has been no leader for a while, the watches that
 * require one end.
 */

import type { MonotonicMs } from '../../src/base/brand.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { StreamId } from '../../src/runtime/actor/input.ts';
import type { Revision } from '../../src/store/mvcc/key-value.ts';
import { watchResponseBytesMax, watchResponseEventsMax } from '../../src/store/mvcc/limits.ts';
import { returnedBytes } from '../../src/store/mvcc/reply-size.ts';
import type { WatcherId } from '../../src/store/mvcc/watcher.ts';
import type { WatchItem, WatchRequest } from '../../src/store/protocol/store.ts';
import type { Replica } from '../../src/store/replica/replica.ts';
import { watchProblem } from '../../src/store/replica/request-shape.ts';

interface Stream {
  readonly id: StreamId;
  readonly watcher: WatcherId;
  readonly progressMs: number;
  readonly requiresLeader: boolean;
  /** The credit that the subscriber granted when it opened the watch. */
  readonly window: number;
  readonly itemBytesMax: number | undefined;
  /** A large item whose size was sent ahead. It is held until the subscriber has returned all credit. */
  held: WatchItem | null;
  credit: number;
  isReady: boolean;
  /** The time of the last item for this subscriber. */
  reportedAtMs: MonotonicMs;
}

export const leaderlessTimer = 'leaderless';

export class WatchStreams {
  readonly #replica: Replica;
  readonly #leaderlessMs: number;
  readonly #streams = new Map<StreamId, Stream>();
  readonly #byWatcher = new Map<WatcherId, Stream>();
  #progressAtMs = Number.POSITIVE_INFINITY;
  #hasLeader = true;
  /** True if there has been no leader for `#leaderlessMs`. */
  #isLeaderless = false;

  constructor(replica: Replica, leaderlessMs: number) {
    this.#replica = replica;
    this.#leaderlessMs = leaderlessMs;
  }

  /** No progress item is due before this time. */
  get progressAtMs(): number {
    return this.#progressAtMs;
  }

  open(id: StreamId, credit: number, request: WatchRequest, nowMs: MonotonicMs): Effect[] {
    const { options, progressMs, requiresLeader = false, itemBytesMax } = request;
    const isRefused = (requiresLeader && this.#isLeaderless) || watchProblem(options) !== null;
    if (isRefused) return [{ type: 'end', stream: id, reason: 'rejected' }];
    const watcher = this.#replica.watch(options);
    const stream: Stream = {
      id,
      watcher,
      progressMs,
      requiresLeader,
      window: credit,
      itemBytesMax,
      held: null,
      credit,
      isReady: false,
      reportedAtMs: nowMs,
    };
    this.#streams.set(id, stream);
    this.#byWatcher.set(watcher, stream);
    if (progressMs > 0) this.#progressAtMs = Math.min(this.#progressAtMs, nowMs + progressMs);
    return [this.#item(stream, { type: 'watching', revision: this.#replica.revision }, nowMs)];
  }

  addCredit(id: StreamId, messages: number, nowMs: MonotonicMs): Effect[] {
    const stream = this.#streams.get(id);
    if (stream === undefined) return [];
    stream.credit += messages;
    return this.#pull(stream, nowMs);
  }

  close(id: StreamId): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#streams.delete(id);
    this.#byWatcher.delete(stream.watcher);
    this.#replica.cancelWatch(stream.watcher);
  }

  /** Notes whether the replica knows a leader. Must be called when it starts, and after each change. */
  noteLeader(hasLeader: boolean): Effect[] {
    if (hasLeader === this.#hasLeader) return [];
    this.#hasLeader = hasLeader;
    if (!hasLeader) return [{ type: 'timer', key: leaderlessTimer, afterMs: this.#leaderlessMs }];
    this.#isLeaderless = false;
    return [{ type: 'cancelTimer', key: leaderlessTimer }];
  }

  /** Ends the watches that require a leader, because there has been none for a while. */
  leaderless(): Effect[] {
    this.#isLeaderless = true;
    const ended = [...this.#streams.values()].filter(({ requiresLeader }) => requiresLeader);
    for (const { id } of ended) this.close(id);
    return ended.map(({ id }) => ({ type: 'end', stream: id, reason: 'rejected' }));
  }

  /** Sends the waiting events of a watcher. */
  ready(watcher: WatcherId, nowMs: MonotonicMs): Effect[] {
    const stream = this.#byWatcher.get(watcher);
    if (stream === undefined) return [];
    stream.isReady = true;
    return this.#pull(stream, nowMs);
  }

  /** Sends progress items to the subscribers that have received nothing for their interval. */
  tellProgress(nowMs: MonotonicMs): Effect[] {
    const effects: Effect[] = [];
    this.#progressAtMs = Number.POSITIVE_INFINITY;
    for (const stream of this.#streams.values()) {
      if (stream.progressMs === 0) continue;
      const isDue = stream.credit > 0 && stream.held === null && nowMs - stream.reportedAtMs >= stream.progressMs;
      const revision = isDue ? this.#replica.watchProgress(stream.watcher) : null;
      if (revision !== null) effects.push(this.#item(stream, { type: 'progress', revision }, nowMs));
      this.#progressAtMs = Math.min(this.#progressAtMs, stream.reportedAtMs + stream.progressMs);
    }
    return effects;
  }

  #pull(stream: Stream, nowMs: MonotonicMs): Effect[] {
    const effects: Effect[] = [];
    if (stream.held !== null && stream.credit === stream.window) {
      effects.push(this.#item(stream, stream.held, nowMs));
      stream.held = null;
    }
    while (stream.isReady && stream.credit > 0 && stream.held === null) {
      const bytesMax = stream.itemBytesMax ?? watchResponseBytesMax;
      const pulled = this.#replica.pullWatch(stream.watcher, watchResponseEventsMax, bytesMax);
      if (pulled === null) break;
      if (pulled.type === 'cancelled') {
        effects.push(this.#item(stream, { type: 'compacted', compactRevision: pulled.compactRevision }, nowMs));
        effects.push({ type: 'end', stream: stream.id, reason: 'completed' });
        this.close(stream.id);
        break;
      }
      stream.isReady = pulled.more;
      const { events, throughRevision, fragment } = pulled;
      if (events.length > 0)
        effects.push(
          this.#item(stream, sentOrAnnounced(stream, { type: 'events', events, throughRevision, fragment }), nowMs),
        );
    }
    return effects;
  }

  #item(stream: Stream, body: WatchItem, nowMs: MonotonicMs): Effect {
    stream.credit -= 1;
    stream.reportedAtMs = nowMs;
    return { type: 'emit', stream: stream.id, body };
  }
}

/** Returns the item itself, or its announcement if it is too large for the subscriber. The stream then holds it. */
function sentOrAnnounced(stream: Stream, item: WatchItem & { readonly type: 'events' }): WatchItem {
  if (stream.itemBytesMax === undefined) return item;
  let nextBytes = 0;
  for (const { keyValue, previous } of item.events) {
    nextBytes += returnedBytes(keyValue.key, keyValue.value.length);
    if (previous !== null) nextBytes += returnedBytes(previous.key, previous.value.length);
  }
  if (nextBytes <= stream.itemBytesMax) return item;
  stream.held = item;
  return { type: 'progress', revision: ((item.events[0]?.keyValue.modRevision ?? 1) - 1) as Revision, nextBytes };
}
