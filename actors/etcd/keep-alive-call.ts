/** Serves one `LeaseKeepAlive` stream of etcd's API, on which a client renews its leases. */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { tryDecode } from '../../src/store/etcd/codec.ts';
import { failures } from '../../src/store/etcd/failure.ts';
import { keepAliveCall } from '../../src/store/etcd/lease-calls.ts';
import { leaseRequest } from '../../src/store/etcd/lease-messages.ts';
import { finish, grpc, receive } from './grpc-effects.ts';
import type { StoreView } from './store-view.ts';
import type { StreamCall } from './stream-call.ts';

export class KeepAliveCall implements StreamCall {
  readonly #call: number;
  readonly #store: StoreView;
  #unanswered = 0;
  #isFinished = false;

  constructor(call: number, store: StoreView) {
    this.#call = call;
    this.#store = store;
  }

  received(bytes: Uint8Array): readonly Effect[] {
    const request = tryDecode(leaseRequest, bytes);
    if (request === null) return [finish(this.#call, failures.malformed)];
    this.#unanswered += 1;
    return this.#store.carryOut(keepAliveCall(request.id), (reply) => {
      this.#unanswered -= 1;
      if (!(reply instanceof Uint8Array)) return [finish(this.#call, reply)];
      return [grpc({ type: 'write', call: this.#call, bytes: reply }), ...this.#endIfDone()];
    });
  }

  finished(): readonly Effect[] {
    this.#isFinished = true;
    return this.#endIfDone();
  }

  written(): readonly Effect[] {
    return [receive(this.#call)];
  }

  closed(): readonly Effect[] {
    return [];
  }

  #endIfDone(): readonly Effect[] {
    return this.#isFinished && this.#unanswered === 0 ? [grpc({ type: 'end', call: this.#call })] : [];
  }
}
