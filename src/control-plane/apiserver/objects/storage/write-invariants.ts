/**
 * States what holds for each write of an object, whatever a client, a policy or a webhook has sent: all of that was
 * refused or corrected before. A violation is a bug of the API server, and must not reach the store.
 */
import { assert } from '../../../../base/assert.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import { type AnyObject, generationOf, nameOf, namespaceOf } from '../../../../kubernetes/api/object-meta.ts';
import { type StoredResource, storageKey } from './stored-resource.ts';

/** Checks a new object before it is stored at `key`. */
export function assertNew(stored: StoredResource, key: string, next: AnyObject): void {
  const { info } = stored;
  const { kind, apiVersion } = next;
  const isOfKind = kind === info.kind && apiVersion === apiVersionOf(info);
  assert(isOfKind, 'an object is stored in the storage version', { key, kind, apiVersion });
  const ownKey = storageKey(stored, namespaceOf(next), nameOf(next));
  assert(key === ownKey, 'an object is stored under its own name', { key, ownKey });
  const { uid, creationTimestamp, resourceVersion } = next.metadata;
  assert(uid !== undefined, 'a new object has a uid', { key });
  assert(creationTimestamp !== undefined, 'a new object has the time of its creation', { key });
  assert(resourceVersion === undefined, 'a stored object has no resourceVersion', { key });
}

/**
 * Checks an object that replaces `old`. Other programs can write to the store, so nothing is assumed about `old`,
 * except that an update by this API server must preserve its identity.
 */
export function assertSuccessor(key: string, old: AnyObject, next: AnyObject): void {
  const before = old.metadata;
  const after = next.metadata;
  assert(next.kind === old.kind, 'a change keeps the kind', { key, old: old.kind, next: next.kind });
  const isSamePlace = nameOf(next) === nameOf(old) && namespaceOf(next) === namespaceOf(old);
  assert(isSamePlace, 'a change keeps the name and the namespace', { key, next: nameOf(next) });
  assert(after.uid === before.uid, 'a change keeps the uid', { key, old: before.uid, next: after.uid });
  const isSameTime = after.creationTimestamp === before.creationTimestamp;
  assert(isSameTime, 'a change keeps the time of creation', { key, next: after.creationTimestamp });
  const isStillDeleted = before.deletionTimestamp === undefined || after.deletionTimestamp !== undefined;
  assert(isStillDeleted, 'a deletion is not taken back', { key });
  assert(generationOf(next) >= generationOf(old), 'the generation does not decrease', { key });
  assert(after.resourceVersion === undefined, 'a stored object has no resourceVersion', { key });
}
