/**
 * Decides which outdated pods are deleted, and which nodes get a second pod first, within maxUnavailable and maxSurge.
 * Models kubernetes pkg/controller/daemon/update.go rollingUpdate.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { scaledValue } from '../../../kubernetes/api/int-or-string.ts';
import { isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import type { DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { availableInMs } from '../pod-state.ts';
import { isOfRevision, type NodeSlot } from './placement.ts';

interface UpdateLimits {
  readonly surge: number;
  readonly unavailable: number;
}

export interface UpdateStep {
  readonly deletions: readonly Pod[];
  /** Names of nodes that get a new pod beside the old one. */
  readonly creations: readonly string[];
}

/** If both values are zero, one node may be without a pod. Otherwise an update could not begin. */
function updateLimits({ spec }: DaemonSet, desired: number): UpdateLimits {
  const { maxSurge = 0, maxUnavailable = 1 } = spec.updateStrategy?.rollingUpdate ?? {};
  const surge = scaledValue(maxSurge, desired, 'up') ?? 0;
  const unavailable = scaledValue(maxUnavailable, desired, 'up') ?? 0;
  return { surge, unavailable: surge === 0 && unavailable === 0 ? 1 : unavailable };
}

/** Tells whether the daemon set may have two pods on one node. */
export function allowsSurge({ spec }: DaemonSet): boolean {
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  return type === 'RollingUpdate' && (scaledValue(rollingUpdate?.maxSurge ?? 0, 100, 'up') ?? 0) > 0;
}

export function updateStep(daemonSet: DaemonSet, slots: readonly NodeSlot[], hash: string, nowMs: WallMs): UpdateStep {
  const desired = slots.filter(({ eligibility }) => eligibility.shouldRun).length;
  const limits = updateLimits(daemonSet, desired);
  const minReadySeconds = daemonSet.spec.minReadySeconds ?? 0;
  const isAvailable = (pod: Pod): boolean => availableInMs(pod, minReadySeconds, nowMs) === 0;
  const pairs = slots.map((slot) => pairOn(slot, hash));
  if (limits.surge === 0) return replaced(pairs, limits.unavailable, isAvailable);
  const leaving = pairs.filter(isLeaving);
  const step = surged(
    pairs.filter((pair) => !leaving.includes(pair)),
    limits.surge,
    isAvailable,
  );
  const available = pairs.filter(({ old, fresh, isCrowded }) => {
    const pod = old ?? fresh;
    return !isCrowded && pod !== undefined && isAvailable(pod);
  }).length;
  return { ...step, deletions: [...step.deletions, ...withdrawn(leaving, available - desired, isAvailable)] };
}

interface Pair {
  readonly name: string;
  readonly fresh: Pod | undefined;
  readonly old: Pod | undefined;
  /** The node has several new or several old pods. The surplus is deleted first. */
  readonly isCrowded: boolean;
  /** False if the new template does not allow a pod on this node. */
  readonly shouldRun: boolean;
}

/** Deletes all unavailable old pods, and as many available ones as maxUnavailable allows. */
function replaced(pairs: readonly Pair[], max: number, isAvailable: (pod: Pod) => boolean): UpdateStep {
  let away = 0;
  const useless: Pod[] = [];
  const candidates: Pod[] = [];
  for (const { fresh, old, isCrowded } of pairs) {
    if (isCrowded || (fresh === undefined) === (old === undefined)) away += 1;
    else if (fresh !== undefined) away += isAvailable(fresh) ? 0 : 1;
    else if (old !== undefined && isAvailable(old)) candidates.push(old);
    else if (old !== undefined) {
      away += 1;
      useless.push(old);
    }
  }
  const going = candidates.slice(0, Math.max(0, max - away));
  assert(
    going.length === 0 || away + going.length <= max,
    'an update leaves no more than maxUnavailable nodes without',
    {
      away,
      going: going.length,
      max,
    },
  );
  return { deletions: [...useless, ...going], creations: [] };
}

function surged(pairs: readonly Pair[], max: number, isAvailable: (pod: Pod) => boolean): UpdateStep {
  let surging = 0;
  const useless: string[] = [];
  const candidates: string[] = [];
  const deletions: Pod[] = [];
  for (const { name, fresh, old, isCrowded } of pairs) {
    if (isCrowded) surging += 1;
    else if (old === undefined) continue;
    else if (fresh === undefined) (isAvailable(old) ? candidates : useless).push(name);
    else if (isAvailable(fresh)) deletions.push(old);
    else surging += 1;
  }
  const coming = candidates.slice(0, Math.max(0, max - surging));
  assert(
    coming.length === 0 || surging + coming.length <= max,
    'no more than maxSurge nodes have two pods that serve',
    {
      surging,
      coming: coming.length,
      max,
    },
  );
  return { deletions, creations: [...useless, ...coming] };
}

/** Returns whether the old pod is on a node that gets no new one, because the new template does not tolerate it. */
function isLeaving({ old, fresh, isCrowded, shouldRun }: Pair): boolean {
  return !isCrowded && !shouldRun && old !== undefined && fresh === undefined;
}

/**
 * Returns the old pods to delete from nodes that get no new pod: all unavailable ones, and as many available ones as
 * the DaemonSet has available pods beyond its desired number (`surplus`).
 */
function withdrawn(leaving: readonly Pair[], surplus: number, isAvailable: (pod: Pod) => boolean): readonly Pod[] {
  const pods = leaving.flatMap(({ old }) => old ?? []);
  const serving = pods.filter(isAvailable);
  return [...pods.filter((pod) => !serving.includes(pod)), ...serving.slice(0, Math.max(0, surplus))];
}

function pairOn({ name, pods, eligibility: { shouldRun } }: NodeSlot, hash: string): Pair {
  const staying = pods.filter((pod) => !isBeingDeleted(pod));
  const fresh = staying.filter((pod) => isOfRevision(pod, hash));
  const old = staying.filter((pod) => !isOfRevision(pod, hash));
  return { name, fresh: fresh[0], old: old[0], isCrowded: fresh.length > 1 || old.length > 1, shouldRun };
}
