/** What must hold after each change in a history in which users only do what the built-in workloads do. */

import { controllerOf, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import { pinnedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import { boundOnce, ordinalOnce } from '../invariants/built-in.ts';
import { hasEnded, isActive, isReady } from './cluster-state.ts';
import type { Entry, HistoryCheck, Violation } from './history.ts';
import { PodCensus } from './history.ts';
import { fits } from './pod-rules.ts';
import { checkReplicaSets, checkRollouts } from './rollouts.ts';

/** Each function returns a new check. `forced` has the uids of the pods that a user deletes without a grace period. */
export const historyChecks = {
  'no pod is bound twice': checkBindings,
  'no node gets more pods than it has room for': checkRoom,
  'a pod is removed only when its containers have ended': checkRemovals,
  'pods on nodes without faults are not evicted': () => ofPods(checkEviction),
  'containers are restarted only if they have ended': () => ofPods(checkRestart),
  'no ReplicaSet has more pods than replicas': checkReplicaSets,
  'rollouts keep to maxSurge and maxUnavailable': checkRollouts,
  'the pods of a StatefulSet start in order': checkOrdinals,
  'a DaemonSet has one pod on a node': checkDaemons,
  'no Job runs more pods at a time than its parallelism': () => checkJobPods('parallelism', isActive),
  'no Job starts more pods than it needs': () => checkJobPods('completions', isUseful),
  'a Job counts each succeeded pod once': checkJobCounts,
  'evictions keep to the disruption budgets': checkBudgets,
  'a disk has one node and one claim': checkDisks,
} satisfies Readonly<Record<string, (forced: ReadonlySet<string>) => HistoryCheck>>;

export type HistoryClaim = keyof typeof historyChecks;

/** For a deletion, the check gets the last state of the pod. */
function ofPods(check: (pod: Pod, entry: Entry) => Violation | null): HistoryCheck {
  return (entry) => (entry.resource === 'pods' ? check((entry.object ?? entry.previous) as Pod, entry) : null);
}

function checkBindings(): HistoryCheck {
  const isMoved = boundOnce();
  return ofPods((pod, { object }) => isMoved({ type: object === null ? 'delete' : 'put', object: pod }));
}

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

function checkRemovals(forced: ReadonlySet<string>): HistoryCheck {
  return ofPods((pod, { object }) =>
    object === null && !forced.has(uidOf(pod)) ? ordinalOnce({ type: 'delete', object: pod }) : null,
  );
}

function checkEviction(pod: Pod, { object }: Entry): Violation | null {
  const { reason = '' } = findCondition(pod.status?.conditions, 'DisruptionTarget') ?? {};
  const node = pod.spec.nodeName ?? '';
  const isEvicted = object !== null && reason.startsWith('DeletionBy');
  return isEvicted ? { node, ifNodeIs: 'untouched', text: `${nameOf(pod)} on ${node} was evicted: ${reason}` } : null;
}

/** Only the containers of Jobs end by themselves. */
function checkRestart(pod: Pod, { object, previous }: Entry): Violation | null {
  if (object === null || previous === null) return null;
  const [before, node] = [previous as Pod, pod.spec.nodeName ?? ''];
  const where = `${nameOf(pod)} on ${node}`;
  if (hasEnded(before) && pod.status?.phase !== before.status?.phase) return `${where} had ended already`;
  const [now] = pod.status?.containerStatuses ?? [];
  const [then] = before.status?.containerStatuses ?? [];
  if (!then?.containerID || !now?.containerID) return null;
  const ofNode = { node, ifNodeIs: 'unbroken' } as const;
  if (now.restartCount < then.restartCount) return { text: `${where} counts fewer restarts than before`, ...ofNode };
  const isRestarted = now.containerID !== then.containerID || now.restartCount > 0;
  return isRestarted && pod.spec.restartPolicy !== 'OnFailure' ? { text: `${where} was restarted`, ...ofNode } : null;
}

/** A set with the policy OrderedReady creates a pod only after the one before it has been ready. */
function checkOrdinals(): HistoryCheck {
  const wereReady = new Set<string>();
  return ofPods((pod, { previous, history }) => {
    const [name, set] = [nameOf(pod), history.ownerOf<StatefulSet>(pod, 'statefulsets')];
    if (set?.spec.podManagementPolicy !== 'OrderedReady') return null;
    if (isReady(pod)) wereReady.add(`${uidOf(set)} ${name}`);
    const former = name.replace(/\d+$/, (ordinal) => String(Number(ordinal) - 1));
    const isInTurn = previous !== null || name.endsWith('-0') || wereReady.has(`${uidOf(set)} ${former}`);
    return isInTurn ? null : `${name} exists, but ${former} has not been ready`;
  });
}

/** Never two pods of a DaemonSet on one node, but for one that is going. */
function checkDaemons(): HistoryCheck {
  const census = new PodCensus();
  return ofPods((pod, { object }) => {
    const owner = controllerOf(pod);
    if (owner?.kind !== 'DaemonSet') return null;
    const place = `${owner.name} ${owner.uid} on ${[...(pinnedNodes(pod) ?? [pod.spec.nodeName])]}`;
    const count = census.take(place, pod, object !== null && isActive(pod));
    return count > 1 ? `${nameOf(pod)} is pod ${count} of ${place}` : null;
  });
}

/** A Job has at most as many pods that count as a field of its spec says. */
function checkJobPods(field: 'parallelism' | 'completions', counts: (pod: Pod) => boolean): HistoryCheck {
  const census = new PodCensus();
  return ofPods((pod, { object, history }) => {
    const count = census.take(controllerOf(pod)?.uid ?? '', pod, object !== null && counts(pod));
    const limit = history.ownerOf<Job>(pod, 'jobs')?.spec[field] ?? Infinity;
    return count > limit ? `${nameOf(pod)} is pod ${count} of a Job with ${field} ${limit}` : null;
  });
}

function isUseful(pod: Pod): boolean {
  return pod.status?.phase !== 'Failed' && !isBeingDeleted(pod);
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
    const [count, before] = [status?.succeeded ?? 0, (previous as Job | null)?.status?.succeeded ?? 0];
    const counts = `${nameOf(object)} counts ${count}`;
    if (count < before) return `${counts} after ${before}`;
    if (count > (spec.completions ?? 1)) return `${counts} of ${spec.completions}`;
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
      return evictionFault(object as Pod, previous as Pod, budget);
    }
    const allowed = (object as PodDisruptionBudget).status?.disruptionsAllowed ?? 0;
    return allowed < 0 ? `budget ${nameOf(object)} allows ${allowed}` : null;
  };
}

function evictionFault(pod: Pod, before: Pod, budget: PodDisruptionBudget | undefined): string | null {
  const reason = 'EvictionByEvictionAPI';
  const wasMarked = findCondition(before.status?.conditions, 'DisruptionTarget')?.reason === reason;
  const isMarked = findCondition(pod.status?.conditions, 'DisruptionTarget')?.reason === reason;
  if (wasMarked || !isMarked || !isConditionTrue(before.status?.conditions, 'Ready')) return null;
  // A pod that is being deleted already needs no grant.
  if (isBeingDeleted(before)) return null;
  if (budget === undefined || nameOf(pod) in (budget.status?.disruptedPods ?? {})) return null;
  return `${nameOf(pod)} was evicted without a grant of its budget`;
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
