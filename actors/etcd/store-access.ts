/**
 * The connection from the actor that serves etcd's API to this master's replica of the store. It sends requests to the
 * replica, and tracks the Raft term and the revision, which etcd puts into the header of every reply.
 */

import type { EtcdArgs } from '../../src/cluster/actor-args/etcd.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { Exchanges, type StreamReader, type SubscribeEffect } from '../../src/runtime/actor/exchanges.ts';
import type { SendFailureCode } from '../../src/runtime/actor/failure.ts';
import { askRequest, subscription } from '../../src/runtime/actor/messages.ts';
import type { ItemOf, RequestOf } from '../../src/runtime/actor/protocol.ts';
import { ReplyBudget } from '../../src/runtime/actor/reply-budget.ts';
import { type EtcdFailure, failureOf, failures } from '../../src/store/etcd/failure.ts';
import type { Identity } from '../../src/store/etcd/header.ts';
import { firstRevision, type Revision } from '../../src/store/mvcc/key-value.ts';
import type { StoreLeadership, StoreProtocol, StoreRef } from '../../src/store/protocol/store.ts';
import { noReplica } from '../../src/store/raft/message.ts';
import type { StoreReply, StoreRequest } from '../../src/store/replica/store-request.ts';
import { grpc } from './grpc-effects.ts';

/** The timeout of etcd: five seconds and two elections. */
const requestTimeoutMs = 7_000;

/** The credit for leadership changes. An election brings several at once, and the store drops those without credit. */
const changesMax = 100;

const retriesMax = 3;

type Streams = StoreProtocol['streams'];

export class StoreAccess {
  readonly exchanges = new Exchanges();
  readonly budget = new ReplyBudget((call) => grpc({ type: 'abort', call }));
  /** The id of the cluster as its data directory has it. */
  readonly cluster: string;
  readonly #store: StoreRef;
  #identity: Omit<Identity, 'raftTerm'>;
  #revision = firstRevision;
  #leadership: Pick<StoreLeadership, 'term' | 'leader' | 'isLearner'> = {
    term: 0 as StoreLeadership['term'],
    leader: noReplica,
  };

  constructor({ store, id, members, clusterId: cluster }: EtcdArgs, clusterId: number) {
    this.cluster = cluster;
    this.#store = store;
    this.#identity = { clusterId, memberId: id, members };
  }

  membersChanged({ members }: EtcdArgs): void {
    this.#identity = { ...this.#identity, members };
  }

  /** The latest revision that this server knows. */
  get revision(): Revision {
    return this.#revision;
  }

  noteRevision(revision: Revision): void {
    if (revision > this.#revision) this.#revision = revision;
  }

  get identity(): Identity {
    return { ...this.#identity, raftTerm: this.#leadership.term };
  }

  /** The leader of the store; null if the replica knows none. */
  get leader(): StoreLeadership['leader'] | null {
    return this.#leadership.leader === noReplica ? null : this.#leadership.leader;
  }

  /** Whether the replica is a member without a vote. */
  get isLearner(): boolean {
    return this.#leadership.isLearner === true;
  }

  /** Follows the leader of the store. `changed` is called after each change. */
  follow(changed: () => readonly Effect[]): Effect {
    return this.subscribe('leadership', null, changesMax, (id) => ({
      item: (leadership) => {
        this.#leadership = leadership;
        return [{ type: 'credit', id, messages: 1 }, ...changed()];
      },
      // The replica has ended, with all its requests. The server subscribes again when the replica is back.
      ended: () => {
        this.#leadership = { ...this.#leadership, leader: noReplica };
        return [...changed(), { type: 'timer', key: 'follow', afterMs: 100 }];
      },
    }));
  }

  subscribe<Type extends keyof Streams>(
    type: Type,
    request: RequestOf<Streams[Type]>,
    credit: number,
    readerOf: (id: number) => StreamReader<ItemOf<Streams[Type]>>,
  ): SubscribeEffect {
    const subscribing = this.exchanges.subscribe(subscription(this.#store, type, request, credit), {
      item: (item) => reader.item(item),
      ended: (reason) => reader.ended(reason),
    });
    const reader = readerOf(subscribing.id);
    return subscribing;
  }

  /**
   * Sends a request; `onReply` gets the reply, which is not `failed`, or the error for etcd's clients. A
   * write that certainly got lost in an election is sent again.
   */
  ask(
    request: StoreRequest,
    onReply: (reply: StoreReply | EtcdFailure) => readonly Effect[],
    retriesLeft = retriesMax,
  ): Effect {
    return this.exchanges.ask(askRequest(this.#store, 'request', request, requestTimeoutMs), (outcome) => {
      if (outcome.type === 'failed') return onReply(noReplyFailure(outcome.failure.code));
      const { reply } = outcome;
      if ('revision' in reply) this.noteRevision(reply.revision);
      if (reply.type !== 'failed') return onReply(reply);
      const isLost = reply.error.code === 'proposalDropped' && reply.error.definite;
      if (isLost && retriesLeft > 0) return [this.ask(request, onReply, retriesLeft - 1)];
      const { code, replyBytes } = reply.error;
      return onReply(replyBytes === undefined ? failureOf(code) : { replyBytes, ...failureOf(code) });
    });
  }
}

function noReplyFailure(code: SendFailureCode): EtcdFailure {
  if (code === 'mailboxFull') return failures.tooManyRequests;
  return code === 'deadlineExceeded' ? failures.timedOut : failures.stopped;
}
