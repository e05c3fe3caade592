/**
 * Decides about one object of the ownership graph. An object is garbage if it has owners and none of them exists. A
 * cache may not show an owner yet, because the dependent's event can come first, so the API is asked before anything is
 * deleted. Deletions have the uid and the resourceVersion as preconditions: an object that has got another owner stays.
 */

import { assert } from '../../../base/assert.ts';
import { mark } from '../../../base/marks.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import {
  finalizersOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  type OwnerReference,
  ownerReferencesOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { type ApiCall, type EventRecord, mustBeAbsent, nothingToDo, type Plan, patch, plan, remove } from '../plan.ts';

export interface Dependent {
  readonly resource: GroupVersionResource;
  readonly object: KubeObject;
}

/**
 * `waiting`: the owner is being deleted and waits for its dependents. `unknown`: its kind is not served. `pending`: it
 * is not known yet whether its kind is served.
 */
export type OwnerState =
  | { readonly type: 'present' | 'waiting' | 'unknown' | 'pending'; readonly reference: OwnerReference }
  | {
      readonly type: 'absent';
      readonly reference: OwnerReference;
      readonly resource: GroupVersionResource;
      readonly namespace: string;
    };

export interface GarbageObserved {
  readonly resource: GroupVersionResource;
  /** The object's metadata and kind. */
  readonly item: KubeObject;
  /** References to owners that exist in another namespace, where they cannot own this object. */
  readonly misplaced: readonly OwnerReference[];
  readonly owners: readonly OwnerState[];
  readonly dependents: readonly Dependent[];
}

/** The time between two reconciles of an object whose owner may be served by an extension API server. */
const pendingOwnerMs = 2_000;

const foregroundFinalizer = 'foregroundDeletion';
const orphanFinalizer = 'orphan';

/** Tells whether the object waits for the deletion of the dependents that block it. */
export function isDeletingDependents(object: KubeObject): boolean {
  return isBeingDeleted(object) && hasFinalizer(object, foregroundFinalizer);
}

/** Tells whether the object waits until its dependents have no reference to it. */
export function isOrphaningDependents(object: KubeObject): boolean {
  return isBeingDeleted(object) && hasFinalizer(object, orphanFinalizer);
}

export function reconcileGarbage(observed: GarbageObserved): Plan {
  const { item } = observed;
  if (isOrphaningDependents(item)) return orphanDependents(observed);
  if (isDeletingDependents(item)) return deleteDependents(observed);
  if (isBeingDeleted(item)) return nothingToDo;
  const isPending = observed.owners.some(({ type }) => type === 'pending');
  const { groups, ...rest } = { ...(isPending ? { requeueAfterMs: pendingOwnerMs } : {}), ...collect(observed) };
  return plan(groups, { ...rest, events: observed.misplaced.map((reference) => misplacedEvent(item, reference)) });
}

/** Returns the event that tells users why the object is deleted. */
function misplacedEvent(item: KubeObject, { apiVersion, kind, name, uid }: OwnerReference): EventRecord {
  const namespace = namespaceOf(item);
  const owner = `[${apiVersion}/${kind}, namespace: ${namespace}, name: ${name}, uid: ${uid}]`;
  const message = `ownerRef ${owner} does not exist in namespace ${JSON.stringify(namespace)}`;
  return { object: item, type: 'Warning', reason: 'OwnerRefInvalidNamespace', message };
}

function orphanDependents({ resource, item, dependents }: GarbageObserved): Plan {
  const uids = new Set([uidOf(item)]);
  const freed = dependents.map((dependent) => withoutOwners(dependent.resource, dependent.object, uids));
  return plan([freed, [withoutFinalizer(resource, item, orphanFinalizer)]]);
}

/**
 * Removes the owner's finalizer when no dependent blocks it any more. The dependents are deleted by their own
 * reconciles, which see that the owner waits.
 */
function deleteDependents({ resource, item, dependents }: GarbageObserved): Plan {
  const isBlocking = ({ object }: Dependent): boolean =>
    ownerReferencesOf(object).some(({ uid, blockOwnerDeletion }) => uid === uidOf(item) && blockOwnerDeletion === true);
  if (dependents.some(isBlocking)) return nothingToDo;
  return plan([[withoutFinalizer(resource, item, foregroundFinalizer)]]);
}

function collect(observed: GarbageObserved): Plan {
  const { resource, item, owners, dependents } = observed;
  // An owner whose state is unknown may exist, and then the object stays as it is.
  if (owners.some(({ type }) => type === 'unknown' || type === 'pending')) return nothingToDo;
  const absent = owners.filter((owner) => owner.type === 'absent');
  const waiting = owners.filter(({ type }) => type === 'waiting');
  if (absent.length + waiting.length === 0) return nothingToDo;
  const premises = absent.map(({ resource: kind, namespace, reference }) =>
    mustBeAbsent(kind, namespace, reference.name, reference.uid),
  );
  if (absent.length + waiting.length < owners.length) {
    const uids = new Set([...absent, ...waiting].map(({ reference }) => reference.uid));
    return plan([premises, [withoutOwners(resource, item, uids)]]);
  }
  const isGarbage = owners.length > 0 && absent.length + waiting.length === owners.length;
  assert(isGarbage, 'an object is collected only if none of its owners stays', { name: nameOf(item) });
  const options = { propagationPolicy: policyOf(item, waiting.length > 0 && dependents.length > 0) } as const;
  const resourceVersion = item.metadata.resourceVersion;
  const exact = resourceVersion === undefined ? options : { ...options, resourceVersion };
  const loosening = waiting.length > 0 ? loosened(observed) : null;
  if (loosening !== null) return plan([premises, [loosening]], { requeueAfterMs: 1 });
  mark('garbageFound');
  return plan([premises, [remove(resource, item, exact)]]);
}

/**
 * Returns how dependents of the object are deleted. An owner that waits for this object also waits for its dependents.
 */
function policyOf(item: KubeObject, mustWait: boolean): 'Background' | 'Foreground' | 'Orphan' {
  if (hasFinalizer(item, orphanFinalizer)) return 'Orphan';
  return mustWait || hasFinalizer(item, foregroundFinalizer) ? 'Foreground' : 'Background';
}

/**
 * Stops the object from blocking its owners. It waits for dependents of its own, so a cycle of owners would wait for
 * itself for ever. This needs a plan of its own, because it changes the resourceVersion.
 */
function loosened({ resource, item, dependents }: GarbageObserved): ApiCall | null {
  const isBlocking = ownerReferencesOf(item).some(({ blockOwnerDeletion }) => blockOwnerDeletion === true);
  if (!isBlocking || !dependents.some(({ object }) => isDeletingDependents(object))) return null;
  const ownerReferences = ownerReferencesOf(item).map((reference) => ({ ...reference, blockOwnerDeletion: false }));
  const { resourceVersion } = item.metadata;
  return patch(resource, item, { metadata: { resourceVersion, ownerReferences } }, { accepts: [404] });
}

/** Removes owner references. The resourceVersion ensures that no newer references are overwritten. */
function withoutOwners(resource: GroupVersionResource, object: KubeObject, uids: ReadonlySet<string>): ApiCall {
  const ownerReferences = ownerReferencesOf(object).filter(({ uid }) => !uids.has(uid));
  const { resourceVersion } = object.metadata;
  const metadata = { resourceVersion, ownerReferences: ownerReferences.length === 0 ? null : ownerReferences };
  return patch(resource, object, { metadata }, { accepts: [404] });
}

function withoutFinalizer(resource: GroupVersionResource, object: KubeObject, finalizer: string): ApiCall {
  const finalizers = finalizersOf(object).filter((present) => present !== finalizer);
  const { resourceVersion } = object.metadata;
  const metadata = { resourceVersion, finalizers: finalizers.length === 0 ? null : finalizers };
  return patch(resource, object, { metadata }, { accepts: [404] });
}
