/**
 * Extends the `Fabric` of the actor runtime, which runs threads and actors and provides their clock, with what a
 * cluster needs: its own delayed tasks, and the faults of pods. It has one implementation for worker threads and one
 * for simulation.
 */

import type { PodFaults, RealPod } from '../../kubernetes/ports/pod-faults.ts';
import type { Fabric, RuntimeTask } from '../../runtime/fabric/fabric.ts';

/**
 * The task that ends a pause or slowdown after its `forMs`. `timer` identifies the call, because a later call can
 * replace the fault.
 */
export interface FaultExpiry {
  readonly type: 'expireFault';
  readonly fault: 'pause' | 'slow';
  readonly member: string;
  readonly timer: number;
}

/**
 * A delayed task of a cluster. It is data instead of a closure, so that a fork of the cluster can run it too; see
 * RunningCluster.run.
 */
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
