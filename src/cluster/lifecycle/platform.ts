/**
 * The interface through which a cluster uses its JavaScript runtime. `Cluster` imports nothing from Node.js, so a
 * simulated cluster runs wherever JavaScript does. src/platform has one implementation for Node.js and one for
 * browsers.
 */

import type { Inspector } from '../../runtime/host/inspector.ts';
import type { JoinOptions } from '../options/join-options.ts';
import type { CheckedOptions, ClusterOptions } from '../options/options.ts';
import type { Backend } from './backend.ts';
import type { RunningCluster } from './running-cluster.ts';
import type { ClusterServices, RunningPlatform } from './running-platform.ts';

export interface Platform extends RunningPlatform<RunningCluster> {
  /** Null in a browser. */
  readonly services: MachineServices | null;
}

/** Adds the ways to start a cluster on threads. */
export interface MachineServices extends ClusterServices<RunningCluster> {
  openThreadBackend(options: CheckedOptions): Promise<Backend>;
  join(options: JoinOptions): Promise<RunningCluster>;
  /** Resolves with null unless the data directory is that of a machine that has joined a cluster. */
  rejoiningStart(options: ClusterOptions): Promise<Start | null>;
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
