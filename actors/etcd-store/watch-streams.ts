/**
 * Serves the watches of other actors, such as API servers, with watches of an external etcd. Events are sent while the
 * subscriber has flow control credit. If the connection is lost, a watch continues after the last event, at the member
 * that then gets the calls.
 */
import type { MonotonicMs } from '../../src/base/brand.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { StreamId } from '../../src/runtime/actor/input.ts';
import type { Incoming } from '../../src/store/etcd/client/incoming.ts';
import type { KeySpace } from '../../src/store/etcd/client/key-space.ts';
import { EtcdWatch } from '../../src/store/etcd/client/watch.ts';
import type { WatchItem, WatchRequest } from '../../src/store/protocol/store.ts';
import type { Members } from './members.ts';

interface Stream {
  readonly id: StreamId;
  readonly watch: EtcdWatch;
  readonly progressMs: number;
  /** The call to the etcd; null while the watch is interrupted. */
  call: number | null;
  credit: number;
  /** The time of the last progress item. */
  reportedAtMs: MonotonicMs;
}

export const reopenTimer = 'reopen';
const reopenMs = 50;
/** The pause after the etcd itself has ended a watch, for example because of missing permissions. */
const cancelledMs = 1_000;

export class WatchStreams {
  readonly #members: Members;
  readonly #space: KeySpace;
  readonly #incoming: Incoming;
  readonly #streams = new Map<StreamId, Stream>();
  /** The watches of all keys. Their subscribers follow the revision of the store. */
  readonly #whole = new Set<Stream>();

  constructor(members: Members, space: KeySpace, incoming: Incoming) {
    this.#members = members;
    this.#space = space;
    this.#incoming = incoming;
  }

  get size(): number {
    return this.#streams.size;
  }

  /** The revision that all subscribers to the whole store have reached; infinite if there are none. */
  get reached(): number {
    return Math.min(...[...this.#whole].map(({ call, watch }) => (call === null ? Infinity : watch.throughRevision)));
  }

  open(id: StreamId, credit: number, { options, progressMs }: WatchRequest, nowMs: MonotonicMs): readonly Effect[] {
    const range = this.#space.range(options.range);
    if (range === null) return [{ type: 'end', stream: id, reason: 'rejected' }];
    const watch = new EtcdWatch(options, range, this.#incoming);
    const stream: Stream = { id, watch, progressMs, call: null, credit, reportedAtMs: nowMs };
    this.#streams.set(id, stream);
    if (range === this.#space.everything) this.#whole.add(stream);
    return [this.#start(stream)];
  }

  addCredit(id: StreamId, messages: number): readonly Effect[] {
    const stream = this.#streams.get(id);
    if (stream === undefined) return [];
    stream.credit += messages;
    return this.#pull(stream);
  }

  close(id: StreamId): readonly Effect[] {
    const stream = this.#streams.get(id);
    if (stream === undefined) return [];
    this.#streams.delete(id);
    this.#whole.delete(stream);
    return this.#interrupt(stream);
  }

  /** Moves all watches to the member that now gets the calls. */
  move(): readonly Effect[] {
    return [...this.#streams.values()].flatMap((stream) =>
      stream.call === null ? [] : [...this.#interrupt(stream), this.#start(stream)],
    );
  }

  /** Continues the interrupted watches. */
  reopen(): readonly Effect[] {
    const interrupted = [...this.#streams.values()].filter(({ call, watch }) => call === null && !watch.hasEvents);
    return interrupted.map((stream) => this.#start(stream));
  }

  /** Sends progress items to the subscribers that have received nothing for their interval. */
  tellProgress(nowMs: MonotonicMs): readonly Effect[] {
    return [...this.#streams.values()].flatMap((stream) => {
      const { progressMs, credit, watch, reportedAtMs } = stream;
      const isDue = progressMs > 0 && nowMs - reportedAtMs >= progressMs;
      if (!isDue || credit === 0 || watch.hasEvents || watch.throughRevision === 0) return [];
      stream.reportedAtMs = nowMs;
      return [this.#item(stream, { type: 'progress', revision: watch.throughRevision })];
    });
  }

  #start(stream: Stream): Effect {
    const { call, effect } = this.#members.open('/etcdserverpb.Watch/Watch', stream.watch.request(), {
      received: (bytes) => this.#received(stream, bytes),
      failed: () => {
        if (stream.call === call) stream.call = null;
        return this.#streams.has(stream.id) ? [{ type: 'timer', key: reopenTimer, afterMs: reopenMs }] : [];
      },
    });
    stream.call = call;
    return effect;
  }

  #interrupt(stream: Stream): readonly Effect[] {
    const { call } = stream;
    stream.call = null;
    return call === null ? [] : this.#members.cancel(call);
  }

  #received(stream: Stream, bytes: Uint8Array): readonly Effect[] {
    const update = stream.watch.take(bytes);
    switch (update.type) {
      case 'watching':
        return [this.#item(stream, update), ...this.#pull(stream)];
      case 'events':
        return this.#pull(stream);
      case 'compacted':
        return [
          this.#item(stream, update),
          { type: 'end', stream: stream.id, reason: 'completed' },
          ...this.close(stream.id),
        ];
      case 'cancelled': {
        const fields = { reason: update.reason };
        const log: Effect = { type: 'log', level: 'warn', message: 'the etcd has ended a watch', fields };
        return [log, ...this.#interrupt(stream), { type: 'timer', key: reopenTimer, afterMs: cancelledMs }];
      }
    }
  }

  #pull(stream: Stream): readonly Effect[] {
    const { watch } = stream;
    const effects: Effect[] = [];
    while (stream.credit > 0) {
      const portion = watch.next();
      if (portion === null) break;
      effects.push(this.#item(stream, { type: 'events', ...portion }));
    }
    // The etcd keeps the history, so events need not wait here without limit.
    if (watch.isFull) effects.push(...this.#interrupt(stream));
    else if (stream.call === null && !watch.hasEvents) effects.push(this.#start(stream));
    return effects;
  }

  #item(stream: Stream, body: WatchItem): Effect {
    stream.credit -= 1;
    return { type: 'emit', stream: stream.id, body };
  }
}
