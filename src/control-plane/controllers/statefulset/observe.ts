/**
 * Collects from the controller's caches what the reconcile of one StatefulSet needs: its pods and ControllerRevisions,
 * and a lookup of PersistentVolumeClaims. The type `Claim` has nothing to do with volumes: it sorts objects into those
 * that the StatefulSet owns, adopts and releases.
 */

import { type KubeObject, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import type { Caches } from '../controller.ts';
import { type Claim, claim } from '../ownership.ts';
import { ordinalOf } from './identity.ts';
import type { StatefulSetKinds } from './keys.ts';

export interface StatefulSetObserved {
  readonly set: StatefulSet;
  readonly pods: Claim<Pod>;
  readonly revisions: Claim<ControllerRevision>;
  /** Returns the metadata of a PersistentVolumeClaim in the StatefulSet's namespace. */
  readonly claimNamed: (name: string) => KubeObject | undefined;
  readonly isRevisionNameTaken: (name: string) => boolean;
}

export function observeStatefulSet(key: string, caches: Caches<StatefulSetKinds>): StatefulSetObserved | null {
  const set = caches.statefulSets.get(key);
  if (set === undefined) return null;
  const selector = compileLabelSelector(set.spec.selector);
  const pods = claim(set, selector, caches.pods);
  const namespace = namespaceOf(set);
  return {
    set,
    pods: { ...pods, adopted: pods.adopted.filter((pod) => ordinalOf(set, pod) !== undefined) },
    revisions: claim(set, selector, caches.revisions),
    claimNamed: (name) => caches.claims.get(`${namespace}/${name}`),
    isRevisionNameTaken: (name) => caches.revisions.get(`${namespace}/${name}`) !== undefined,
  };
}
