/** The reasons for which each component may delete an object, as the documentation of Kubernetes gives them. */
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
import { hasEnded, isActive } from './cluster-state.ts';
import type { Lifetime } from './lifetime.ts';
import { admits } from './pod-rules.ts';
import { hasFinished } from './workload-rules.ts';

export interface DeletionRule {
  readonly component: string;
  /** `*` stands for all kinds. */
  readonly kind: string;
  /** Completes "although". */
  readonly objection: string;
  readonly hasReason: (incarnation: Lifetime<never>) => boolean;
}

export const deletionReasons: readonly DeletionRule[] = [
  rule('garbage-collector', '*', 'it has no owner, or its owner is not being deleted', isGarbage),
  rule('namespace-controller', '*', 'its namespace is not being deleted', isInDeletedNamespace),
  rule('replicaset-controller', 'Pod', 'its ReplicaSet never had surplus pods', byController(isSurplusReplica)),
  rule('deployment-controller', 'ReplicaSet', 'it is within the history limit', byController(isOldHistory)),
  rule('statefulset-controller', 'Pod', 'it is wanted, and not due for an update', byController(isUnwantedOrdinal)),
  rule('daemonset-controller', 'Pod', 'its node needs it', byController(isUnwantedDaemon)),
  rule('job-controller', 'Pod', 'its Job needs it', byController(isUnwantedWorker)),
  rule('cronjob-controller', 'Job', 'it is neither replaced nor beyond the history limit', byController(isOldJob)),
  rule('ttl-after-finished-controller', 'Job', 'it has no TTL, or is still running', isExpired),
  rule('node-controller', 'Pod', 'it tolerates the taints of its node', isIntolerant),
  rule('pod-garbage-collector', 'Pod', 'its node exists', isStray),
  rule('persistentvolume-provisioner', 'PersistentVolume', 'its claim exists, or it is retained', isReclaimed),
  rule('kube-scheduler', 'Pod', 'no pod of higher priority was pending', isVictim),
  rule(
    'kubelet',
    'Pod',
    'its deletion was never requested',
    ({ object }) => 'kubernetes.io/config.mirror' in annotationsOf(object),
  ),
];

function rule<T extends KubeObject>(
  component: string,
  kind: string,
  objection: string,
  hasReason: (incarnation: Lifetime<T>) => boolean,
): DeletionRule {
  return { component, kind, objection, hasReason };
}

/** An object whose controller is not known for all its incarnation may have any reason. */
function byController<T extends KubeObject, Owner extends KubeObject>(
  hasReason: (incarnation: Lifetime<T>, owners: readonly Owner[]) => boolean,
): (incarnation: Lifetime<T>) => boolean {
  return (incarnation) => {
    const owners = incarnation.controller<Owner>();
    return owners === null || hasReason(incarnation, owners);
  };
}

/** Returns the test for objects that these states of a controller own or may adopt. */
function claimedBy([owner]: readonly (ReplicaSet | Deployment | DaemonSet | Job)[]): (other: KubeObject) => boolean {
  const selector = compileLabelSelector(owner?.spec.selector);
  return (other) => matchesLabels(selector, labelsOf(other));
}

function isGarbage(incarnation: Lifetime): boolean {
  const references = ownerReferencesOf(incarnation.object);
  const waits = (owner: KubeObject | null): boolean =>
    owner !== null && isBeingDeleted(owner) && hasFinalizer(owner, 'foregroundDeletion');
  const owners = references.map((reference) => incarnation.owner(reference));
  return owners.length > 0 && owners.every((states) => !states.at(-1) || states.some(waits));
}

function isInDeletedNamespace(incarnation: Lifetime): boolean {
  const states = incarnation.statesOf(`namespaces/${namespaceOf(incarnation.object)}`);
  return states.at(-1) === null || states.some((state) => state !== null && isBeingDeleted(state));
}

function isSurplusReplica(incarnation: Lifetime<Pod>, sets: readonly ReplicaSet[]): boolean {
  const [size = 1, ...others] = sets.map(({ spec }) => spec.replicas ?? 1);
  const isClaimed = claimedBy(sets);
  return (
    others.some((other) => other < size) || incarnation.hasExceeded(size, (pod) => isActive(pod) && isClaimed(pod))
  );
}

/** A paused Deployment may have no ReplicaSet for its current template. */
function isOldHistory(incarnation: Lifetime<ReplicaSet>, deployments: readonly Deployment[]): boolean {
  const kept = deployments.map(({ spec }) => (spec.revisionHistoryLimit ?? 10) + (spec.paused ? 0 : 1));
  return incarnation.hasExceeded(Math.min(...kept), claimedBy(deployments));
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
function isUnwantedDaemon(incarnation: Lifetime<Pod>, sets: readonly DaemonSet[]): boolean {
  const pod = incarnation.object;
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
  const hasNewTemplate =
    new Set(sets.map(generationOf)).size > 1 || sets.some((set) => set.status?.collisionCount || differs(set));
  if (hasEnded(pod) || hasNewTemplate || incarnation.statesOf<Node>(`nodes/${nodeOf(pod)}`).some(repels)) return true;
  const isClaimed = claimedBy(sets);
  return incarnation.hasExceeded(1, (other) => isActive(other) && isClaimed(other) && nodeOf(other) === nodeOf(pod));
}

/** The conditions of a Job say that it is suspended, has failed or has succeeded. */
function isUnwantedWorker(incarnation: Lifetime<Pod>, jobs: readonly Job[]): boolean {
  const job = jobs.at(-1) as Job;
  if (generationOf(job) > 1 || job.status?.conditions?.length) return true;
  const { parallelism = 1, completions = Infinity, completionMode } = job.spec;
  const wanted = Math.min(
    completionMode === 'Indexed' ? 1 : parallelism,
    completions - (job.status?.succeeded ?? 0) - (job.status?.uncountedTerminatedPods?.succeeded?.length ?? 0),
  );
  const isClaimed = claimedBy(jobs);
  return incarnation.hasExceeded(wanted, (pod) => isActive(pod) && isClaimed(pod));
}

function isOldJob(incarnation: Lifetime<Job>, cronJobs: readonly CronJob[]): boolean {
  if (cronJobs.some(({ spec }) => spec.concurrencyPolicy === 'Replace')) return true;
  const hasSucceeded = incarnation.object.status?.completionTime !== undefined;
  const limits = cronJobs.map(
    ({ spec }) => (hasSucceeded ? spec.successfulJobsHistoryLimit : spec.failedJobsHistoryLimit) ?? 0,
  );
  const isKept = (job: Job): boolean =>
    hasFinished(job) && controllerOf(job)?.uid === controllerOf(incarnation.object)?.uid;
  return hasFinished(incarnation.object) && incarnation.hasExceeded(Math.min(...limits), isKept);
}

function isExpired({ object: job }: Lifetime<Job>): boolean {
  return hasFinished(job) && job.spec.ttlSecondsAfterFinished !== undefined;
}

/** Of several tolerations for a taint, the first one counts. */
function isIntolerant(incarnation: Lifetime<Pod>): boolean {
  const { nodeName, tolerations = [] } = incarnation.object.spec;
  const taints = incarnation.statesOf<Node>(`nodes/${nodeName}`).flatMap((node) => node?.spec?.taints ?? []);
  return (
    generationOf(incarnation.object) > 1 ||
    taints.some((taint) => {
      const toleration = tolerations.find((each) => tolerates(each, taint));
      return taint.effect === 'NoExecute' && (toleration === undefined || toleration.tolerationSeconds !== undefined);
    })
  );
}

function isStray(incarnation: Lifetime<Pod>): boolean {
  return (
    (hasEnded(incarnation.object) &&
      !incarnation.object.status?.conditions?.some(({ reason }) => reason === 'DeletionByPodGC')) ||
    incarnation.statesOf(`nodes/${incarnation.object.spec.nodeName}`).includes(null)
  );
}

function isReclaimed(incarnation: Lifetime<PersistentVolume>): boolean {
  const { claimRef, persistentVolumeReclaimPolicy } = incarnation.object.spec ?? {};
  const claim = incarnation.statesOf(`persistentvolumeclaims/${claimRef?.namespace}/${claimRef?.name}`).at(-1);
  return persistentVolumeReclaimPolicy === 'Delete' && (!claim || uidOf(claim) !== claimRef?.uid);
}

function isVictim(incarnation: Lifetime<Pod>): boolean {
  const { priority = 0 } = incarnation.object.spec;
  const preempts = ({ spec }: Pod): boolean =>
    !spec.nodeName && (spec.priority ?? 0) > priority && spec.preemptionPolicy !== 'Never';
  return incarnation.hasExceeded(0, preempts, '/registry/pods/');
}
