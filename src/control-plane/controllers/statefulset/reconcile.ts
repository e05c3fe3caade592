/**
 * Keeps one pod for each ordinal of a StatefulSet, with a stable name and its own claims. An ordinal never has two pods
 * at a time, because the name is fixed, and the next pod is created only when the last is gone from the API.
 * Models kubernetes pkg/controller/statefulset/stateful_set{,_control}.go.
 */

import { assert } from '../../../base/assert.ts';
import { isBeingDeleted, type KubeObject, labelsOf, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import type { ReconcileContext } from '../controller.ts';
import { claimWrites } from '../ownership.ts';
import { type ApiCall, create, type Plan, patch, plan, remove, update } from '../plan.ts';
import { slowlyStarted } from '../pod-control.ts';
import { nextAvailableInMs } from '../pod-state.ts';
import {
  controllerRevisionResource,
  persistentVolumeClaimResource,
  podResource,
  statefulSetResource,
} from '../resources.ts';
import { prunedRevisions, type RevisionHistory, revisionHistory } from '../revision-history.ts';
import { eventsOf } from './events.ts';
import {
  claimName,
  claimOf,
  claimOwners,
  claimTemplatesOf,
  correctedOwners,
  identityLabels,
  isStaleClaim,
  ordinalOf,
  podOf,
  revisionOf,
} from './identity.ts';
import type { StatefulSetObserved } from './observe.ts';
import { nextStep, type Ranks, ranksOf, releasedPods, type Step } from './order.ts';
import { isSameStatus, statefulSetStatus } from './status.ts';

const hashLabel = 'controller.kubernetes.io/hash';

export function reconcileStatefulSet(observed: StatefulSetObserved, context: ReconcileContext): Plan {
  const { set } = observed;
  const pods = [...observed.pods.owned, ...observed.pods.adopted].filter((pod) => ordinalOf(set, pod) !== undefined);
  const history = historyOf(observed);
  const { updateRevision, collisionCount } = history;
  const head: ApiCall[] = [
    ...claimWrites(set, podResource, observed.pods),
    ...claimWrites(set, controllerRevisionResource, observed.revisions),
    ...(isBeingDeleted(set) ? [] : history.writes),
  ];
  if (updateRevision === null) return plan([[...head, ...collisionWrite(set, collisionCount)]]);
  const current = currentOf(set, history, updateRevision);
  const { wallMs } = context;
  const status = statefulSetStatus(set, { pods, current, updateRevision, collisionCount, wallMs });
  if (!isSameStatus(set.status, status)) {
    head.push(update(statefulSetResource, { ...set, status } as StatefulSet, 'status'));
  }
  if (isBeingDeleted(set)) return plan([head]);
  const ranks = ranksOf(set, pods);
  const isBlocked = (name: string): boolean => hasStaleClaim(observed, name);
  const step = nextStep(set, ranks, nameOf(updateRevision), isBlocked, wallMs);
  const made = step.creations.map((ordinal) => podOf(set, revisionFor(set, ordinal, current, updateRevision), ordinal));
  const blocked = made.map(nameOf).find(isBlocked);
  assert(blocked === undefined, 'no pod is created on a claim that is about to be deleted', { blocked });
  const waitMs = nextAvailableInMs(pods, set.spec.minReadySeconds ?? 0, wallMs);
  const groups = [
    [
      ...head,
      ...identityWrites(set, ranks),
      ...retentionWrites(observed, ranks),
      ...claimCreations(observed, ranks, step),
    ],
    [
      ...[...step.recreations, ...step.deletions].map((pod) => remove(podResource, pod)),
      ...releasedPods(ranks).map((pod) => remove(podResource, pod, { gracePeriodSeconds: 0 })),
    ],
    ...slowlyStarted(made.map((pod) => create(podResource, pod))),
    pruned(set, history, pods, current),
  ];
  return plan(groups, {
    events: eventsOf(set, step.recreations, groups.flat(), context.failure),
    ...(waitMs === Number.POSITIVE_INFINITY ? {} : { requeueAfterMs: waitMs }),
  });
}

function historyOf({ set, revisions, isRevisionNameTaken }: StatefulSetObserved): RevisionHistory {
  const collisionCount = set.status?.collisionCount ?? 0;
  const source = { owner: set, template: set.spec.template, hashLabel, collisionCount };
  return revisionHistory(source, [...revisions.owned, ...revisions.adopted], isRevisionNameTaken);
}

function collisionWrite(set: StatefulSet, collisionCount: number): readonly ApiCall[] {
  const status = { replicas: 0, ...set.status, collisionCount };
  return isBeingDeleted(set) ? [] : [update(statefulSetResource, { ...set, status } as StatefulSet, 'status')];
}

/** Returns the revision before the update; the current one if there is no update. */
function currentOf(
  { status }: StatefulSet,
  history: RevisionHistory,
  updateRevision: ControllerRevision,
): ControllerRevision {
  return history.others.find((revision) => nameOf(revision) === status?.currentRevision) ?? updateRevision;
}

/** Pods below the partition keep the current revision, even when they are created again. */
function revisionFor(
  { spec }: StatefulSet,
  ordinal: number,
  current: ControllerRevision,
  updateRevision: ControllerRevision,
): ControllerRevision {
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  if (type === 'OnDelete') return updateRevision;
  const partition = (spec.ordinals?.start ?? 0) + (rollingUpdate?.partition ?? 0);
  return ordinal < partition ? current : updateRevision;
}

/** Adds the identity labels to adopted pods that lack them. */
function identityWrites(set: StatefulSet, { replicas }: Ranks): readonly ApiCall[] {
  return [...replicas].flatMap(([ordinal, pod]): readonly ApiCall[] => {
    if (pod === null || isBeingDeleted(pod)) return [];
    const labels = identityLabels(set, ordinal);
    if (Object.entries(labels).every(([key, value]) => labelsOf(pod)[key] === value)) return [];
    return [patch(podResource, pod, { metadata: { uid: uidOf(pod), labels } }, { accepts: [404, 409] })];
  });
}

/** Creates the missing claims of pods that are created now, and of pending pods, which cannot start without them. */
function claimCreations({ set, claimNamed }: StatefulSetObserved, { replicas }: Ranks, step: Step): readonly ApiCall[] {
  const waiting = [...replicas].flatMap(([ordinal, pod]) =>
    pod !== null && !isBeingDeleted(pod) && pod.status?.phase === 'Pending' ? [ordinal] : [],
  );
  return [...new Set([...step.creations, ...waiting])].flatMap((ordinal) =>
    claimTemplatesOf(set)
      .filter((template) => claimNamed(claimName(template, set, ordinal)) === undefined)
      .map((template) => create(persistentVolumeClaimResource, claimOf(template, set, ordinal), [409])),
  );
}

/**
 * Sets the owner references of claims, by which they are garbage collected. This happens before the pods that they name
 * are deleted.
 */
function retentionWrites({ set, claimNamed }: StatefulSetObserved, ranks: Ranks): readonly ApiCall[] {
  const living = [...ranks.replicas.values()].filter((pod) => pod !== null);
  return [...living, ...ranks.condemned].flatMap((pod) => {
    const wanted = claimOwners(set, pod, ranks.condemned.includes(pod));
    return claimsOf(set, nameOf(pod), claimNamed).flatMap((claim): readonly ApiCall[] => {
      const owners = correctedOwners(claim, set, pod, wanted);
      if (owners === null) return [];
      const { uid, resourceVersion } = claim.metadata;
      const body = { metadata: { uid, resourceVersion, ownerReferences: owners } };
      return [patch(persistentVolumeClaimResource, claim, body, { accepts: [404] })];
    });
  });
}

function hasStaleClaim({ set, claimNamed }: StatefulSetObserved, name: string): boolean {
  return claimsOf(set, name, claimNamed).some((claim) => isStaleClaim(claim, name, undefined));
}

/** Returns the existing claims of the pod with that name. */
function claimsOf(set: StatefulSet, pod: string, claimNamed: StatefulSetObserved['claimNamed']): readonly KubeObject[] {
  return claimTemplatesOf(set).flatMap((template) => claimNamed(`${nameOf(template)}-${pod}`) ?? []);
}

/** Deletes old revisions beyond the history limit, except those that pods still have. */
function pruned(
  { spec }: StatefulSet,
  history: RevisionHistory,
  pods: readonly Pod[],
  current: ControllerRevision,
): readonly ApiCall[] {
  const used = new Set([nameOf(current), ...pods.map(revisionOf)]);
  return prunedRevisions(history, (revision) => used.has(nameOf(revision)), spec.revisionHistoryLimit ?? 10);
}
