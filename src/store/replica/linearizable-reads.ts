/**
 * Serves linearizable reads, which must see every write that was acknowledged before them. Raft confirms an index for
 * all reads of a turn, and they are answered when the state has applied that index (Raft §6.4, ReadIndex).
 *
 * Requests about leases are sent to the leader first. The leader also runs ReadIndex before it responds, which proves
 * that it still leads.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Mvcc } from '../mvcc/mvcc.ts';
import { type LogIndex, noReplica, type ReplicaId } from '../raft/message.ts';
import type { RaftNode } from '../raft/node.ts';
import type { EffectQueue } from './effect-queue.ts';
import type { Lessor } from './lessor.ts';
import { askRetryMs } from './limits.ts';
import { PendingLeaderRequests } from './pending-leader-requests.ts';
import { ReadQueue } from './read-queue.ts';
import { type ReadRequest, readReply } from './reply.ts';
import { definiteError } from './store-error.ts';
import type { LeaderAsk, RequestHandle, StoreReply } from './store-request.ts';

/** A client's request to this replica, or a request to the leader from the replica `from`. */
type Read =
  | { readonly type: 'request'; readonly handle: RequestHandle; readonly request: ReadRequest }
  | { readonly type: 'ask'; readonly from: ReplicaId; readonly id: number; readonly ask: LeaderAsk };

export interface LinearizableReadsOptions {
  readonly id: ReplicaId;
  /** The number of this incarnation of the replica. It keeps request ids unique across restarts. */
  readonly session: number;
  readonly requestTimeoutMs: number;
  /** Reads trust this replica (`readMode: 'local'`). Renewals of leases still ask a majority. */
  readonly readsLocally: boolean;
  readonly raft: RaftNode;
  readonly mvcc: Mvcc;
  readonly lessor: Lessor;
  readonly effects: EffectQueue;
}

export class LinearizableReads {
  readonly #options: LinearizableReadsOptions;
  readonly #queue: ReadQueue<Read>;
  readonly #local: ReadQueue<Read>;
  readonly #asks: PendingLeaderRequests;

  constructor(options: LinearizableReadsOptions) {
    this.#options = options;
    this.#queue = new ReadQueue(options.session);
    this.#local = new ReadQueue(options.session);
    this.#asks = new PendingLeaderRequests(options.session);
  }

  /** The number of unanswered reads and requests. */
  get length(): number {
    return this.#queue.length + this.#local.length + this.#asks.length;
  }

  /** Queues a read of this replica's state. */
  read(handle: RequestHandle, request: ReadRequest, deadlineMs: MonotonicMs): void {
    (this.#options.readsLocally ? this.#local : this.#queue).add({ type: 'request', handle, request }, deadlineMs);
  }

  /** Queues a request to the current leader. */
  askLeader(handle: RequestHandle, ask: LeaderAsk, deadlineMs: MonotonicMs): void {
    this.#asks.add(handle, ask, deadlineMs);
  }

  /** Takes a request from the replica `from` to this replica as the leader. */
  asked(from: ReplicaId, id: number, ask: LeaderAsk, nowMs: MonotonicMs): void {
    this.#queue.add({ type: 'ask', from, id, ask }, (nowMs + this.#options.requestTimeoutMs) as MonotonicMs);
  }

  /** Takes the leader's reply to request `id`. */
  replied(id: number, reply: StoreReply): void {
    this.#options.effects.reply(this.#asks.replied(id), reply);
  }

  /** Sends the due requests to `leader`, and asks Raft for an index for the queued reads. */
  flush(leader: ReplicaId, nowMs: MonotonicMs): void {
    const { id: self, effects, raft } = this.#options;
    assert(leader !== noReplica, 'there is a leader to ask');
    for (const { id, ask } of this.#asks.takeDue(nowMs)) {
      if (leader === self) this.asked(self, id, ask, nowMs);
      else effects.send({ type: 'leaderAsk', from: self, to: leader, id, ask });
    }
    const round = this.#queue.startRound(nowMs);
    if (round !== null) raft.readIndex(round);
    const local = this.#local.startRound(nowMs);
    if (local !== null) this.#local.confirm(local, raft.status().commit);
  }

  /** Takes the index that Raft confirmed for a round of reads. */
  confirmed(round: number, index: LogIndex): void {
    this.#queue.confirm(round, index);
  }

  /** Responds to the reads whose index was applied. */
  serve(applied: LogIndex, isLeader: boolean, nowMs: MonotonicMs): void {
    const reads = this.#queue.takeServable(applied);
    for (const read of this.#local.length === 0 ? reads : reads.concat(this.#local.takeServable(applied))) {
      if (read.type === 'request') {
        this.#options.effects.reply(read.handle, readReply(this.#options.mvcc, read.request, isLeader));
      } else this.#reply(read, nowMs);
    }
  }

  /** Repeats all requests and rounds, because the former leader may never respond. */
  leaderChanged(nowMs: MonotonicMs): void {
    this.#asks.askAgain();
    this.#queue.retry(nowMs);
  }

  /** Repeats requests and rounds that have been unanswered for too long. */
  retry(nowMs: MonotonicMs): void {
    this.#queue.retry(nowMs - askRetryMs);
    this.#asks.retry(nowMs);
  }

  /** Fails the requests whose deadline has passed. */
  expire(nowMs: MonotonicMs): void {
    const { effects } = this.#options;
    const late = definiteError('timeout', 'no leader replied in time');
    for (const read of [...this.#queue.expire(nowMs), ...this.#local.expire(nowMs)])
      if (read.type === 'request') effects.fail(read.handle, late);
    for (const handle of this.#asks.expire(nowMs)) effects.fail(handle, late);
  }

  #reply({ from, id, ask }: Read & { readonly type: 'ask' }, nowMs: MonotonicMs): void {
    const { id: self, effects, lessor } = this.#options;
    const reply = lessor.respond(ask, nowMs);
    if (reply === null) return;
    if (from === self) this.replied(id, reply);
    else effects.send({ type: 'leaderAnswer', from: self, to: from, id, reply });
  }
}
