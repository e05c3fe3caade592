/**
 * Checks maxSurge and maxUnavailable for the actions of the Deployment controller. At each change of a ReplicaSet's
 * size, the sum of all sizes must respect maxSurge. After a reduction, enough available pods must remain, as far as the
 * controller could know. Pods that are unavailable because their node has died do not count, and neither does a
 * reduction of the Deployment itself.
 */

import { annotationsOf, controllerOf, labelsOf, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import { isActive } from './cluster-state.ts';
import { type HistoryCheck, PodCensus, Recent, unlessLateWrite, type Violation } from './history.ts';

const desiredReplicas = 'deployment.kubernetes.io/desired-replicas';

interface Bounds {
  readonly ceiling: number;
  readonly floor: number;
}

interface Rollout {
  /** Most pods allowed, and fewest available ones. */
  readonly ceiling: Recent<number>;
  readonly floor: Recent<number>;
  /** Each ceiling and floor that the Deployment has had, and since when. */
  readonly bounds: (Bounds & { readonly sinceMs: number })[];
  readonly sizes: Map<string, number>;
  /** Size of the Deployment that each ReplicaSet was last scaled for. */
  readonly scaledFor: Map<string, string | undefined>;
  readonly available: Map<string, Recent<number>>;
}

/** Returns what a controller did beyond maxSurge and maxUnavailable. */
export function checkRollouts(): HistoryCheck {
  const rollouts = new Map<string, Rollout>();
  return ({ object, previous, atMs, resource }) => {
    if (resource === 'deployments' && object !== null) noteDeployment(rollouts, object as Deployment, atMs);
    const set = (object ?? previous) as ReplicaSet;
    const rollout = resource === 'replicasets' ? rollouts.get(controllerOf(set)?.uid ?? '') : undefined;
    const problem = rollout === undefined ? null : noteReplicaSet(rollout, set, object === null, atMs);
    const isAdopted = previous !== null && controllerOf(previous)?.uid !== controllerOf(set)?.uid;
    return isAdopted ? null : problem;
  };
}

/** A write that fits an earlier spec can have been decided for it, if a fault has delayed the write since then. */
function unlessDecidedEarlier(text: string, { bounds }: Rollout, fits: (earlier: Bounds) => boolean): Violation {
  const index = bounds.findLastIndex(fits);
  const untilMs = index < 0 ? undefined : bounds[index + 1]?.sinceMs;
  return untilMs === undefined ? text : unlessLateWrite(text, untilMs);
}

function noteDeployment(rollouts: Map<string, Rollout>, deployment: Deployment, atMs: number): void {
  const known = rollouts.get(uidOf(deployment));
  const rollout: Rollout = known ?? {
    ceiling: new Recent(),
    floor: new Recent(),
    bounds: [],
    sizes: new Map(),
    scaledFor: new Map(),
    available: new Map(),
  };
  rollouts.set(uidOf(deployment), rollout);
  const { replicas = 1, strategy } = deployment.spec;
  const { maxSurge = 0, maxUnavailable = replicas } = strategy?.rollingUpdate ?? {};
  const share = (amount: number | string): number =>
    typeof amount === 'number' ? amount : (Number.parseInt(amount, 10) * replicas) / 100;
  const ceiling = replicas + Math.ceil(share(maxSurge));
  // If both round to zero, one pod may be unavailable.
  const floor = replicas - Math.max(Math.floor(share(maxUnavailable)), share(maxSurge) === 0 ? 1 : 0);
  rollout.ceiling.add(atMs, ceiling);
  rollout.floor.add(atMs, floor);
  const last = rollout.bounds.at(-1);
  if (last?.ceiling !== ceiling || last.floor !== floor) rollout.bounds.push({ ceiling, floor, sinceMs: atMs });
}

function noteReplicaSet(rollout: Rollout, set: ReplicaSet, isGone: boolean, atMs: number): Violation | null {
  const uid = uidOf(set);
  if (isGone) {
    // With its Deployment, or as history that nobody needs.
    rollout.sizes.delete(uid);
    return null;
  }
  const size = set.spec.replicas ?? 1;
  const before = rollout.sizes.get(uid) ?? 0;
  const availableBefore = beliefs.map((belief) => availableOf(rollout, atMs, belief));
  rollout.sizes.set(uid, size);
  const available = rollout.available.get(uid) ?? new Recent();
  rollout.available.set(uid, available);
  available.add(atMs, set.status?.availableReplicas ?? 0);
  const scaledFor = annotationsOf(set)[desiredReplicas];
  const isScaling = scaledFor !== rollout.scaledFor.get(uid);
  rollout.scaledFor.set(uid, scaledFor);
  if (size > before) {
    const total = [...rollout.sizes.values()].reduce((sum, one) => sum + one, 0);
    const ceiling = Math.max(...rollout.ceiling.at(atMs));
    if (total <= ceiling) return null;
    const text = `${nameOf(set)} grew from ${before} to ${size}, which makes ${total} pods where the maximum is ${ceiling}`;
    return unlessDecidedEarlier(text, rollout, (earlier) => total <= earlier.ceiling);
  }
  const floor = Math.min(...rollout.floor.at(atMs));
  const lefts = beliefs.map((belief) => availableOf(rollout, atMs, belief));
  const left = Math.max(...lefts);
  if (size === before || isScaling || left >= floor) return null;
  // The controller may remove pods that it could know to be unavailable.
  if (lefts.some((after, index) => after >= (availableBefore[index] ?? 0))) return null;
  const text = `${nameOf(set)} shrank from ${before} to ${size}, which leaves ${left} available where the minimum is ${floor}`;
  return unlessDecidedEarlier(text, rollout, (earlier) => left >= earlier.floor);
}

/** The most and the fewest available pods that were reported recently. A lagging cache may have shown either. */
const beliefs = ['max', 'min'] as const;

/** Available pods that the sizes leave, by one belief. */
function availableOf({ sizes, available }: Rollout, atMs: number, belief: (typeof beliefs)[number]): number {
  let sum = 0;
  for (const [uid, size] of sizes) {
    const known = available.get(uid);
    sum += known === undefined ? 0 : Math.min(size, Math[belief](...known.at(atMs)));
  }
  return sum;
}

/**
 * A controller sees its own creations late, but makes no more pods than were wanted of late. A creation for an earlier
 * size can only succeed if a fault has delayed it.
 */
export function checkReplicaSets(): HistoryCheck {
  const wanted = new Map<string, Recent<number>>();
  const formerSizes: { readonly uid: string; readonly size: number; readonly untilMs: number }[] = [];
  const census = new PodCensus();
  return (entry) => {
    const { object, previous, atMs, resource } = entry;
    if (resource === 'replicasets' && object !== null) {
      const sizes = wanted.get(uidOf(object)) ?? new Recent();
      const size = (object as ReplicaSet).spec.replicas ?? 1;
      const before = (previous as ReplicaSet | null)?.spec.replicas ?? size;
      wanted.set(uidOf(object), sizes.add(atMs, size));
      if (before > size) formerSizes.push({ uid: uidOf(object), size: before, untilMs: atMs });
    }
    if (resource !== 'pods') return null;
    const pod = (object ?? previous) as Pod;
    const { uid = '', name } = controllerOf(pod) ?? {};
    // A pod whose labels were changed counts no more, even before it is released.
    const selector = entry.history.ownerOf<ReplicaSet>(pod, 'replicasets')?.spec.selector;
    const isSelected = selector === undefined || matchesLabels(compileLabelSelector(selector), labelsOf(pod));
    const count = census.take(uid, pod, entry, isActive(pod) && isSelected);
    const limit = Math.max(...(wanted.get(uid)?.at(atMs) ?? [Infinity]));
    if (count <= limit) return null;
    const text = `${name} got ${count} pods instead of ${limit}`;
    const former = formerSizes.findLast((each) => each.uid === uid && each.size >= count);
    return former === undefined ? text : unlessLateWrite(text, former.untilMs);
  };
}
