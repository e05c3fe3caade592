/**
 * Computes the next size of each ReplicaSet of a Deployment. The functions return only the sizes that change. A rolling
 * update never has more than replicas + maxSurge pods, and keeps at least replicas - maxUnavailable available.
 * Models kubernetes pkg/controller/deployment/{rolling,sync}.go and util/deployment_util.go.
 */

import { assert } from '../../../base/assert.ts';
import { scaledValue } from '../../../kubernetes/api/int-or-string.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import { desiredReplicas, maxReplicas } from './annotations.ts';

export type Sizes = ReadonlyMap<ReplicaSet, number>;

/** The ReplicaSet of the Deployment's current template, and the others, oldest first. */
export interface ReplicaSets {
  readonly current: ReplicaSet | null;
  readonly old: readonly ReplicaSet[];
}

export function replicasOf({ spec }: Deployment | ReplicaSet): number {
  return spec.replicas ?? 1;
}

export function allOf({ current, old }: ReplicaSets): readonly ReplicaSet[] {
  return current === null ? old : [...old, current];
}

export function totalReplicas(sets: readonly ReplicaSet[]): number {
  return sets.reduce((sum, set) => sum + replicasOf(set), 0);
}

export function isRolling(deployment: Deployment): boolean {
  return (deployment.spec.strategy?.type ?? 'RollingUpdate') === 'RollingUpdate';
}

/** Returns how many pods above `replicas` may exist during an update. */
export function maxSurge(deployment: Deployment): number {
  return isRolling(deployment) ? fenceposts(deployment).surge : 0;
}

/** Returns how many pods below `replicas` may be unavailable during an update. */
export function maxUnavailable(deployment: Deployment): number {
  if (!isRolling(deployment) || replicasOf(deployment) === 0) return 0;
  return Math.min(fenceposts(deployment).unavailable, replicasOf(deployment));
}

/** If both values are rounded to zero, one pod may be unavailable. Otherwise an update could not begin. */
function fenceposts({ spec }: Deployment): { readonly surge: number; readonly unavailable: number } {
  const { maxSurge = '25%', maxUnavailable = '25%' } = spec.strategy?.rollingUpdate ?? {};
  const desired = spec.replicas ?? 1;
  const surge = scaledValue(maxSurge, desired, 'up') ?? 0;
  const unavailable = scaledValue(maxUnavailable, desired, 'down') ?? 0;
  return { surge, unavailable: surge === 0 && unavailable === 0 ? 1 : unavailable };
}

/** Returns the next size of the current ReplicaSet, within the surge. */
export function currentSize(deployment: Deployment, sets: ReplicaSets): number {
  const desired = replicasOf(deployment);
  const size = sets.current === null ? 0 : replicasOf(sets.current);
  if (size >= desired || !isRolling(deployment)) return desired;
  const room = desired + maxSurge(deployment) - totalReplicas(allOf(sets));
  const next = room <= 0 ? size : size + Math.min(room, desired - size);
  assert(next <= size + Math.max(0, room), 'a rolling update stays within replicas + maxSurge', { size, next, room });
  return next;
}

/**
 * Returns smaller sizes for the old ReplicaSets, to make room for the current one. Pods that are not available are
 * removed first.
 */
export function shrunkenOld(deployment: Deployment, sets: ReplicaSets): Sizes {
  const sizes = new Map<ReplicaSet, number>();
  const { current, old } = sets;
  if (current === null || totalReplicas(old) === 0) return sizes;
  const minAvailable = replicasOf(deployment) - maxUnavailable(deployment);
  const currentUnavailable = replicasOf(current) - availableOf(current);
  let budget = totalReplicas(allOf(sets)) - minAvailable - currentUnavailable;
  if (budget <= 0) return sizes;
  for (const set of old) {
    const unhealthy = Math.min(budget, replicasOf(set) - availableOf(set));
    if (unhealthy <= 0) continue;
    sizes.set(set, replicasOf(set) - unhealthy);
    budget -= unhealthy;
  }
  let spare = allOf(sets).reduce((sum, set) => sum + availableOf(set), 0) - minAvailable;
  for (const set of old) {
    const size = sizes.get(set) ?? replicasOf(set);
    const share = Math.min(size, spare);
    if (share <= 0) continue;
    sizes.set(set, size - share);
    spare -= share;
  }
  assertAvailability(sets, sizes, minAvailable);
  return sizes;
}

/** If fewer pods than required are available at the start, the update removes none of them. */
function assertAvailability(sets: ReplicaSets, sizes: Sizes, minAvailable: number): void {
  let before = 0;
  let after = 0;
  for (const set of allOf(sets)) {
    before += availableOf(set);
    after += Math.min(availableOf(set), sizes.get(set) ?? replicasOf(set));
  }
  assert(after >= Math.min(before, minAvailable), 'a rolling update keeps replicas - maxUnavailable pods available', {
    before,
    after,
    minAvailable,
  });
}

export function emptied(sets: readonly ReplicaSet[]): Sizes {
  return new Map(sets.filter((set) => replicasOf(set) > 0).map((set) => [set, 0]));
}

/**
 * Tells whether `replicas` has changed since the Deployment last scaled its ReplicaSets. Returns false for the strategy
 * Recreate while several ReplicaSets have pods, because only the rollout can resolve that state.
 */
export function needsScaling(deployment: Deployment, sets: ReplicaSets): boolean {
  if (!isRolling(deployment) && activeOrLatest(sets) === null) return false;
  return allOf(sets).some((set) => {
    const desired = desiredReplicas(set);
    return replicasOf(set) > 0 && desired !== undefined && desired !== replicasOf(deployment);
  });
}

/**
 * Returns the sizes after scaling. During an update each ReplicaSet gets its share, so that a faulty new template does
 * not get all of the new pods.
 */
export function scaledSizes(deployment: Deployment, sets: ReplicaSets): Sizes {
  const desired = replicasOf(deployment);
  const only = activeOrLatest(sets);
  if (only !== null) return new Map([[only, desired]]);
  if (isSaturated(deployment, sets.current)) return emptied(sets.old);
  if (!isRolling(deployment)) return new Map();
  return proportionalSizes(
    deployment,
    allOf(sets).filter((set) => replicasOf(set) > 0),
  );
}

function proportionalSizes(deployment: Deployment, active: readonly ReplicaSet[]): Sizes {
  const desired = replicasOf(deployment);
  const allowed = desired > 0 ? desired + maxSurge(deployment) : 0;
  const toAdd = allowed - totalReplicas(active);
  const sorted = [...active].sort((left, right) => bySize(left, right) || byAge(left, right, toAdd > 0));
  const sizes = new Map<ReplicaSet, number>();
  let added = 0;
  for (const set of sorted) {
    const share = toAdd === 0 ? 0 : proportion(deployment, set, toAdd, added);
    sizes.set(set, replicasOf(set) + share);
    added += share;
  }
  const [largest] = sorted;
  if (largest !== undefined) sizes.set(largest, Math.max(0, (sizes.get(largest) ?? 0) + toAdd - added));
  const before = totalReplicas(active);
  const after = active.reduce((sum, set) => sum + (sizes.get(set) ?? 0), 0);
  assert(after <= Math.max(before, allowed), 'scaling stays within replicas + maxSurge', { before, after, allowed });
  return sizes;
}

/**
 * Returns the change for one ReplicaSet. The annotation from which its share is computed can be outdated, so the share
 * may have the wrong sign: a Deployment that shrinks never grows a ReplicaSet.
 */
function proportion(deployment: Deployment, set: ReplicaSet, toAdd: number, added: number): number {
  const left = toAdd - added;
  const share = fraction(deployment, set);
  return toAdd > 0 ? Math.min(share, left) : Math.min(0, Math.max(share, left));
}

/** Returns the change by which the ReplicaSet would keep its share of the Deployment. */
function fraction(deployment: Deployment, set: ReplicaSet): number {
  const size = replicasOf(set);
  if (replicasOf(deployment) === 0) return -size;
  const former = maxReplicas(set) ?? deployment.status?.replicas ?? 0;
  if (former === 0) return 0;
  return Math.round((size * (replicasOf(deployment) + maxSurge(deployment))) / former) - size;
}

/** Returns the only ReplicaSet with pods, or the newest if none has pods; null if several have. */
function activeOrLatest({ current, old }: ReplicaSets): ReplicaSet | null {
  const active = allOf({ current, old }).filter((set) => replicasOf(set) > 0);
  if (active.length === 1) return active[0] ?? null;
  return active.length > 1 ? null : (current ?? old.at(-1) ?? null);
}

function isSaturated(deployment: Deployment, current: ReplicaSet | null): boolean {
  if (current === null) return false;
  const desired = replicasOf(deployment);
  return replicasOf(current) === desired && desiredReplicas(current) === desired && availableOf(current) === desired;
}

/**
 * Returns how many available pods a ReplicaSet keeps. After it was scaled down, its status still counts pods that are
 * about to be deleted.
 */
function availableOf(set: ReplicaSet): number {
  return Math.min(set.status?.availableReplicas ?? 0, replicasOf(set));
}

function bySize(left: ReplicaSet, right: ReplicaSet): number {
  return replicasOf(right) - replicasOf(left);
}

function byAge(left: ReplicaSet, right: ReplicaSet, newerFirst: boolean): number {
  return newerFirst ? byCreation(right, left) : byCreation(left, right);
}

/** Sorts the oldest first. */
export function byCreation(left: ReplicaSet, right: ReplicaSet): number {
  const [leftKey, rightKey] = [left, right].map((set) => `${set.metadata.creationTimestamp ?? ''} ${nameOf(set)}`);
  return (leftKey ?? '') < (rightKey ?? '') ? -1 : Number(leftKey !== rightKey);
}
