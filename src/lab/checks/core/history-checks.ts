/**
 * Invariants about Kubernetes' controllers, scheduler and kubelets that are checked after each change of an object.
 * They assume that users only do what the lab's built-in workloads do, so these workloads select them by name (see
 * `stress/history-invariants.ts`). The checks that hold for any user are in `universal-checks.ts`.
 */

import { controllerOf, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { type DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import { pinnedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import { statusesOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import { hasEnded, isActive, isReady, isTracked } from './cluster-state.ts';
import {
  allowingLateCreations,
  changesOf,
  type Entry,
  type HistoryCheck,
  type HistoryRule,
  ofPods,
  PodCensus,
  podsOf,
  podsWith,
  Recent,
  type Violation,
} from './history.ts';
import { ordinalOnce } from './invariants/built-in.ts';
import { checkGrace, checkTolerations, noExecuteTaints } from './node-checks.ts';
import { admits, fits, shortSeconds } from './pod-rules.ts';
import { checkReplicaSets, checkRollouts } from './rollouts.ts';
import {
  checkAddresses,
  checkBudgetStatus,
  checkController,
  checkCreations,
  checkJobEnds,
  checkPodMemory,
  checkRetention,
} from './status-checks.ts';
import { universalChecks } from './universal-checks.ts';

export interface HistoryFacts {
  /** The uids of the pods that a user deletes without a grace period. */
  readonly forced: ReadonlySet<string>;
  readonly nodeGraceMs: number;
  readonly evictionSeconds: number;
}

function rule(
  concerns: (entry: Entry) => boolean,
  begin: (facts: HistoryFacts) => HistoryCheck,
): HistoryRule<HistoryFacts> {
  return { concerns, begin };
}

/** Returns a rule about the pods that controllers create, from which a fault can exempt a late creation. */
const creationRule: typeof rule = (concerns, begin) => rule(concerns, (facts) => allowingLateCreations(begin(facts)));

const boundPods = podsWith(({ spec }) => spec.nodeName);
const startedPods = podsWith(({ status }) => status?.containerStatuses?.some(({ containerID }) => containerID));

export const historyChecks = {
  ...universalChecks,
  'no node gets more pods than it has room for': rule(boundPods, checkRoom),
  'a pod is bound only to a node that allows it': rule(boundPods, checkChoices),
  'a node accepts a pod that fits exactly': rule(
    podsWith((pod) => nameOf(pod).startsWith(fillerPrefix) && pod.spec.nodeName),
    checkAdmission,
  ),
  'a ReplicaSet with replicas is deleted only with its owner': rule(changesOf('replicasets'), () => checkCollection),
  'a pod is removed only when its containers have ended': rule(
    podsWith((_, { object }) => object === null),
    checkRemovals,
  ),
  'pods on nodes without faults are not evicted': rule(boundPods, checkEvictions),
  'containers are restarted only if they have ended': rule(startedPods, () => ofPods(checkRestart)),
  'no ReplicaSet has more pods than replicas': creationRule(podsOf('ReplicaSet'), checkReplicaSets),
  'rollouts keep to maxSurge and maxUnavailable': rule(changesOf('replicasets'), checkRollouts),
  'the pods of a StatefulSet start in order': rule(podsOf('StatefulSet'), checkOrdinals),
  'a DaemonSet has one pod on a node': creationRule(podsOf('DaemonSet'), checkDaemons),
  'no Job runs more pods at a time than its parallelism': creationRule(podsOf('Job'), () =>
    checkJobPods('parallelism', isActive),
  ),
  'no Job starts more pods than it needs': creationRule(podsOf('Job'), checkJobStarts),
  'a Job counts each succeeded pod once': rule(changesOf('jobs'), checkJobCounts),
  'evictions keep to the disruption budgets': rule(changesOf('poddisruptionbudgets'), checkBudgets),
  'a disk has one node and one claim': rule(changesOf('persistentvolumes'), checkDisks),
  'a pod keeps its controller': rule(podsWith(controllerOf), () => checkController),
  'a kubelet forgets nothing about running pods': rule(startedPods, () => checkPodMemory),
  'a Job fails only for a reason, and ends once': rule(changesOf('jobs'), checkJobEnds),
  'controllers create only pods that are asked for': creationRule(podsWith(controllerOf), checkCreations),
  'claims are protected and retained': rule(changesOf('persistentvolumeclaims'), () => checkRetention),
  'a disruption budget keeps its minimum': rule(changesOf('poddisruptionbudgets'), () => checkBudgetStatus),
  'no address is given twice': rule(changesOf('services'), checkAddresses),
  'a node is lost only after its grace period': rule(changesOf('leases'), ({ nodeGraceMs }) => checkGrace(nodeGraceMs)),
  'a pod stays for as long as it tolerates a taint': rule(
    ({ resource, object }) => resource === 'nodes' && noExecuteTaints(object).length > 0,
    checkTolerations,
  ),
} satisfies Readonly<Record<string, HistoryRule<HistoryFacts>>>;

/** The workload creates pods with this prefix only while no other pod is being scheduled or removed. */
export const fillerPrefix = 'filler-';
/**
 * How old the scheduler's view of a node may be when its binding is stored. This is much longer than the lag of a
 * cache, because the request can wait for a master.
 */
const bindingMs = 10_000;
/**
 * How long earlier states of a node are remembered. The scheduler reconnects its watches independently, so it can see a
 * new pod before it sees a much older taint.
 */
const deadWatchMs = 120_000;
/** The time in which a kubelet finds a working API server. */
const failoverMs = 6_000;

export type HistoryClaim = keyof typeof historyChecks;

function checkRoom(): HistoryCheck {
  const bound = new Map<string, Pod>();
  return ofPods((pod, { object, history }) => {
    const { nodeName = '' } = pod.spec;
    const node = bound.has(uidOf(pod)) ? undefined : history.get<Node>('nodes', nodeName);
    if (object === null || hasEnded(pod) || nodeName === '') bound.delete(uidOf(pod));
    else bound.set(uidOf(pod), pod);
    if (node === undefined || !bound.has(uidOf(pod))) return null;
    const pods = [...bound.values()].filter(({ spec }) => spec.nodeName === nodeName);
    return fits(node, pods) ? null : `${nameOf(pod)} does not fit on ${nodeName}`;
  });
}

/** Checks that the node's labels, taints and cordon allowed the pod recently, or before a fault that still lasts. */
function checkChoices(): HistoryCheck {
  const nodes = new Map<string, Recent<Node>>();
  return ({ resource, object, previous, atMs }) => {
    if (resource === 'nodes' && object !== null)
      nodes.set(nameOf(object), (nodes.get(nameOf(object)) ?? new Recent(deadWatchMs)).add(atMs, object as Node));
    if (resource !== 'pods' || object === null || previous === null || (previous as Pod).spec.nodeName) return null;
    const pod = object as Pod;
    const allows = (node: Node): boolean =>
      admits(node, pod) && (!node.spec?.unschedulable || controllerOf(pod)?.kind === 'DaemonSet');
    const recent = nodes.get(pod.spec.nodeName ?? '');
    if (recent === undefined) return null;
    const text = `${nameOf(pod)} must not run on ${pod.spec.nodeName}`;
    const sinceMs = recent.lastMs(atMs, allows);
    if (sinceMs === null) return text;
    return atMs - sinceMs <= bindingMs ? null : { text, node: '', effects: ['lag'], sinceMs, isThroughout: true };
  };
}

/**
 * Checks that no kubelet rejects a filler pod for lack of resources (`OutOf...`). That is allowed shortly after a pod
 * without a grace period was deleted from the node, because that pod still holds its resources for a moment.
 */
function checkAdmission(): HistoryCheck {
  const vacatedMs = new Map<string | undefined, number>();
  return ofPods((pod, { object, atMs }) => {
    const { nodeName, terminationGracePeriodSeconds } = pod.spec;
    if (object === null && terminationGracePeriodSeconds === 0) vacatedMs.set(nodeName, atMs);
    const isRefused = nameOf(pod).startsWith(fillerPrefix) && pod.status?.reason?.startsWith('OutOf');
    return isRefused && object !== null && atMs - (vacatedMs.get(nodeName) ?? -Infinity) > shortSeconds * 1_000
      ? `${nodeName} has refused ${nameOf(pod)}`
      : null;
  });
}

/** Checks that a ReplicaSet with replicas is deleted only if the Deployment that owns it is gone or being deleted. */
function checkCollection({ resource, object, previous, history }: Entry): Violation | null {
  const set = previous as ReplicaSet | null;
  if (resource !== 'replicasets' || set === null || isBeingDeleted(set) || set.spec.replicas === 0) return null;
  if (object !== null && !isBeingDeleted(object)) return null;
  const owner = controllerOf(set) === undefined ? set : history.ownerOf(set, 'deployments');
  return owner === undefined || isBeingDeleted(owner) ? null : `${nameOf(set)} was deleted for no reason`;
}

function checkRemovals({ forced }: HistoryFacts): HistoryCheck {
  return ofPods((pod, { object }) =>
    object === null && !forced.has(uidOf(pod)) && pod.spec.terminationGracePeriodSeconds !== 0
      ? ordinalOnce({ type: 'delete', object: pod })
      : null,
  );
}

/** Only a user's taint is a reason to evict the pods of a node without faults. */
function checkEvictions({ nodeGraceMs, evictionSeconds }: HistoryFacts): HistoryCheck {
  const silenceMs = nodeGraceMs + evictionSeconds * 1_000;
  const effects = [
    'nodeOutage',
    'lostHeartbeats',
    'wrongTime',
    ...(silenceMs < failoverMs ? (['lag'] as const) : []),
  ] as const;
  const tainted = new Set<string>();
  const isOfUser = ({ key, effect }: Taint): boolean => effect === 'NoExecute' && !key.includes('kubernetes.io/');
  return ({ resource, object, atMs, history }) => {
    if (resource === 'nodes' && (object as Node | null)?.spec?.taints?.some(isOfUser))
      tainted.add(nameOf(object as Node));
    if (resource !== 'pods' || object === null) return null;
    const {
      spec: { nodeName: node = '' },
      status,
    } = object as Pod;
    const { reason = '' } = findCondition(status?.conditions, 'DisruptionTarget') ?? {};
    const text = `${nameOf(object)} on ${node} was evicted: ${reason}`;
    return reason.startsWith('DeletionBy') && !tainted.has(node) && history.get('nodes', node) !== undefined
      ? { text, node, effects, sinceMs: atMs - silenceMs }
      : null;
  };
}

/** Only the containers of Jobs end by themselves. */
function checkRestart(pod: Pod, { object, previous, createdMs }: Entry): Violation | null {
  if (object === null || previous === null) return null;
  const before = previous as Pod;
  const node = pod.spec.nodeName ?? '';
  const where = `${nameOf(pod)} on ${node}`;
  if (hasEnded(before) && pod.status?.phase !== before.status?.phase) return `${where} had already terminated`;
  const ofNode = { node, effects: ['endedContainers'], sinceMs: createdMs } as const;
  for (const now of statusesOf(pod)) {
    const then = statusesOf(before).find(({ name }) => name === now.name);
    if (!then?.containerID || !now.containerID) continue;
    if (now.restartCount < then.restartCount) return { text: `${where} counts fewer restarts than before`, ...ofNode };
    const isRestarted = now.containerID !== then.containerID || now.restartCount > 0;
    if (isRestarted && pod.spec.restartPolicy !== 'OnFailure') return { text: `${where} was restarted`, ...ofNode };
  }
  return null;
}

/** A set with the policy OrderedReady creates a pod only after the one before it has been ready. */
function checkOrdinals(): HistoryCheck {
  const wereReady = new Set<string>();
  return ofPods((pod, { previous, history }) => {
    const name = nameOf(pod);
    const set = history.ownerOf<StatefulSet>(pod, 'statefulsets');
    if (set?.spec.podManagementPolicy !== 'OrderedReady') return null;
    if (isReady(pod)) wereReady.add(`${uidOf(set)} ${name}`);
    const former = name.replace(/\d+$/, (ordinal) => String(Number(ordinal) - 1));
    const isInTurn =
      previous !== null ||
      name.endsWith(`-${set.spec.ordinals?.start ?? 0}`) ||
      wereReady.has(`${uidOf(set)} ${former}`);
    return isInTurn ? null : `${name} exists, but ${former} has not been ready`;
  });
}

/** Never two pods of a DaemonSet on one node, but for one that is going, or a surge. */
function checkDaemons(): HistoryCheck {
  const census = new PodCensus();
  const surging = new Set<string | undefined>();
  return ofPods((pod, entry) => {
    const owner = controllerOf(pod);
    if (entry.history.ownerOf<DaemonSet>(pod, 'daemonsets')?.spec.updateStrategy?.rollingUpdate?.maxSurge)
      surging.add(owner?.uid);
    const key = `${owner?.name} ${owner?.uid} on ${[...(pinnedNodes(pod) ?? [pod.spec.nodeName])]}`;
    const count = census.take(key, pod, entry, owner?.kind === 'DaemonSet' && isActive(pod));
    return count > (surging.has(owner?.uid) ? 2 : 1) ? `${nameOf(pod)} is pod ${count} of ${key}` : null;
  });
}

/** A Job has at most as many pods that count as a field of its spec says. */
function checkJobPods(field: 'parallelism' | 'completions', counts: (pod: Pod, entry: Entry) => boolean): HistoryCheck {
  const census = new PodCensus();
  return ofPods((pod, entry) => {
    const count = census.take(controllerOf(pod)?.uid ?? '', pod, entry, counts(pod, entry));
    const limit = entry.history.ownerOf<Job>(pod, 'jobs')?.spec[field] ?? Infinity;
    return count > limit ? `${nameOf(pod)} is pod ${count} of a Job with ${field} ${limit}` : null;
  });
}

/**
 * A Job gives up a pod in two writes: it removes the finalizer, then it deletes the pod. If its controller dies between
 * them, the pod can succeed without being counted, as in Kubernetes.
 */
function checkJobStarts(): HistoryCheck {
  const givenUp = new Set<string>();
  return checkJobPods('completions', (pod, { previous }) => {
    if (previous !== null && isTracked(previous as Pod) && !isTracked(pod) && !hasEnded(pod)) givenUp.add(uidOf(pod));
    return pod.status?.phase !== 'Failed' && !isBeingDeleted(pod) && !givenUp.has(uidOf(pod));
  });
}

/** A Job's counts only grow, count no pod that did not succeed, and never exceed what was asked for. */
function checkJobCounts(): HistoryCheck {
  const succeeded = new Map<string, Set<string>>();
  return ({ resource, object, previous }) => {
    if (resource === 'pods' && object !== null && (object as Pod).status?.phase === 'Succeeded') {
      const owner = controllerOf(object)?.uid ?? '';
      succeeded.set(owner, (succeeded.get(owner) ?? new Set<string>()).add(uidOf(object)));
    }
    if (resource === 'jobs' && object === null) succeeded.delete(uidOf(previous as Job));
    if (resource !== 'jobs' || object === null) return null;
    const { spec, status } = object as Job;
    const count = status?.succeeded ?? 0;
    const before = (previous as Job | null)?.status?.succeeded ?? 0;
    const counts = `${nameOf(object)} counts ${count}`;
    if (count < before) return `${counts} after ${before}`;
    if (count > (spec.completions ?? Infinity)) return `${counts} of ${spec.completions}`;
    const real = succeeded.get(uidOf(object))?.size ?? 0;
    return count > real ? `${counts}, and ${real} pods have succeeded` : null;
  };
}

/** No budget is overdrawn, and a healthy pod goes by request only if its budget has granted that very pod. */
function checkBudgets(): HistoryCheck {
  return ({ resource, object, previous, history }) => {
    if (object === null) return null;
    if (resource === 'pods' && previous !== null) {
      const budget = history.get<PodDisruptionBudget>('poddisruptionbudgets', object.metadata.labels?.['app'] ?? '');
      return evictionProblem(object as Pod, previous as Pod, budget);
    }
    const allowed = (object as PodDisruptionBudget).status?.disruptionsAllowed ?? 0;
    return allowed < 0 ? `budget ${nameOf(object)} allows ${allowed}` : null;
  };
}

function evictionProblem(pod: Pod, before: Pod, budget: PodDisruptionBudget | undefined): string | null {
  const reason = 'EvictionByEvictionAPI';
  const wasMarked = findCondition(before.status?.conditions, 'DisruptionTarget')?.reason === reason;
  const isMarked = findCondition(pod.status?.conditions, 'DisruptionTarget')?.reason === reason;
  if (wasMarked || !isMarked || !isConditionTrue(before.status?.conditions, 'Ready')) return null;
  // A pod that is being deleted already needs no grant.
  if (isBeingDeleted(before)) return null;
  if (budget === undefined || nameOf(pod) in (budget.status?.disruptedPods ?? {})) return null;
  return `${nameOf(pod)} was evicted although its disruption budget did not allow it`;
}

/** A disk is at no two nodes at once, and is never handed from one claim to another. */
function checkDisks(): HistoryCheck {
  const holders = new Map<string, string>();
  const claims = new Map<string, string>();
  return ({ resource, object, previous }) => {
    if (resource === 'volumeattachments') {
      const { spec, status } = (object ?? previous) as unknown as VolumeAttachment;
      const disk = spec.source.persistentVolumeName ?? '';
      const holder = holders.get(disk);
      if (object === null && holder === spec.nodeName) holders.delete(disk);
      if (object === null || status?.attached !== true || holder === spec.nodeName) return null;
      holders.set(disk, spec.nodeName);
      return holder === undefined ? null : `${disk} is attached to ${holder} and ${spec.nodeName}`;
    }
    if (resource !== 'persistentvolumes' || object === null) return null;
    const { uid = '' } = (object as PersistentVolume).spec?.claimRef ?? {};
    const former = claims.get(nameOf(object)) ?? uid;
    claims.set(nameOf(object), former || uid);
    return former === uid || former === '' ? null : `${nameOf(object)} goes from ${former} to ${uid}`;
  };
}
