/** What faults can cause in a correct cluster. The table of fault kinds says which kind causes what. */

/** Each text completes the name of a fault, such as "kill of node-0". */
export const faultEffects = {
  endedContainers: 'ends containers',
  nodeOutage: 'takes the node out of service',
  lag: 'delays the control plane',
  /** Other faults leave a healthy node a way to report, or also stop the controller that would miss its reports. */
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
