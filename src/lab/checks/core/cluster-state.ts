/**
 * An indexed snapshot of all objects of a cluster at one revision, and the type of the rules that the convergence check
 * applies to it to find work that a component has left undone.
 */

import {
  controllerOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  labelsOf,
  namespaceOf,
  objectKey,
  ownerReferencesOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { addTo } from '../../common/core/collections.ts';
import type { Skipped } from './claim.ts';
import type { NodeHealth } from './core.ts';

export interface ClusterFacts {
  /** The controllers that run. `scheduler` if the default one does, and `kubelet` unless stages play its part. */
  readonly components: ReadonlySet<string>;
  /** The nodes that have a kubelet in this process. */
  readonly nodes: ReadonlyMap<string, NodeHealth>;
  readonly hasFakeContainers: boolean;
  readonly wallMs: number;
}

/**
 * What one component must do for the objects of a kind. A rule demands only the next step, and only if nothing that a
 * user has asked for stands in its way. So a pod that cannot run blames neither its kubelet nor its Deployment.
 */
export interface Rule {
  /** With its group, such as `apps/Deployment`. `*` stands for all kinds. */
  readonly kind: string;
  readonly component: string;
  readonly check: (object: never, state: ClusterState) => RuleResult;
}

/** What is missing, or why the rule cannot tell, or null. */
export type RuleResult = string | Skipped | null;

export class ClusterState {
  readonly facts: ClusterFacts;
  readonly #groups = new Map<string, KubeObject[]>();

  constructor(objects: readonly KubeObject[], facts: ClusterFacts) {
    this.facts = facts;
    for (const object of objects) {
      const kind = kindOf(object);
      const owners = ownerReferencesOf(object).map(({ uid }) => `owner ${uid}`);
      const node = kind === 'Pod' ? [`node ${(object as Pod).spec.nodeName}`] : [];
      for (const name of ['*', kind, `${kind} ${objectKey(object)}`, `uid ${uidOf(object)}`, ...owners, ...node])
        addTo(this.#groups, name, object);
    }
  }

  all<T extends KubeObject>(kind: string): readonly T[] {
    return (this.#groups.get(kind) ?? []) as T[];
  }

  /** Returns the objects of a kind in the namespace of an object. */
  beside<T extends KubeObject>(object: KubeObject, kind: string): readonly T[] {
    return this.all<T>(kind).filter((each) => namespaceOf(each) === namespaceOf(object));
  }

  /** Returns the pods in the namespace of an object that its selector matches. */
  selectedBy(object: KubeObject, selector: Parameters<typeof compileLabelSelector>[0]): readonly Pod[] {
    const compiled = compileLabelSelector(selector);
    return this.beside<Pod>(object, 'Pod').filter((pod) => matchesLabels(compiled, labelsOf(pod)));
  }

  /** `key` is `namespace/name`, or only the name. */
  get<T extends KubeObject>(kind: string, key: string): T | undefined {
    return this.all<T>(`${kind} ${key}`)[0];
  }

  withUid(uid: string | undefined): KubeObject | undefined {
    return this.all(`uid ${uid}`)[0];
  }

  dependents(owner: KubeObject): readonly KubeObject[] {
    return this.all(`owner ${uidOf(owner)}`);
  }

  controlled<T extends KubeObject>(owner: KubeObject, kind: string): readonly T[] {
    const isOwn = (each: KubeObject): boolean => kindOf(each) === kind && controllerOf(each)?.uid === uidOf(owner);
    return this.dependents(owner).filter((each) => isOwn(each) && namespaceOf(each) === namespaceOf(owner)) as T[];
  }

  podsOn(node: string): readonly Pod[] {
    return this.all(`node ${node}`);
  }

  healthOf(node: string | undefined): NodeHealth {
    return this.facts.nodes.get(node ?? '') ?? 'unsure';
  }
}

export function kindOf({ apiVersion = '', kind = '' }: Pick<KubeObject, 'apiVersion' | 'kind'>): string {
  return apiVersion.slice(0, apiVersion.indexOf('/') + 1) + kind;
}

export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Tells whether the Job of the pod has yet to count it. */
export function isTracked(pod: Pod): boolean {
  return hasFinalizer(pod, 'batch.kubernetes.io/job-tracking');
}

export function isActive(pod: Pod): boolean {
  return !hasEnded(pod) && !isBeingDeleted(pod);
}

export function isReady({ status }: Pod): boolean {
  return isConditionTrue(status?.conditions, 'Ready');
}

/** Compares numbers in a status with the true ones. An absent number is 0. Undefined true ones are not compared. */
export function countProblem(
  status: object | undefined,
  counts: Readonly<Record<string, number | undefined>>,
): string | null {
  const reported = (name: string): unknown => (status as Record<string, unknown> | undefined)?.[name] ?? 0;
  const mismatch = Object.entries(counts).find(([name, count]) => count !== undefined && reported(name) !== count);
  return mismatch === undefined
    ? null
    : `has ${mismatch[0]} ${reported(mismatch[0])} in its status instead of ${mismatch[1]}`;
}
