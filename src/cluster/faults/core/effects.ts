/**
 * The side effects that a fault can have even in a correct cluster, such as ended containers or late writes. The table
 * in kinds.ts says which kind of fault has which effect, so that the lab's checks do not report them as bugs.
 */

/** Each string is the predicate of a sentence whose subject is a fault, as in "kill of node-0 ends containers". */
export const faultEffects = {
  endedContainers: 'ends containers',
  nodeOutage: 'takes the node out of service',
  lag: 'delays the control plane',
  /**
   * Only some faults can do this. The others leave a healthy node a way to report, or also stop the controller that
   * would notice the missing reports.
   */
  lostHeartbeats: 'can hide the heartbeats of a healthy node',
  /** As in Kubernetes, a late status replaces a newer one. */
  lateWrites: 'can delay a write until after its timeout',
  wrongTime: 'changes timestamps',
  wrongClockRate: 'changes the length of timeouts',
  deletedPods: 'deletes pods',
  otherVersion: 'changes the Kubernetes version',
} as const;

export type FaultEffect = keyof typeof faultEffects;

/**
 * For each effect, the components whose fault has it. A component is a part of a master or of a node, `pod`, or a
 * member without parts, such as `etcd`.
 */
export type FaultEffects = Readonly<Partial<Record<FaultEffect, readonly string[]>>>;

export const storage: readonly string[] = ['store', 'etcd'];
/** Without the scheduler, whose absence only keeps new pods waiting. */
export const controlPlane: readonly string[] = [...storage, 'balancer', 'apiserver', 'controllers'];
export const nodeParts: readonly string[] = ['kubelet', 'runtime', 'proxy'];

/** The target stops for a while, or cannot be reached in time. */
export const interruption: FaultEffects = {
  nodeOutage: [...nodeParts, 'program'],
  lag: controlPlane,
  lateWrites: [...storage, 'balancer', 'apiserver', 'kubelet', 'program'],
};
