/**
 * The part of the `Platform` (platform.ts) that a cluster still uses after its start. `Running` is always
 * `RunningCluster`; it is a type parameter so that the two files do not import each other.
 */
import type { BugName } from '../../base/bugs.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import type { SimulatedPods } from '../../kubernetes/ports/simulated-pods.ts';
import type { SimulatedRoles } from '../../kubernetes/simulated-ports/simulated-roles.ts';
import type { ImageContent, PushedImage } from '../../node/images/content.ts';
import type { ScopeSimulation } from '../../runtime/ports/actor-scopes.ts';
import type { Universe } from '../../runtime/sim/universe.ts';
import type { Dashboard, DashboardOptions } from '../api/dashboard.ts';
import type { ApiServerOptions } from '../options/api-server-options.ts';
import type { Environment } from '../options/environment.ts';
import type { InstalledServer, InstallFiles, InstallOptions } from '../options/install-options.ts';
import type { SavedSnapshot } from '../reports/core/recovery-report.ts';

export interface RunningPlatform<Running> extends Environment {
  /** Resolves with the code of simulated actors, in which these known bugs are switched on. */
  loadRoles(bugs: readonly BugName[]): Promise<SimulatedRoles>;
  /** Loads the ports for `worker` pods in a simulation. Absent without Node.js. */
  readonly loadPods?: () => Promise<OpenPods>;
  /** Is called when a simulated cluster has stopped. */
  onSimulationEnd?(): void;
  /** Null in a browser. */
  readonly services: ClusterServices<Running> | null;
}

/** The features that need threads, files or sockets. `Cluster` describes those that have a method there. */
export interface ClusterServices<Running> {
  joinToken(cluster: Running): Promise<string>;
  pushImage(cluster: Running, name: string, content: ImageContent): Promise<PushedImage>;
  saveSnapshot(cluster: Running, path: string): Promise<SavedSnapshot>;
  dashboard(cluster: Running, options: DashboardOptions): Promise<Dashboard>;
  restartApiServers(cluster: Running, serving: Serving): Promise<void>;
  /** Chooses a port for a server of the user, and writes a certificate for its host and `names` into `folder`. */
  prepareServer(
    cluster: Running,
    options: InstallOptions,
    folder: string,
    names?: readonly string[],
  ): Promise<InstalledServer>;
  /** Resolves with the objects in `files` that have one of `kinds`. */
  objectsIn(files: InstallFiles, kinds: readonly string[]): Promise<AnyObject[]>;
}

export interface Serving {
  /** 0 for any free port. */
  readonly port: number;
  readonly apiServer: ApiServerOptions;
}

export type OpenPods = (universe: Universe, simulation: ScopeSimulation) => SimulatedPods;
