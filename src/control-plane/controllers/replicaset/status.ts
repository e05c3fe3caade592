/**
 * Computes the status of a ReplicaSet.
 * Models kubernetes pkg/controller/replicaset/replica_set_utils.go calculateStatus.
 */

import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { generationOf, labelsOf } from '../../../kubernetes/api/object-meta.ts';
import type { Condition } from '../../../kubernetes/kinds/condition.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet, ReplicaSetStatus } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { PodFailure } from '../pod-control.ts';
import { availableInMs, isReady } from '../pod-state.ts';

const replicaFailure = 'ReplicaFailure';

export interface StatusFacts {
  readonly active: readonly Pod[];
  readonly terminating: readonly Pod[];
  /** Why pods could not be created or deleted, or null. */
  readonly failure: PodFailure | null;
  readonly wallMs: WallMs;
}

export function replicaSetStatus(replicaSet: ReplicaSet, facts: StatusFacts): ReplicaSetStatus {
  const { active, terminating, wallMs } = facts;
  const templateLabels = Object.entries(replicaSet.spec.template.metadata?.labels ?? {});
  const minReadySeconds = replicaSet.spec.minReadySeconds ?? 0;
  const isFullyLabeled = (pod: Pod): boolean => templateLabels.every(([key, value]) => labelsOf(pod)[key] === value);
  const conditions = conditionsOf(replicaSet, facts);
  return {
    replicas: active.length,
    fullyLabeledReplicas: active.filter(isFullyLabeled).length,
    readyReplicas: active.filter(isReady).length,
    availableReplicas: active.filter((pod) => availableInMs(pod, minReadySeconds, wallMs) === 0).length,
    terminatingReplicas: terminating.length,
    observedGeneration: generationOf(replicaSet),
    ...(conditions.length === 0 ? {} : { conditions }),
  };
}

/** Tells whether both statuses are equal; an absent number is zero. */
export function isSameStatus(left: ReplicaSetStatus | undefined, right: ReplicaSetStatus): boolean {
  return equalSemantic(normal(left), normal(right));
}

function normal(status: ReplicaSetStatus | undefined): ReplicaSetStatus {
  const none = { replicas: 0, fullyLabeledReplicas: 0, readyReplicas: 0, availableReplicas: 0, terminatingReplicas: 0 };
  return { ...none, observedGeneration: 0, ...status };
}

function conditionsOf(replicaSet: ReplicaSet, { failure, wallMs }: StatusFacts): readonly Condition[] {
  const others = (replicaSet.status?.conditions ?? []).filter(({ type }) => type !== replicaFailure);
  const former = (replicaSet.status?.conditions ?? []).find(({ type }) => type === replicaFailure);
  if (failure === null) return others;
  if (former !== undefined) return [...others, former];
  const condition: Condition = {
    type: replicaFailure,
    status: 'True',
    lastTransitionTime: timestampSeconds(wallMs),
    ...failure,
  };
  return [...others, condition];
}
