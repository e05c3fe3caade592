/**
 * Finds the owners that a change of an object concerns: its controller before and after the change. If the object has
 * no controller, these are all owners that could adopt it.
 * Models the event handlers of kubernetes pkg/controller/replicaset and its neighbours.
 */

import {
  controllerOf,
  isBeingDeleted,
  type KubeObject,
  labelsOf,
  namespaceOf,
  objectKey,
  uidOf,
} from '../../kubernetes/api/object-meta.ts';
import { type LabelSelector, matchesLabels } from '../../kubernetes/api/selectors/label-selector.ts';
import { type Cache, type ObjectChange, sidesOf } from './controller.ts';

/** Index that a cache of owners needs for `ownerKeys`. */
export const namespaceIndex = 'namespace';

/**
 * Returns the keys of the owners of kind `kind`. `selectorOf` returns the selector by which an owner adopts objects.
 */
export function ownerKeys<T extends KubeObject>(
  change: ObjectChange,
  kind: string,
  owners: Cache<T>,
  selectorOf: (owner: T) => LabelSelector,
): readonly string[] {
  const keys = new Set<string>();
  for (const dependent of sidesOf(change)) {
    const reference = controllerOf(dependent);
    if (reference !== undefined) {
      const key = `${namespaceOf(dependent)}/${reference.name}`;
      const owner = reference.kind === kind ? owners.get(key) : undefined;
      if (owner !== undefined && uidOf(owner) === reference.uid) keys.add(key);
    } else if (dependent === change.object && !isBeingDeleted(dependent)) {
      for (const owner of owners.by(namespaceIndex, namespaceOf(dependent))) {
        if (matchesLabels(selectorOf(owner), labelsOf(dependent))) keys.add(objectKey(owner));
      }
    }
  }
  return [...keys];
}

/**
 * Returns the keys of owners that may have waited for a deleted object to free its name. Such owners name their
 * dependents `OWNER-SUFFIX`, so the deletion of the pod `db-0` concerns the StatefulSet `db`, whoever owned the pod.
 */
export function freedNameKeys<T extends KubeObject>(change: ObjectChange, owners: Cache<T>): readonly string[] {
  if (change.object !== null || change.old === null) return [];
  const key = objectKey(change.old);
  const prefixes = Array.from(key.matchAll(/-/g), ({ index }) => key.slice(0, index));
  return prefixes.filter((prefix) => owners.get(prefix) !== undefined);
}
