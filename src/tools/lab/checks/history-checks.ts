/** What must hold in every step of a history in which users only do what the workload `apps` does. */
import { controllerOf, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import { pinnedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import { boundOnce, ordinalOnce } from '../invariants/built-in.ts';
import { hasEnded, isActive } from './cluster-state.ts';
import type { History } from './history.ts';
import { fits } from './pod-rules.ts';
import { checkReplicaSets, checkRollouts } from './rollouts.ts';

export interface HistoryFacts {
  /** The nodes that no fault has reached. */
  readonly untouched: ReadonlySet<string>;
  /** The nodes whose containers no fault has ended. */
  readonly unbroken: ReadonlySet<string>;
  /** The uids of the pods that a user has deleted without a grace period. */
  readonly forced: ReadonlySet<string>;
}

/** Each check returns the violations of its claim. */
export const historyChecks = {
  'a pod is bound once, to a node that has room for it': checkBindings,
  'a pod is removed only when its containers have ended': checkRemovals,
  'pods on nodes without faults are not evicted': checkEvictions,
  'containers are restarted only if they have ended': checkRestarts,
  'no ReplicaSet has more pods than replicas': checkReplicaSets,
  'rollouts keep to maxSurge and maxUnavailable': checkRollouts,
  'a DaemonSet has one pod on a node': checkDaemons,
  'a Job counts each succeeded pod once': checkJobs,
  'evictions keep to the disruption budgets': checkBudgets,
  'a disk has one node and one claim': checkDisks,
} satisfies Readonly<Record<string, (history: History, facts: HistoryFacts) => readonly string[]>>;

function checkBindings(history: History): string[] {
  const isMoved = boundOnce();
  const nodes = new Map<string, Node>();
  const bound = new Map<string, Pod>();
  return history.entries.flatMap(({ resource, object, previous, revision }) => {
    if (resource === 'nodes' && object !== null) nodes.set(nameOf(object), object as Node);
    if (resource !== 'pods') return [];
    const pod = (object ?? previous) as Pod;
    const { nodeName = '' } = pod.spec;
    const node = bound.has(uidOf(pod)) ? undefined : nodes.get(nodeName);
    const moved = isMoved({ type: object === null ? 'delete' : 'put', object: pod });
    if (object === null || hasEnded(pod) || nodeName === '') bound.delete(uidOf(pod));
    else bound.set(uidOf(pod), pod);
    if (moved !== null) return [`${moved}, at revision ${revision}`];
    if (node === undefined || !bound.has(uidOf(pod))) return [];
    const pods = [...bound.values()].filter(({ spec }) => spec.nodeName === nodeName);
    return fits(node, pods) ? [] : [`${nameOf(pod)} does not fit on ${nodeName} at revision ${revision}`];
  });
}

function checkRemovals(history: History, { forced }: HistoryFacts): string[] {
  return history.of('pods').flatMap(({ object, previous, revision }) => {
    const isJudged = object === null && previous !== null && !forced.has(uidOf(previous));
    const fault = isJudged ? ordinalOnce({ type: 'delete', object: previous as Pod }) : null;
    return fault === null ? [] : [`${fault}, at revision ${revision}`];
  });
}

function checkEvictions(history: History, { untouched }: HistoryFacts): string[] {
  return history.of('pods').flatMap(({ object, revision }) => {
    const { spec, status } = (object ?? {}) as Partial<Pod>;
    const { reason = '' } = findCondition(status?.conditions, 'DisruptionTarget') ?? {};
    const isWrong = object !== null && untouched.has(spec?.nodeName ?? '') && reason.startsWith('DeletionBy');
    return isWrong ? [`${nameOf(object)} on ${spec?.nodeName} was evicted at ${revision}: ${reason}`] : [];
  });
}

/** Only the containers of Jobs end by themselves. */
function checkRestarts(history: History, { unbroken }: HistoryFacts): string[] {
  return history.of('pods').flatMap(({ object, previous, revision }) => {
    if (object === null || previous === null) return [];
    const [pod, before] = [object as Pod, previous as Pod];
    const where = `${nameOf(pod)} on ${pod.spec.nodeName} at ${revision}`;
    if (hasEnded(before) && pod.status?.phase !== before.status?.phase) return [`${where} had ended already`];
    const [now] = pod.status?.containerStatuses ?? [];
    const [then] = before.status?.containerStatuses ?? [];
    if (!then?.containerID || !now?.containerID || !unbroken.has(pod.spec.nodeName ?? '')) return [];
    if (now.restartCount < then.restartCount) return [`${where} counts fewer restarts than before`];
    const isRestarted = now.containerID !== then.containerID || now.restartCount > 0;
    return isRestarted && pod.spec.restartPolicy !== 'OnFailure' ? [`${where} was restarted`] : [];
  });
}

/** Never two pods of a DaemonSet on one node, but for one that is going. */
function checkDaemons(history: History): string[] {
  const places = new Map<string, Set<string>>();
  return history.of('pods').flatMap(({ object, previous, revision }) => {
    const pod = (object ?? previous) as Pod;
    const owner = controllerOf(pod);
    if (owner?.kind !== 'DaemonSet') return [];
    const place = `${owner.name} ${owner.uid} on ${[...(pinnedNodes(pod) ?? [pod.spec.nodeName])]}`;
    const present = places.get(place) ?? new Set<string>();
    places.set(place, present);
    if (object === null || !isActive(pod)) present.delete(uidOf(pod));
    else if (!present.has(uidOf(pod))) {
      present.add(uidOf(pod));
      if (present.size > 1) return [`${nameOf(pod)} at ${revision} is pod ${present.size} of ${place}`];
    }
    return [];
  });
}

/** A Job's counts only grow, count no pod that did not succeed, and never exceed what was asked for. */
function checkJobs(history: History): string[] {
  const succeeded = new Map<string, Set<string>>();
  for (const { object } of history.of('pods')) {
    if (object === null || (object as Pod).status?.phase !== 'Succeeded') continue;
    const owner = controllerOf(object)?.uid ?? '';
    succeeded.set(owner, (succeeded.get(owner) ?? new Set<string>()).add(uidOf(object)));
  }
  return history.of('jobs').flatMap(({ object, previous, revision }) => {
    if (object === null) return [];
    const { spec, status } = object as Job;
    const count = status?.succeeded ?? 0;
    const before = uidOf(previous ?? object) === uidOf(object) ? ((previous as Job | null)?.status?.succeeded ?? 0) : 0;
    const where = `${nameOf(object)} at ${revision}`;
    if (count < before) return [`${where} counts ${count} after ${before}`];
    if (count > (spec.completions ?? 1)) return [`${where} counts ${count} of ${spec.completions}`];
    const real = succeeded.get(uidOf(object))?.size ?? 0;
    return count > real ? [`${where} counts ${count}, and ${real} pods ever succeeded`] : [];
  });
}

/** No budget is overdrawn, and a healthy pod goes by request only if its budget has granted that very pod. */
function checkBudgets(history: History): string[] {
  const budgets = new Map<string, PodDisruptionBudget>();
  const violations: string[] = [];
  for (const { resource, object, previous, revision } of history.entries) {
    if (resource === 'poddisruptionbudgets') {
      const name = nameOf(object ?? (previous as PodDisruptionBudget));
      if (object === null) budgets.delete(name);
      else budgets.set(name, object as PodDisruptionBudget);
      const allowed = (object as PodDisruptionBudget | null)?.status?.disruptionsAllowed ?? 0;
      if (allowed < 0) violations.push(`budget ${name} at ${revision} allows ${allowed}`);
    } else if (resource === 'pods' && object !== null && previous !== null) {
      const wrong = evictionFault(object as Pod, previous as Pod, budgets);
      if (wrong !== null) violations.push(`${wrong} at ${revision}`);
    }
  }
  return violations;
}

function evictionFault(pod: Pod, before: Pod, budgets: ReadonlyMap<string, PodDisruptionBudget>): string | null {
  const reason = 'EvictionByEvictionAPI';
  const wasMarked = findCondition(before.status?.conditions, 'DisruptionTarget')?.reason === reason;
  const isMarked = findCondition(pod.status?.conditions, 'DisruptionTarget')?.reason === reason;
  if (wasMarked || !isMarked || !isConditionTrue(before.status?.conditions, 'Ready')) return null;
  // A pod that is being deleted already needs no grant.
  if (isBeingDeleted(before)) return null;
  const budget = budgets.get(pod.metadata.labels?.['app'] ?? '');
  if (budget === undefined || nameOf(pod) in (budget.status?.disruptedPods ?? {})) return null;
  return `${nameOf(pod)} was evicted without a grant of its budget`;
}

/** A disk is at no two nodes at once, and is never handed from one claim to another. */
function checkDisks(history: History): string[] {
  const holders = new Map<string, string>();
  const claims = new Map<string, string>();
  return history.entries.flatMap(({ resource, object, previous, revision }) => {
    if (resource === 'volumeattachments') {
      const { spec, status } = (object ?? previous) as unknown as VolumeAttachment;
      const disk = spec.source.persistentVolumeName ?? '';
      const holder = holders.get(disk);
      if (object === null && holder === spec.nodeName) holders.delete(disk);
      if (object === null || status?.attached !== true || holder === spec.nodeName) return [];
      holders.set(disk, spec.nodeName);
      return holder === undefined ? [] : [`${disk} at ${revision} is attached to ${holder} and ${spec.nodeName}`];
    }
    if (resource !== 'persistentvolumes' || object === null) return [];
    const { uid = '' } = (object as PersistentVolume).spec?.claimRef ?? {};
    const former = claims.get(nameOf(object)) ?? uid;
    claims.set(nameOf(object), former || uid);
    return former === uid || former === '' ? [] : [`${nameOf(object)} at ${revision} goes from ${former} to ${uid}`];
  });
}
