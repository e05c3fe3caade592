/**
 * Asks the actors that listen on a port (gateways, the balancer and the registry) which port they have got, and saves
 * the ports in the data directory, so that they are the same after a restart.
 */

import type { ListenerProtocol } from '../../kubernetes/protocol/gateway.ts';
import type { ActorPath } from '../../runtime/actor/protocol.ts';
import { Deadline, realTime, type WaitClock } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { ClusterIdentity } from '../topology/identity.ts';
import { gatewayPath } from '../topology/names.ts';

export type ListenerRef = ActorPath<ListenerProtocol>;

/** How long a listener can take until it reports its address. The balancer does so when a master is ready. */
const listenTimeoutMs = 15_000;

export class Listeners {
  readonly #bridge: Bridge;
  readonly #identity: ClusterIdentity | null;
  readonly #keep: () => Promise<void>;
  readonly #reconfigureAt: (paths: readonly string[]) => Promise<void>;
  readonly #pathsOf: (master: string) => readonly ListenerRef[];

  /**
   * `identity` receives the ports; null means that no actor listens. `keep` saves them.
   * `reconfigureAt` sends new args to actors, so that they listen at the same port after a restart. `pathsOf` names the
   * listeners of a master.
   */
  constructor(
    bridge: Bridge,
    identity: ClusterIdentity | null,
    keep: () => Promise<void>,
    reconfigureAt: (paths: readonly string[]) => Promise<void>,
    pathsOf: (master: string) => readonly ListenerRef[] = (master) => [gatewayPath(master)],
  ) {
    this.#bridge = bridge;
    this.#identity = identity;
    this.#keep = keep;
    this.#reconfigureAt = reconfigureAt;
    this.#pathsOf = pathsOf;
  }

  /**
   * Waits for the listeners of these masters, and then for those at the paths in `others`. Rejects if one
   * cannot listen, or takes `maxWaitMs` longer than the normal time limit on `clock`.
   */
  async openAll(
    masters: readonly string[],
    others: readonly ListenerRef[],
    maxWaitMs = 0,
    clock: WaitClock = realTime,
  ): Promise<void> {
    const paths = [...masters.flatMap(this.#pathsOf), ...others];
    for (const path of paths) await this.#learn(path, new Deadline(clock, listenTimeoutMs + maxWaitMs));
    await this.#keep();
    await this.#reconfigureAt(paths);
  }

  async open(master: string): Promise<void> {
    if (this.#identity === null) return;
    const paths = this.#pathsOf(master);
    for (const path of paths) await this.#learn(path, new Deadline(realTime, listenTimeoutMs));
    await this.#keep();
    await this.#reconfigureAt(paths);
  }

  /** Deletes the port of a removed master. */
  async close(master: string): Promise<void> {
    if (this.#identity === null) return;
    for (const path of this.#pathsOf(master)) delete this.#identity.ports[path];
    await this.#keep();
  }

  async #learn(path: ListenerRef, deadline: Deadline): Promise<void> {
    const body = { type: 'address', request: null } as const;
    const outcome = await waitUntil(deadline, async (remainingMs) => {
      const asked = await this.#bridge.ask(path, body, Math.ceil(remainingMs));
      return asked.type === 'failed' && asked.failure.code === 'deadlineExceeded' ? null : asked;
    });
    if (outcome === null) throw new Error(`${path} does not listen: deadlineExceeded after ${deadline.timeoutMs} ms`);
    if (outcome.type === 'failed') throw new Error(`${path} does not listen: ${outcome.failure.code}`);
    if ('failure' in outcome.reply) throw new Error(`${path} cannot listen: ${outcome.reply.failure}`);
    if (this.#identity !== null) this.#identity.ports[path] = outcome.reply.port;
  }
}
