/**
 * The resourceVersion and uid in an object that a client sends. Models apiserver pkg/storage/api_object_versioner.go,
 * and how pkg/registry/generic/registry/store.go and pkg/storage/etcd3/store.go use it.
 */
import { hasBug } from '../../../../base/bugs.ts';
import type { ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { conflict } from '../../../../kubernetes/api/status-errors.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { type ServedResource, storageKey } from '../../objects/storage/stored-resource.ts';

const revisionMax = 2n ** 64n - 1n;

/** Returns the revision that a resourceVersion names; 0 if it names none, and undefined if it is no number. */
export function revisionNamed({ resourceVersion = '' }: ObjectMeta): bigint | undefined {
  if (resourceVersion === '') return 0n;
  const revision = /^\d+$/.test(resourceVersion) ? BigInt(resourceVersion) : undefined;
  return revision === undefined || revision > revisionMax ? undefined : revision;
}

/** Throws StatusError if the client has changed another version of the object. Without a version, any one is right. */
export function checkVersion({ info }: ServedResource, current: CacheEntry, metadata: ObjectMeta): void {
  const revision = revisionNamed(metadata);
  if (revision === undefined) throw unreadable(metadata.resourceVersion ?? '');
  BUG: if (hasBug('lost-update')) return;
  if (revision !== 0n && revision !== BigInt(current.revision)) throw conflict(info, current.name);
}

/** Throws StatusError Conflict if the client means an object with another uid. `actual` is '' if there is none. */
export function checkUid(served: ServedResource, path: ObjectPath, { uid = '' }: ObjectMeta, actual: string): void {
  if (uid === '' || uid === actual) return;
  throw failedPrecondition(served, path, `UID in precondition: ${uid}, UID in object meta: ${actual}`);
}

interface ObjectPath {
  readonly namespace: string;
  readonly name: string;
}

/** Returns the Conflict that the storage of Kubernetes reports. */
export function failedPrecondition({ info, stored }: ServedResource, path: ObjectPath, cause: string): StatusError {
  const key = storageKey(stored, info.isNamespaced ? path.namespace : '', path.name);
  const origin = `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0`;
  return conflict(info, path.name, `${origin}, AdditionalErrorMsg: Precondition failed: ${cause}`);
}

/** Throws StatusError if the version of an object that a PUT or an applied configuration creates is no number. */
export function checkReadable(metadata: ObjectMeta): void {
  if (revisionNamed(metadata) === undefined) throw unreadable(metadata.resourceVersion ?? '');
}

/** Throws StatusError if a new object has a version. Kubernetes ignores text that is no number here. */
export function checkUnversioned(metadata: ObjectMeta): void {
  if ((revisionNamed(metadata) ?? 0n) === 0n) return;
  throw new StatusError(500, '', 'resourceVersion should not be set on objects to be created');
}

function unreadable(text: string): StatusError {
  const problem = /^\d+$/.test(text) ? 'value out of range' : 'invalid syntax';
  return new StatusError(500, '', `strconv.ParseUint: parsing ${JSON.stringify(text)}: ${problem}`);
}
