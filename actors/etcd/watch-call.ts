/**
 * A stream with any number of watches. Each is a subscription at the replica of the store, and gets further items only
 * as fast as the client reads.
 */

import { must } from '../../src/base/assert.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { reads } from '../../src/store/etcd/auth/permission.ts';
import { type Draft, type MessageOf, tryDecode } from '../../src/store/etcd/codec.ts';
import { failures, failureText } from '../../src/store/etcd/failure.ts';
import { eventsReply, noWatch, watchOptionsOf } from '../../src/store/etcd/watch.ts';
import {
  type WatchCreateRequest,
  type WatchResponse,
  watchRequest,
  watchResponse,
} from '../../src/store/etcd/watch-messages.ts';
import type { Revision } from '../../src/store/mvcc/key-value.ts';
import type { WatchOptions } from '../../src/store/mvcc/watcher.ts';
import type { WatchItem } from '../../src/store/protocol/store.ts';
import { finish, grpc } from './grpc-effects.ts';
import type { StoreView } from './store-view.ts';
import type { StreamCall, StreamCheck } from './stream-call.ts';

interface Watch {
  readonly subscription: number;
  /** The number of items that the store may send without further credit. */
  credit: number;
  isCreated: boolean;
}

/** Items of one watch that the client has not taken yet. */
const itemsMax = 16;
/** The interval of progress notifications, as in etcd. */
const progressMs = 10 * 60 * 1_000;

export class WatchCall implements StreamCall {
  readonly #call: number;
  readonly #store: StoreView;
  readonly #check: StreamCheck;
  readonly #watches = new Map<number, Watch>();
  /** For each message that the client has not taken yet, the watch that gets credit for it. */
  readonly #unwritten: (Watch | null)[] = [];
  readonly #requests: MessageOf<typeof watchRequest>[] = [];
  #isCreating = false;
  #isProceeding = false;
  #nextId = 0;
  #isProgressDue = false;

  constructor(call: number, store: StoreView, check: StreamCheck) {
    this.#call = call;
    this.#store = store;
    this.#check = check;
  }

  received(bytes: Uint8Array): readonly Effect[] {
    const request = tryDecode(watchRequest, bytes);
    if (request === null) return [finish(this.#call, failures.malformed)];
    this.#requests.push(request);
    return this.#proceed();
  }

  /** Takes the requests in order, and waits for each new watch, because clients match replies by their order. */
  #proceed(): readonly Effect[] {
    if (this.#isProceeding) return [];
    this.#isProceeding = true;
    const effects: Effect[] = [];
    while (!this.#isCreating && this.#requests.length > 0) {
      const { create, cancel, progress } = must(this.#requests.shift(), 'a request waits');
      if (create !== null) effects.push(...this.#create(create));
      else if (cancel !== null) effects.push(...this.#cancel(cancel.watchId));
      else if (progress !== null) effects.push(...this.#askProgress());
    }
    this.#isProceeding = false;
    return effects;
  }

  #created(reply: Effect): readonly Effect[] {
    this.#isCreating = false;
    return [reply, ...this.#proceed()];
  }

  written(): readonly Effect[] {
    const watch = this.#unwritten.shift() ?? null;
    if (watch === null) return [];
    watch.credit += 1;
    const more: Effect = { type: 'credit', id: watch.subscription, messages: 1 };
    if (!this.#isProgressDue || this.#isBehind()) return [more];
    this.#isProgressDue = false;
    return [more, ...this.#askProgress()];
  }

  /** Does nothing: a client that has no more requests still gets the events of its watches. */
  finished(): readonly Effect[] {
    return [];
  }

  closed(): readonly Effect[] {
    const open = [...this.#watches.values()];
    this.#watches.clear();
    return open.flatMap(({ subscription }) => this.#store.unwatch(subscription));
  }

  #create(request: WatchCreateRequest): readonly Effect[] {
    this.#isCreating = true;
    const options = watchOptionsOf(request);
    if (typeof options === 'string') return this.#refuse(options);
    return this.#check([reads(options.range)], (refusal) =>
      refusal === null ? this.#open(request, options) : this.#refuse(failureText(refusal)),
    );
  }

  #open(request: WatchCreateRequest, options: WatchOptions): readonly Effect[] {
    const isTaken = request.watchId !== 0 && this.#watches.has(request.watchId);
    if (isTaken) return this.#refuse('mvcc: duplicate watch ID provided on the WatchStream');
    const watchId = request.watchId === 0 ? this.#chooseId() : request.watchId;
    const watch = { options, progressMs: request.progressNotify ? progressMs : 0 };
    const subscribe = this.#store.watch(watch, itemsMax, () => ({
      item: (item) => this.#item(watchId, item),
      // The replica has ended. The client continues at another master.
      ended: () => (this.#watches.delete(watchId) ? [finish(this.#call, failures.stopped)] : []),
    }));
    this.#watches.set(watchId, { subscription: subscribe.id, credit: itemsMax, isCreated: false });
    return [subscribe];
  }

  #refuse(cancelReason: string): readonly Effect[] {
    return this.#created(this.#write({ watchId: noWatch, created: true, canceled: true, cancelReason }));
  }

  #chooseId(): number {
    while (this.#watches.has(this.#nextId)) this.#nextId += 1;
    this.#nextId += 1;
    return this.#nextId - 1;
  }

  #cancel(watchId: number): readonly Effect[] {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return [];
    this.#watches.delete(watchId);
    return [...this.#store.unwatch(watch.subscription), this.#write({ watchId, canceled: true })];
  }

  #item(watchId: number, item: WatchItem): readonly Effect[] {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return [];
    watch.credit -= 1;
    switch (item.type) {
      case 'watching':
        watch.isCreated = true;
        return this.#created(this.#write({ watchId, created: true }, item.revision, watch));
      case 'events': {
        const { events, fragment, throughRevision } = item;
        // A fragment may end inside a revision, which is then not complete.
        const revision = Math.max(throughRevision, events.at(-1)?.keyValue.modRevision ?? 0) as Revision;
        return [this.#write({ watchId, fragment, events: eventsReply(events) }, revision, watch)];
      }
      case 'progress':
        return [this.#write({ watchId }, item.revision, watch)];
      case 'compacted': {
        this.#watches.delete(watchId);
        const { compactRevision } = item;
        return [this.#write({ watchId, canceled: true, compactRevision })];
      }
    }
  }

  /**
   * Asks the replica for its revision. The reply comes behind all events up to it, but for those that wait for credit.
   */
  #askProgress(): readonly Effect[] {
    return this.#store.ask({ type: 'status' }, (reply) => {
      if (reply.type !== 'status') return [];
      this.#isProgressDue = this.#isBehind();
      return this.#isProgressDue ? [] : [this.#write({ watchId: noWatch }, reply.status.revision)];
    });
  }

  #isBehind(): boolean {
    return [...this.#watches.values()].some(({ credit, isCreated }) => credit === 0 || !isCreated);
  }

  #write(response: Draft<WatchResponse>, revision?: Revision, watch: Watch | null = null): Effect {
    this.#unwritten.push(watch);
    const header = this.#store.header(revision);
    return grpc({ type: 'write', call: this.#call, bytes: watchResponse.encode({ header, ...response }) });
  }
}
