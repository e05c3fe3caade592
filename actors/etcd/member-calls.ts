/**
 * Serves the calls of etcd's API that change the members of the cluster. It checks them, and passes them to an actor on
 * the main thread, which carries out the changes.
 */

import type { MembershipProtocol } from '../../src/kubernetes/protocol/membership.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { askRequest } from '../../src/runtime/actor/messages.ts';
import type { ActorPath } from '../../src/runtime/actor/protocol.ts';
import { failures } from '../../src/store/etcd/failure.ts';
import { changeProblem, changeReply, readMemberChange, refusalFailure } from '../../src/store/etcd/member-changes.ts';
import type { ReplicaId } from '../../src/store/raft/message.ts';
import type { MemberChange } from '../../src/store/replica/member-change.ts';
import type { StoreStatus } from '../../src/store/replica/store-request.ts';
import { finish } from './grpc-effects.ts';
import type { StoreAccess } from './store-access.ts';

/** Longer than the cluster needs to add a master, or to give up on adding it. */
const changeTimeoutMs = 60_000;

interface WaitingChange {
  readonly change: MemberChange;
  readonly before: StoreStatus;
}

export class MemberCalls {
  readonly #store: StoreAccess;
  /** The path of the actor that changes the members. */
  readonly #masters: ActorPath<MembershipProtocol>;
  readonly #waiting = new Map<number, WaitingChange>();

  constructor(store: StoreAccess, masters: ActorPath<MembershipProtocol>) {
    this.#store = store;
    this.#masters = masters;
  }

  called(call: number, method: string, bytes: Uint8Array): readonly Effect[] {
    const change = readMemberChange(method, bytes);
    if ('code' in change) return [finish(call, change)];
    const asked = this.#store.ask({ type: 'status' }, (reply) => {
      if (reply.type !== 'status') return [finish(call, reply.type === 'failure' ? reply : failures.stopped)];
      const problem = changeProblem(change, reply.status);
      return problem === null ? [this.#request(call, change, reply.status)] : [finish(call, problem)];
    });
    return [asked];
  }

  /** Forgets a call whose client has disconnected. The change itself continues. */
  closed(call: number): void {
    this.#waiting.delete(call);
  }

  /**
   * Responds to all waiting calls, because this member is stopping. A member stops when it is removed, so a call for
   * its own removal is reported as successful.
   */
  endAll(): readonly Effect[] {
    const { memberId } = this.#store.identity;
    const ended = [...this.#waiting].map(([call, { change, before }]) => {
      const isOwnRemoval = change.type === 'remove' && change.replica === memberId;
      return finish(call, isOwnRemoval ? this.#reply(change, change.replica, before) : failures.stopped);
    });
    this.#waiting.clear();
    return ended;
  }

  #request(call: number, change: MemberChange, before: StoreStatus): Effect {
    this.#waiting.set(call, { change, before });
    return this.#store.exchanges.ask(askRequest(this.#masters, 'changeMember', change, changeTimeoutMs), (outcome) => {
      if (!this.#waiting.delete(call)) return [];
      if (outcome.type === 'failed') return [finish(call, failures.timedOut)];
      const { reply } = outcome;
      return [finish(call, 'reason' in reply ? refusalFailure(reply) : this.#reply(change, reply.replica, before))];
    });
  }

  #reply(change: MemberChange, replica: ReplicaId, before: StoreStatus): Uint8Array {
    return changeReply(change, replica, before, this.#store.identity);
  }
}
