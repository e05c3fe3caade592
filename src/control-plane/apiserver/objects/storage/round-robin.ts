/**
 * Balances an API server's requests over the store's replicas in the same way as the etcd client of kube-apiserver:
 * round-robin over all connected replicas. A replica that has stopped responding keeps getting its share until the
 * keepalive of its connection fails. Connections are only modelled here, because the requests are actor messages.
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
  /** For each replica with an unanswered request, the time at which its connection counts as closed. */
  readonly #closesAtMs = new Map<StoreRef, number>();
  /**
   * The time after which a read is sent again. It exceeds the time that a leaderless replica takes to refuse a read, so
   * that the refusal arrives first and the read moves on to the next replica.
   */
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

  /**
   * Sends a request and waits until it is answered or the connection closes. Reads are resent in the meantime, because
   * an actor message can be lost where TCP would retransmit it.
   */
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

  /** Pings the replicas with unanswered requests. Any reply, even without a leader, marks the connection as healthy. */
  *ping(): Flow<void> {
    const silent = this.#replicas.paths.filter((replica) => this.#closesAtMs.has(replica));
    const outcomes = yield* askAll(silent.map((each) => askRequest(each, 'request', { type: 'status' }, storeProbeMs)));
    for (const [index, each] of silent.entries()) if (outcomes[index]?.type === 'reply') this.#closesAtMs.delete(each);
  }

  #openForMs(replica: StoreRef): number {
    return Math.min(keepaliveMs, (this.#closesAtMs.get(replica) ?? Number.POSITIVE_INFINITY) - this.#nowMs());
  }
}
