/**
 * Serves the `Lock` and `Campaign` calls of etcd's API, which wait until a lock is free, or until their candidate
 * leads. Each contender writes a key, and waits until all older keys with the same prefix are deleted.
 */
import { must } from '../../src/base/assert.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { type Contest, relayed } from '../../src/store/etcd/concurrency.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { isLeaseId } from '../../src/store/etcd/lease-id.ts';
import { singleKey } from '../../src/store/mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease, type Revision } from '../../src/store/mvcc/key-value.ts';
import type { Fence } from '../../src/store/replica/recipes/election.ts';
import { lookAhead, readAhead, readQueueEntry, release } from '../../src/store/replica/recipes/lock.ts';
import type { StoreReply } from '../../src/store/replica/store-request.ts';
import { finish } from './grpc-effects.ts';
import type { StoreView } from './store-view.ts';

interface Contender {
  readonly call: number;
  readonly contest: Contest;
  readonly store: StoreView;
  lease: LeaseId;
  /** The watch of the key before the contender's key. */
  subscription: number | null;
}

/** The lease of a client that has none, in seconds, as in etcd. The client cannot renew it. */
const leaseSeconds = 60;

export class Waiters {
  readonly #waiting = new Map<number, Contender>();

  called(call: number, contest: Contest, store: StoreView): readonly Effect[] {
    if (!isLeaseId(contest.lease)) return [finish(call, relayed(failures.leaseNotFound))];
    const contender: Contender = { call, contest, store, lease: contest.lease as LeaseId, subscription: null };
    this.#waiting.set(call, contender);
    if (contender.lease !== noLease) return this.#enter(contender);
    const grant = { type: 'leaseGrant', id: noLease, ttlSeconds: leaseSeconds } as const;
    return store.ask(grant, (reply) => {
      if (reply.type !== 'leaseGranted') return this.#end(contender, failureIn(reply));
      if (!this.#waiting.has(call)) return [];
      contender.lease = reply.id;
      return this.#enter(contender);
    });
  }

  /** Deletes the key of a client that has disconnected. */
  closed(call: number): readonly Effect[] {
    const contender = this.#waiting.get(call);
    if (contender === undefined) return [];
    this.#waiting.delete(call);
    const { contest, lease, store } = contender;
    if (lease === noLease) return [];
    const leave = { type: 'transaction', transaction: release(contest.name, lease) } as const;
    return [...this.#unwatch(contender), ...store.ask(leave, () => [])];
  }

  endAll(why: EtcdFailure): readonly Effect[] {
    return [...this.#waiting.values()].flatMap((contender) => this.#end(contender, why));
  }

  #enter(contender: Contender): readonly Effect[] {
    const { store, contest, lease } = contender;
    return store.ask({ type: 'transaction', transaction: contest.join(lease) }, (reply) => {
      if (!this.#waiting.has(contender.call)) return [];
      if (reply.type !== 'transaction') return this.#end(contender, failureIn(reply));
      const { fence, isAlone } = must(readQueueEntry(reply.results), 'a contender has joined the queue');
      return isAlone ? this.#win(contender, fence, reply.revision) : this.#checkPosition(contender, fence);
    });
  }

  /** Finds the key ahead. The replica has applied the contender's key, because it has replied to the request for it. */
  #checkPosition(contender: Contender, own: Fence): readonly Effect[] {
    return contender.store.ask(lookAhead(contender.contest.name, own, true), (reply) => {
      if (!this.#waiting.has(contender.call)) return [];
      if (reply.type !== 'range') return this.#end(contender, failureIn(reply));
      const outcome = readAhead(own, reply.keyValues);
      if (outcome.type === 'waiting') return [this.#watch(contender, own, outcome.ahead, reply.revision)];
      if (outcome.type === 'first') return this.#win(contender, own, reply.revision);
      // A replica that has restarted since may be behind.
      return this.#end(contender, reply.revision < own.createRevision ? failures.stopped : contender.contest.lost);
    });
  }

  #win(contender: Contender, own: Fence, revision: Revision): readonly Effect[] {
    return this.#end(contender, contender.contest.won(own, contender.lease, contender.store.header(revision)));
  }

  /** Waits until the key before the contender's key is deleted, and then checks its position again. */
  #watch(contender: Contender, own: Fence, { key }: KeyValue, revision: Revision): Effect {
    const options = { range: singleKey(key), startRevision: (revision + 1) as Revision, noPut: true };
    const subscribe = contender.store.watch({ options, progressMs: 0 }, 2, () => ({
      item: (item) =>
        item.type === 'watching' ? [] : [...this.#unwatch(contender), ...this.#checkPosition(contender, own)],
      ended: () => (this.#waiting.has(contender.call) ? this.#end(contender, failures.stopped) : []),
    }));
    contender.subscription = subscribe.id;
    return subscribe;
  }

  #unwatch(contender: Contender): readonly Effect[] {
    const { subscription } = contender;
    contender.subscription = null;
    return contender.store.unwatch(subscription);
  }

  #end(contender: Contender, response: Uint8Array | EtcdFailure): readonly Effect[] {
    this.#waiting.delete(contender.call);
    return [...this.#unwatch(contender), finish(contender.call, relayed(response))];
  }
}

function failureIn(reply: StoreReply | EtcdFailure): EtcdFailure {
  return reply.type === 'failure' ? reply : failures.stopped;
}
