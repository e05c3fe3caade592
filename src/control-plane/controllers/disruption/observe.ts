/**
 * Collects from the disruption controller's caches what the reconcile of one PodDisruptionBudget needs: the selected
 * pods, and the replicas of their owners.
 */

import { formatGroupResource, type GroupResource, parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { quoted } from '../../../kubernetes/api/json/json.ts';
import {
  controllerOf,
  type KubeObject,
  nameOf,
  namespaceOf,
  type OwnerReference,
} from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import { builtInRegistry, subresourceOf } from '../../../kubernetes/kinds/registry.ts';
import type { Cache, Caches } from '../controller.ts';
import { selectedBy } from '../label-index.ts';
import { bareResource, customResources, type ServedResource } from '../served-resources.ts';
import type { DisruptionKinds } from './keys.ts';

/** An owner of pods that is in no cache, usually a custom resource. Its replicas are read from its scale. */
export interface ScaledOwner {
  readonly uid: string;
  /** The name of one of its pods. */
  readonly pod: string;
  readonly subject: RequestSubject;
}

/** The sum of the replicas of the pods' owners, without those in `asked`, whose scale has to be requested. */
export type ExpectedScale =
  | {
      readonly type: 'known';
      readonly pods: number;
      readonly unmanaged: readonly Pod[];
      readonly asked: readonly ScaledOwner[];
    }
  /** The owner of a pod has no scale. */
  | { readonly type: 'unknown'; readonly message: string };

export interface DisruptionObserved {
  readonly budget: PodDisruptionBudget;
  readonly pods: readonly Pod[];
  readonly scale: ExpectedScale;
}

export function observeDisruption(key: string, caches: Caches<DisruptionKinds>): DisruptionObserved | null {
  const budget = caches.budgets.get(key);
  if (budget === undefined) return null;
  const selector = compileLabelSelector(budget.spec.selector);
  const pods = selectedBy(caches.pods, namespaceOf(budget), selector);
  return { budget, pods, scale: expectedScale(pods, caches) };
}

function expectedScale(pods: readonly Pod[], caches: Caches<DisruptionKinds>): ExpectedScale {
  const scales = new Map<string, number>();
  const asked = new Map<string, ScaledOwner>();
  const unmanaged: Pod[] = [];
  for (const pod of pods) {
    const reference = controllerOf(pod);
    if (reference === undefined) unmanaged.push(pod);
    else {
      const owner = ownerScale(reference.kind, reference.uid, caches);
      const other = owner === undefined ? otherOwner(reference, pod, caches) : undefined;
      if (owner !== undefined) scales.set(owner.uid, owner.replicas);
      else if (typeof other === 'string') return { type: 'unknown', message: other };
      else if (other !== undefined && !asked.has(other.uid)) asked.set(other.uid, other);
    }
  }
  const count = [...scales.values()].reduce((sum, each) => sum + each, 0);
  return { type: 'known', pods: count, unmanaged, asked: [...asked.values()] };
}

/** Returns an error message if the owner has no scale. */
function otherOwner(
  { apiVersion, kind, name, uid }: OwnerReference,
  pod: Pod,
  { definitions }: Caches<DisruptionKinds>,
): ScaledOwner | string {
  const group = parseApiVersion(apiVersion)?.group;
  const isOwner = (info: ServedResource): boolean => info.group === group && info.kind === kind;
  const builtIn = builtInRegistry().resources.find(isOwner);
  const info = builtIn ?? customResources(definitions).find(isOwner);
  if (info === undefined) return `no matches for kind ${quoted(kind)} in version ${quoted(apiVersion)}`;
  if (builtIn !== undefined && subresourceOf(builtIn, 'scale') === undefined) return scaleless(info);
  const namespace = info.isNamespaced ? namespaceOf(pod) : '';
  const subject = { verb: 'get', resource: bareResource(info), subresource: 'scale', namespace, name } as const;
  return { uid, pod: nameOf(pod), subject };
}

export function scaleless(resource: GroupResource): string {
  return `${formatGroupResource(resource)} does not implement the scale subresource`;
}

interface OwnerScale {
  readonly uid: string;
  readonly replicas: number;
}

/** The pods of a ReplicaSet count as pods of its Deployment, however many ReplicaSets that has. */
function ownerScale(kind: string, uid: string, caches: Caches<DisruptionKinds>): OwnerScale | undefined {
  switch (kind) {
    case 'ReplicaSet': {
      const [set] = caches.replicaSets.by('uid', uid);
      const parent = set === undefined ? undefined : controllerOf(set);
      if (parent?.kind !== 'Deployment') return scaleIn(caches.replicaSets, uid);
      return scaleIn(caches.deployments, parent.uid);
    }
    case 'StatefulSet':
      return scaleIn(caches.statefulSets, uid);
    case 'ReplicationController':
      return scaleIn(caches.replicationControllers, uid);
    default:
      return undefined;
  }
}

function scaleIn(
  cache: Cache<KubeObject & { readonly spec: { readonly replicas?: number } }>,
  uid: string,
): OwnerScale | undefined {
  const [owner] = cache.by('uid', uid);
  return owner === undefined ? undefined : { uid, replicas: owner.spec.replicas ?? 1 };
}
