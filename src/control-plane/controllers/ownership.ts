/**
 * Finds the objects that a controller owns: those that name it as their controller and match its selector, and matching
 * objects without a controller, which it adopts. Objects that no longer match are released. Both are patches of the
 * owner references, with the uid as a precondition.
 * Models kubernetes pkg/controller/controller_ref_manager.go.
 */

import { assert } from '../../base/assert.ts';
import { mark } from '../../base/marks.ts';
import type { GroupVersionResource } from '../../kubernetes/api/group-version.ts';
import {
  controllerOf,
  controllerReference,
  isBeingDeleted,
  isControlledBy,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
} from '../../kubernetes/api/object-meta.ts';
import { type LabelSelector, matchesLabels } from '../../kubernetes/api/selectors/label-selector.ts';
import type { Cache } from './controller.ts';
import { type ApiCall, patch } from './plan.ts';

export interface Claim<T extends KubeObject> {
  readonly owned: readonly T[];
  readonly adopted: readonly T[];
  readonly released: readonly T[];
}

/** Indexes that a cache needs for `claim`. */
export const controllerIndex = 'controller';
export const orphanIndex = 'orphans';

/**
 * Sorts the objects in `cache` into owned, to adopt and to release. An owner that is being deleted adopts nothing.
 * `index` finds objects by the uid of their controller.
 */
export function claim<T extends KubeObject>(
  owner: KubeObject,
  selector: LabelSelector,
  cache: Cache<T>,
  index: string = controllerIndex,
): Claim<T> {
  const owned: T[] = [];
  const released: T[] = [];
  for (const object of cache.by(index, owner.metadata.uid ?? '')) {
    if (matchesLabels(selector, labelsOf(object))) owned.push(object);
    else if (!isBeingDeleted(owner)) released.push(object);
  }
  if (isBeingDeleted(owner)) return { owned, adopted: [], released };
  const adopted = cache
    .by(orphanIndex, namespaceOf(owner))
    .filter((object) => !isBeingDeleted(object) && matchesLabels(selector, labelsOf(object)));
  return { owned, adopted, released };
}

/**
 * Returns the patches that adopt and release objects. `finalizers` are added to adopted objects and removed from
 * released ones.
 */
export function claimWrites<T extends KubeObject>(
  owner: KubeObject,
  resource: GroupVersionResource,
  { adopted, released }: Claim<T>,
  finalizers: readonly string[] = [],
): ApiCall[] {
  return [
    ...adopted.map((object) => adopt(owner, resource, object, finalizers)),
    ...released.map((object) => release(owner, resource, object, finalizers)),
  ];
}

function adopt(
  owner: KubeObject,
  resource: GroupVersionResource,
  object: KubeObject,
  finalizers: readonly string[],
): ApiCall {
  assert(controllerOf(object) === undefined, 'only an object without a controller is adopted', {
    name: nameOf(object),
  });
  mark('orphanAdopted');
  const held = finalizers.length === 0 ? {} : { finalizers };
  const body = { metadata: { ownerReferences: [controllerReference(owner)], uid: object.metadata.uid, ...held } };
  return patch(resource, object, body, { type: 'strategic', accepts: [404] });
}

function release(
  owner: KubeObject,
  resource: GroupVersionResource,
  object: KubeObject,
  finalizers: readonly string[],
): ApiCall {
  assert(isControlledBy(object, owner), 'an owner releases only its own objects', { name: nameOf(object) });
  const gone = { $patch: 'delete', uid: owner.metadata.uid };
  const freed = finalizers.length === 0 ? {} : { '$deleteFromPrimitiveList/finalizers': finalizers };
  const body = { metadata: { ownerReferences: [gone], uid: object.metadata.uid, ...freed } };
  return patch(resource, object, body, { type: 'strategic', accepts: [404, 422] });
}
