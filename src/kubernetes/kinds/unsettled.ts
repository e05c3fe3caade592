/**
 * Finds objects that have not reached their desired state, from their own status: workloads whose status differs from
 * the spec, pods that are neither ready nor ended, and objects whose deletion is in progress.
 */

import { isBeingDeleted, type KubeObject, nameOf, namespaceOf } from '../api/object-meta.ts';
import { isConditionTrue } from './condition.ts';
import type { DaemonSet } from './daemonset/strategy.ts';
import type { Deployment } from './deployment/strategy.ts';
import type { Job } from './job/types.ts';
import { isTerminalPhase } from './pod/phase.ts';
import type { Pod } from './pod/types.ts';
import type { ReplicaSet } from './replicaset/strategy.ts';
import type { StatefulSet } from './statefulset/strategy.ts';

/** Returns what is missing, or null. */
type Check<T extends KubeObject> = (object: T) => string | null;

/** The checks by resource. Workloads come before their pods. */
const checks = {
  deployments: ({ spec, status = {} }: Deployment) =>
    countProblem(spec.replicas ?? 1, {
      existing: status.replicas,
      updated: status.updatedReplicas,
      available: status.availableReplicas,
    }),
  statefulsets: ({ spec, status }: StatefulSet) =>
    countProblem(spec.replicas ?? 1, {
      existing: status?.replicas,
      updated: status?.updatedReplicas,
      ready: status?.readyReplicas,
    }),
  daemonsets: ({ status }: DaemonSet) =>
    countProblem(status?.desiredNumberScheduled ?? 0, {
      updated: status?.updatedNumberScheduled,
      ready: status?.numberReady,
    }),
  jobs: ({ spec, status }: Job) => {
    const isOver = ['Complete', 'Failed', 'Suspended'].some((type) => isConditionTrue(status?.conditions, type));
    return isOver || spec.suspend === true ? null : 'has not finished';
  },
  replicasets: ({ spec, status }: ReplicaSet) =>
    countProblem(spec.replicas ?? 1, { existing: status?.replicas, ready: status?.readyReplicas }),
  pods: ({ status }: Pod) => {
    const hasEnded = isTerminalPhase(status?.phase);
    return hasEnded || isConditionTrue(status?.conditions, 'Ready') ? null : 'is not ready';
  },
} as const;

export type SettlingResource = keyof typeof checks;
export const settlingResources = Object.keys(checks) as readonly SettlingResource[];

/** Returns a description of the first object that has not reached its desired state, or null if there is none. */
export function unsettled(resource: SettlingResource, objects: readonly KubeObject[]): string | null {
  return allUnsettled(resource, objects, 1)[0] ?? null;
}

/** Returns descriptions of the first `countMax` objects that have not reached their desired state. */
export function allUnsettled(
  resource: SettlingResource,
  objects: readonly KubeObject[],
  countMax: number,
): readonly string[] {
  const check = checks[resource] as Check<KubeObject>;
  const found: string[] = [];
  for (const object of objects) {
    const problem = isBeingDeleted(object) ? 'is being deleted' : (observationProblem(object) ?? check(object));
    if (problem !== null) found.push(`${resource.slice(0, -1)} ${namespaceOf(object)}/${nameOf(object)} ${problem}`);
    if (found.length === countMax) break;
  }
  return found;
}

function observationProblem(object: KubeObject): string | null {
  const { observedGeneration } =
    (object as { readonly status?: { readonly observedGeneration?: number } }).status ?? {};
  // Objects without a controller have no observedGeneration.
  const isNoticed = observedGeneration === undefined || observedGeneration >= (object.metadata.generation ?? 0);
  return isNoticed ? null : 'has a change that its controller has not observed yet';
}

function countProblem(wanted: number, counts: Readonly<Record<string, number | undefined>>): string | null {
  const isAsAsked = Object.values(counts).every((count = 0) => count === wanted);
  const description = Object.entries(counts).map(([name, count = 0]) => `${count} ${name}`);
  return isAsAsked ? null : `has ${description.join(', ')} of ${wanted} desired replicas`;
}
