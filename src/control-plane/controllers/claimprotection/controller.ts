/**
 * Keeps a claim that is being deleted until no pod uses it. The API server adds a finalizer to every claim, and this
 * controller removes it. Keys are claims.
 * Models kubernetes pkg/controller/volume/pvcprotection.
 */

import type { IndexFunction } from '../../../kubernetes/api/object-index.ts';
import { hasFinalizer, isBeingDeleted, objectKey } from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { anyChangeOf, type CacheChange, type Caches, type Controller, sidesOf } from '../controller.ts';
import { byClaim, withClaimsOnly } from '../pod-claims.ts';
import { persistentVolumeClaimResource, podResource } from '../resources.ts';
import { type ClaimProtectionObserved, claimFinalizer, reconcileClaimProtection } from './reconcile.ts';

export interface ClaimProtectionKinds {
  readonly claims: PersistentVolumeClaim;
}

/** Pods are watched only while some claim is being deleted. */
type WithPods = ClaimProtectionKinds & { readonly pods: Pod };

const podIndex = 'claim';
const goingIndex = 'going';
const going = 'going';

const byGoing: IndexFunction<PersistentVolumeClaim> = (claim) => (isWaiting(claim) ? [going] : []);

export const claimProtectionController: Controller<ClaimProtectionKinds, ClaimProtectionObserved> = {
  name: 'persistentvolumeclaim-protection',
  watches: {
    claims: { resource: persistentVolumeClaimResource, output: 'metadata', indexes: { [goingIndex]: byGoing } },
  },
  dynamic: {
    groupsOf: anyChangeOf('claims'),
    watches({ claims }) {
      if (claims === undefined || claims.count(goingIndex, going) === 0) return {};
      return {
        pods: { resource: podResource, output: 'object', indexes: { [podIndex]: byClaim }, keep: withClaimsOnly },
      };
    },
  },
  remember: () => null,
  keys: claimProtectionKeys,
  observe: observeClaim,
  reconcile: (observed) => reconcileClaimProtection(observed),
};

function claimProtectionKeys(
  change: CacheChange<WithPods>,
  { claims }: Caches<ClaimProtectionKinds>,
): readonly string[] {
  if (change.cache === 'claims') return sidesOf(change).slice(0, 1).map(objectKey);
  const used = sidesOf(change).flatMap(byClaim);
  return [...new Set(used)].filter((key) => isWaiting(claims.get(key)));
}

/**
 * Returns the facts about a claim. There may be no cache of pods yet, but the API is always asked before the finalizer
 * is removed.
 */
function observeClaim(key: string, caches: Caches<ClaimProtectionKinds>): ClaimProtectionObserved | null {
  const claim = caches.claims.get(key);
  if (claim === undefined || !isWaiting(claim)) return null;
  const { pods } = caches as Partial<Caches<WithPods>>;
  return { claim, pods: pods?.by(podIndex, key) ?? [] };
}

function isWaiting(claim: PersistentVolumeClaim | undefined): boolean {
  return claim !== undefined && isBeingDeleted(claim) && hasFinalizer(claim, claimFinalizer);
}
