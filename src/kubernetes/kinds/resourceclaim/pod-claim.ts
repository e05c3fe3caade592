/**
 * Finds the ResourceClaim for an entry of a pod's `resourceClaims`, and checks whether the pod can use it. The
 * scheduler, the kubelet and the resource claim controller use these functions.
 * Models k8s.io/dynamic-resource-allocation/resourceclaim.
 */
import { isControlledBy, nameOf, namespaceOf, objectKey } from '../../api/object-meta.ts';
import type { Pod, PodResourceClaim } from '../pod/types.ts';
import type { ResourceClaim } from './types.ts';

/** The finalizer of claims with allocated devices. It keeps a claim until no pod uses it. */
export const claimFinalizer = 'resource.kubernetes.io/delete-protection';

export type ClaimReference =
  /** `isOwn` is true if the claim was created for the pod. Then the pod must be its owner. */
  | { readonly type: 'named'; readonly name: string; readonly isOwn: boolean }
  | { readonly type: 'unneeded' }
  | { readonly type: 'missing'; readonly message: string };

export function claimReference(pod: Pod, claim: PodResourceClaim): ClaimReference {
  if (claim.resourceClaimName !== undefined) return { type: 'named', name: claim.resourceClaimName, isOwn: false };
  const made = pod.status?.resourceClaimStatuses?.find(({ name }) => name === claim.name);
  if (made === undefined) return { type: 'missing', message: `pod "${objectKey(pod)}": ResourceClaim not created yet` };
  const name = made.resourceClaimName;
  return name === undefined ? { type: 'unneeded' } : { type: 'named', name, isOwn: true };
}

export function hasDeviceClaims({ spec, status }: Pod): boolean {
  return spec.resourceClaims !== undefined || status?.extendedResourceClaimStatus !== undefined;
}

/** Returns the names of the claims that a pod uses. Claims that are not created yet are omitted. */
export function claimNamesOf(pod: Pod): readonly string[] {
  const names = (pod.spec.resourceClaims ?? []).flatMap((claim) => {
    const reference = claimReference(pod, claim);
    return reference.type === 'named' ? [reference.name] : [];
  });
  const forResources = pod.status?.extendedResourceClaimStatus;
  return forResources === undefined ? names : [...names, forResources.resourceClaimName];
}

/** Returns an error message if a generated claim does not belong to the pod, otherwise null. */
export function ownerProblem(pod: Pod, claim: ResourceClaim): string | null {
  if (namespaceOf(claim) === namespaceOf(pod) && isControlledBy(claim, pod)) return null;
  const key = `${namespaceOf(claim)}/${nameOf(claim)}`;
  return `ResourceClaim ${key} was not created for pod ${objectKey(pod)} (pod is not owner)`;
}

/** How many pods can use the devices of one claim. */
export const consumersMax = 256;

/** Returns whether the pod with this uid can use the devices of a claim, or could still be added. */
export function canBeUsedBy(claim: ResourceClaim, uid: string): boolean {
  return isReservedFor(claim, uid) || (claim.status?.reservedFor ?? []).length < consumersMax;
}

/** Returns whether the devices of a claim are reserved for the pod with this uid. */
export function isReservedFor({ status }: ResourceClaim, uid: string): boolean {
  return (status?.reservedFor ?? []).some((consumer) => consumer.uid === uid);
}
