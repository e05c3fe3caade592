/**
 * A simplified scheduler for the node autoscaler, which uses it to decide whether to add or remove nodes. It checks
 * only resource requests, node selection and taints. So a pod that is pending because of pod affinity, spreading, ports
 * or volumes never causes a new node.
 */
import { controllerOf, labelsOf, nameOf, type StringMap } from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { requiredNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import { type NanoAmounts, nanoAmountsOf, podRequests } from '../../../kubernetes/kinds/pod/requests.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import { untoleratedTaint } from '../../../kubernetes/kinds/pod/toleration.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import { isFinished } from '../pod-state.ts';

/** The free resources of a node that exists or could be added. */
export interface NodeCapacity {
  readonly name: string;
  readonly labels: StringMap;
  readonly taints: readonly Taint[];
  readonly free: Map<string, bigint>;
}

const onePod = 1_000_000_000n;

/** Returns the resources that a pod needs of a node, including one pod of its capacity. */
export function requestsOf(pod: Pod): NanoAmounts {
  return podRequests(pod).set('pods', onePod);
}

/** Returns the free resources of a node with these pods. */
export function capacityOf(node: Node, pods: readonly Pod[]): NodeCapacity {
  const free = nanoAmountsOf(node.status?.allocatable ?? {});
  for (const pod of pods) if (!isFinished(pod)) take(free, requestsOf(pod));
  const { taints = [], unschedulable = false } = node.spec;
  const cordon: readonly Taint[] = unschedulable
    ? [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }]
    : [];
  return { name: nameOf(node), labels: labelsOf(node), taints: [...taints, ...cordon], free };
}

/** Returns the free resources of a node that could be added, minus the `overhead` that DaemonSet pods will take. */
export function imaginedCapacity(
  name: string,
  capacity: ResourceList,
  labels: StringMap,
  overhead: NanoAmounts,
): NodeCapacity {
  const free = nanoAmountsOf(capacity);
  take(free, overhead);
  return { name, labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', ...labels }, taints: [], free };
}

/** Places the pod if it fits, and returns whether it did. */
export function place(room: NodeCapacity, pod: Pod): boolean {
  const { name, labels, taints, free } = room;
  const requests = requestsOf(pod);
  for (const [resource, amount] of requests) if (amount > 0n && (free.get(resource) ?? 0n) < amount) return false;
  if (untoleratedTaint(taints, pod.spec.tolerations ?? [], ['NoSchedule', 'NoExecute']) !== undefined) return false;
  if (requiredNodes(pod)?.({ name, labels }) === false) return false;
  take(free, requests);
  return true;
}

/** Returns the requested share of the node's CPU or memory, whichever is larger, ignoring DaemonSet and static pods. */
export function utilizationOf(node: Node, pods: readonly Pod[]): number {
  const capacity = nanoAmountsOf(node.status?.allocatable ?? {});
  const used = new Map<string, bigint>();
  for (const pod of pods)
    if (!isFinished(pod) && !isBoundToNode(pod))
      for (const [name, amount] of requestsOf(pod)) used.set(name, (used.get(name) ?? 0n) + amount);
  const shares = ['cpu', 'memory'].map((name) => {
    const total = Number(capacity.get(name) ?? 0n);
    return total === 0 ? 0 : Number(used.get(name) ?? 0n) / total;
  });
  return Math.max(...shares);
}

/** Returns the resources that pods of DaemonSets need on the node where they need the most. */
export function overheadOf(pods: readonly Pod[]): NanoAmounts {
  const perNode = new Map<string, Map<string, bigint>>();
  const overhead = new Map<string, bigint>();
  for (const pod of pods) {
    const { nodeName = '' } = pod.spec;
    if (nodeName === '' || isFinished(pod) || !isBoundToNode(pod)) continue;
    const sum = perNode.get(nodeName) ?? new Map<string, bigint>();
    perNode.set(nodeName, sum);
    for (const [name, amount] of requestsOf(pod)) {
      const total = (sum.get(name) ?? 0n) + amount;
      sum.set(name, total);
      if (total > (overhead.get(name) ?? 0n)) overhead.set(name, total);
    }
  }
  return overhead;
}

/** Tells whether a pod is removed with its node: a pod of a DaemonSet, or a static pod. */
export function isBoundToNode(pod: Pod): boolean {
  const kind = controllerOf(pod)?.kind;
  return kind === 'DaemonSet' || kind === 'Node';
}

export function isReadyNode({ status }: Node): boolean {
  return isConditionTrue(status?.conditions, 'Ready');
}

function take(free: Map<string, bigint>, amounts: NanoAmounts): void {
  for (const [name, amount] of amounts) free.set(name, (free.get(name) ?? 0n) - amount);
}
