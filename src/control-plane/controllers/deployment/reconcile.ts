/**
 * Updates a Deployment from one template to the next. Each template has one ReplicaSet, and the current one grows while
 * the others shrink. Each reconcile takes one step, as upstream: create the current ReplicaSet, then scale it up, then
 * scale the others down. A step is taken when the statuses show the result of the one before.
 * Models kubernetes pkg/controller/deployment/{deployment_controller,sync,rolling,recreate}.go.
 */

import { assert } from '../../../base/assert.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  annotationsOf,
  controllerReference,
  isBeingDeleted,
  nameOf,
  namespaceOf,
} from '../../../kubernetes/api/object-meta.ts';
import { type Condition, findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { ReconcileContext } from '../controller.ts';
import { claimWrites } from '../ownership.ts';
import {
  type ApiCall,
  create,
  type EventRecord,
  nothingToDo,
  type Plan,
  plan,
  type ReportedWrite,
  remove,
  update,
} from '../plan.ts';
import { deploymentResource, replicaSetResource } from '../resources.ts';
import { currentAnnotations, revisionAnnotation, rolloutRevision, sizeAnnotations } from './annotations.ts';
import { deadlineInMs, hasDeadline, isComplete, withPauseNoted, withProgress } from './conditions.ts';
import { type DeploymentObserved, replicaSetsOf } from './observe.ts';
import {
  currentSize,
  emptied,
  isRolling,
  maxSurge,
  needsScaling,
  type ReplicaSets,
  replicasOf,
  type Sizes,
  scaledSizes,
  shrunkenOld,
} from './sizes.ts';
import { deploymentStatus } from './status.ts';
import { templateHash, templateHashLabel, withTemplateHash } from './template.ts';

/** The decisions of one reconcile so far. */
interface Draft {
  readonly deployment: Deployment;
  readonly context: ReconcileContext;
  sets: ReplicaSets;
  conditions: readonly Condition[];
  collisionCount: number | undefined;
  revision: bigint;
  readonly writes: ApiCall[];
  readonly events: EventRecord[];
}

export function reconcileDeployment(observed: DeploymentObserved, context: ReconcileContext): Plan {
  const { deployment } = observed;
  if (isSelectorEmpty(deployment)) return nothingToDo;
  const draft: Draft = {
    deployment,
    context,
    sets: replicaSetsOf(observed),
    conditions: deployment.status?.conditions ?? [],
    collisionCount: deployment.status?.collisionCount,
    revision: rolloutRevision(deployment),
    writes: claimWrites(deployment, replicaSetResource, observed.claim),
    events: [],
  };
  if (isBeingDeleted(deployment)) return finish(draft, false);
  draft.conditions = withPauseNoted(deployment, context.wallMs);
  if (deployment.spec.paused === true || needsScaling(deployment, draft.sets)) return scale(draft);
  return isRolling(deployment) ? roll(draft, observed) : recreate(draft, observed);
}

/** Scales the ReplicaSets. While the Deployment is paused, only sizes change, not templates. */
function scale(draft: Draft): Plan {
  const { deployment, sets } = draft;
  noteCurrent(draft);
  const sizes = scaledSizes(deployment, draft.sets);
  resize(draft, sizes);
  if (deployment.spec.paused === true) removeHistory(draft, sets.old);
  return finish(draft, false);
}

function roll(draft: Draft, observed: DeploymentObserved): Plan {
  const { deployment } = draft;
  if (!ensureCurrent(draft, observed)) return awaitCurrent(draft);
  const { current } = draft.sets;
  if (current !== null && replicasOf(current) !== currentSize(deployment, draft.sets)) {
    resize(draft, new Map([[current, currentSize(deployment, draft.sets)]]));
    return finish(draft, true);
  }
  const shrunken = shrunkenOld(deployment, draft.sets);
  resize(draft, shrunken);
  if (shrunken.size === 0) removeHistoryIfComplete(draft);
  return finish(draft, true);
}

/** Updates by the strategy Recreate: no pod of the new template starts before the last old pod is gone. */
function recreate(draft: Draft, observed: DeploymentObserved): Plan {
  const { deployment } = draft;
  const shrunken = emptied(draft.sets.old);
  if (shrunken.size > 0 || observed.oldPodsRun) {
    noteCurrent(draft);
    resize(draft, shrunken);
    return finish(draft, true);
  }
  if (!ensureCurrent(draft, observed)) return awaitCurrent(draft);
  const { current } = draft.sets;
  if (current !== null) resize(draft, new Map([[current, replicasOf(deployment)]]));
  removeHistoryIfComplete(draft);
  return finish(draft, true);
}

/**
 * Creates the current ReplicaSet if there is none. Returns false if it has just been created or if its name is taken.
 */
function ensureCurrent(draft: Draft, observed: DeploymentObserved): boolean {
  if (draft.sets.current !== null) {
    noteCurrent(draft);
    return true;
  }
  const { deployment, sets } = draft;
  const hash = templateHash(deployment.spec.template, draft.collisionCount ?? 0);
  const name = `${nameOf(deployment)}-${hash}`;
  if (observed.isNameTaken(name)) {
    draft.collisionCount = (draft.collisionCount ?? 0) + 1;
    return false;
  }
  draft.revision = nextRevision(sets);
  const size = currentSize(deployment, sets);
  draft.writes.push(create(replicaSetResource, newReplicaSet(draft, name, hash, size)));
  if (size > 0) draft.events.push(scaledEvent(deployment, { verb: 'create', name }, 0, size));
  noteCreation(draft, name);
  return false;
}

/** A Deployment without replicas is not complete before its ReplicaSet exists. */
function awaitCurrent(draft: Draft): Plan {
  return finish(draft, replicasOf(draft.deployment) > 0);
}

function noteCreation(draft: Draft, name: string): void {
  const { deployment, context } = draft;
  if (!hasDeadline(deployment)) return;
  const { failure, wallMs } = context;
  const isRefused = failure?.write.verb === 'create' && failure.status.reason !== 'AlreadyExists';
  draft.conditions = isRefused
    ? withProgress(draft.conditions, 'False', 'ReplicaSetCreateError', failure.status.message ?? '', wallMs)
    : withProgress(draft.conditions, 'True', 'NewReplicaSetCreated', `Created new replica set "${name}"`, wallMs);
}

function newReplicaSet({ deployment, revision }: Draft, name: string, hash: string, size: number): ReplicaSet {
  const { spec } = deployment;
  const { selector = {}, minReadySeconds } = spec;
  const template = withTemplateHash(spec.template, hash);
  const desired = replicasOf(deployment);
  return {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: {
      name,
      namespace: namespaceOf(deployment),
      labels: template.metadata?.labels ?? {},
      annotations: {
        ...currentAnnotations(deployment, {}, revision),
        ...sizeAnnotations(desired, desired + maxSurge(deployment)),
      },
      ownerReferences: [controllerReference(deployment)],
    },
    spec: {
      replicas: size,
      selector: { ...selector, matchLabels: { ...selector.matchLabels, [templateHashLabel]: hash } },
      template,
      ...(minReadySeconds === undefined ? {} : { minReadySeconds }),
    },
  };
}

/** Copies the Deployment's annotations, revision and minReadySeconds to the current ReplicaSet. */
function noteCurrent(draft: Draft): void {
  const { deployment, sets, context } = draft;
  const { current, old } = sets;
  if (current === null) return;
  const annotations = currentAnnotations(deployment, annotationsOf(current), nextRevision({ current, old }));
  const minReadySeconds = deployment.spec.minReadySeconds ?? 0;
  draft.revision = BigInt(annotations[revisionAnnotation] ?? 0);
  if (hasDeadline(deployment) && findCondition(draft.conditions, 'Progressing') === undefined) {
    const message = `Found new replica set "${nameOf(current)}"`;
    draft.conditions = withProgress(draft.conditions, 'True', 'FoundNewReplicaSet', message, context.wallMs);
  }
  const isSame = (current.spec.minReadySeconds ?? 0) === minReadySeconds;
  if (isSame && equalSemantic(annotations, annotationsOf(current))) return;
  const next: ReplicaSet = {
    ...current,
    metadata: { ...current.metadata, annotations },
    spec: { ...current.spec, minReadySeconds },
  };
  draft.sets = { current: next, old };
  draft.writes.push(update(replicaSetResource, next));
}

/** Revisions increase over all templates that the Deployment has had. */
function nextRevision({ old }: ReplicaSets): bigint {
  return old.map(rolloutRevision).reduce((most, each) => (each > most ? each : most), 0n) + 1n;
}

function resize(draft: Draft, sizes: Sizes): void {
  const { deployment } = draft;
  const desired = replicasOf(deployment);
  const marks = sizeAnnotations(desired, desired + maxSurge(deployment));
  for (const [set, size] of sizes) {
    assert(Number.isSafeInteger(size) && size >= 0, 'the size of a replica set is a count', { size });
    const known = annotationsOf(set);
    const isMarked = Object.entries(marks).every(([key, value]) => known[key] === value);
    if (replicasOf(set) === size && isMarked) continue;
    const next: ReplicaSet = {
      ...set,
      metadata: { ...set.metadata, annotations: { ...known, ...marks } },
      spec: { ...set.spec, replicas: size },
    };
    // This replaces an earlier write of the same ReplicaSet, because both would carry the same resourceVersion.
    const planned = draft.writes.findIndex((write) => write.body === set);
    if (planned === -1) draft.writes.push(update(replicaSetResource, next));
    else draft.writes[planned] = update(replicaSetResource, next);
    const write = { verb: 'update', name: nameOf(set) } as const;
    if (replicasOf(set) !== size) draft.events.push(scaledEvent(deployment, write, replicasOf(set), size));
  }
}

function scaledEvent(deployment: Deployment, write: ReportedWrite, from: number, to: number): EventRecord {
  const direction = to > from ? 'up' : 'down';
  const message = `Scaled ${direction} replica set ${write.name} from ${from} to ${to}`;
  return { object: deployment, type: 'Normal', reason: 'ScalingReplicaSet', message, write };
}

function removeHistoryIfComplete(draft: Draft): void {
  const { deployment, sets } = draft;
  if (isComplete(deployment, deployment.status ?? {})) removeHistory(draft, sets.old);
}

/** Deletes the oldest ReplicaSets beyond the history limit if they have no pods. */
function removeHistory(draft: Draft, old: readonly ReplicaSet[]): void {
  const living = old.filter((set) => !isBeingDeleted(set));
  const excess = living.length - (draft.deployment.spec.revisionHistoryLimit ?? 10);
  if (excess <= 0) return;
  const sorted = [...living].sort((left, right) => Number(rolloutRevision(left) - rolloutRevision(right)));
  for (const set of sorted.slice(0, excess)) {
    const isIdle = (set.status?.replicas ?? 0) === 0 && replicasOf(set) === 0;
    const isObserved = (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0);
    // With the resourceVersion as a precondition, a delayed deletion cannot remove a ReplicaSet that a rollback has
    // reused.
    const { resourceVersion } = set.metadata;
    if (isIdle && isObserved)
      draft.writes.push(remove(replicaSetResource, set, resourceVersion === undefined ? {} : { resourceVersion }));
  }
}

function finish(draft: Draft, judgesProgress: boolean): Plan {
  const { deployment, sets, conditions, collisionCount, context, writes, events } = draft;
  const { wallMs } = context;
  const status = deploymentStatus(deployment, { sets, conditions, collisionCount, judgesProgress, wallMs });
  const annotations = { ...annotationsOf(deployment) };
  if (draft.revision > 0n) annotations[revisionAnnotation] = String(draft.revision);
  const isSame =
    equalSemantic(status, withZeros(deployment)) &&
    annotations[revisionAnnotation] === annotationsOf(deployment)[revisionAnnotation];
  const next: Deployment = { ...deployment, metadata: { ...deployment.metadata, annotations }, status };
  const statusWrites = isSame ? [] : [update(deploymentResource, next, 'status')];
  const dueMs = deadlineInMs(deployment, findCondition(status.conditions, 'Progressing'), wallMs);
  const isWaiting =
    judgesProgress && dueMs > 0 && dueMs !== Number.POSITIVE_INFINITY && !isComplete(deployment, status);
  return plan([[...writes, ...statusWrites]], { events, ...(isWaiting ? { requeueAfterMs: dueMs + 1_000 } : {}) });
}

/** Returns the status with the counts that the API omits when they are zero. */
function withZeros({ status }: Deployment): Deployment['status'] {
  const none = { replicas: 0, updatedReplicas: 0, readyReplicas: 0, availableReplicas: 0, unavailableReplicas: 0 };
  return { observedGeneration: 0, ...none, terminatingReplicas: 0, ...status };
}

function isSelectorEmpty({ spec }: Deployment): boolean {
  const { matchLabels = {}, matchExpressions = [] } = spec.selector ?? {};
  return Object.keys(matchLabels).length === 0 && matchExpressions.length === 0;
}
