/**
 * Checks for states that no component may write, whatever users request and however old its cache is. `CommitCheck`
 * applies them to each commit of every simulated run, because the next write often overwrites a wrong state.
 */

import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  controllerOf,
  generationOf,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { CronJob } from '../../../kubernetes/kinds/cronjob/types.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { HorizontalPodAutoscaler } from '../../../kubernetes/kinds/horizontalpodautoscaler/types.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { hasEnded, isReady } from './cluster-state.ts';
import { checkCounts } from './count-check.ts';
import { checkEndpoints } from './endpoint-check.ts';
import {
  changesOf,
  type Entry,
  firstProblem,
  type HistoryCheck,
  type HistoryRule,
  ofPods,
  podsWith,
} from './history.ts';
import { boundOnce } from './invariants/built-in.ts';

type Reconciled = KubeObject & { readonly spec?: object; readonly status?: { readonly observedGeneration?: number } };

export const universalChecks = {
  'no pod is bound twice': { concerns: podsWith(({ spec }) => spec.nodeName), begin: checkBindings },
  'objects keep their identity, and generations only rise': {
    concerns: ({ previous }) => previous !== null,
    begin: () => checkMetadata,
  },
  'the status of a pod agrees with its containers': {
    concerns: podsWith(({ status }) => status?.containerStatuses),
    begin: () => checkPodStatus,
  },
  'a status counts only pods that have existed': { concerns: podsWith(controllerOf), begin: checkCounts },
  'the conditions of a workload agree with its counts': {
    concerns: changesOf('deployments', 'jobs'),
    begin: () => checkConditions,
  },
  'only pods that were ready get requests': { concerns: changesOf('endpointslices'), begin: checkEndpoints },
  'a claim is bound only to a volume that names it': {
    concerns: changesOf('persistentvolumeclaims'),
    begin: checkClaims,
  },
  'an autoscaler keeps to its maximum': { concerns: changesOf('horizontalpodautoscalers'), begin: checkAutoscalers },
  'a suspended CronJob starts no Job': { concerns: changesOf('cronjobs'), begin: () => checkSuspension },
} satisfies Readonly<Record<string, HistoryRule<unknown, string>>>;

function checkBindings(): HistoryCheck<string> {
  const isMoved = boundOnce();
  return ofPods((pod, { object }) => isMoved({ type: object === null ? 'delete' : 'put', object: pod }));
}

function checkMetadata({ resource, object, previous }: Entry): string | null {
  if (object === null || previous === null) return null;
  const now: Reconciled = object;
  const before: Reconciled = previous;
  const observed = now.status?.observedGeneration ?? 0;
  const isWorkload = /(sets|deployments|jobs)$/.test(resource);
  return firstProblem(now, {
    'has changed its identity':
      uidOf(now) !== uidOf(before) || now.metadata.creationTimestamp !== before.metadata.creationTimestamp,
    'is no longer terminating': isBeingDeleted(before) && !isBeingDeleted(now),
    'has an earlier generation': generationOf(now) < generationOf(before),
    'has a new spec without a new generation':
      isWorkload && generationOf(now) === generationOf(before) && !equalSemantic(now.spec, before.spec),
    'has an observedGeneration above its generation': observed > generationOf(now),
    'has a status of an earlier generation than before':
      isWorkload && observed < (before.status?.observedGeneration ?? 0),
  });
}

function checkPodStatus({ resource, object, previous }: Entry): string | null {
  if (resource !== 'pods' || object === null) return null;
  const pod = object as Pod;
  const { phase, podIP, containerStatuses: main = [], initContainerStatuses: init = [] } = pod.status ?? {};
  const isSidecar = (name: string): boolean =>
    pod.spec.initContainers?.find((each) => each.name === name)?.restartPolicy === 'Always';
  const runs = main.some(({ state }) => state?.running);
  return firstProblem(pod, {
    'is Ready without ready containers or an address': isReady(pod) && !(podIP && main.every(({ ready }) => ready)),
    'has left its terminal phase': previous && hasEnded(previous as Pod) && phase !== (previous as Pod).status?.phase,
    'has a ready container that does not run': main.some(({ ready, state }) => ready && !state?.running),
    'runs before its init containers have succeeded':
      runs && init.some(({ name, state }) => !isSidecar(name) && state?.terminated?.exitCode !== 0),
    'has succeeded, but its containers have not':
      phase === 'Succeeded' && main.some(({ state }) => state?.terminated?.exitCode !== 0),
    'has succeeded, although it must be restarted':
      phase === 'Succeeded' && pod.spec.restartPolicy === 'Always' && !isBeingDeleted(pod),
  });
}

/** A controller computes the conditions and the counts of a status together. */
function checkConditions({ resource, object, previous }: Entry): string | null {
  if (object === null || previous === null) return null;
  if (resource === 'deployments') return deploymentProblem(object as Deployment, previous as Deployment);
  if (resource !== 'jobs') return null;
  const { spec, status = {} } = object as Job;
  if (
    !isConditionTrue(status.conditions, 'Complete') ||
    isConditionTrue((previous as Job).status?.conditions, 'Complete')
  )
    return null;
  return firstProblem(object, {
    'is complete with too few succeeded pods': !spec.successPolicy && (status.succeeded ?? 0) < (spec.completions ?? 1),
    'is complete with active pods': status.active,
  });
}

function deploymentProblem(deployment: Deployment, before: Deployment): string | null {
  const { spec, status = {} } = deployment;
  if (status.observedGeneration !== generationOf(deployment) || equalSemantic(status, before.status)) return null;
  const { replicas = 1, strategy } = spec;
  const { availableReplicas = 0, updatedReplicas = 0 } = status;
  const isRolledOut = (each: Deployment): boolean =>
    findCondition(each.status?.conditions, 'Progressing')?.reason === 'NewReplicaSetAvailable';
  const { maxUnavailable = 0 } = strategy?.rollingUpdate ?? {};
  const percent = Number.parseInt(String(maxUnavailable), 10);
  // If maxSurge and maxUnavailable both round to zero, one pod may be unavailable.
  const spared = typeof maxUnavailable === 'number' ? maxUnavailable : Math.floor((percent * replicas) / 100);
  const isChanged = availableReplicas !== (before.status?.availableReplicas ?? 0);
  const available = isChanged ? findCondition(status.conditions, 'Available')?.status : undefined;
  return firstProblem(deployment, {
    'is Available with too few available pods':
      available === 'True' && availableReplicas < replicas - Math.max(1, spared),
    'is not Available, although all its pods are': available === 'False' && availableReplicas >= replicas,
    'reports a complete rollout too early':
      isRolledOut(deployment) && !isRolledOut(before) && Math.min(updatedReplicas, availableReplicas) < replicas,
  });
}

/** The binder writes the volume first. */
function checkClaims(): HistoryCheck<string> {
  const bindings = new Set<string>();
  return ({ resource, object }) => {
    if (resource === 'persistentvolumes' && object !== null)
      bindings.add(`${nameOf(object)} ${(object as PersistentVolume).spec?.claimRef?.uid}`);
    if (resource !== 'persistentvolumeclaims' || object === null) return null;
    const { spec, status } = object as PersistentVolumeClaim;
    return status?.phase === 'Bound' && !bindings.has(`${spec?.volumeName} ${uidOf(object)}`)
      ? `${nameOf(object)} is bound to ${spec?.volumeName}, which never named it`
      : null;
  };
}

/** An autoscaler that cannot decide reports the current size. */
function checkAutoscalers(): HistoryCheck<string> {
  const limits = new Map<string, number>();
  return ({ resource, object, previous }) => {
    if (resource !== 'horizontalpodautoscalers' || object === null) return null;
    const { spec, status } = object as HorizontalPodAutoscaler;
    const limit = Math.max(spec.maxReplicas, status?.currentReplicas ?? 0, limits.get(uidOf(object)) ?? 0);
    limits.set(uidOf(object), limit);
    const desired = status?.desiredReplicas ?? 0;
    return previous !== null && desired > limit
      ? `${nameOf(object)} wants ${desired} pods, but its maximum is ${limit}`
      : null;
  };
}

/** `kubectl create job --from` also makes the CronJob the owner, but does not set the annotation. */
function checkSuspension({ resource, object, previous, history }: Entry): string | null {
  if (resource !== 'jobs' || object === null || previous !== null) return null;
  const cronJob = history.ownerOf<CronJob>(object, 'cronjobs');
  const isScheduled = object.metadata.annotations?.['batch.kubernetes.io/cronjob-scheduled-timestamp'] !== undefined;
  return isScheduled && cronJob?.spec.suspend && generationOf(cronJob) === 1
    ? `${nameOf(object)} belongs to a CronJob that was always suspended`
    : null;
}
