/**
 * The steps of `startCluster` that differ between a simulated cluster and one on worker threads, in the order in which
 * they run. simulated-backend.ts implements them for simulation, and the platform does so for threads.
 */

import type { FabricEvents } from '../../runtime/fabric/fabric.ts';
import type { StarvationClock } from '../../waiting/starvation-clock.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { ClusterFabric } from '../fabric/cluster-fabric.ts';
import type { BlueprintOptions } from '../topology/blueprint.ts';
import type { DataFolder, ReplicaFiles } from '../topology/data-folder.ts';
import type { ClusterIdentity } from '../topology/identity.ts';
import type { MemberList } from '../topology/member-list.ts';
import type { RunningCluster } from './running-cluster.ts';

export interface Backend {
  readonly folder: DataFolder;
  /** For random names and uids. */
  readonly seed: number;
  /** The number of this machine in a cluster of several. */
  readonly machine: number;
  /** True if this machine joins the cluster of another one. */
  readonly isJoining: boolean;
  openFabric(bridge: Bridge, events: FabricEvents): Promise<ClusterFabric>;
  /** Acquires what these masters need on a real machine, such as certificates and ports. */
  claim?(roster: MemberList): Promise<MachineParts>;
  /** Waits for the listeners, and writes the kubeconfig. */
  serve?(cluster: RunningCluster, clock: StarvationClock): Promise<void>;
  onReady?(): void;
  /** Is called when the start has failed. Returns the error for the user. */
  onFailure?(error: unknown): unknown;
}

/** The parts that only a cluster on threads has. */
export interface MachineParts {
  /** Null if the cluster serves neither the Kubernetes API nor that of etcd. */
  readonly identity: ClusterIdentity | null;
  /** Saves the identity with its current ports, if the cluster has a data directory. */
  readonly saveIdentity: () => Promise<void>;
  readonly replicaFiles: ReplicaFiles;
  readonly blueprint: Pick<BlueprintOptions, 'machineResolver' | 'machineSecret' | 'etcdCertificates'>;
}
