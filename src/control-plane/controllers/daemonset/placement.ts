/**
 * Decides which pods are missing and which are too many on each node.
 * Models kubernetes pkg/controller/daemon/daemon_controller.go podsShouldBeOnNode.
 */

import type { WallMs } from '../../../base/brand.ts';
import { isBeingDeleted, labelsOf, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { pinnedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { availableInMs, isReady } from '../pod-state.ts';
import type { Eligibility } from './eligibility.ts';

export const hashLabel = 'controller-revision-hash';

/** A node on which the DaemonSet should run or has pods. */
export interface NodeSlot {
  readonly name: string;
  readonly eligibility: Eligibility;
  /** Pods on this node, including those that are being deleted. */
  readonly pods: readonly Pod[];
}

/** The changes on one node. */
export interface PlaceChange {
  readonly isMissing: boolean;
  readonly finished: readonly Pod[];
  readonly excess: readonly Pod[];
}

const asItIs: PlaceChange = { isMissing: false, finished: [], excess: [] };

/** Groups pods by the node that they are meant for. Nodes that need no pod and have none are left out. */
export function slotsOf(
  nodes: readonly Node[],
  pods: readonly Pod[],
  judge: (node: Node) => Eligibility,
): readonly NodeSlot[] {
  const byNode = new Map<string, Pod[]>();
  for (const pod of pods) {
    const name = targetNode(pod);
    const known = byNode.get(name);
    if (known === undefined) byNode.set(name, [pod]);
    else known.push(pod);
  }
  return nodes.flatMap((node): NodeSlot[] => {
    const name = nameOf(node);
    const nodeSlot = { name, eligibility: judge(node), pods: (byNode.get(name) ?? []).sort(byAge) };
    return nodeSlot.eligibility.shouldRun || nodeSlot.pods.length > 0 ? [nodeSlot] : [];
  });
}

/** Returns unscheduled pods whose node does not exist. They would never run. */
export function strandedPods(nodes: readonly Node[], pods: readonly Pod[]): readonly Pod[] {
  const names = new Set(nodes.map(nameOf));
  return pods.filter((pod) => (pod.spec.nodeName ?? '') === '' && !isBeingDeleted(pod) && !names.has(targetNode(pod)));
}

export function placeChange(
  slot: NodeSlot,
  daemonSet: DaemonSet,
  hash: string,
  surges: boolean,
  nowMs: WallMs,
): PlaceChange {
  const { eligibility, pods } = slot;
  if (eligibility.shouldRun && pods.length === 0) return { ...asItIs, isMissing: true };
  const staying = pods.filter((pod) => !isBeingDeleted(pod));
  if (!eligibility.mayStay) return { ...asItIs, excess: staying };
  // With maxSurge, the replacement is created at once, without waiting for the terminating pod to stop.
  if (surges && eligibility.shouldRun && staying.length === 0) return { ...asItIs, isMissing: true };
  const finished = staying.filter(({ status }) => isTerminalPhase(status?.phase));
  const running = staying.filter((pod) => !finished.includes(pod));
  if (running.length <= 1) return { ...asItIs, finished };
  if (!surges) return { ...asItIs, finished, excess: running.slice(1) };
  return { ...asItIs, finished, excess: surgeExcess(running, hash, daemonSet.spec.minReadySeconds ?? 0, nowMs) };
}

/**
 * Returns the pods that are too many while the update surges. One new and one old pod may run on the same node, until
 * the new one is available or the old one is not ready.
 */
function surgeExcess(running: readonly Pod[], hash: string, minReadySeconds: number, nowMs: WallMs): readonly Pod[] {
  const fresh = running.find((pod) => isOfRevision(pod, hash));
  const old = running.find((pod) => !isOfRevision(pod, hash));
  const excess = running.filter((pod) => pod !== fresh && pod !== old);
  if (fresh === undefined || old === undefined) return excess;
  const isOldDone = !isReady(old) || availableInMs(fresh, minReadySeconds, nowMs) === 0;
  return isOldDone ? [...excess, old] : excess;
}

export function isOfRevision(pod: Pod, hash: string): boolean {
  return labelsOf(pod)[hashLabel] === hash;
}

/** Returns the node of a pod, or the one that its node affinity names. */
export function targetNode(pod: Pod): string {
  const { nodeName = '' } = pod.spec;
  if (nodeName !== '') return nodeName;
  const [first = ''] = pinnedNodes(pod) ?? [];
  return first;
}

/** Sorts scheduled pods first, then by age. */
function byAge(left: Pod, right: Pod): number {
  const placed = Number((right.spec.nodeName ?? '') !== '') - Number((left.spec.nodeName ?? '') !== '');
  if (placed !== 0) return placed;
  const leftTime = left.metadata.creationTimestamp ?? '';
  const rightTime = right.metadata.creationTimestamp ?? '';
  if (leftTime !== rightTime) return leftTime < rightTime ? -1 : 1;
  return nameOf(left) < nameOf(right) ? -1 : 1;
}
