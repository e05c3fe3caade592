/**
 * The internal interface through which the lab and the CLI observe and control a cluster, in addition to its public
 * methods. They get it from `cluster.inspection`, so they need not know `RunningCluster`.
 */

import type { Observable } from 'rxjs';
import type { ServerVersions } from '../kubernetes/ports/server-catalog.ts';
import type { ClientSockets } from '../kubernetes/ports/simulated-pods.ts';
import type { ContainerEnd } from '../kubernetes/protocol/container-end.ts';
import type { ProbeChange } from '../kubernetes/protocol/probe-change.ts';
import { memberOf } from '../runtime/actor/address.ts';
import type { Clock, FabricClock } from '../runtime/fabric/fabric.ts';
import { type ReachedMark } from '../runtime/host/host-world.ts';
import type { Inspector } from '../runtime/host/inspector.ts';
import type { TimeoutLog } from '../runtime/host/timeout-log.ts';
import type { Leak } from '../runtime/ports/actor-scopes.ts';
import type { Universe } from '../runtime/sim/universe.ts';
import type { ProgramClient } from './api/program-client.ts';
import type { ClusterEvent, Leadership, LogEntry } from './events.ts';
import type { AskListener, CallListener } from './fabric/bridge.ts';
import type { ActorCalls, ClientOptions } from './fabric/client-bridge.ts';
import type { ClientFaultListener } from './fabric/core/client-faults.ts';
import type { FaultView } from './fabric/faults.ts';
import { SimulatedFabric } from './fabric/simulated-fabric.ts';
import type { HistoryReaders } from './faults/history-readers.ts';
import { forkCluster } from './lifecycle/fork-cluster.ts';
import type { RunningCluster } from './lifecycle/running-cluster.ts';
import type { Serving } from './lifecycle/running-platform.ts';
import type { CheckedOptions } from './options/options.ts';
import type { Holders } from './reports/holds.ts';
import type { ReplicaView } from './reports/leadership.ts';
import { claimsOfLeadership, replicaViews } from './reports/leadership.ts';
import type { StatusReader } from './reports/status.ts';
import type { ClusterIdentity } from './topology/identity.ts';
import type { MemberList } from './topology/member-list.ts';
import { balancerPath } from './topology/names.ts';

/** What can be seen of a cluster. Unlike those of `Cluster`, its Observables do not let simulated time pass. */
export interface ClusterView {
  readonly options: CheckedOptions;
  readonly clock: Clock & Pick<FabricClock, 'sleep'>;
  /** Reaches any actor by its path. */
  readonly actors: ActorCalls;
  /** The cluster's own clients, which avoid the masters that have a fault. */
  readonly observer: Pick<RunningCluster, 'store' | 'api'>;
  /** Returns whether the cluster has an actor at this path, running or not. */
  hasActor(path: string): boolean;
  /** Returns the member on which an actor lives. A spawned actor that lives on none is its own. */
  homeOf(path: string): string;
  /** Returns the paths of the actors of the topology, running or not: those of one thread, or all. */
  actorPaths(thread?: string): readonly string[];
  /** The threads, disks and messages of the simulation. Null on real threads. */
  readonly universe: Universe | null;
  /**
   * Passes the real I/O of simulated actors, and the obstacles of containers, to `listener`. Returns a function that
   * unsubscribes.
   */
  takeLeaks(listener: (leak: Leak) => void): () => void;
  /** The timeouts that pods, actors and clients have set. Null on real threads. */
  readonly timeouts: TimeoutLog | null;
  /** Returns the versions of the real servers that pods in simulation have used, if any. */
  serverVersions(): ServerVersions;
  /** Null for a simulated cluster. */
  readonly identity: ClusterIdentity | null;
  /** The path of the data directory, or of the temporary folder. */
  readonly folder: string;
  readonly roster: Pick<
    MemberList,
    'members' | 'present' | 'replicas' | 'withPart' | 'voters' | 'learners' | 'has' | 'optionsOf' | 'beganAsLearner'
  >;
  readonly faults: FaultView;
  readonly status: Pick<StatusReader, 'leader' | 'holders' | 'slowMasters' | 'status'>;
  readonly events$: Observable<ClusterEvent>;
  readonly logs$: Observable<LogEntry>;
  /** Only for containers with real programs. */
  readonly containerEnds$: Observable<ContainerEnd>;
  readonly probeChanges$: Observable<ProbeChange>;
  readonly marks$: Observable<ReachedMark>;
  /** Emits who believes that they hold each lock and leadership of the user's code, now and at each change. */
  readonly holders$: Observable<Holders>;
  /** Emits the name of a client each time that it finds no API server for a request. */
  readonly unserved$: Observable<string | undefined>;
  /** Emits the leader that each replica knows, now and at each change. */
  readonly replicaViews$: Observable<ReplicaView>;
  /** Emits each replica that believes that it leads, even if another one has been elected since. */
  readonly leaderClaims$: Observable<Leadership>;
  /** Returns the names of the spawned actors. */
  spawned(): readonly string[];
  /** Returns the number of nodes that belong to no node group. */
  ungroupedNodes(): number;
  /** Returns the members of each site. */
  sites(): ReadonlyMap<string, readonly string[]>;
  /** Returns the name of the client that has sent a request. */
  senderOf(request: object): string | undefined;
  /** Reports the messages that a fault of their client hits. A later listener replaces this one. */
  onClientFault(listener: ClientFaultListener): void;
  /** Reports each request of this program, until the returned function is called. */
  onAsk(listener: AskListener): () => void;
  /** Reports each request of a client as that client sees it, until the returned function is called. */
  onCall(listener: CallListener): () => void;
}

/** Adds the operations with which the lab sets up an experiment to the read-only view. */
export interface Inspection<Cluster> extends ClusterView {
  readonly historyReaders: HistoryReaders;
  /** Sets whether simulated processes start without taking time. */
  setInstantStarts(areInstant: boolean): void;
  /** Gives fault plans sites that they can name. */
  placeInSites(sites: ReadonlyMap<string, readonly string[]>): void;
  /** Returns the same cluster for a new client, which can have faults of its own. `close` removes the client. */
  openClient(options: ClientOptions): { readonly name: string; readonly cluster: Cluster; readonly close: () => void };
  /** Resolves as soon as the client of this `Cluster` is not paused. */
  whenRunning(): Promise<void>;
  isClientPaused(): boolean;
  /**
   * Returns the connection of this client to the simulated pod network, or undefined if no simulated pod runs a
   * program.
   */
  sockets(): ClientSockets | undefined;
  /** Forks a cluster whose messages an inspector has changed. `inspector` must change them in the same way. */
  fork(inspector: Inspector): Promise<Cluster>;
  /** Lets the API servers fail `/readyz`, and resolves when their shutdown delay is over. */
  announceShutdown(): Promise<void>;
  /** Closes the port of the API, until `restartApiServers` opens another one. The data stay. */
  stopServing(): Promise<void>;
  /** Resolves when clients can connect at the new port. Rejects with ClusterOptionsError for invalid settings. */
  restartApiServers(serving: Serving): Promise<void>;
  /** Ends all threads at once, without a shutdown. */
  abort(): Promise<void>;
}

export function viewCluster(running: RunningCluster): ClusterView {
  const { parts, faults, status, reports } = running;
  const { options, fabric, bridge, identity, roster } = parts;
  return {
    options,
    clock: fabric,
    actors: bridge,
    observer: running,
    hasActor: (path) => parts.launcher.holds(path),
    homeOf: (path) => parts.launcher.topology.actorAt(memberOf(path))?.thread.home ?? memberOf(path),
    actorPaths: (thread) =>
      [...parts.launcher.topology.threads.values()]
        .filter(({ name }) => name === (thread ?? name))
        .flatMap(({ actors }) => actors.map(({ path }) => path)),
    universe: fabric instanceof SimulatedFabric ? fabric.universe : null,
    serverVersions: () => ({ ...(fabric instanceof SimulatedFabric && fabric.userCode.pods?.servers.versions) }),
    takeLeaks(listener) {
      if (fabric instanceof SimulatedFabric) return fabric.userCode.takeLeaks(listener);
      const listening = reports.obstacles$.subscribe(listener);
      return () => listening.unsubscribe();
    },
    timeouts: fabric instanceof SimulatedFabric ? fabric.userCode.timeouts : null,
    identity,
    folder: parts.folder.path,
    roster,
    faults,
    status,
    events$: reports.events$,
    logs$: reports.logs$,
    containerEnds$: reports.containerEnds$,
    probeChanges$: reports.probeChanges$,
    marks$: reports.marks$,
    unserved$: bridge.unserved$,
    holders$: reports.holds.holders$,
    replicaViews$: replicaViews(parts),
    leaderClaims$: claimsOfLeadership(parts),
    spawned: () => running.spawnedActors.names(),
    ungroupedNodes: () => running.nodes.names().length - running.nodes.grouped().length,
    sites: () => running.sites,
    senderOf: (request) => bridge.senders.get(request),
    onClientFault(listener) {
      bridge.onClientFault = listener;
    },
    onCall(listener) {
      bridge.callListeners.add(listener);
      return () => void bridge.callListeners.delete(listener);
    },
    onAsk(listener) {
      bridge.askListeners.add(listener);
      return () => void bridge.askListeners.delete(listener);
    },
  };
}

/** `wrap` is the constructor of `Cluster`. */
export function inspectCluster<Cluster>(
  running: RunningCluster,
  client: ProgramClient,
  wrap: (running: RunningCluster, client?: ProgramClient) => Cluster,
): Inspection<Cluster> {
  const { fabric, launcher } = running.parts;
  return {
    ...viewCluster(running),
    historyReaders: running.historyReaders,
    setInstantStarts(areInstant) {
      if (fabric instanceof SimulatedFabric) fabric.setInstantStarts(areInstant);
    },
    placeInSites(sites) {
      running.sites = sites;
    },
    openClient(options) {
      const opened = running.openClient(options);
      return { name: opened.name, cluster: wrap(running, opened.client), close: opened.close };
    },
    whenRunning: () => client.whenRunning(),
    sockets: () => client.sockets(),
    isClientPaused: () => client.isPaused,
    fork: async (inspector) => wrap(await forkCluster(running, {}, inspector)),
    // This fails only if a stop cuts the delay short.
    announceShutdown: () => running.graceful.announce([...launcher.topology.threads.values()]).catch(() => {}),
    stopServing: () => launcher.killActors(balancerPath, [balancerPath]),
    restartApiServers: (serving) => running.services('a port').restartApiServers(running, serving),
    abort: () => fabric.close(),
  };
}
