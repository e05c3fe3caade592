/**
 * Decides how many nodes the node groups have. Pods that fit on no node add nodes to a group where they fit, within its
 * bounds. A node whose pods fit elsewhere is marked idle, after a while tainted, drained through the eviction API, and
 * removed. This progress is recorded only on the Node, so a new leader continues from there.
 * Models kubernetes autoscaler/cluster-autoscaler.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp, timestampSeconds } from '../../../base/time.ts';
import {
  annotationsOf,
  controllerOf,
  isBeingDeleted,
  labelsOf,
  nameOf,
  type StringMap,
} from '../../../kubernetes/api/object-meta.ts';
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import { isFinished } from '../pod-state.ts';
import {
  capacityOf,
  imaginedCapacity,
  isBoundToNode,
  isReadyNode,
  type NodeCapacity,
  overheadOf,
  place,
  utilizationOf,
} from './capacity.ts';

export interface NodeGroup {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly capacity: ResourceList;
  /** Labels in addition to those of every node, including the group and the zone. */
  readonly labels: StringMap;
}

export interface NodeGroupTiming {
  readonly intervalMs: number;
  /** How long a node must be idle. */
  readonly idleMs: number;
  /** How long draining a node may take before it is used again. */
  readonly drainMs: number;
  /** How long a new node may take to become Ready. Until then it counts as Ready. */
  readonly provisionMs: number;
}

/** A node of a group whose kubelet runs, whether or not its Node object exists. */
export interface GroupMember {
  readonly name: string;
  readonly group: string;
}

export interface NodesObserved {
  readonly groups: readonly NodeGroup[];
  readonly members: readonly GroupMember[];
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly nowMs: WallMs;
  readonly timing: NodeGroupTiming;
}

export type NodeAction =
  | { readonly type: 'add'; readonly group: string }
  /** Removes a node and its Node object. */
  | { readonly type: 'remove'; readonly node: string }
  /** Deletes the Node object of a node that does not run. */
  | { readonly type: 'forget'; readonly node: string }
  /** Patches the Node. The patch contains its resourceVersion. */
  | { readonly type: 'mark'; readonly node: string; readonly patch: object }
  /** Requests the eviction of a pod, which a disruption budget may refuse. */
  | { readonly type: 'evict'; readonly pod: Pod };

export const groupLabel = 'threemaster.dev/node-group';
const drainTaint = 'ToBeDeletedByClusterAutoscaler';
const idleAnnotation = 'threemaster.dev/idle-since';
const keepAnnotation = 'cluster-autoscaler.kubernetes.io/scale-down-disabled';
const safeAnnotation = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
/** A node may be removed if a smaller share of its resources is requested. */
const idleShare = 0.5;

export function planNodes(observed: NodesObserved): readonly NodeAction[] {
  const orphans = observed.nodes.filter((node) => isOrphan(node, observed));
  if (orphans.length > 0) return orphans.map((node) => ({ type: 'forget', node: nameOf(node) }));
  const added = additions(observed);
  const draining = observed.nodes.filter((node) => drainTaintOf(node) !== undefined);
  if (draining.length > 0) return [...added, ...draining.flatMap((node) => drain(node, observed))];
  return added.length > 0 ? added : [...spare(observed)];
}

/**
 * Tells whether the node belongs to a group but its kubelet does not run: its process ended without deleting the Node.
 */
function isOrphan(node: Node, { members, groups }: NodesObserved): boolean {
  const group = labelsOf(node)[groupLabel];
  return groups.some(({ name }) => name === group) && !members.some(({ name }) => name === nameOf(node));
}

function additions(observed: NodesObserved): readonly NodeAction[] {
  const { groups, members, pods } = observed;
  const sizes = new Map(groups.map(({ name }) => [name, members.filter(({ group }) => group === name).length]));
  const actions: NodeAction[] = [];
  const overhead = overheadOf(pods);
  const rooms = roomsNow(observed, overhead);
  const add = (group: NodeGroup): NodeCapacity => {
    const size = (sizes.get(group.name) ?? 0) + 1;
    assert(size <= group.max, 'a node group stays within its maximum', { group: group.name, size, max: group.max });
    sizes.set(group.name, size);
    actions.push({ type: 'add', group: group.name });
    const room = imaginedCapacity(`${group.name}-${size}`, group.capacity, group.labels, overhead);
    rooms.push(room);
    return room;
  };
  for (const group of groups) while ((sizes.get(group.name) ?? 0) < group.min) add(group);
  for (const pod of pods) {
    if (!isUnschedulable(pod) || rooms.some((room) => place(room, pod))) continue;
    const group = groups.find(
      (each) =>
        (sizes.get(each.name) ?? 0) < each.max &&
        place(imaginedCapacity(each.name, each.capacity, each.labels, overhead), pod),
    );
    if (group !== undefined) place(add(group), pod);
  }
  return actions;
}

/** Returns the free resources of nodes that are Ready or will be. */
function roomsNow(
  { groups, members, nodes, pods, nowMs, timing }: NodesObserved,
  overhead: ReturnType<typeof overheadOf>,
): NodeCapacity[] {
  const byNode = podsByNode(pods);
  const rooms = nodes.filter(isReadyNode).map((node) => capacityOf(node, byNode.get(nameOf(node)) ?? []));
  for (const { name, group } of members) {
    const node = nodes.find((each) => nameOf(each) === name);
    const found = groups.find((each) => each.name === group);
    if (found === undefined || (node !== undefined && !isComing(node, nowMs, timing))) continue;
    rooms.push(imaginedCapacity(name, found.capacity, found.labels, overhead));
  }
  return rooms;
}

function isComing(node: Node, nowMs: WallMs, { provisionMs }: NodeGroupTiming): boolean {
  const madeMs = parseTimestamp(node.metadata.creationTimestamp ?? '') ?? 0;
  return !isReadyNode(node) && madeMs + provisionMs > nowMs;
}

function isUnschedulable(pod: Pod): boolean {
  if ((pod.spec.nodeName ?? '') !== '' || isFinished(pod) || isBeingDeleted(pod)) return false;
  const condition = findCondition(pod.status?.conditions, 'PodScheduled');
  return condition?.status === 'False' && condition.reason === 'Unschedulable';
}

/** Drains a node, and removes it when no pods are left. */
function drain(node: Node, { pods, nowMs, timing }: NodesObserved): readonly NodeAction[] {
  const name = nameOf(node);
  const left = pods.filter((pod) => pod.spec.nodeName === name && !isBoundToNode(pod) && !isFinished(pod));
  if (left.length === 0) return [{ type: 'remove', node: name }];
  const sinceMs = Number(drainTaintOf(node)?.value ?? 0) * 1000;
  if (sinceMs + timing.drainMs <= nowMs) {
    const taints = (node.spec.taints ?? []).filter(({ key }) => key !== drainTaint);
    return [mark(node, { metadata: { annotations: { [idleAnnotation]: null } }, spec: { taints } })];
  }
  return left.filter((pod) => !isBeingDeleted(pod)).map((pod) => ({ type: 'evict', pod }));
}

/**
 * Marks idle nodes, and taints one that has been idle for long enough. Only one at a time, so that the others have room
 * for its pods.
 */
function* spare(observed: NodesObserved): Generator<NodeAction> {
  const { groups, members, nodes, pods, nowMs, timing } = observed;
  const byNode = podsByNode(pods);
  const isSettling = pods.some(isUnschedulable);
  for (const node of nodes) {
    const own = members.find(({ name }) => name === nameOf(node));
    const group = groups.find(({ name }) => name === own?.group);
    if (group === undefined) continue;
    const hasSpare = members.filter((each) => each.group === group.name).length > group.min;
    const isIdle = hasSpare && !isSettling && isReadyNode(node) && canBeSpared(node, observed, byNode);
    const since = annotationsOf(node)[idleAnnotation];
    if (!isIdle) {
      if (since !== undefined) yield mark(node, { metadata: { annotations: { [idleAnnotation]: null } } });
    } else if (since === undefined) {
      yield mark(node, { metadata: { annotations: { [idleAnnotation]: timestampSeconds(nowMs) } } });
    } else if ((parseTimestamp(since) ?? nowMs) + timing.idleMs <= nowMs) {
      const taint: Taint = { key: drainTaint, value: String(Math.floor(nowMs / 1000)), effect: 'NoSchedule' };
      yield mark(node, { spec: { taints: [...(node.spec.taints ?? []), taint] } });
      return;
    }
  }
}

/** Tells whether few resources of the node are requested, and its pods fit elsewhere. */
function canBeSpared(node: Node, { nodes }: NodesObserved, byNode: ReadonlyMap<string, readonly Pod[]>): boolean {
  if (annotationsOf(node)[keepAnnotation] === 'true') return false;
  const own = byNode.get(nameOf(node)) ?? [];
  if (utilizationOf(node, own) >= idleShare) return false;
  const movable = own.filter((pod) => !isBoundToNode(pod) && !isFinished(pod));
  if (!movable.every(mayMove)) return false;
  const rooms = nodes
    .filter((other) => other !== node && isReadyNode(other))
    .map((other) => capacityOf(other, byNode.get(nameOf(other)) ?? []));
  return movable.every((pod) => rooms.some((room) => place(room, pod)));
}

/** Tells whether the pod can be evicted. A pod without an owner would not be created again. */
function mayMove(pod: Pod): boolean {
  const word = annotationsOf(pod)[safeAnnotation];
  return word === 'true' || (word !== 'false' && controllerOf(pod) !== undefined);
}

function drainTaintOf({ spec }: Node): Taint | undefined {
  return (spec.taints ?? []).find(({ key }) => key === drainTaint);
}

function podsByNode(pods: readonly Pod[]): ReadonlyMap<string, readonly Pod[]> {
  const byNode = new Map<string, Pod[]>();
  for (const pod of pods) {
    const { nodeName = '' } = pod.spec;
    if (nodeName === '') continue;
    const known = byNode.get(nodeName);
    if (known === undefined) byNode.set(nodeName, [pod]);
    else known.push(pod);
  }
  return byNode;
}

function mark(node: Node, patch: { readonly metadata?: object; readonly spec?: object }): NodeAction {
  const metadata = { ...patch.metadata, resourceVersion: node.metadata.resourceVersion };
  return { type: 'mark', node: nameOf(node), patch: { ...patch, metadata } };
}
