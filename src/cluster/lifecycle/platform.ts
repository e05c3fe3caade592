/**
 * All that a cluster asks of the place where it runs. `Cluster` imports nothing of Node.js, so a simulated cluster
 * runs wherever JavaScript does. src/platform has one platform for Node.js and one for browsers.
 */

import type { BugName } from '../../base/bugs.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import type { SimulatedPods } from '../../kubernetes/ports/simulated-pods.ts';
import type { SimulatedRoles } from '../../kubernetes/simulated-ports/simulated-roles.ts';
import type { ImageContent, PushedImage } from '../../node/images/content.ts';
import type { Inspector } from '../../runtime/host/inspector.ts';
import type { ScopeSimulation } from '../../runtime/ports/actor-scopes.ts';
import type { Universe } from '../../runtime/sim/universe.ts';
import type { Dashboard, DashboardOptions } from '../api/dashboard.ts';
import type { ApiServerOptions } from '../options/api-server-options.ts';
import type { Environment } from '../options/environment.ts';
import type { InstalledServer, InstallFiles, InstallOptions } from '../options/install-options.ts';
import type { JoinOptions } from '../options/join-options.ts';
import type { CheckedOptions, ClusterOptions } from '../options/options.ts';
import type { SavedSnapshot } from '../reports/core/recovery-report.ts';
import type { Backend } from './backend.ts';
import type { RunningCluster } from './running-cluster.ts';

export interface Platform extends Environment {
  /** Resolves with the code of simulated actors, in which these known bugs are switched on. */
  loadRoles(bugs: readonly BugName[]): Promise<SimulatedRoles>;
  /** Loads the ports for `worker` pods in a simulation. Absent without Node.js. */
  readonly loadPods?: () => Promise<OpenPods>;
  /** Is called when a simulated cluster has stopped. */
  onSimulationEnd?(): void;
  /** Null in a browser. */
  readonly services: MachineServices | null;
}

/** The features that need threads, files or sockets. `Cluster` describes those that have a method there. */
export interface MachineServices {
  openThreadBackend(options: CheckedOptions): Promise<Backend>;
  join(options: JoinOptions): Promise<RunningCluster>;
  /** Resolves with null unless the data directory is that of a machine that has joined a cluster. */
  rejoiningStart(options: ClusterOptions): Promise<Start | null>;
  joinToken(cluster: RunningCluster): Promise<string>;
  pushImage(cluster: RunningCluster, name: string, content: ImageContent): Promise<PushedImage>;
  saveSnapshot(cluster: RunningCluster, path: string): Promise<SavedSnapshot>;
  dashboard(cluster: RunningCluster, options: DashboardOptions): Promise<Dashboard>;
  restartApiServers(cluster: RunningCluster, serving: Serving): Promise<void>;
  /** Chooses a port for a server of the user, and writes a certificate for its host and `names` into `folder`. */
  prepareServer(
    cluster: RunningCluster,
    options: InstallOptions,
    folder: string,
    names?: readonly string[],
  ): Promise<InstalledServer>;
  /** Resolves with the objects in `files` that have one of `kinds`. */
  objectsIn(files: InstallFiles, kinds: readonly string[]): Promise<AnyObject[]>;
}

/** How a start differs from that of `Cluster.start`. */
export interface StartVariant {
  /** Sees the messages of a simulated cluster from the first one on. */
  readonly inspector?: Inspector;
  /** Replaces that of the platform, for a machine that joins a cluster. */
  readonly openThreadBackend?: MachineServices['openThreadBackend'];
  /** The number of nodes if neither the options nor the data of the cluster have one. */
  readonly defaultNodes?: number;
}

/** The arguments of `startCluster`. */
export interface Start {
  readonly options: ClusterOptions;
  readonly variant: StartVariant;
}

export interface Serving {
  /** 0 for any free port. */
  readonly port: number;
  readonly apiServer: ApiServerOptions;
}

export type OpenPods = (universe: Universe, simulation: ScopeSimulation) => SimulatedPods;
