/** What a cluster adds to the fabric of the actor runtime: its own delayed tasks, and the faults of pods. */

import type { PodFaults, RealPod } from '../../kubernetes/ports/pod-faults.ts';
import type { Fabric, RuntimeTask } from '../../runtime/fabric/fabric.ts';

/** The end of the `forMs` of a pause or slowdown. `timer` tells it from those of other calls. */
export interface FaultExpiry {
  readonly type: 'expireFault';
  readonly fault: 'pause' | 'slow';
  readonly member: string;
  readonly timer: number;
}

/** A delayed task of a cluster, as data, so that forks of the cluster can do it; see RunningCluster.run. */
export type ScheduledTask =
  | RuntimeTask
  | FaultExpiry
  /** A wait of a fault plan is over. */
  | { readonly type: 'faultPlan'; readonly plan: number; readonly wait: string }
  | { readonly type: 'finishMasters' }
  | { readonly type: 'lookAfterNodeGroups' };

export interface ClusterFabric extends Fabric<ScheduledTask> {
  /**
   * Replaces the faults of real programs on these threads, and on those that start later. Resolves when they are in
   * force, with the pods of these threads. For one that is paused or does not respond, these are the last known ones.
   */
  setPodFaults(faults: PodFaults, threads: readonly string[]): Promise<readonly RealPod[]>;
}
