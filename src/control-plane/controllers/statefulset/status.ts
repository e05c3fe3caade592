/**
 * Computes the status of a StatefulSet.
 * Models kubernetes pkg/controller/statefulset/stateful_set_control.go.
 */

import type { WallMs } from '../../../base/brand.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { generationOf, isBeingDeleted, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { StatefulSet, StatefulSetStatus } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import { availableInMs } from '../pod-state.ts';
import { revisionOf } from './identity.ts';
import { isRunningAndReady } from './order.ts';

export interface StatusFacts {
  readonly pods: readonly Pod[];
  readonly current: ControllerRevision;
  /** The revision of the current template. */
  readonly updateRevision: ControllerRevision;
  readonly collisionCount: number;
  readonly wallMs: WallMs;
}

export function statefulSetStatus(set: StatefulSet, facts: StatusFacts): StatefulSetStatus {
  const { pods, current, updateRevision, collisionCount, wallMs } = facts;
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const ready = pods.filter(isRunningAndReady);
  const staying = pods.filter((pod) => !isBeingDeleted(pod));
  const countOf = (revision: ControllerRevision): number =>
    staying.filter((pod) => revisionOf(pod) === nameOf(revision)).length;
  const { conditions } = set.status ?? {};
  const status: StatefulSetStatus = {
    observedGeneration: generationOf(set),
    replicas: pods.length,
    readyReplicas: ready.length,
    currentReplicas: countOf(current),
    updatedReplicas: countOf(updateRevision),
    availableReplicas: ready.filter((pod) => availableInMs(pod, minReadySeconds, wallMs) === 0).length,
    currentRevision: nameOf(current),
    updateRevision: nameOf(updateRevision),
    collisionCount,
    ...(conditions === undefined ? {} : { conditions }),
  };
  return isComplete(set, status)
    ? { ...status, currentReplicas: status.updatedReplicas ?? 0, currentRevision: nameOf(updateRevision) }
    : status;
}

function isComplete({ spec }: StatefulSet, status: StatefulSetStatus): boolean {
  if ((spec.updateStrategy?.type ?? 'RollingUpdate') !== 'RollingUpdate') return false;
  const wanted = spec.replicas ?? 1;
  return status.updatedReplicas === wanted && status.readyReplicas === wanted && status.replicas === wanted;
}

/** Tells whether both statuses are equal; an absent number is zero. */
export function isSameStatus(left: StatefulSetStatus | undefined, right: StatefulSetStatus): boolean {
  return equalSemantic(withZeros(left), withZeros(right));
}

function withZeros(status: StatefulSetStatus | undefined): object {
  const none = { observedGeneration: 0, replicas: 0, readyReplicas: 0, currentReplicas: 0, updatedReplicas: 0 };
  return { ...none, availableReplicas: 0, collisionCount: 0, ...status };
}
