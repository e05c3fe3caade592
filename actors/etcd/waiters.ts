/** Calls that wait until a lock is free, or until their candidate leads. */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Contest } from '../../src/store/etcd/concurrency.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { headerOf } from '../../src/store/etcd/header.ts';
import { isLeaseId } from '../../src/store/etcd/lease-id.ts';
import { singleKey } from '../../src/store/mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease, type Revision } from '../../src/store/mvcc/key-value.ts';
import type { Transaction } from '../../src/store/mvcc/transaction.ts';
import { enqueue, readQueue, release } from '../../src/store/replica/recipes/lock.ts';
import type { StoreReply } from '../../src/store/replica/store-request.ts';
import { finish } from './grpc-effects.ts';
import type { StoreAccess } from './store-access.ts';

interface Contender {
  readonly call: number;
  readonly contest: Contest;
  lease: LeaseId;
  /** The watch of the key before the contender's key. */
  subscription: number | null;
}

/** The lease of a client that has none, in seconds, as in etcd. The client cannot renew it. */
const leaseSeconds = 60;

export class Waiters {
  readonly #store: StoreAccess;
  readonly #waiting = new Map<number, Contender>();

  constructor(store: StoreAccess) {
    this.#store = store;
  }

  called(call: number, contest: Contest): readonly Effect[] {
    if (!isLeaseId(contest.lease)) return [finish(call, failures.leaseNotFound)];
    const contender: Contender = { call, contest, lease: contest.lease as LeaseId, subscription: null };
    this.#waiting.set(call, contender);
    if (contender.lease !== noLease) return [this.#enter(contender, contest.join(contender.lease))];
    const grant = { type: 'leaseGrant', id: noLease, ttlSeconds: leaseSeconds } as const;
    return [
      this.#store.ask(grant, (reply) => {
        if (reply.type !== 'leaseGranted') return this.#end(contender, failureIn(reply));
        if (!this.#waiting.has(call)) return [];
        contender.lease = reply.id;
        return [this.#enter(contender, contest.join(reply.id))];
      }),
    ];
  }

  /** Deletes the key of a client that has disconnected. */
  closed(call: number): readonly Effect[] {
    const contender = this.#waiting.get(call);
    if (contender === undefined) return [];
    this.#waiting.delete(call);
    const { contest, lease } = contender;
    if (lease === noLease) return [];
    const leave = { type: 'transaction', transaction: release(contest.name, lease) } as const;
    return [...this.#unwatch(contender), this.#store.ask(leave, () => [])];
  }

  endAll(why: EtcdFailure): readonly Effect[] {
    return [...this.#waiting.values()].flatMap((contender) => this.#end(contender, why));
  }

  /** Joins the queue or reads it again. */
  #enter(contender: Contender, transaction: Transaction): Effect {
    const { contest, lease } = contender;
    return this.#store.ask({ type: 'transaction', transaction }, (reply) => {
      if (!this.#waiting.has(contender.call)) return [];
      if (reply.type !== 'transaction') return this.#end(contender, failureIn(reply));
      const outcome = readQueue(contest.name, lease, reply.results);
      if (outcome.type === 'lost') return this.#end(contender, contest.lost);
      if (outcome.type === 'waiting') return [this.#watch(contender, outcome.behind, reply.revision)];
      const header = headerOf(this.#store.identity, reply.revision);
      return this.#end(contender, contest.won(outcome.fence, lease, header));
    });
  }

  /** Waits until the key before the contender's key is deleted, and then reads the queue again. */
  #watch(contender: Contender, { key }: KeyValue, revision: Revision): Effect {
    const options = { range: singleKey(key), startRevision: (revision + 1) as Revision, noPut: true };
    const subscribe = this.#store.subscribe('watch', { options, progressMs: 0 }, 2, () => ({
      item: (item) => {
        if (item.type === 'watching') return [];
        const [queue] = enqueue(contender.contest.name, contender.lease).failure;
        const look = { compares: [], success: queue === undefined ? [] : [queue], failure: [] };
        return [...this.#unwatch(contender), this.#enter(contender, look)];
      },
      ended: () => (this.#waiting.has(contender.call) ? this.#end(contender, failures.stopped) : []),
    }));
    contender.subscription = subscribe.id;
    return subscribe;
  }

  #unwatch(contender: Contender): readonly Effect[] {
    const { subscription } = contender;
    contender.subscription = null;
    if (subscription === null || !this.#store.exchanges.close(subscription)) return [];
    return [{ type: 'unsubscribe', id: subscription }];
  }

  #end(contender: Contender, response: Uint8Array | EtcdFailure): readonly Effect[] {
    this.#waiting.delete(contender.call);
    return [...this.#unwatch(contender), finish(contender.call, response)];
  }
}

function failureIn(reply: StoreReply | EtcdFailure): EtcdFailure {
  return reply.type === 'failure' ? reply : failures.stopped;
}
