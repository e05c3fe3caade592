/**
 * Keeps a controller from sending a create that is no longer wanted. Carrying out a plan (the writes of one reconcile)
 * can take many seconds if responses are lost. A late update fails because of its resourceVersion, but a create has no
 * such precondition, and could add pods to a ReplicaSet that has since been scaled down. So a create is sent only while
 * the cache shows its owner in the generation for which the plan was made.
 */

import { controllerOf, type KubeObject, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Cache } from './controller.ts';
import type { ApiCall, Plan } from './plan.ts';

/** Call it when the plan is made. The result tells later whether a write of the plan must not be sent any more. */
export function outdatedCreations(plan: Plan, caches: Readonly<Record<string, Cache>>): (write: ApiCall) => boolean {
  const hasChanged = new Map<string, () => boolean>();
  for (const write of plan.groups.flat()) {
    const owner = ownerOf(write);
    if (owner === undefined || hasChanged.has(owner.uid)) continue;
    const key = write.namespace === '' ? owner.name : `${write.namespace}/${owner.name}`;
    const cache = Object.values(caches).find((each) => generationIn(each, key, owner.uid) !== null);
    const planned = cache === undefined ? null : generationIn(cache, key, owner.uid);
    hasChanged.set(owner.uid, () => cache !== undefined && generationIn(cache, key, owner.uid) !== planned);
  }
  return (write) => hasChanged.get(ownerOf(write)?.uid ?? '')?.() ?? false;
}

function ownerOf({ verb, body }: ApiCall): ReturnType<typeof controllerOf> {
  return verb === 'create' ? controllerOf(body as KubeObject) : undefined;
}

/** Returns null if the cache does not have this object, and 0 if its kind counts no generations. */
function generationIn(cache: Cache, key: string, uid: string): number | null {
  const object = cache.get(key);
  return object !== undefined && uidOf(object) === uid ? (object.metadata.generation ?? 0) : null;
}
