/**
 * Sends requests as the client of etcd does in kube-apiserver: to each connected replica in turn. A replica that has
 * stopped responding gets its share until the keepalive of its connection fails.
 */

import type { MonotonicMs } from '../../../../base/brand.ts';
import type { Random } from '../../../../base/random.ts';
import { type AskOutcome, ask, askAll, type Flow } from '../../../../runtime/actor/flow.ts';
import { askRequest } from '../../../../runtime/actor/messages.ts';
import type { StoreRef } from '../../../../store/protocol/store.ts';
import type { StoreReply, StoreRequest } from '../../../../store/replica/store-request.ts';
import { keepaliveMs, storeProbeMs, storeWriteTimeoutMs } from '../limits.ts';
import type { ReplicaChoice } from './replica-choice.ts';

export class ReplicaRoundRobin {
  readonly #replicas: ReplicaChoice;
  readonly #nowMs: () => MonotonicMs;
  readonly #random: Random;
  /** When the connection ends, for each replica that owes a response. */
  readonly #closesAtMs = new Map<StoreRef, number>();
  /** Longer than a replica without a leader takes to refuse a read, which then goes to the next one. */
  readonly #resendMs: number;
  readonly #turns = new Map<string, number>();

  constructor(
    replicas: ReplicaChoice,
    nowMs: () => MonotonicMs,
    random: Random,
    writeTimeoutMs: number = storeWriteTimeoutMs,
  ) {
    this.#random = random;
    this.#resendMs = writeTimeoutMs + storeProbeMs;
    this.#replicas = replicas;
    this.#nowMs = nowMs;
  }

  /** kube-apiserver has a client for each resource and each health check, and each begins at a random replica. */
  next(client: string): StoreRef {
    const connected = this.#replicas.paths.filter(
      (replica) => this.#openForMs(replica) > 0 && this.#replicas.isConnected(replica, this.#nowMs()),
    );
    const turn = (this.#turns.get(client) ?? this.#random.integer(0, this.#replicas.paths.length - 1)) + 1;
    this.#turns.set(client, turn);
    return connected[turn % connected.length] ?? this.#replicas.current(this.#nowMs());
  }

  /** Waits as long as the connection lasts. A read is sent again meanwhile, because TCP would not lose it. */
  *ask(replica: StoreRef, request: StoreRequest, isRead: boolean): Flow<AskOutcome<StoreReply>> {
    for (;;) {
      const openMs = this.#openForMs(replica);
      this.#closesAtMs.set(replica, this.#nowMs() + openMs);
      const writeMs = openMs > 0 ? openMs : keepaliveMs;
      const outcome = yield* ask(replica, 'request', request, isRead ? this.#resendMs : writeMs);
      if (outcome.type === 'reply') this.#closesAtMs.delete(replica);
      else if (outcome.failure.code !== 'deadlineExceeded') this.#closesAtMs.set(replica, this.#nowMs());
      else if (isRead && this.#openForMs(replica) > 0) continue;
      return outcome;
    }
  }

  /** Keeps or opens the connections to the replicas that run, whether they have a leader or not. */
  *ping(): Flow<void> {
    const silent = this.#replicas.paths.filter((replica) => this.#closesAtMs.has(replica));
    const outcomes = yield* askAll(silent.map((each) => askRequest(each, 'request', { type: 'status' }, storeProbeMs)));
    for (const [index, each] of silent.entries()) if (outcomes[index]?.type === 'reply') this.#closesAtMs.delete(each);
  }

  #openForMs(replica: StoreRef): number {
    return Math.min(keepaliveMs, (this.#closesAtMs.get(replica) ?? Number.POSITIVE_INFINITY) - this.#nowMs());
  }
}
