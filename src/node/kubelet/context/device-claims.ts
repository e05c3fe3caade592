/**
 * Checks that a pod may use the devices of its ResourceClaims (Dynamic Resource Allocation) before the kubelet starts
 * it. No DRA driver runs on the node: a device that a ResourceSlice lists is assumed to exist.
 * Models kubernetes pkg/kubelet/cm/dra/manager.go PrepareResources.
 */
import { nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import {
  type ClaimReference,
  claimNamesOf,
  claimReference,
  hasDeviceClaims,
  isReservedFor,
  ownerProblem,
} from '../../../kubernetes/kinds/resourceclaim/pod-claim.ts';
import type { ResourceClaim } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { ObjectSource } from './object-cache.ts';

/** `waiting`: a claim is not known yet. */
export type DeviceVerdict =
  { readonly type: 'ready' } | { readonly type: 'waiting' } | { readonly type: 'refused'; readonly message: string };

const ready: DeviceVerdict = { type: 'ready' };

/** Returns the names of the claims that the kubelet must watch for a pod: none once the pod has its sandbox. */
export function neededClaimsOf(pod: Pod): readonly string[] {
  if (!hasDeviceClaims(pod)) return [];
  return isConditionTrue(pod.status?.conditions, 'PodReadyToStartContainers') ? [] : claimNamesOf(pod);
}

export function judgeDevices(pod: Pod, objects: ObjectSource): DeviceVerdict {
  for (const reference of referencesOf(pod)) {
    if (reference.type === 'unneeded') continue;
    if (reference.type === 'missing') return refused(reference.message);
    const { name, isOwn } = reference;
    const claim = objects.find<ResourceClaim>('resourceclaims', namespaceOf(pod), name);
    if (claim === undefined) return { type: 'waiting' };
    if (claim === null) {
      return refused(`fetch ResourceClaim ${name}: resourceclaims.resource.k8s.io ${JSON.stringify(name)} not found`);
    }
    const problem = isOwn ? ownerProblem(pod, claim) : null;
    if (problem !== null) return refused(problem);
    if (!isReservedFor(claim, uidOf(pod))) {
      return refused(
        `pod ${nameOf(pod)} (${uidOf(pod)}) is not allowed to use ResourceClaim ${name} (${uidOf(claim)})`,
      );
    }
  }
  return ready;
}

function referencesOf(pod: Pod): readonly ClaimReference[] {
  const references = (pod.spec.resourceClaims ?? []).map((entry) => claimReference(pod, entry));
  const forResources = pod.status?.extendedResourceClaimStatus;
  if (forResources === undefined) return references;
  return [...references, { type: 'named', name: forResources.resourceClaimName, isOwn: true }];
}

function refused(cause: string): DeviceVerdict {
  return { type: 'refused', message: `Failed to prepare dynamic resources: prepare dynamic resources: ${cause}` };
}
