/**
 * Serves one `Observe` stream of etcd's election API. It sends the current leader, and then each new leader or new
 * value.
 */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { needsOf } from '../../src/store/etcd/auth/permission.ts';
import { tryDecode } from '../../src/store/etcd/codec.ts';
import { contendersQuery, oldestOf } from '../../src/store/etcd/concurrency.ts';
import { leaderRequest, leaderResponse } from '../../src/store/etcd/concurrency-messages.ts';
import { failures } from '../../src/store/etcd/failure.ts';
import type { Revision } from '../../src/store/mvcc/key-value.ts';
import { finish, grpc } from './grpc-effects.ts';
import type { StoreView } from './store-view.ts';
import type { StreamCall, StreamCheck } from './stream-call.ts';

export class ObserveCall implements StreamCall {
  readonly #call: number;
  readonly #store: StoreView;
  readonly #check: StreamCheck;
  #subscription: number | null = null;
  /** The revision of the leader's key that was sent last. */
  #reportedRevision = 0;
  #hasRequest = false;

  constructor(call: number, store: StoreView, check: StreamCheck) {
    this.#call = call;
    this.#store = store;
    this.#check = check;
  }

  received(bytes: Uint8Array): readonly Effect[] {
    if (this.#hasRequest) return [];
    this.#hasRequest = true;
    const request = tryDecode(leaderRequest, bytes);
    if (request === null) return [finish(this.#call, failures.malformed)];
    const query = contendersQuery(request.name);
    return this.#check(needsOf(query), (refusal) =>
      refusal === null ? this.#follow(query) : [finish(this.#call, refusal)],
    );
  }

  #follow(query: ReturnType<typeof contendersQuery>): readonly Effect[] {
    const options = { range: query.query.range, startRevision: 0 as Revision };
    // With a credit of one, only one read of the candidates runs at a time. If they change in the meantime, they are
    // read again.
    const subscribe = this.#store.watch({ options, progressMs: 0 }, 1, () => ({
      item: () => this.#readLeader(query),
      ended: () => [finish(this.#call, failures.stopped)],
    }));
    this.#subscription = subscribe.id;
    return [subscribe];
  }

  /** Allows the next watch item, after the client has read the last response or if there was nothing to send. */
  written(): readonly Effect[] {
    if (this.#subscription === null) return [];
    this.#store.budget.progressed(this.#call);
    return [{ type: 'credit', id: this.#subscription, messages: 1 }, ...this.#store.budget.releaseAll(this.#call)];
  }

  /** The client sends one request and then only reads. */
  finished(): readonly Effect[] {
    return this.#hasRequest ? [] : [finish(this.#call, failures.noRequest)];
  }

  closed(): readonly Effect[] {
    return this.#store.unwatch(this.#subscription);
  }

  #readLeader(query: ReturnType<typeof contendersQuery>): readonly Effect[] {
    return this.#store.askWithinBudget(query, (reply) => {
      if (reply.type !== 'range') return [finish(this.#call, reply.type === 'failure' ? reply : failures.stopped)];
      const leader = oldestOf(reply.keyValues);
      if (leader === undefined || leader.modRevision === this.#reportedRevision) return this.written();
      this.#reportedRevision = leader.modRevision;
      const header = this.#store.header(reply.revision);
      const bytes = leaderResponse.encode({ header, keyValue: leader });
      return [
        ...this.#store.budget.sending(this.#call, bytes.length),
        grpc({ type: 'write', call: this.#call, bytes }),
      ];
    });
  }
}
