/**
 * Decides which pods of a StatefulSet are created and deleted now. With the policy OrderedReady, pods are created from
 * the lowest ordinal, each after those before it are ready, and deleted from the highest. With Parallel, they are
 * created and deleted at once. Updates always begin at the highest ordinal.
 * Models kubernetes pkg/controller/statefulset/stateful_set_control.go updateStatefulSet.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { scaledValue } from '../../../kubernetes/api/int-or-string.ts';
import { isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import { burstReplicas } from '../limits.ts';
import { availableInMs, isFinished, isReady, isStopped } from '../pod-state.ts';
import { ordinalOf, podName, revisionOf } from './identity.ts';

/** The pods of a StatefulSet by ordinal. */
export interface Ranks {
  /**
   * The pods of the wanted ordinals, ascending; null if there is no pod. A set can want 2^31 pods, so of those without
   * a pod it has only the lowest `burstReplicas`.
   */
  readonly replicas: ReadonlyMap<number, Pod | null>;
  /** Pods whose ordinals are not wanted, the highest first. */
  readonly condemned: readonly Pod[];
}

export interface Step {
  /** Ordinals whose pods are created. */
  readonly creations: readonly number[];
  /** Pods that have failed or finished. They are deleted, so that they can be created again. */
  readonly recreations: readonly Pod[];
  readonly deletions: readonly Pod[];
}

const nothing: Step = { creations: [], recreations: [], deletions: [] };

export function ranksOf(set: StatefulSet, pods: readonly Pod[]): Ranks {
  const start = set.spec.ordinals?.start ?? 0;
  const end = start + (set.spec.replicas ?? 1);
  const wanted = new Map<number, Pod | null>();
  const condemned: { readonly pod: Pod; readonly ordinal: number }[] = [];
  for (const pod of pods) {
    const ordinal = ordinalOf(set, pod);
    if (ordinal === undefined) continue;
    if (ordinal >= start && ordinal < end) {
      assert(!wanted.has(ordinal), 'an ordinal has one pod', { ordinal });
      wanted.set(ordinal, pod);
    } else condemned.push({ pod, ordinal });
  }
  const sizeMax = wanted.size + burstReplicas;
  for (let ordinal = start; ordinal < end && wanted.size < sizeMax; ordinal += 1) {
    if (!wanted.has(ordinal)) wanted.set(ordinal, null);
  }
  condemned.sort((left, right) => right.ordinal - left.ordinal);
  const replicas = new Map([...wanted].sort(([left], [right]) => left - right));
  return { replicas, condemned: condemned.map(({ pod }) => pod) };
}

/** `isBlocked` tells whether a pod cannot be created now, because a claim of an earlier pod still exists. */
export function nextStep(
  set: StatefulSet,
  ranks: Ranks,
  updateRevision: string,
  isBlocked: (name: string) => boolean,
  nowMs: WallMs,
): Step {
  const isOrdered = set.spec.podManagementPolicy !== 'Parallel';
  const step = isOrdered ? orderedStep(set, ranks, isBlocked, nowMs) : parallelStep(set, ranks, isBlocked);
  if (step !== null) {
    assertStep(step, ranks, isOrdered);
    return step;
  }
  const { type } = set.spec.updateStrategy ?? {};
  return type === 'OnDelete' ? nothing : { ...nothing, deletions: outdated(set, ranks, updateRevision, nowMs) };
}

function assertStep({ creations, recreations, deletions }: Step, { replicas }: Ranks, isOrdered: boolean): void {
  const count = creations.length + recreations.length + deletions.length;
  assert(!isOrdered || count <= 1, 'pods that come and go in order do so one at a time', { count });
  const taken = creations.find((ordinal) => replicas.get(ordinal) !== null);
  assert(taken === undefined, 'a pod is created only for an ordinal without one', { taken });
}

/** Returns null if all wanted pods are available and there are no others. */
function orderedStep(set: StatefulSet, ranks: Ranks, isBlocked: (name: string) => boolean, nowMs: WallMs): Step | null {
  const { replicas, condemned } = ranks;
  for (const [ordinal, pod] of replicas) {
    if (pod === null) {
      return isBlocked(podName(set, ordinal)) ? nothing : { ...nothing, creations: [ordinal] };
    }
    if (isFinished(pod)) return isBeingDeleted(pod) ? nothing : { ...nothing, recreations: [pod] };
    if (!isServing(set, pod, nowMs)) return nothing;
  }
  const [highest] = condemned;
  if (highest === undefined) return null;
  if (isBeingDeleted(highest)) return nothing;
  const unwell = condemned.filter((pod) => !isHealthy(pod));
  // An unavailable pod is deleted only if no pod with a lower ordinal is unhealthy, too. That one has to recover or be
  // deleted first.
  if (!isServing(set, highest, nowMs) && unwell.at(-1) !== highest) return nothing;
  return { ...nothing, deletions: [highest] };
}

function parallelStep(set: StatefulSet, ranks: Ranks, isBlocked: (name: string) => boolean): Step | null {
  const { replicas, condemned } = ranks;
  const creations: number[] = [];
  const recreations: Pod[] = [];
  let isHeld = false;
  for (const [ordinal, pod] of replicas) {
    if (pod === null) {
      if (isBlocked(podName(set, ordinal))) isHeld = true;
      else creations.push(ordinal);
    } else if (isFinished(pod)) {
      isHeld = true;
      if (!isBeingDeleted(pod)) recreations.push(pod);
    }
  }
  const deletions = condemned.filter((pod) => !isBeingDeleted(pod));
  if (creations.length + recreations.length + deletions.length > 0 || isHeld) {
    return { creations, recreations, deletions };
  }
  return null;
}

/**
 * Returns the outdated pods that are deleted now, from the highest ordinal down to the partition, within
 * maxUnavailable.
 * Deviates from Kubernetes, which with the policy Parallel considers only the highest outdated pod, and may delete it
 * while a lower one is broken.
 */
function outdated(set: StatefulSet, { replicas }: Ranks, updateRevision: string, nowMs: WallMs): readonly Pod[] {
  const { partition = 0 } = set.spec.updateStrategy?.rollingUpdate ?? {};
  const max = maxAway(set, replicas.size);
  const candidates = [...replicas.values()].slice(partition).reverse();
  const isOld = (pod: Pod | null): pod is Pod =>
    pod !== null && revisionOf(pod) !== updateRevision && !isBeingDeleted(pod);
  const isAway = (pod: Pod | null): boolean => pod === null || !isServing(set, pod, nowMs);
  const away = candidates.filter(isAway).length;
  const spare = Math.max(0, max - away);
  const old = candidates.filter(isOld);
  // Deleting an unavailable pod does not reduce availability.
  const serving = new Set(old.filter((pod) => !isAway(pod)).slice(0, spare));
  assert(serving.size === 0 || away + serving.size <= max, 'an update leaves no more than maxUnavailable pods away', {
    away,
    going: serving.size,
    max,
  });
  return old.filter((pod) => isAway(pod) || serving.has(pod));
}

/**
 * Returns pods beyond the wanted ordinals whose containers have stopped. Their objects are deleted at once, because
 * each would delay the next deletion. If the ordinal is wanted, the pod's object stays until its kubelet removes it: a
 * user may have deleted the pod by hand and be waiting for that, and this case looks the same as an update.
 */
export function releasedPods({ condemned }: Ranks): readonly Pod[] {
  return condemned.filter(isStopped);
}

function maxAway({ spec }: StatefulSet, replicas: number): number {
  return Math.max(1, scaledValue(spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, replicas, 'up') ?? 1);
}

function isHealthy(pod: Pod): boolean {
  return isRunningAndReady(pod) && !isBeingDeleted(pod);
}

export function isRunningAndReady(pod: Pod): boolean {
  return pod.status?.phase === 'Running' && isReady(pod);
}

/** Tells whether a pod is healthy and has been ready for minReadySeconds. */
function isServing(set: StatefulSet, pod: Pod, nowMs: WallMs): boolean {
  return isHealthy(pod) && availableInMs(pod, set.spec.minReadySeconds ?? 0, nowMs) === 0;
}
