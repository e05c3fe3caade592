/**
 * Serves `MoveLeader` of etcd's API. It transfers the Raft leadership of the store to another master, and responds when
 * that master leads.
 */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { tryDecode } from '../../src/store/etcd/codec.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { moveLeaderRequest } from '../../src/store/etcd/maintenance-messages.ts';
import type { ReplicaId } from '../../src/store/raft/message.ts';
import { finish } from './grpc-effects.ts';
import type { StoreAccess } from './store-access.ts';

export const moveLeaderMethod = '/etcdserverpb.Maintenance/MoveLeader';
export const transferTimer = 'transfer';
/** Replicas cancel a transfer after an election timeout. */
const transferMs = 3_000;

export class LeaderMoves {
  readonly #store: StoreAccess;
  /** The waiting calls, with the replica that is to lead. */
  readonly #waiting = new Map<number, ReplicaId>();

  constructor(store: StoreAccess) {
    this.#store = store;
  }

  called(call: number, bytes: Uint8Array): readonly Effect[] {
    const request = tryDecode(moveLeaderRequest, bytes);
    if (request === null) return [finish(call, failures.malformed)];
    const target = request.targetId as ReplicaId;
    const ask = this.#store.ask({ type: 'status' }, (reply) => {
      if (reply.type !== 'status') return [finish(call, reply.type === 'failure' ? reply : failures.stopped)];
      const { role, id, membership } = reply.status;
      if (role !== 'leader') return [finish(call, failures.notLeader)];
      if (!membership.voters.includes(target)) return [finish(call, failures.badTransferee)];
      return target === id ? [finish(call, new Uint8Array(0))] : this.#transfer(call, target);
    });
    return [ask];
  }

  leaderChanged(): readonly Effect[] {
    const { leader } = this.#store;
    return leader === null
      ? []
      : this.#end((target) => (target === leader ? new Uint8Array(0) : failures.leaderChanged));
  }

  /** Fails the calls whose target did not become the leader. */
  timedOut(): readonly Effect[] {
    return this.#end(() => failures.transferTimedOut);
  }

  #transfer(call: number, to: ReplicaId): readonly Effect[] {
    this.#waiting.set(call, to);
    return [
      this.#store.ask({ type: 'transferLeadership', to }, () => []),
      { type: 'timer', key: transferTimer, afterMs: transferMs },
    ];
  }

  #end(respond: (target: ReplicaId) => Uint8Array | EtcdFailure): readonly Effect[] {
    const ended = [...this.#waiting].map(([call, target]) => finish(call, respond(target)));
    this.#waiting.clear();
    return ended;
  }
}
