/**
 * The verdict of a plugin on a pod, or on a pod and a node. Its type is for the scheduler, and its reasons are messages
 * for users, in the words of Kubernetes. Plugins keep their verdicts as constants, so rejecting a thousand nodes needs
 * no memory.
 * Models kubernetes pkg/scheduler/framework/interface.go Status.
 */

/**
 * `unschedulable`: not currently, but preemption may help. `unschedulableAndUnresolvable`: not currently, and
 * preemption does not help. `failed`: the plugin had an error, and the pod is tried again after a back-off.
 */
export type RejectionType = 'unschedulable' | 'unschedulableAndUnresolvable' | 'failed';

export interface Rejection {
  readonly type: RejectionType;
  /** Never empty. */
  readonly reasons: readonly string[];
}

export type PluginStatus = { readonly type: 'success' } | Rejection;

export const success: PluginStatus = Object.freeze({ type: 'success' });

export function unschedulable(...reasons: readonly string[]): Rejection {
  return { type: 'unschedulable', reasons };
}

export function unresolvable(...reasons: readonly string[]): Rejection {
  return { type: 'unschedulableAndUnresolvable', reasons };
}
