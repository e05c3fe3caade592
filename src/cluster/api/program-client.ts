/**
 * One client of the cluster in the user's program, with its own `store` and `api`. The program has one by default, and
 * a stress test opens more. Faults can pause or partition each client separately, which its `ClientBridge` enforces.
 */

import type { Random } from '../../base/random.ts';
import type { ClientSockets } from '../../kubernetes/ports/simulated-pods.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { ClientLinks } from '../../runtime/fabric/client-links.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import { StoreClient } from '../../store/client/store-client.ts';
import type { HoldReport } from '../../store/coordination/hold-report.ts';
import { SpareLease } from '../../store/coordination/spare-lease.ts';
import type { StoreRef } from '../../store/protocol/store.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { ClientOptions } from '../fabric/client-bridge.ts';
import { ClientBridge } from '../fabric/client-bridge.ts';
import { wholeProgram } from '../fabric/member-faults.ts';
import { SimulatedFabric } from '../fabric/simulated-fabric.ts';
import type { Environment } from '../options/environment.ts';
import type { CheckedOptions } from '../options/options.ts';
import { apiServerPath, storePath } from '../topology/names.ts';
import { ApiClient, type ApiClientParts } from './api-client.ts';
import { balancedAddress, balancedCalls } from './balanced-calls.ts';
import { buildRequest } from './build-request.ts';
import { JoinQueue } from './join-queue.ts';
import { PersistentConnections } from './persistent-connections.ts';

export interface ProgramClientParts {
  readonly bridge: Bridge;
  readonly fabric: Fabric;
  readonly environment: Environment;
  readonly random: Random;
  /** Return the paths of the servers that accept connections, the preferred one first. */
  readonly replicas: () => readonly StoreRef[];
  readonly apiServers: () => readonly ApiServerRef[];
  /** Returns the masters whose disks are full, which the error of a failed request mentions; see `outageAdvice`. */
  readonly fullDisks: () => readonly string[];
  readonly holds: { note(hold: HoldReport & { readonly holder: string }): void };
  readonly settings: Pick<CheckedOptions, 'kubernetes' | 'loadBalancer' | 'apiServer'>;
}

const namespaces = { group: '', version: 'v1', resource: 'namespaces', isNamespaced: false };

export class ProgramClient {
  readonly store: StoreClient;
  readonly api: ApiClient;
  readonly site: string | undefined;
  /** Tells the cluster's observers that this client has begun or ceased to hold a lock or leadership. */
  readonly noteHold: (title: string, isHeld: boolean) => void;
  readonly joins = new JoinQueue();
  readonly spareLease = new SpareLease();
  /** For further clients of the API that are paused together with this one. */
  readonly parts: ApiClientParts;
  readonly #bridge: ClientBridge;
  readonly #fabric: Fabric;
  readonly #hasKubernetes: boolean;

  constructor(parts: ProgramClientParts, options: ClientOptions) {
    const { bridge, fabric, environment, random, replicas, apiServers, fullDisks, settings } = parts;
    this.#bridge = new ClientBridge(bridge, fabric, options);
    this.site = options.location?.site;
    this.noteHold = (title, isHeld) => parts.holds.note({ title, holder: options.name ?? wholeProgram, isHeld });
    this.#fabric = fabric;
    this.#hasKubernetes = settings.kubernetes;
    this.parts = { bridge: this.#bridge, fabric, environment, random, fullDisks };
    const probeMs = options.location?.timeoutMs ?? 0;
    const probeReplica = (to: StoreRef): Promise<unknown> =>
      this.#bridge.ask(to, { type: 'request', request: { type: 'readRevision' } }, probeMs);
    const probeServer = (to: ApiServerRef): Promise<unknown> =>
      this.#bridge.ask(
        to,
        { type: 'call', request: buildRequest('get', namespaces, {}, { name: 'default' }) },
        probeMs,
      );
    this.store = new StoreClient(this.#bridge, fabric, () => this.#bridge.usable(replicas(), probeReplica), fullDisks);
    const usableServers = (): readonly ApiServerRef[] => {
      const running = apiServers();
      if (running.length === 0) bridge.unserved$.next(options.name);
      return this.#bridge.usable(running, probeServer);
    };
    const { loadBalancer, apiServer } = settings;
    const kept =
      loadBalancer && new PersistentConnections(loadBalancer.connections, apiServer.flags.goawayChance ?? 0, random);
    this.api = kept
      ? new ApiClient({ ...this.parts, bridge: balancedCalls(this.#bridge, fabric, kept, bridge) }, () => [
          balancedAddress,
        ])
      : new ApiClient(this.parts, usableServers);
  }

  /** Begins with the same servers as `former`, so that equal calls have equal effects. */
  restoreFrom(former: ProgramClient): void {
    this.store.restoreFrom(former.store);
    this.api.restoreFrom(former.api);
    this.spareLease.restoreFrom(former.spareLease);
  }

  /** Sends the next requests to the store replica and the API server of this master, if it has them. */
  prefer(master: string): void {
    this.store.prefer(storePath(master));
    if (this.#hasKubernetes) this.api.prefer(apiServerPath(master));
  }

  get isPaused(): boolean {
    return this.#bridge.isPaused;
  }

  /** Delays or drops the requests of this client, and the replies to them. */
  get links(): ClientLinks {
    return this.#bridge.links;
  }

  /** Holds the calls of this client and the replies to it, until `resume`. */
  pause(): void {
    this.#bridge.pause();
  }

  resume(): void {
    this.#bridge.resume();
  }

  /** Disconnects this client from all members, until `reconnect` has been called as often. */
  cutOff(): void {
    this.#bridge.cutOff();
  }

  reconnect(): void {
    this.#bridge.reconnect();
  }

  /** Resolves as soon as the client is not paused. */
  whenRunning(): Promise<void> {
    return this.#bridge.whenRunning(undefined);
  }

  sockets(): ClientSockets | undefined {
    const fabric = this.#fabric;
    return fabric instanceof SimulatedFabric ? this.#bridge.socketsIn((name) => fabric.clientSockets(name)) : undefined;
  }

  /** Resolves after this time. If the client is paused then, it notices the time after its pause. */
  sleep(durationMs: number): Promise<void> {
    return this.#fabric.drive(this.#fabric.sleep(durationMs).then(() => this.whenRunning()));
  }
}
