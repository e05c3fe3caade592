/**
 * The reasons for which each component may delete an object, as the documentation of Kubernetes gives them.
 * `DeletionAudit` reports a deletion without such a reason as a bug. A rule gets the `Lifetime` of the object: all
 * states of the cluster since its creation, on any of which a lagging cache may have acted.
 */
import { parseTimestamp } from '../../../base/time.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import {
  annotationsOf,
  controllerOf,
  generationOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  ownerReferencesOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { type CronJob } from '../../../kubernetes/kinds/cronjob/types.ts';
import { type DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import { type Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import { type Job } from '../../../kubernetes/kinds/job/types.ts';
import { type Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { type PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import { pinnedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import { tolerates } from '../../../kubernetes/kinds/pod/toleration.ts';
import { type Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import { type StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import type { Skipped } from './claim.ts';
import { hasEnded, isActive } from './cluster-state.ts';
import { type DeletionRule, rule, wrongClock } from './deletion-rule.ts';
import { followerReasons } from './follower-deletions.ts';
import type { Lifetime } from './lifetime.ts';
import { admits } from './pod-rules.ts';
import { hasFinished } from './workload-rules.ts';

export const deletionReasons: readonly DeletionRule[] = [
  rule('garbage-collector', '*', 'it has no owner, or its owner is not being deleted', isGarbage),
  rule('namespace-controller', '*', 'its namespace is not being deleted', isInDeletedNamespace),
  rule('replicaset-controller', 'Pod', 'its ReplicaSet never had surplus pods', byController(isSurplusReplica)),
  rule(
    'replicationcontroller-controller',
    'Pod',
    'its controller never had surplus pods',
    byController(isSurplusReplica),
  ),
  rule('deployment-controller', 'ReplicaSet', 'it is within the history limit', byController(isOldHistory)),
  rule('statefulset-controller', 'Pod', 'it is wanted, and not due for an update', byController(isUnwantedOrdinal)),
  rule('daemonset-controller', 'Pod', 'its node needs it', byController(isUnwantedDaemon)),
  rule('statefulset-controller', 'ControllerRevision', 'it is within the history limit', byController(isOldRevision)),
  rule('daemonset-controller', 'ControllerRevision', 'it is within the history limit', byController(isOldRevision)),
  rule('job-controller', 'Pod', 'its Job needs it', byController(isUnwantedWorker)),
  rule('cronjob-controller', 'Job', 'it is neither replaced nor beyond the history limit', byController(isOldJob)),
  rule('ttl-after-finished-controller', 'Job', 'its TTL has not expired', isExpired),
  rule('node-controller', 'Pod', 'it tolerates the taints of its node', isIntolerant),
  rule('pod-garbage-collector', 'Pod', 'its node exists', isStray),
  rule('persistentvolume-provisioner', 'PersistentVolume', 'its claim exists, or it is retained', isReclaimed),
  ...followerReasons,
  rule('kube-scheduler', 'Pod', 'no pod of higher priority was pending', isVictim),
  rule(
    'kubelet',
    'Pod',
    'its deletion was never requested',
    ({ object }) => 'kubernetes.io/config.mirror' in annotationsOf(object),
  ),
];

function byController<T extends KubeObject, Owner extends KubeObject>(
  hasReason: (lifetime: Lifetime<T>, owners: readonly Owner[]) => boolean,
): (lifetime: Lifetime<T>) => boolean | Skipped {
  return (lifetime) => {
    const owners = lifetime.controller<Owner>();
    if (lifetime.wasAlwaysOrphan) return false;
    return owners === null
      ? { skipped: 'the object has changed its controller, or its controller is older than the run' }
      : hasReason(lifetime, owners);
  };
}

/** Returns the test for objects that these states of a controller own or may adopt. */
function claimedBy([owner]: readonly (ReplicaSet | Deployment | StatefulSet | DaemonSet | Job)[]): (
  other: KubeObject,
) => boolean {
  const given = owner?.spec.selector;
  const selector = compileLabelSelector(
    owner?.kind === 'ReplicationController' ? { matchLabels: given as never } : given,
  );
  return (other) => matchesLabels(selector, labelsOf(other));
}

function isGarbage(lifetime: Lifetime): boolean {
  const references = ownerReferencesOf(lifetime.object);
  const waits = (owner: KubeObject | null): boolean =>
    owner !== null && isBeingDeleted(owner) && hasFinalizer(owner, 'foregroundDeletion');
  const owners = references.map((reference) => lifetime.owner(reference));
  return owners.length > 0 && owners.every((states) => !states.at(-1) || states.some(waits));
}

function isInDeletedNamespace(lifetime: Lifetime): boolean {
  const states = lifetime.statesOf(`namespaces/${namespaceOf(lifetime.object)}`);
  return states.at(-1) === null || states.some((state) => state !== null && isBeingDeleted(state));
}

function isSurplusReplica(lifetime: Lifetime<Pod>, sets: readonly ReplicaSet[]): boolean {
  const [size = 1, ...others] = sets.map(({ spec }) => spec.replicas ?? 1);
  const isClaimed = claimedBy(sets);
  return others.some((other) => other < size) || lifetime.hasExceeded(size, (pod) => isActive(pod) && isClaimed(pod));
}

/** A paused Deployment may have no ReplicaSet for its current template. */
function isOldHistory(lifetime: Lifetime<ReplicaSet>, deployments: readonly Deployment[]): boolean {
  const kept = deployments.map(({ spec }) => (spec.revisionHistoryLimit ?? 10) + (spec.paused ? 0 : 1));
  return lifetime.hasExceeded(Math.min(...kept), claimedBy(deployments));
}

/** The limit does not count the revisions that are in use, of which there is at least one. */
function isOldRevision(lifetime: Lifetime, sets: readonly (StatefulSet | DaemonSet)[]): boolean {
  const kept = sets.map(({ spec }) => (spec.revisionHistoryLimit ?? 10) + 1);
  return lifetime.hasExceeded(Math.min(...kept), claimedBy(sets));
}

function isUnwantedOrdinal({ object: pod }: Lifetime<Pod>, sets: readonly StatefulSet[]): boolean {
  const isOutdated = sets.some(
    ({ status }) => status?.updateRevision && status.updateRevision !== labelsOf(pod)['controller-revision-hash'],
  );
  const rejects = ({ spec: { replicas = 1, ordinals, updateStrategy } }: StatefulSet): boolean => {
    const index = Number(nameOf(pod).split('-').at(-1)) - (ordinals?.start ?? 0);
    const isRolled = updateStrategy?.type !== 'OnDelete' && index >= (updateStrategy?.rollingUpdate?.partition ?? 0);
    return index < 0 || index >= replicas || (isOutdated && isRolled);
  };
  return hasEnded(pod) || sets.some(rejects);
}

/** A taint that only keeps new pods away is no reason. */
function isUnwantedDaemon(lifetime: Lifetime<Pod>, sets: readonly DaemonSet[]): boolean {
  const pod = lifetime.object;
  const nodeOf = (each: Pod): string => each.spec.nodeName || `${[...(pinnedNodes(each) ?? [])]}`;
  const repels = (node: Node | null): boolean =>
    node === null ||
    !admits(
      { ...node, spec: { taints: node.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [] } },
      pod,
    );
  // A late creation can have the template of an earlier generation.
  const differs = (set: DaemonSet): boolean =>
    generationOf(set) > 1 && set.spec.template.spec?.containers[0]?.image !== pod.spec.containers[0]?.image;
  const isEdited = (set: DaemonSet): boolean => !equalJson(set.spec.template, sets[0]?.spec.template);
  const hasNewTemplate = sets.some((set) => isEdited(set) || set.status?.collisionCount || differs(set));
  if (hasEnded(pod) || hasNewTemplate || lifetime.statesOf<Node>(`nodes/${nodeOf(pod)}`).some(repels)) return true;
  const isClaimed = claimedBy(sets);
  return lifetime.hasExceeded(1, (other) => isActive(other) && isClaimed(other) && nodeOf(other) === nodeOf(pod));
}

/** The conditions of a Job say that it has failed or has succeeded. */
function isUnwantedWorker(lifetime: Lifetime<Pod>, jobs: readonly Job[]): boolean {
  const { spec, status = {} } = jobs.at(-1) as Job;
  const isDecided = status.conditions?.some((each) => each.type !== 'Suspended' && each.status === 'True');
  if (isDecided || jobs.some((job) => job.spec.suspend)) return true;
  const least = (field: 'parallelism' | 'completions'): number =>
    Math.min(...jobs.map((job) => job.spec[field] ?? Infinity));
  const succeeded = (status.succeeded ?? 0) + (status.uncountedTerminatedPods?.succeeded?.length ?? 0);
  // Without `completions`, the first success ends the need for new pods, but not the running ones.
  const wanted = Math.min(least('parallelism'), least('completions') - succeeded);
  const isClaimed = claimedBy(jobs);
  if (lifetime.hasExceeded(wanted, (pod) => isActive(pod) && isClaimed(pod))) return true;
  if (spec.completionMode !== 'Indexed') return false;
  const indexOf = (pod: Pod): number => Number(annotationsOf(pod)['batch.kubernetes.io/job-completion-index']);
  const index = indexOf(lifetime.object);
  const isTwin = (pod: Pod): boolean => isClaimed(pod) && indexOf(pod) === index && pod.status?.phase !== 'Failed';
  return !(index < least('completions')) || lifetime.hasExceeded(1, isTwin);
}

function isOldJob(lifetime: Lifetime<Job>, cronJobs: readonly CronJob[]): boolean {
  if (cronJobs.some(({ spec }) => spec.concurrencyPolicy === 'Replace')) return true;
  const hasSucceeded = lifetime.object.status?.completionTime !== undefined;
  const limits = cronJobs.map(
    ({ spec }) => (hasSucceeded ? spec.successfulJobsHistoryLimit : spec.failedJobsHistoryLimit) ?? 0,
  );
  const isKept = (job: Job): boolean =>
    hasFinished(job) && controllerOf(job)?.uid === controllerOf(lifetime.object)?.uid;
  return hasFinished(lifetime.object) && lifetime.hasExceeded(Math.min(...limits), isKept);
}

function isExpired({ object: job, wallMs }: Lifetime<Job>): boolean | Skipped {
  const { ttlSecondsAfterFinished } = job.spec;
  const end = job.status?.conditions?.find(({ type, status }) => /^(Complete|Failed)$/.test(type) && status === 'True');
  const endMs = parseTimestamp(end?.lastTransitionTime ?? '');
  if (ttlSecondsAfterFinished === undefined || endMs === undefined) return false;
  return wallMs === null ? wrongClock : wallMs >= endMs + ttlSecondsAfterFinished * 1_000;
}

/** Of several tolerations for a taint, the first one counts. */
function isIntolerant(lifetime: Lifetime<Pod>): boolean {
  const { nodeName, tolerations = [] } = lifetime.object.spec;
  const taints = lifetime.statesOf<Node>(`nodes/${nodeName}`).flatMap((node) => node?.spec?.taints ?? []);
  // An edit can add a toleration after the controller has decided.
  const isEdited = generationOf(lifetime.object) > 1;
  return taints.some((taint) => {
    const toleration = tolerations.find((each) => tolerates(each, taint));
    const mayEvict = isEdited || toleration === undefined || toleration.tolerationSeconds !== undefined;
    return taint.effect === 'NoExecute' && mayEvict;
  });
}

function isStray(lifetime: Lifetime<Pod>): boolean {
  return (
    (hasEnded(lifetime.object) &&
      !lifetime.object.status?.conditions?.some(({ reason }) => reason === 'DeletionByPodGC')) ||
    lifetime.statesOf(`nodes/${lifetime.object.spec.nodeName}`).includes(null)
  );
}

function isReclaimed(lifetime: Lifetime<PersistentVolume>): boolean {
  const { claimRef, persistentVolumeReclaimPolicy } = lifetime.object.spec ?? {};
  const claim = lifetime.statesOf(`persistentvolumeclaims/${claimRef?.namespace}/${claimRef?.name}`).at(-1);
  return persistentVolumeReclaimPolicy === 'Delete' && (!claim || uidOf(claim) !== claimRef?.uid);
}

function isVictim(lifetime: Lifetime<Pod>): boolean {
  const { priority = 0 } = lifetime.object.spec;
  const preempts = ({ spec }: Pod): boolean =>
    !spec.nodeName && (spec.priority ?? 0) > priority && spec.preemptionPolicy !== 'Never';
  return lifetime.hasExceeded(0, preempts, '/registry/pods/');
}
