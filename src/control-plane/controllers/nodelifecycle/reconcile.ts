/**
 * Reconciles one node. A node counts as unreachable when neither its Lease nor the heartbeat in its status has changed
 * for the grace period, by the clock of this controller. Then its conditions become Unknown, its pods not ready, and it
 * gets taints. Pods whose toleration has run out are deleted. When the node reports again, it or the next reconcile
 * reverts this. While all nodes are silent, none is tainted with NoExecute.
 */

import { alignedDelayMs } from '../../../base/aligned-timers.ts';
import type { WallMs } from '../../../base/brand.ts';
import { mark } from '../../../base/marks.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { isBeingDeleted, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import { type Condition, findCondition, withCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReadContext, ReconcileContext } from '../controller.ts';
import { type ApiCall, type EventRecord, type Plan, patch, plan, remove, update } from '../plan.ts';
import { conditionPatch } from '../pod-patch.ts';
import { isFinished, isReady } from '../pod-state.ts';
import { nodeResource, podResource } from '../resources.ts';
import { isFullDisruption, type Signs, silenceOf } from './heartbeat-monitor.ts';
import { confirmsSilence, leaseRequest } from './live-lease-read.ts';
import type { NodeMemory } from './memory.ts';
import { allocateRange } from './pod-range.ts';
import { isManaged, noExecuteTaints, outOfServiceTaint, toleratedMs, wantedTaints } from './taints.ts';

export interface NodeTiming {
  /** The time without any change of Lease and status after which a node is unreachable. */
  readonly graceMs: number;
  /** The same for a node that has never reported. */
  readonly startupGraceMs: number;
  readonly monitorMs: number;
  /** The first two octets of pod addresses. Default: `10.244`. */
  readonly podNetwork?: string;
}

export interface NodeObserved extends Signs {
  readonly node: Node;
  /** Returns the pods on the node; looked up only when needed. */
  readonly pods: () => readonly Pod[];
}

type NodeContext = ReconcileContext<NodeMemory>;

/** Conditions that the kubelet reports. They become Unknown when it is silent. */
const reported = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'];

interface NodeHealth {
  /** The node with the status that this reconcile gives it. */
  readonly judged: Node;
  /** This reconcile marks the node as unreachable. */
  readonly isLost: boolean;
  readonly isSilent: boolean;
  /** All nodes are silent. */
  readonly isDisrupted: boolean;
}

/**
 * Returns the request for the Lease of a node that is about to be marked as unreachable, because the caches may be
 * outdated.
 */
export function nodeReads(
  observed: NodeObserved,
  moment: ReadContext<NodeMemory>,
  timing: NodeTiming,
): readonly RequestSubject[] {
  const { node } = observed;
  const isDue = !isMarked(node) && silenceOf(node, observed, moment) >= graceOf(node, timing);
  return isDue ? [leaseRequest(node)] : [];
}

export function reconcileNode(observed: NodeObserved, context: NodeContext, timing: NodeTiming): Plan {
  const { node } = observed;
  const verdict = judge(observed, context, timing);
  const { judged, isLost, isSilent, isDisrupted } = verdict;
  if (isLost) mark('nodeLost', nameOf(node));
  if (isLost && isDisrupted) mark('allNodesLost', nameOf(node));
  const nodeWrites = [
    ...(isLost ? [update(nodeResource, judged, 'status')] : []),
    ...specWrites(observed, context, verdict, timing.podNetwork),
  ];
  const evictsFor = noExecuteTaints(node).filter((taint) => !isDisrupted || !isManaged(taint));
  const pods = isSilent || evictsFor.length > 0 ? observed.pods() : [];
  // A kubelet that reports updates its pods itself.
  const unready = isSilent ? notReadyWrites(pods, context.wallMs) : [];
  const eviction = evict(node, pods, evictsFor, context);
  const nextMs = Math.min(alignedDelayMs(timing.monitorMs, context.monotonicMs), eviction.nextMs);
  const abandoned = isOutOfService(judged) ? pods.filter(isBeingDeleted) : [];
  const ends = abandoned.filter((pod) => !isFinished(pod)).map(failedMark);
  const removals = abandoned.map((pod) => remove(podResource, pod, { gracePeriodSeconds: 0 }));
  return plan([nodeWrites, unready, eviction.marks, eviction.deletions, ends, removals], {
    requeueAfterMs: nextMs,
    events: [...(isLost ? [notReadyEvent(node)] : []), ...eviction.events],
  });
}

function judge(observed: NodeObserved, context: NodeContext, timing: NodeTiming): NodeHealth {
  const { node } = observed;
  const { memory, monotonicMs } = context;
  // If all nodes were silent for half the grace period, the control plane was cut off or stalled, not the nodes.
  const recentMs = timing.graceMs / 2;
  memory.noteLook(monotonicMs, recentMs);
  const ready = readinessOf(node);
  const graceMs = graceOf(node, timing);
  const silenceMs = silenceOf(node, observed, context);
  const isDoubtful = (ready !== undefined && ready !== 'True') || silenceMs >= graceMs;
  const isDisrupted = isDoubtful && isFullDisruption(observed, context, recentMs);
  // A node that has just reported also ends a disruption, such as the one at the start, when no node has reported yet.
  if (isDoubtful || silenceMs < recentMs) memory.noteDisruption(isDisrupted, monotonicMs);
  // Computed again, because the end of a disruption resets all silences.
  const isOverdue = silenceOf(node, observed, context) >= graceMs;
  const isSilent =
    isOverdue && (isMarked(node) || confirmsSilence(context.responses[0], observed.leaseOf(nameOf(node))));
  const judged = isSilent ? withUnknownConditions(node, context.wallMs) : node;
  return { judged, isLost: judged !== node, isSilent, isDisrupted };
}

function readinessOf({ status }: Node): string | undefined {
  return findCondition(status?.conditions, 'Ready')?.status;
}

function isMarked(node: Node): boolean {
  return readinessOf(node) === 'Unknown';
}

function graceOf(node: Node, timing: NodeTiming): number {
  return readinessOf(node) === undefined ? timing.startupGraceMs : timing.graceMs;
}

/** Returns the node with Unknown conditions; the same object if it has them already. */
function withUnknownConditions(node: Node, wallMs: WallMs): Node {
  const known = node.status?.conditions ?? [];
  const now = timestampSeconds(wallMs);
  let conditions: readonly Condition[] = known;
  for (const type of reported) {
    const former = findCondition(conditions, type);
    if (former?.status === 'Unknown') continue;
    const [reason, message] =
      former === undefined
        ? ['NodeStatusNeverUpdated', 'Kubelet never posted node status.']
        : ['NodeStatusUnknown', 'Kubelet stopped posting node status.'];
    conditions = withCondition(conditions, {
      ...former,
      type,
      status: 'Unknown',
      reason,
      message,
      lastTransitionTime: now,
    });
  }
  return conditions === known ? node : { ...node, status: { ...node.status, conditions } };
}

/**
 * Writes the range and the taints in one patch with the resourceVersion. After a write of the status they wait for the
 * next reconcile.
 */
function specWrites(
  { node, nodes }: NodeObserved,
  { memory, wallMs }: NodeContext,
  { isLost, isDisrupted }: NodeHealth,
  podNetwork: string | undefined,
): ApiCall[] {
  if (isLost) return [];
  const spec: Record<string, unknown> = {};
  if (node.spec.podCIDR === undefined) {
    const range = allocateRange(node, nodes, memory, podNetwork);
    if (range !== null) Object.assign(spec, { podCIDR: range, podCIDRs: [range] });
  }
  const taints = wantedTaints(node, isDisrupted, wallMs);
  if (taints !== null) spec['taints'] = taints;
  if (taints !== null && isMarked(node)) mark('nodeTainted', nameOf(node));
  if (Object.keys(spec).length === 0) return [];
  const { resourceVersion } = node.metadata;
  return [patch(nodeResource, node, { metadata: { resourceVersion }, spec }, { accepts: [404] })];
}

function notReadyWrites(pods: readonly Pod[], wallMs: WallMs): ApiCall[] {
  return pods
    .filter((pod) => isReady(pod) && !isFinished(pod))
    .map((pod) =>
      conditionPatch(pod, { type: 'Ready', status: 'False', lastTransitionTime: timestampSeconds(wallMs) }),
    );
}

interface Eviction {
  readonly marks: readonly ApiCall[];
  readonly deletions: readonly ApiCall[];
  readonly events: readonly EventRecord[];
  /** The milliseconds until the next toleration runs out. */
  readonly nextMs: number;
}

function evict(
  node: Node,
  pods: readonly Pod[],
  taints: readonly Taint[],
  { memory, monotonicMs, wallMs }: NodeContext,
): Eviction {
  const intolerant = new Set<string>();
  const doomed: Pod[] = [];
  let nextMs = Number.POSITIVE_INFINITY;
  for (const pod of taints.length === 0 ? [] : pods) {
    if (isBeingDeleted(pod)) continue;
    const staysMs = toleratedMs(pod, taints);
    if (staysMs === Number.POSITIVE_INFINITY) continue;
    intolerant.add(uidOf(pod));
    const leftMs = memory.intolerantSince(nameOf(node), uidOf(pod), monotonicMs) + staysMs - monotonicMs;
    if (leftMs <= 0) doomed.push(pod);
    else nextMs = Math.min(nextMs, leftMs);
  }
  if (doomed.length > 0) mark('podEvicted', nameOf(node));
  memory.keepIntolerant(nameOf(node), intolerant);
  return {
    marks: doomed.map((pod) => disruptionMark(pod, wallMs)),
    deletions: doomed.map((pod) => remove(podResource, pod)),
    events: doomed.map((pod) => ({
      object: pod,
      type: 'Normal',
      reason: 'TaintManagerEviction',
      message: `Marking for deletion Pod ${namespaceOf(pod)}/${nameOf(pod)}`,
    })),
    nextMs,
  };
}

/**
 * Tells whether an administrator has marked the node as shut down. Its kubelet will never report that its pods have
 * ended.
 * Models pkg/controller/podgc gcTerminating.
 */
function isOutOfService({ spec, status }: Node): boolean {
  const isReadyNode = findCondition(status?.conditions, 'Ready')?.status === 'True';
  return !isReadyNode && (spec.taints ?? []).some(({ key }) => key === outOfServiceTaint);
}

function failedMark(pod: Pod): ApiCall {
  const body = { metadata: { uid: pod.metadata.uid }, status: { phase: 'Failed' } };
  return patch(podResource, pod, body, { subresource: 'status', accepts: [404, 409] });
}

function disruptionMark(pod: Pod, wallMs: WallMs): ApiCall {
  return conditionPatch(pod, {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'DeletionByTaintManager',
    message: 'Taint manager: deleting due to NoExecute taint',
    lastTransitionTime: timestampSeconds(wallMs),
  });
}

function notReadyEvent(node: Node): EventRecord {
  const message = `Node ${nameOf(node)} status is now: NodeNotReady`;
  return { object: node, type: 'Normal', reason: 'NodeNotReady', message };
}
