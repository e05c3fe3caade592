/**
 * Serves one `Watch` stream of etcd's API, which can carry any number of watches. Each is a subscription at the replica
 * of the store, and gets further items only as fast as the client reads. Another request is read when the client has
 * taken the reply to an earlier one.
 */

import { must } from '../../src/base/assert.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { StreamCredit } from '../../src/runtime/actor/stream-credit.ts';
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
import { finish, grpc, receive } from './grpc-effects.ts';
import type { StoreView } from './store-view.ts';
import type { StreamCall, StreamCheck } from './stream-call.ts';

interface Watch {
  readonly subscription: number;
  readonly credit: StreamCredit;
  isCreated: boolean;
}

/** A message that the client has not taken yet. */
interface Unwritten {
  /** The watch that gets credit for it. */
  readonly watch: Watch | null;
  /** Whether it is the reply to a request. */
  readonly isReply: boolean;
}

/**
 * Flow control for each watch: how many items may wait for the client, and the size up to which an item needs no
 * reservation in the reply budget.
 */
const itemsMax = 4;
const itemBytesMax = 16 * 1024;
const reply: Unwritten = { watch: null, isReply: true };
/** The interval of progress notifications, as in etcd. */
const progressMs = 10 * 60 * 1_000;

export class WatchCall implements StreamCall {
  readonly #call: number;
  readonly #store: StoreView;
  readonly #check: StreamCheck;
  readonly #watches = new Map<number, Watch>();
  readonly #unwritten: Unwritten[] = [];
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
      else if (progress !== null) effects.push(...this.#askProgress(true));
      else effects.push(receive(this.#call));
    }
    this.#isProceeding = false;
    return effects;
  }

  #created(response: Effect): readonly Effect[] {
    this.#isCreating = false;
    return [response, ...this.#proceed()];
  }

  written(): readonly Effect[] {
    const { watch, isReply } = must(this.#unwritten.shift(), 'a message was written');
    this.#store.budget.progressed(this.#call);
    const more = [...(watch?.credit.written() ?? []), ...(isReply ? [receive(this.#call)] : [])];
    if (!this.#isProgressDue || this.#isBehind()) return more;
    this.#isProgressDue = false;
    return [...more, ...this.#askProgress(false)];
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
    const watch = { options, itemBytesMax, progressMs: request.progressNotify ? progressMs : 0 };
    const subscribe = this.#store.watch(watch, itemsMax, () => ({
      item: (item) => this.#item(watchId, item),
      // The replica has ended. The client continues at another master.
      ended: () => (this.#watches.delete(watchId) ? [finish(this.#call, failures.stopped)] : []),
    }));
    const credit = new StreamCredit(this.#store.budget, this.#call, subscribe.id);
    this.#watches.set(watchId, { subscription: subscribe.id, credit, isCreated: false });
    return [subscribe];
  }

  #refuse(cancelReason: string): readonly Effect[] {
    return this.#created(this.#write({ watchId: noWatch, created: true, canceled: true, cancelReason }, reply));
  }

  #chooseId(): number {
    while (this.#watches.has(this.#nextId)) this.#nextId += 1;
    this.#nextId += 1;
    return this.#nextId - 1;
  }

  #cancel(watchId: number): readonly Effect[] {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return [receive(this.#call)];
    this.#watches.delete(watchId);
    const response = this.#write({ watchId, canceled: true }, reply);
    return [...this.#store.unwatch(watch.subscription), ...watch.credit.cancel(), response];
  }

  #item(watchId: number, item: WatchItem): readonly Effect[] {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return [];
    const pushed = { watch, isReply: false };
    switch (item.type) {
      case 'watching':
        watch.isCreated = true;
        return this.#created(this.#write({ watchId, created: true }, { watch, isReply: true }, item.revision));
      case 'events': {
        const { events, fragment, throughRevision } = item;
        // A fragment may end inside a revision, which is then not complete.
        const revision = Math.max(throughRevision, events.at(-1)?.keyValue.modRevision ?? 0) as Revision;
        return [this.#write({ watchId, fragment, events: eventsReply(events) }, pushed, revision)];
      }
      case 'progress':
        if (item.nextBytes !== undefined) return watch.credit.announced(item.nextBytes);
        return [this.#write({ watchId }, pushed, item.revision)];
      case 'compacted': {
        this.#watches.delete(watchId);
        const { compactRevision } = item;
        return [this.#write({ watchId, canceled: true, compactRevision }, { watch: null, isReply: false })];
      }
    }
  }

  /**
   * Asks the replica for its revision. The reply arrives after all events up to that revision, except for those that
   * wait for credit.
   */
  #askProgress(isReply: boolean): readonly Effect[] {
    const unanswered = isReply ? [receive(this.#call)] : [];
    const takenBefore = new Map([...this.#watches.values()].map((watch) => [watch, watch.credit.taken]));
    return this.#store.ask({ type: 'status' }, (outcome) => {
      if (outcome.type !== 'status') return unanswered;
      this.#isProgressDue = this.#isBehind();
      if (this.#isProgressDue) return unanswered;
      // Credit that was returned after the request has not reached the replica in time.
      if (this.#isBehind(takenBefore)) return this.#askProgress(isReply);
      return [this.#write({ watchId: noWatch }, { watch: null, isReply }, outcome.status.revision)];
    });
  }

  #isBehind(taken?: ReadonlyMap<Watch, number>): boolean {
    return [...this.#watches.values()].some((watch) => {
      const { credit, isCreated } = watch;
      return !isCreated || credit.isAwaited || credit.arrived - (taken?.get(watch) ?? credit.taken) >= itemsMax;
    });
  }

  #write(response: Draft<WatchResponse>, message: Unwritten, revision?: Revision): Effect {
    this.#unwritten.push(message);
    message.watch?.credit.sent();
    const header = this.#store.header(revision);
    return grpc({ type: 'write', call: this.#call, bytes: watchResponse.encode({ header, ...response }) });
  }
}
