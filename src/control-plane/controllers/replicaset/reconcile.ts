/**
 * Keeps the number of pods of a ReplicaSet at `replicas`, and adopts and releases pods by the selector. Pods are
 * created in batches of 1, 2, 4 and so on, so that a template that is refused costs few requests.
 * Models kubernetes pkg/controller/replicaset/replica_set.go.
 */

import { assert } from '../../../base/assert.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { controllerOf, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { Caches, ReconcileContext } from '../controller.ts';
import { type NameSource, unusedNames } from '../generated-name.ts';
import { burstReplicas } from '../limits.ts';
import { type Claim, claim, claimWrites, controllerIndex } from '../ownership.ts';
import { type ApiCall, create, type EventRecord, type Plan, plan, remove, update } from '../plan.ts';
import {
  createdEvent,
  deletedEvent,
  podFailure,
  podFailureEvent,
  podFromTemplate,
  slowlyStarted,
} from '../pod-control.ts';
import { isActive, isTerminating, nextAvailableInMs } from '../pod-state.ts';
import { podResource } from '../resources.ts';
import { podsToDelete } from './deletion-order.ts';
import { isSameStatus, replicaSetStatus } from './status.ts';

export interface ReplicaSetKinds {
  readonly replicaSets: ReplicaSet;
  readonly pods: Pod;
}

export interface ReplicaSetObserved {
  readonly replicaSet: ReplicaSet;
  readonly claim: Claim<Pod>;
  /** Pods of all ReplicaSets of the same Deployment. Looked up only when pods have to be deleted. */
  readonly related: readonly Pod[];
}

/** The differences between ReplicaSets and ReplicationControllers. */
export interface ReplicaFlavour {
  /** Names the controller. */
  readonly name: string;
  readonly kind: string;
  readonly resource: GroupVersionResource;
  readonly selectorOf: (replicaSet: ReplicaSet) => LabelSelector;
  /** The status counts terminating pods. */
  readonly countsTerminating: boolean;
}

export function observeReplicaSet(
  key: string,
  caches: Caches<ReplicaSetKinds>,
  { selectorOf }: ReplicaFlavour,
): ReplicaSetObserved | null {
  const replicaSet = caches.replicaSets.get(key);
  if (replicaSet === undefined) return null;
  const { owned, adopted, released } = claim(replicaSet, selectorOf(replicaSet), caches.pods);
  // A pod that has ended keeps its owner, or stays without one.
  const claimed = { owned, adopted: adopted.filter(isActive), released: released.filter(isActive) };
  const active = [...claimed.owned, ...claimed.adopted].filter(isActive);
  const hasTooMany = active.length > (replicaSet.spec.replicas ?? 1);
  return { replicaSet, claim: claimed, related: hasTooMany ? relatedPods(replicaSet, caches) : [] };
}

export function reconcileReplicaSet(
  observed: ReplicaSetObserved,
  context: ReconcileContext,
  { resource, countsTerminating }: ReplicaFlavour,
): Plan {
  const { replicaSet, claim } = observed;
  const pods = [...claim.owned, ...claim.adopted];
  const active = pods.filter(isActive);
  const terminating = countsTerminating ? pods.filter(isTerminating) : [];
  const { wallMs } = context;
  const failure = podFailure(context);
  const status = replicaSetStatus(replicaSet, { active, terminating, failure, wallMs });
  const statusWrites = isSameStatus(replicaSet.status, status)
    ? []
    : [update(resource, { ...replicaSet, status } as ReplicaSet, 'status')];
  const first = [...claimWrites(replicaSet, podResource, claim), ...statusWrites];
  const change = isBeingDeleted(replicaSet) ? none : replicaChange(observed, active, context);
  const [head = [], ...rest] = change.groups;
  const events = failure === null ? change.events : [podFailureEvent(replicaSet, failure), ...change.events];
  const waitMs = nextAvailableInMs(active, replicaSet.spec.minReadySeconds ?? 0, wallMs);
  return plan([[...first, ...head], ...rest], {
    events,
    ...(waitMs === Number.POSITIVE_INFINITY ? {} : { requeueAfterMs: waitMs }),
  });
}

interface ReplicaChange {
  readonly groups: readonly (readonly ApiCall[])[];
  readonly events: readonly EventRecord[];
}

const none: ReplicaChange = { groups: [], events: [] };

function replicaChange(
  { replicaSet, claim, related }: ReplicaSetObserved,
  active: readonly Pod[],
  { random, wallMs }: ReconcileContext,
): ReplicaChange {
  const wanted = replicaSet.spec.replicas ?? 1;
  if (active.length < wanted)
    return creations(
      replicaSet,
      Math.min(wanted - active.length, burstReplicas),
      unusedNames([...claim.owned, ...claim.adopted], random),
    );
  if (active.length === wanted) return none;
  const count = Math.min(active.length - wanted, burstReplicas);
  const doomed = podsToDelete(active, related, count, wallMs);
  assert(doomed.length === count, 'as many pods are deleted as are too many', { count, doomed: doomed.length });
  return {
    groups: [doomed.map((pod) => remove(podResource, pod))],
    events: doomed.map((pod) => deletedEvent(replicaSet, pod)),
  };
}

function creations(replicaSet: ReplicaSet, count: number, nameFrom: NameSource): ReplicaChange {
  const generateName = `${nameOf(replicaSet)}-`;
  const pods = Array.from({ length: count }, () =>
    podFromTemplate(replicaSet, replicaSet.spec.template, nameFrom(generateName), generateName),
  );
  return {
    groups: slowlyStarted(pods.map((pod) => create(podResource, pod))),
    events: pods.map((pod) => createdEvent(replicaSet, pod)),
  };
}

function relatedPods(replicaSet: ReplicaSet, caches: Caches<ReplicaSetKinds>): readonly Pod[] {
  const owner = controllerOf(replicaSet);
  const siblings = owner === undefined ? [replicaSet] : caches.replicaSets.by(controllerIndex, owner.uid);
  return siblings.flatMap((sibling) => caches.pods.by(controllerIndex, uidOf(sibling)));
}
