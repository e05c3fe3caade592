/**
 * The handle that `cluster.spawn` returns for an actor of user code. With it, the program sends the actor messages,
 * injects faults into it, and stops it.
 */

import type { Observable } from 'rxjs';
import type { ActorStatus } from '../runtime/actor/failure.ts';
import { actorPath } from '../runtime/actor/payloads.ts';
import { type Messenger, refTo } from '../runtime/spawned/actor-ref.ts';
import type { ActorStream } from '../runtime/spawned/actor-stream.ts';
import type { ActorRef, AskOptions } from '../runtime/spawned/define-actor.ts';
import type { ProgramClient } from './api/program-client.ts';
import { programMessenger } from './api/program-messenger.ts';
import type { RunningCluster } from './lifecycle/running-cluster.ts';
import { Member } from './member.ts';

/** The typed handle of an actor created with `defineActor`. `Actor` is the type of its definition. */
export type TypedActor<Actor> = Omit<SpawnedActor, 'tell' | 'ask' | 'send' | 'stream$'> & ActorRef<Actor>;

export class SpawnedActor extends Member {
  /** @internal */
  readonly [actorPath]: string;
  readonly #cluster: RunningCluster;
  readonly #ref: ActorRef;

  constructor(cluster: RunningCluster, client: ProgramClient, name: string) {
    super(faultsOf(cluster), name);
    this[actorPath] = name;
    this.#cluster = cluster;
    this.#ref = refTo(messengerOf(cluster, client), name);
  }

  /** The last 100 errors that crashed this actor, oldest first. A kill does not count as a crash. */
  get crashes(): readonly Error[] {
    return this.#cluster.spawnedActors.crashesOf(this.name);
  }

  /** Emits the status of the actor, initially and on each change. */
  get status$(): Observable<ActorStatus> {
    return this.#ref.status$;
  }

  /**
   * Sends the actor a message, which the handler for `type` in its `tells` receives. Delivery is not acknowledged, so
   * the message can be lost.
   */
  tell(type: string, message?: unknown): void {
    this.#ref.tell(type, message);
  }

  /**
   * Sends a message like `tell`, and resolves when it has arrived and the mailbox has room for more. Rejects with
   * AskFailedError.
   */
  send(type: string, message?: unknown, options?: AskOptions): Promise<void> {
    return this.#ref.send(type, message, options);
  }

  /**
   * Sends the actor a request and resolves with the reply of the handler for `type` in its `asks`. Rejects with
   * AskFailedError if no reply arrives in time. After a crash of the actor, the request waits for its restart.
   */
  ask<Reply>(type: string, request?: unknown, options?: AskOptions): Promise<Reply> {
    return this.#ref.ask(type, request, options) as Promise<Reply>;
  }

  /** Returns one of the actor's `streams`, to subscribe to or to read with `for await`. */
  stream$<Item>(type: string, request?: unknown): ActorStream<Item> {
    return this.#ref.stream$(type, request) as ActorStream<Item>;
  }

  /** Stops the actor and its children permanently. */
  stop(): Promise<void> {
    return this.name.includes('/') ? this.#ref.stop() : this.#cluster.spawnedActors.stop(this.name);
  }
}

/** A restart also applies to an actor that has stopped itself, or that its supervision has left down. */
function faultsOf(cluster: RunningCluster): ConstructorParameters<typeof Member>[0] {
  const { faults } = cluster;
  return {
    kill: (name) => faults.kill(name),
    pause: (name, options) => faults.pause(name, options),
    slow: (name, options) => faults.slow(name, options),
    resume: (name) => faults.resume(name),
    restart: (name) => cluster.restart(name, {}),
  };
}

const messengers = new WeakMap<ProgramClient, Messenger>();

/** Returns the messenger of a client, whose references are handles. */
export function messengerOf(cluster: RunningCluster, client: ProgramClient): Messenger {
  const known = messengers.get(client);
  if (known !== undefined) return known;
  const messenger = programMessenger(cluster.parts.bridge, client, (path) => new SpawnedActor(cluster, client, path));
  messengers.set(client, messenger);
  return messenger;
}
