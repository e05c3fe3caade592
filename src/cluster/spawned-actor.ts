/** The handle of an actor of user code: messages to it, its faults, and its end. */

import { timedOutText } from '../base/wait-messages.ts';
import { AskFailedError } from '../runtime/actor/failure.ts';
import { type AnyProtocol, actorAt } from '../runtime/actor/protocol.ts';
import { Deadline } from '../waiting/deadline.ts';
import { checkCalls } from './actor-api/checked-calls.ts';
import { type ActorMessages, type AskOptions, askTimeoutMs } from './actor-api/define-actor.ts';
import { decodePayload, encodePayload } from './actor-api/payloads.ts';
import type { ProgramClient } from './api/program-client.ts';
import { actorCalls } from './cluster-calls.ts';
import { withinTime } from './fabric/deadline.ts';
import type { RunningCluster } from './lifecycle/running-cluster.ts';
import { Member } from './member.ts';
import { ClusterOptionsError } from './options/options.ts';

/** The typed handle of an actor created with `defineActor`. `Actor` is the type of its definition. */
export type TypedActor<Actor> = Omit<SpawnedActor, 'tell' | 'ask'> & ActorMessages<Actor>;

export class SpawnedActor extends Member {
  readonly #cluster: RunningCluster;
  readonly #client: ProgramClient;

  constructor(cluster: RunningCluster, client: ProgramClient, name: string) {
    super(cluster.faults, name);
    this.#cluster = cluster;
    this.#client = client;
  }

  /** The last 100 errors that crashed this actor, oldest first. A kill does not count as a crash. */
  get crashes(): readonly Error[] {
    return this.#cluster.customActors.crashesOf(this.name);
  }

  /**
   * Sends the actor a message, which arrives in its `tells$(type)`. Delivery is not acknowledged, so the message can be
   * lost.
   */
  tell(type: string, message?: unknown): void {
    this.#cluster.parts.bridge.tell(actorAt<AnyProtocol>(this.name), { type, message: encodePayload(message) });
  }

  /**
   * Sends the actor a request and resolves with the reply from its `answers$(type)`. Rejects with AskFailedError if no
   * reply arrives in time. After a crash of the actor, the request waits for its restart.
   */
  async ask<Reply>(type: string, request?: unknown, options: AskOptions = {}): Promise<Reply> {
    const { bridge, fabric } = this.#client.parts;
    const { timeoutMs = askTimeoutMs } = options;
    const body = { type, request: encodePayload(request) };
    const deadline = new Deadline(fabric, timeoutMs);
    const restart = this.#cluster.customActors.restartOf(this.name);
    if (restart !== null) await withinTime(fabric, restart, timeoutMs, undefined);
    const outcome = await fabric.drive(bridge.ask(actorAt<AnyProtocol>(this.name), body, deadline.remainingMs));
    if (outcome.type === 'reply') return decodePayload(outcome.reply) as Reply;
    const isLate = outcome.failure.code === 'deadlineExceeded';
    throw new AskFailedError(this.name, outcome.failure, isLate ? timedOutText(timeoutMs, `a reply to "${type}"`) : '');
  }

  /** Stops the actor permanently. */
  stop(): Promise<void> {
    return this.#cluster.customActors.remove(this.name);
  }
}

checkCalls(SpawnedActor, (message) => new ClusterOptionsError(message), actorCalls);
