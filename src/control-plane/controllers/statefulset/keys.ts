/**
 * Finds the StatefulSets that a change concerns: the StatefulSet itself, the owner of a pod or revision, and those that
 * may wait until a deleted pod or claim is gone.
 */

import { namespaceOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, type LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import { type CacheChange, type Caches, sidesOf } from '../controller.ts';
import { freedNameKeys, namespaceIndex, ownerKeys } from '../owner-keys.ts';

export interface StatefulSetKinds {
  readonly statefulSets: StatefulSet;
  readonly pods: Pod;
  readonly revisions: ControllerRevision;
  readonly claims: PersistentVolumeClaim;
}

export function statefulSetKeys(
  change: CacheChange<StatefulSetKinds>,
  caches: Caches<StatefulSetKinds>,
): readonly string[] {
  if (change.cache === 'statefulSets') return sidesOf(change).slice(0, 1).map(objectKey);
  if (change.cache !== 'claims') {
    const owners = ownerKeys(change, 'StatefulSet', caches.statefulSets, selectorOf);
    return [...new Set([...owners, ...freedNameKeys(change, caches.statefulSets)])];
  }
  if (change.object !== null || change.old === null) return [];
  return caches.statefulSets
    .by(namespaceIndex, namespaceOf(change.old))
    .filter(({ spec }) => (spec.volumeClaimTemplates ?? []).length > 0)
    .map(objectKey);
}

function selectorOf({ spec }: StatefulSet): LabelSelector {
  return compileLabelSelector(spec.selector);
}
