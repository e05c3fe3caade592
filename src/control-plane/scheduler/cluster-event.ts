/**
 * The events that could make an unschedulable pod schedulable. Plugins declare the types that matter to them, and can
 * check each event.
 * Models kubernetes pkg/scheduler/framework/events.go.
 */

import { equalJson } from '../../kubernetes/api/json/json.ts';
import { labelsOf } from '../../kubernetes/api/object-meta.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import type { NodeInfo } from './node-info.ts';
import type { PodInfo } from './pod-info.ts';

export type NodeChangeType =
  | 'nodeAdded'
  | 'nodeAllocatableChanged'
  | 'nodeLabelsChanged'
  | 'nodeAnnotationsChanged'
  /** The status of a condition; a heartbeat is no change. */
  | 'nodeConditionsChanged'
  /** Taints, or the field `unschedulable`. */
  | 'nodeTaintsChanged'
  | 'nodeGone';

export type PlacedPodChangeType =
  | 'podPlaced'
  /** Labels, or the pod is being deleted. */
  | 'podLabelsChanged'
  /** The pod requests fewer resources. */
  | 'podScaledDown'
  | 'podGone';

export type ClusterEvent = ClusterChange & {
  /** The revision of the change, which the binding of a pod names as its cause. Absent if it is not known. */
  readonly revision?: number;
};

type ClusterChange =
  | { readonly type: NodeChangeType; readonly node: NodeInfo }
  | { readonly type: PlacedPodChangeType; readonly pod: PodInfo }
  /** A namespace, Service or owner has changed, so selectors may match other pods. */
  | { readonly type: 'surroundingsChanged' }
  /** A claim, a volume, a StorageClass or the storage drivers of a node have changed. */
  | { readonly type: 'storageChanged' }
  /** `claim` is the ResourceClaim that has changed, as `namespace/name`; null if other devices may be available now. */
  | { readonly type: 'devicesChanged'; readonly claim: string | null };

export type ClusterEventType = ClusterEvent['type'];

/** Returns the relevant changes between two versions of a scheduled pod. */
export function placedPodChanges(old: PodInfo, next: PodInfo): PlacedPodChangeType[] {
  const changes: PlacedPodChangeType[] = [];
  if (old.labels !== next.labels && !equalJson(old.labels, next.labels)) changes.push('podLabelsChanged');
  else if (old.isTerminating !== next.isTerminating) changes.push('podLabelsChanged');
  if (old.requests === next.requests) return changes;
  for (const [name, amount] of old.requests) {
    if (amount <= (next.requests.get(name) ?? 0)) continue;
    changes.push('podScaledDown');
    break;
  }
  return changes;
}

/** Returns the relevant changes between two versions of a node. */
export function nodeChanges(old: Node, next: Node): NodeChangeType[] {
  const changes: NodeChangeType[] = [];
  if (!equalJson(old.status?.allocatable ?? {}, next.status?.allocatable ?? {})) changes.push('nodeAllocatableChanged');
  if (!equalJson(labelsOf(old), labelsOf(next))) changes.push('nodeLabelsChanged');
  if (!equalJson(old.metadata.annotations ?? {}, next.metadata.annotations ?? {}))
    changes.push('nodeAnnotationsChanged');
  if (!equalJson(conditionStates(old), conditionStates(next))) changes.push('nodeConditionsChanged');
  const isTaintChanged = !equalJson(old.spec?.taints ?? [], next.spec?.taints ?? []);
  if (isTaintChanged || (old.spec?.unschedulable ?? false) !== (next.spec?.unschedulable ?? false)) {
    changes.push('nodeTaintsChanged');
  }
  return changes;
}

function conditionStates(node: Node): string[] {
  return (node.status?.conditions ?? []).map(({ type, status }) => `${type}=${status}`);
}
