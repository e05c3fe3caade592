/** The handle of an actor of user code: messages to it, its faults, and its end. */

import { AskFailedError } from '../runtime/actor/failure.ts';
import { type AnyProtocol, actorAt } from '../runtime/actor/protocol.ts';
import { checkCalls } from './actor-api/checked-calls.ts';
import { actorCalls } from './cluster-calls.ts';
import type { RunningCluster } from './lifecycle/running-cluster.ts';
import { Member } from './member.ts';
import { ClusterOptionsError } from './options/options.ts';

const askTimeoutMs = 5_000;

export class SpawnedActor extends Member {
  readonly #cluster: RunningCluster;

  constructor(cluster: RunningCluster, name: string) {
    super(cluster.faults, name);
    this.#cluster = cluster;
  }

  /** Sends the actor a message, which arrives in its `tells$(type)`. Delivery is not confirmed. */
  tell(type: string, message?: unknown): void {
    this.#cluster.parts.bridge.tell(actorAt<AnyProtocol>(this.name), { type, message });
  }

  /**
   * Sends the actor a request and resolves with the reply from its `answers$(type)`. Rejects with AskFailedError if no
   * reply arrives in time.
   */
  async ask<Reply>(type: string, request?: unknown, options: { readonly timeoutMs?: number } = {}): Promise<Reply> {
    const { bridge, fabric } = this.#cluster.parts;
    const { timeoutMs = askTimeoutMs } = options;
    const outcome = await fabric.drive(bridge.ask(actorAt<AnyProtocol>(this.name), { type, request }, timeoutMs));
    if (outcome.type === 'reply') return outcome.reply as Reply;
    throw new AskFailedError(this.name, outcome.failure);
  }

  /** Stops the actor permanently. */
  stop(): Promise<void> {
    return this.#cluster.customActors.remove(this.name);
  }
}

checkCalls(SpawnedActor, (message) => new ClusterOptionsError(message), actorCalls);
