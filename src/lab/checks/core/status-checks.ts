/**
 * Checks of single changes of objects, for the table in `history-checks.ts`. They find what no component may write,
 * however old its cache is: a state that contradicts itself, or that reverts an established fact.
 */
import {
  annotationsOf,
  controllerOf,
  finalizersOf,
  generationOf,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  ownerReferencesOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { type Job } from '../../../kubernetes/kinds/job/types.ts';
import { type Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { type Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import { type Service } from '../../../kubernetes/kinds/service/types.ts';
import { type StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import { hasEnded, isActive } from './cluster-state.ts';
import { type Entry, firstProblem, type HistoryCheck, PodCensus, type Violation } from './history.ts';
import { hasFinished } from './workload-rules.ts';

/** A controller adopts only orphans. */
export function checkController({ resource, object, previous }: Entry): Violation | null {
  const [now, before] = [object, previous].map((pod) => pod && controllerOf(pod)?.uid);
  return resource === 'pods' && object && now && before && now !== before
    ? `${nameOf(object)} was taken from its controller`
    : null;
}

/**
 * Checks that the status of a pod loses nothing, for example after a restart of its kubelet: start time, phase, IP
 * address and readiness. The containers of the built-in workloads pass their probes, so they must stay ready.
 */
export function checkPodMemory({ resource, object, previous, createdMs }: Entry): Violation | null {
  if (resource !== 'pods' || object === null || previous === null || isBeingDeleted(object)) return null;
  const { spec, status: now = {} } = object as Pod;
  const { status: before = {} } = previous as Pod;
  const [container] = now.containerStatuses ?? [];
  const [former] = before.containerStatuses ?? [];
  const keepsRunning =
    container?.state?.running && container.containerID === former?.containerID && !hasEnded(object as Pod);
  const text = firstProblem(object, {
    'has changed its startTime': before.startTime && now.startTime !== before.startTime,
    'is Pending again': before.phase === 'Running' && now.phase === 'Pending',
    'has changed its IP address': keepsRunning && before.podIP && now.podIP !== before.podIP,
    'has a container that is no longer ready': keepsRunning && former?.ready && !container.ready && !now.reason,
    'was Running, and is now rejected for insufficient resources':
      before.phase === 'Running' && now.reason?.startsWith('OutOf'),
  });
  return text === null
    ? null
    : { text, node: spec.nodeName ?? '', effects: ['endedContainers', 'lateWrites'], sinceMs: createdMs };
}

/** A pod that is deleted before its end counts as failed. So do the running pods of a Job that fails. */
export function checkJobEnds(): HistoryCheck {
  const lost = new Map<string, Set<string>>();
  return ({ resource, object, previous }) => {
    const pod = (object ?? previous) as Pod;
    if (
      resource === 'pods' &&
      controllerOf(pod)?.kind === 'Job' &&
      (object === null || isBeingDeleted(pod) || pod.status?.phase === 'Failed')
    ) {
      const owner = controllerOf(pod)?.uid ?? '';
      lost.set(owner, (lost.get(owner) ?? new Set<string>()).add(uidOf(pod)));
    }
    if (resource !== 'jobs' || object === null || previous === null) return null;
    const { spec, status: { failed = 0, conditions } = {} } = object as Job;
    const failures = lost.get(uidOf(object))?.size ?? 0;
    const { reason } = findCondition(conditions, 'FailureTarget') ?? {};
    return firstProblem(object, {
      'counts more failed pods than it had': failed > failures && reason === undefined,
      'counts fewer failed pods than before': failed < ((previous as Job).status?.failed ?? 0),
      'runs again after it finished': hasFinished(previous as Job) && !hasFinished(object as Job),
      'is complete and has failed': isConditionTrue(conditions, 'Complete') && reason,
      'fails by a deadline that it does not have':
        reason === 'DeadlineExceeded' && spec.activeDeadlineSeconds === undefined,
      'fails within its backoffLimit':
        reason === 'BackoffLimitExceeded' &&
        spec.template.spec?.restartPolicy === 'Never' &&
        failures <= (spec.backoffLimit ?? 0),
    });
  };
}

/** A controller creates no pod that no generation of its owner has asked for. */
export function checkCreations(): HistoryCheck {
  const indexes = new PodCensus();
  return (entry) => {
    const { resource, object, previous, history } = entry;
    if (resource !== 'pods') return null;
    const pod = (object ?? previous) as Pod;
    const index = annotationsOf(pod)['batch.kubernetes.io/job-completion-index'];
    const twins = indexes.take(`${controllerOf(pod)?.uid} ${index}`, pod, entry, index !== undefined && isActive(pod));
    if (previous !== null) return null;
    const job = history.ownerOf<Job>(pod, 'jobs');
    const set = history.ownerOf<StatefulSet>(pod, 'statefulsets');
    const rank = Number(nameOf(pod).split('-').at(-1)) - (set?.spec.ordinals?.start ?? 0);
    return firstProblem(pod, {
      'is the second pod of its index': twins > 1,
      'has an index beyond the completions': Number(index) >= (job?.spec.completions ?? Infinity),
      'belongs to a Job that was always suspended': job?.spec.suspend && generationOf(job) === 1,
      'has an ordinal outside of its set':
        set && (rank < 0 || (generationOf(set) === 1 && rank >= (set.spec.replicas ?? 1))),
    });
  };
}

/** The garbage collector deletes a claim with its owner. */
export function checkRetention({ resource, object, history }: Entry): Violation | null {
  if (resource !== 'persistentvolumeclaims' || object === null) return null;
  const [owner] = ownerReferencesOf(object);
  const set = history.get<StatefulSet>('statefulsets', owner?.name ?? '');
  const isRetained = set?.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Retain';
  return firstProblem(object, {
    'must be retained, but is owned by its StatefulSet': isRetained && uidOf(set) === owner?.uid,
    'has lost its protection finalizer':
      !isBeingDeleted(object) && !finalizersOf(object).includes('kubernetes.io/pvc-protection'),
  });
}

export function checkBudgetStatus({ resource, object }: Entry): Violation | null {
  if (resource !== 'poddisruptionbudgets' || object === null) return null;
  const { spec: { minAvailable, maxUnavailable = 0 } = {}, status } = object as PodDisruptionBudget;
  const { expectedPods = 0, currentHealthy = 0, disruptionsAllowed = 0 } = status ?? {};
  const podsOf = (amount: number | string): number =>
    typeof amount === 'number' ? amount : Math.ceil((Number.parseInt(amount, 10) * expectedPods) / 100);
  const needed = minAvailable === undefined ? expectedPods - podsOf(maxUnavailable) : podsOf(minAvailable);
  return firstProblem(object, {
    'allows more disruptions than it can afford': disruptionsAllowed > Math.max(0, currentHealthy - needed),
  });
}

/** No two Services have one address, and no two nodes one range of addresses. */
export function checkAddresses(): HistoryCheck {
  const holders = new Map<string, string>();
  const addressIn = (object: KubeObject | null): string =>
    (object as Service | null)?.spec?.clusterIP ?? (object as Node | null)?.spec?.podCIDR ?? 'None';
  return ({ object, previous }) => {
    holders.delete(addressIn(previous));
    const address = addressIn(object);
    if (object === null || address === 'None') return null;
    const holder = holders.get(address);
    holders.set(address, nameOf(object));
    return holder === undefined ? null : `${holder} and ${nameOf(object)} have ${address}`;
  };
}
