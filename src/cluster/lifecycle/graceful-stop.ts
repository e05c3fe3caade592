/** Stops members or their components as on SIGTERM, while the cluster keeps running. */

import { hasShortcut } from '../../base/shortcuts.ts';
import type { ApiServerProtocol } from '../../kubernetes/protocol/apiserver.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { actorAt } from '../../runtime/actor/protocol.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { Faults } from '../fabric/faults.ts';
import type { LifecycleQueue } from '../fabric/lifecycle-queue.ts';
import type { MasterOptions } from '../options/core/control-plane.ts';
import type { BlueprintOptions } from '../topology/blueprint.ts';
import { apiServerPath, gatewayPath, storePath } from '../topology/names.ts';
import { usesOwnReplica, workingMasters } from '../topology/working-masters.ts';

export interface MemberRestartOptions extends Pick<MasterOptions, 'emulatedVersion'> {
  /**
   * Shuts the components down gracefully, as on SIGTERM: the store leader transfers leadership, and an API server waits
   * for its `apiServer.shutdownDelayMs` and finishes in-flight requests. With the profile `kubernetes`, an API server
   * then takes 60 s to exit, and a replica 8 s.
   */
  readonly graceful?: boolean;
}

interface GracefulSources extends Pick<BlueprintOptions, 'options' | 'roster'> {
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  readonly launcher: Launcher;
  readonly faults: Faults;
  readonly queue: LifecycleQueue;
  /** Lets another replica lead in place of that of a master. */
  readonly handOver: (master: string) => Promise<void>;
  /** Stops the actors of some threads in the order of shutdown.ts. */
  readonly endThreads: (threads: readonly ThreadDesign[]) => Promise<void>;
}

/** An API server responds when it has left the endpoints, for which it allows itself a second. */
const replyTimeoutMs = 2_000;

/** etcd waits for open watches as long as for a write, and then this long for the connections of its peers. */
const peerShutdownMs = 1_000;

export class GracefulStops {
  readonly #sources: GracefulSources;

  constructor(sources: GracefulSources) {
    this.#sources = sources;
  }

  /** An API server restarts together with its gateway, which has the connections that must be drained. */
  restart(name: string): Promise<void> {
    const { launcher, faults } = this.#sources;
    const member = memberOf(name);
    const hasGateway = name === apiServerPath(member) && launcher.topology.actorAt(gatewayPath(member)) !== undefined;
    const part = hasGateway ? `${member}/api` : name;
    return faults.restart(part, { stop: (isCutShort) => this.stop(part, isCutShort), reportedName: name });
  }

  /**
   * Ends the actors of a member or component. An API server and etcd close their ports at once, and then wait for their
   * open watches. A replica runs while the API server beside it waits, so that the two waits end together.
   */
  async stop(name: string, isCutShort = (): boolean => false): Promise<void> {
    const { faults, handOver } = this.#sources;
    const master = memberOf(name);
    const paths = faults.partsOf(name);
    const hasReplica = paths.includes(storePath(master));
    const replicaMs = hasReplica ? this.#replicaWaitMs(master) : 0;
    const serverMs = paths.includes(apiServerPath(master)) ? this.#serverWaitMs(master) : 0;
    const early = serverMs === 0 ? [] : paths.filter((path) => path !== storePath(master));
    if (serverMs > 0) await this.#endAndWait(early, serverMs - replicaMs);
    if (hasReplica && !isCutShort()) await handOver(master);
    if (isCutShort()) return;
    await this.#endAndWait(
      paths.filter((path) => !early.includes(path)),
      replicaMs,
    );
  }

  /** While it waits, the actors count as down, so that connections to them are refused. */
  async #endAndWait(paths: readonly string[], waitMs: number): Promise<void> {
    const { launcher, faults, queue } = this.#sources;
    await this.end(this.#threadsWith(paths));
    if (waitMs <= 0) return;
    for (const path of paths) if (launcher.holds(path) && faults.isRunning(path)) launcher.leaveDown(path);
    await queue.sleep(waitMs);
  }

  #threadsWith(paths: readonly string[]): readonly ThreadDesign[] {
    const wanted = new Set(paths);
    const threads = [...this.#sources.launcher.topology.threads.values()];
    return threads.map((each) => ({ ...each, actors: each.actors.filter(({ path }) => wanted.has(path)) }));
  }

  /** Returns how long the replica of a master waits for the watches of the API servers that use it. */
  #replicaWaitMs(master: string): number {
    const { options, faults } = this.#sources;
    if (hasShortcut(options.timing, 'quickShutdown')) return 0;
    const isUser = (each: string): boolean => each === master || !usesOwnReplica(this.#sources, each);
    const servers = workingMasters(this.#sources, 'apiserver').filter(isUser).map(apiServerPath);
    return servers.some((server) => faults.isRunning(server)) ? options.timing.writeTimeoutMs + peerShutdownMs : 0;
  }

  /** kube-apiserver waits as long as for a request. It always has a watch, if only from the kubelet of its master. */
  #serverWaitMs(master: string): number {
    const { options, faults } = this.#sources;
    if (hasShortcut(options.timing, 'quickShutdown') || !faults.isRunning(apiServerPath(master))) return 0;
    return Math.min(options.timing.readTimeoutMs, options.apiServer.flags.requestTimeoutMs ?? Infinity);
  }

  /** Resolves when the last messages of the actors have arrived, because killing their threads would lose them. */
  async end(threads: readonly ThreadDesign[]): Promise<void> {
    const { fabric, queue, endThreads } = this.#sources;
    await this.announce(threads);
    // A cluster that stops ends all actors in its own order.
    queue.assertOpen('the shutdown');
    await endThreads(threads);
    const ended = threads.filter(({ actors }) => actors.length > 0);
    const transitMs = Math.max(0, ...ended.map(({ name }) => fabric.transitMs(name)));
    if (transitMs > 0) await queue.sleep(transitMs);
  }

  /** Lets the API servers of some threads fail `/readyz`. Resolves when their shutdown delays are over. */
  async announce(threads: readonly ThreadDesign[]): Promise<void> {
    const { fabric, bridge, faults, queue } = this.#sources;
    const all = threads.flatMap(({ actors }) => actors);
    const servers = all.filter(({ path, role }) => role === 'apiserver' && faults.isRunning(path));
    const announce = async ({ path }: { readonly path: string }): Promise<void> => {
      const ask = { type: 'shutDown', request: null } as const;
      const outcome = await bridge.ask(actorAt<ApiServerProtocol>(path), ask, replyTimeoutMs);
      if (outcome.type === 'reply' && outcome.reply.remainingMs > 0) await queue.sleep(outcome.reply.remainingMs);
    };
    if (servers.length > 0) await fabric.drive(Promise.all(servers.map(announce)));
  }
}
