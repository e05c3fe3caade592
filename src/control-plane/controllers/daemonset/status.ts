/**
 * Computes the status of a DaemonSet.
 * Models kubernetes pkg/controller/daemon/daemon_controller.go updateDaemonSetStatus.
 */

import type { WallMs } from '../../../base/brand.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { generationOf } from '../../../kubernetes/api/object-meta.ts';
import type { DaemonSet, DaemonSetStatus } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import { availableInMs, isReady } from '../pod-state.ts';
import { isOfRevision, type NodeSlot } from './placement.ts';

/** Counts each node once, by the oldest of its pods. */
export function daemonSetStatus(
  daemonSet: DaemonSet,
  slots: readonly NodeSlot[],
  { hash, collisionCount, wallMs }: { readonly hash: string; readonly collisionCount: number; readonly wallMs: WallMs },
): DaemonSetStatus {
  const minReadySeconds = daemonSet.spec.minReadySeconds ?? 0;
  const wanted = slots.filter(({ eligibility }) => eligibility.shouldRun);
  const oldest = wanted.flatMap(({ pods }) => pods.slice(0, 1));
  const available = oldest.filter((pod) => availableInMs(pod, minReadySeconds, wallMs) === 0).length;
  const { conditions } = daemonSet.status ?? {};
  return {
    currentNumberScheduled: oldest.length,
    numberMisscheduled: slots.filter(({ eligibility, pods }) => !eligibility.shouldRun && pods.length > 0).length,
    desiredNumberScheduled: wanted.length,
    numberReady: oldest.filter(isReady).length,
    observedGeneration: generationOf(daemonSet),
    updatedNumberScheduled: oldest.filter((pod) => isOfRevision(pod, hash)).length,
    numberAvailable: available,
    numberUnavailable: wanted.length - available,
    ...(collisionCount === 0 ? {} : { collisionCount }),
    ...(conditions === undefined ? {} : { conditions }),
  };
}

/** Tells whether both statuses are equal; an absent number is zero. */
export function isSameStatus(left: DaemonSetStatus | undefined, right: DaemonSetStatus): boolean {
  return equalSemantic(withZeros(left), withZeros(right));
}

function withZeros(status: DaemonSetStatus | undefined): object {
  const none = { observedGeneration: 0, updatedNumberScheduled: 0, numberAvailable: 0, numberUnavailable: 0 };
  const counts = { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 };
  return { ...none, ...counts, collisionCount: 0, ...status };
}
