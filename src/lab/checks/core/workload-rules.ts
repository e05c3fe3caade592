/**
 * Rules of the convergence check for ReplicaSets, Deployments, StatefulSets, DaemonSets, Jobs and CronJobs. Each rule
 * gets a snapshot of the cluster and returns the work that its controller has left undone, the reason why it cannot
 * tell (`skipped`), or null.
 */

import { parseTimestamp } from '../../../base/time.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  controllerOf,
  generationOf,
  isBeingDeleted,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { CronJob } from '../../../kubernetes/kinds/cronjob/types.ts';
import type { DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Event } from '../../../kubernetes/kinds/event/types.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { pinnedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import type { Pod, PodTemplateSpec } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import {
  type ClusterState,
  countProblem,
  hasEnded,
  isActive,
  isReady,
  isTracked,
  type Rule,
  type RuleResult,
} from './cluster-state.ts';
import { admits, shortSeconds } from './pod-rules.ts';

type Workload = KubeObject & { readonly spec: { readonly template: PodTemplateSpec } };

/** A Job waits twice as long after each failed pod. */
const failuresAwaited = 2;
const endedPods = { skipped: 'the pods of a workload terminate by themselves' };
const slowPods = { skipped: 'a workload has a long minReadySeconds' };

export const workloadRules: readonly Rule[] = [
  workloadRule('apps/ReplicaSet', 'replicaset-controller', replicaSetProblem),
  workloadRule('apps/Deployment', 'deployment-controller', deploymentProblem),
  workloadRule('apps/StatefulSet', 'statefulset-controller', statefulSetProblem),
  workloadRule('apps/DaemonSet', 'daemonset-controller', daemonSetProblem),
  workloadRule('batch/Job', 'job-controller', jobProblem),
  { kind: 'batch/CronJob', component: 'cronjob-controller', check: cronJobProblem },
  { kind: 'Pod', component: 'job-controller', check: trackingProblem },
  { kind: 'batch/Job', component: 'ttl-after-finished-controller', check: expiryProblem },
];

/** Spares workloads whose pods the API server or a kubelet may refuse again and again. */
function workloadRule<T extends Workload>(
  kind: string,
  component: string,
  problemOf: (workload: T, pods: readonly Pod[], state: ClusterState) => RuleResult,
): Rule {
  const check = (workload: T, state: ClusterState): RuleResult => {
    if (isBeingDeleted(workload) || isBeingDeleted(state.get('Namespace', namespaceOf(workload)) ?? workload))
      return null;
    const problem = problemOf(workload, state.controlled<Pod>(workload, 'Pod'), state);
    if (typeof problem !== 'string') return problem;
    const { spec } = workload.spec.template;
    const isRefusal = ({ involvedObject, reason, message = '' }: Event): boolean =>
      involvedObject?.uid === uidOf(workload) && reason === 'FailedCreate' && /forbidden|invalid/i.test(message);
    const mayBeRefused =
      state.beside<KubeObject & { spec?: object }>(workload, 'ResourceQuota').some((quota) => limitsPods(quota.spec)) ||
      state.beside(workload, 'LimitRange').length > 0 ||
      state.beside<Event>(workload, 'Event').some(isRefusal);
    if (mayBeRefused) return { skipped: 'a quota, a LimitRange or admission can refuse the pods of a workload' };
    return spec?.nodeName || spec?.os ? { skipped: 'a kubelet can refuse the pods of a workload' } : problem;
  };
  return { kind, component, check };
}

function limitsPods({ hard = {} }: { readonly hard?: object } = {}): boolean {
  return Object.keys(hard).some((name) => !/configmaps|secrets|services/.test(name));
}

function replicaSetProblem(set: ReplicaSet, pods: readonly Pod[], state: ClusterState): RuleResult {
  const { replicas = 1, minReadySeconds = 0 } = set.spec;
  const active = pods.filter(isActive);
  if (pods.filter(hasEnded).length > replicas + failuresAwaited) return endedPods;
  const selected = new Set(state.selectedBy(set, set.spec.selector));
  const isMisplaced = (pod: Pod): boolean =>
    (controllerOf(pod) === undefined || active.includes(pod)) && active.includes(pod) !== selected.has(pod);
  const misplaced = state.beside<Pod>(set, 'Pod').filter(isActive).find(isMisplaced);
  if (misplaced !== undefined)
    return `does not ${active.includes(misplaced) ? 'release' : 'adopt'} ${nameOf(misplaced)}`;
  if (active.length !== replicas) return `has ${active.length} pods instead of ${replicas}`;
  const readyReplicas = active.filter(isReady).length;
  const availableReplicas = minReadySeconds > shortSeconds ? undefined : readyReplicas;
  return countProblem(set.status, {
    observedGeneration: generationOf(set),
    replicas,
    readyReplicas,
    availableReplicas,
  });
}

function deploymentProblem(deployment: Deployment, _: readonly Pod[], state: ClusterState): string | null {
  const { replicas = 1, paused, strategy, template } = deployment.spec;
  const sets = state.controlled<ReplicaSet>(deployment, 'apps/ReplicaSet');
  const sum = (of: (set: ReplicaSet) => number | undefined): number =>
    sets.reduce((all, set) => all + (of(set) ?? 0), 0);
  const newest = sets.filter((set) => isSameTemplate(set.spec.template, template));
  const waitsForPods = (set: ReplicaSet): boolean =>
    newest.includes(set)
      ? (set.status?.availableReplicas ?? 0) < (set.spec.replicas ?? 1)
      : strategy?.type === 'Recreate' && set.spec.replicas === 0 && !state.controlled<Pod>(set, 'Pod').every(hasEnded);
  const [present] = newest;
  const mayWait = paused || newest.length > 1 || sets.some(waitsForPods) || sets.some(isBeingDeleted);
  const total = sum(({ spec }) => spec.replicas);
  if (!mayWait && (present?.spec.replicas !== replicas || total !== replicas))
    return `has ${present?.spec.replicas ?? 'no'} new replicas and ${total} in all, instead of ${replicas}`;
  const isComplete = !mayWait && sum(({ status }) => status?.replicas) === replicas;
  if (isComplete && sets.length - 1 > (deployment.spec.revisionHistoryLimit ?? 10)) return 'keeps old ReplicaSets';
  return countProblem(deployment.status, {
    observedGeneration: generationOf(deployment),
    replicas: sum(({ status }) => status?.replicas),
    readyReplicas: sum(({ status }) => status?.readyReplicas),
    availableReplicas: sum(({ status }) => status?.availableReplicas),
    updatedReplicas: newest.length > 1 ? undefined : (present?.status?.replicas ?? 0),
  });
}

function isSameTemplate(one: PodTemplateSpec, other: PodTemplateSpec): boolean {
  const withoutHash = ({ metadata, spec }: PodTemplateSpec): unknown => ({
    metadata: { ...metadata, labels: { ...metadata?.labels, 'pod-template-hash': '' } },
    spec,
  });
  return equalSemantic(withoutHash(one), withoutHash(other));
}

function statefulSetProblem(set: StatefulSet, pods: readonly Pod[], state: ClusterState): RuleResult {
  const { replicas = 1, ordinals, podManagementPolicy, updateStrategy, minReadySeconds = 0 } = set.spec;
  const names = Array.from({ length: replicas }, (_, index) => `${nameOf(set)}-${(ordinals?.start ?? 0) + index}`);
  const named = names.map((name) => state.get<Pod>('Pod', `${namespaceOf(set)}/${name}`));
  const claims = state
    .beside(set, 'PersistentVolumeClaim')
    .filter((claim) => nameOf(claim).includes(`-${nameOf(set)}-`));
  const isOwn = (pod: Pod | undefined): boolean => pod === undefined || pods.includes(pod);
  if (!named.every(isOwn) || claims.some(isBeingDeleted))
    return { skipped: 'a StatefulSet waits for a name or a claim' };
  if (pods.some(hasEnded)) return endedPods;
  if (minReadySeconds > shortSeconds) return slowPods;
  const isSteady = pods.every((pod) => isActive(pod) && isReady(pod));
  if (isSteady || podManagementPolicy === 'Parallel') {
    if (named.includes(undefined)) return `lacks the pod ${names[named.indexOf(undefined)]}`;
    const surplus = pods.find((pod) => isActive(pod) && !named.includes(pod));
    if (surplus !== undefined) return `keeps the pod ${nameOf(surplus)}`;
  }
  const isRolling = isSteady && updateStrategy?.type !== 'OnDelete';
  const rolled = isRolling ? (named as Pod[]).slice(updateStrategy?.rollingUpdate?.partition ?? 0) : [];
  const old = rolled.find((pod) => labelsOf(pod)['controller-revision-hash'] !== set.status?.updateRevision);
  if (old !== undefined) return `does not update ${nameOf(old)}`;
  return countProblem(set.status, {
    observedGeneration: generationOf(set),
    replicas: pods.length,
    readyReplicas: isSteady ? pods.length : undefined,
    availableReplicas: isSteady ? pods.length : undefined,
    updatedReplicas: isRolling && rolled.length === replicas ? replicas : undefined,
  });
}

function daemonSetProblem(set: DaemonSet, pods: readonly Pod[], state: ClusterState): RuleResult {
  const { template, updateStrategy, minReadySeconds = 0 } = set.spec;
  const nodes = state.all<Node>('Node');
  if (template.spec === undefined) return null;
  if (pods.some(hasEnded)) return endedPods;
  if (minReadySeconds > shortSeconds) return slowPods;
  const isSteady = pods.every((pod) => isActive(pod) && isReady(pod));
  for (const node of nodes.filter((each) => state.healthOf(nameOf(each)) === 'live' && !each.spec?.taints?.length)) {
    const own = pods.filter((pod) => (pod.spec.nodeName ?? [...(pinnedNodes(pod) ?? [])][0]) === nameOf(node));
    const wanted = admits(node, { spec: template.spec }) ? 1 : 0;
    const mayDiffer = !isSteady && own.length > 0 && (wanted === 1 || !own.some(isActive));
    if (own.length !== wanted && !mayDiffer) return `has ${own.length} pods on ${nameOf(node)} instead of ${wanted}`;
  }
  const isCalm =
    isSteady && nodes.every((node) => state.healthOf(nameOf(node)) === 'live' && !node.spec?.taints?.length);
  const count = isCalm ? pods.length : undefined;
  return countProblem(set.status, {
    observedGeneration: generationOf(set),
    desiredNumberScheduled: count,
    numberReady: count,
    numberAvailable: count,
    numberMisscheduled: isCalm ? 0 : undefined,
    updatedNumberScheduled: updateStrategy?.type === 'OnDelete' ? undefined : count,
  });
}

function jobProblem({ spec, status = {} }: Job, pods: readonly Pod[]): RuleResult {
  const { parallelism = 1, completions, suspend, managedBy, backoffLimit = 6 } = spec;
  if (managedBy !== undefined || spec.successPolicy || spec.podFailurePolicy || spec.backoffLimitPerIndex !== undefined)
    return managedBy === undefined && !hasFinished({ status } as Job)
      ? { skipped: 'a running Job has a success or failure policy' }
      : null;
  const { succeeded = 0, failed = 0, uncountedTerminatedPods: uncounted } = status;
  const has = (type: string): boolean => isConditionTrue(status.conditions, type);
  const active = pods.filter(isActive).length;
  if (uncounted?.succeeded?.length || uncounted?.failed?.length) return 'does not count its finished pods';
  if (has('Complete') && succeeded < (completions ?? 1)) return `is complete with ${succeeded} of ${completions} pods`;
  if (has('Complete') || has('Failed') || suspend)
    return active > 0 ? 'keeps its pods' : countProblem(status, { active });
  if ((spec.activeDeadlineSeconds ?? Infinity) <= shortSeconds && active > 0) return 'runs past its deadline';
  const isDecided = has('FailureTarget') || failed > backoffLimit || succeeded >= (completions ?? 1);
  if (isDecided && pods.every(hasEnded)) return 'does not finish';
  const isWaiting = isDecided || failed > failuresAwaited || pods.some((pod) => isBeingDeleted(pod) && !hasEnded(pod));
  const wanted = Math.min(parallelism, (completions ?? parallelism) - succeeded);
  return isWaiting || active === wanted ? countProblem(status, { active }) : `has ${active} pods instead of ${wanted}`;
}

/** Only a schedule of a few seconds is awaited. Any Job with the name of the current minute keeps back the next one. */
function cronJobProblem(cronJob: CronJob, state: ClusterState): string | null {
  const { spec, status = {}, metadata } = cronJob;
  if (isBeingDeleted(cronJob) || isBeingDeleted(state.get('Namespace', namespaceOf(cronJob)) ?? cronJob)) return null;
  const jobs = state.controlled<Job>(cronJob, 'batch/Job');
  const { successfulJobsHistoryLimit = 3, failedJobsHistoryLimit = 1 } = spec;
  const kept = (type: string): number => jobs.filter((job) => hasCondition(job, type) && !isBeingDeleted(job)).length;
  if (kept('Complete') > successfulJobsHistoryLimit || kept('Failed') > failedJobsHistoryLimit) return 'keeps old Jobs';
  const gone = status.active?.find(({ uid }) => jobs.every((job) => uidOf(job) !== uid || hasFinished(job)));
  if (gone !== undefined) return `counts ${gone.name} as active`;
  const mayBeRefused = state.beside(cronJob, 'ResourceQuota').length > 0 || spec.startingDeadlineSeconds !== undefined;
  const hasJob = state.beside(cronJob, 'batch/Job').some((job) => nameOf(job).startsWith(`${nameOf(cronJob)}-`));
  if (spec.suspend || !/^@every [1-4]s$/.test(spec.schedule) || hasJob || mayBeRefused) return null;
  const lastMs = parseTimestamp(status.lastScheduleTime ?? metadata.creationTimestamp ?? '') ?? 0;
  return lastMs < state.facts.wallMs - shortSeconds * 1_000 ? 'starts no Job' : null;
}

function hasCondition({ status }: Job, type: string): boolean {
  return isConditionTrue(status?.conditions, type);
}

export function hasFinished(job: Job): boolean {
  return hasCondition(job, 'Complete') || hasCondition(job, 'Failed');
}

function expiryProblem(job: Job): string | null {
  const isDue = hasFinished(job) && (job.spec.ttlSecondsAfterFinished ?? Infinity) <= shortSeconds;
  return isDue && !isBeingDeleted(job) ? 'outlives its TTL' : null;
}

function trackingProblem(pod: Pod, state: ClusterState): string | null {
  if (!isTracked(pod)) return null;
  const job = state.withUid(controllerOf(pod)?.uid) as Job | undefined;
  return job === undefined || (hasEnded(pod) && job.spec.managedBy === undefined && pod.status?.phase === 'Succeeded')
    ? 'keeps the finalizer of its Job'
    : null;
}
