/**
 * Computes `metadata.managedFields` after a write. The managers are determined after defaults have been set, but before
 * the kind's strategy and admission change the object, so fields that the server adds have no manager. Models
 * apimachinery pkg/util/managedfields/fieldmanager.go and apiserver pkg/endpoints/handlers/{create,update,patch}.go.
 */

import { timestampSeconds } from '../../../../base/time.ts';
import { apiVersionOf, parseApiVersion } from '../../../../kubernetes/api/group-version.ts';
import {
  cloneJson,
  equalJson,
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  type Mutable,
} from '../../../../kubernetes/api/json/json.ts';
import {
  entriesOf,
  isReset,
  type Managers,
  managersOf,
  parseManagers,
} from '../../../../kubernetes/api/managed-fields/managers.ts';
import {
  metadataOnly,
  objectWithoutStatus,
  statusOnly,
  type TrackedFields,
  wholeObject,
} from '../../../../kubernetes/api/managed-fields/tracked-fields.ts';
import { updateManagers, type Versions, type Writer } from '../../../../kubernetes/api/managed-fields/update.ts';
import type { AnyObject, ManagedFieldsEntry, ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import { objectOf, treeOf } from '../../../../kubernetes/api/object-tree.ts';
import { fieldManagerBytesMax } from '../../../../kubernetes/http/options.ts';
import { hasStatus } from '../../../../kubernetes/kinds/registry.ts';
import type { Call } from '../calls/call.ts';
import { relabelled, toServed } from '../catalog/conversion.ts';
import type { ObjectEnvironment } from '../environment.ts';
import type { ServedResource } from '../storage/stored-resource.ts';
import { customVersions, UnusableVersion } from './custom-versions.ts';

/** The part of the object that a write can change. */
export type Part = 'object' | 'status' | 'approval';

/** How the owners are determined after a write. */
export type Ownership =
  /** The writer owns the fields that it changes. */
  | {
      readonly type: 'update';
      readonly manager: string;
      readonly subresource: string;
      /** The client has sent managedFields that are empty or contain one empty entry. This removes all owners. */
      readonly isReset: boolean;
    }
  /** A server-side apply, or a write to a scale, has already determined the entries. */
  | {
      readonly type: 'applied';
      readonly entries: readonly ManagedFieldsEntry[];
      /** An apply in another version has changed no value. The object is then not converted, which could change it. */
      readonly isIdle?: boolean;
    };

type Entries = readonly ManagedFieldsEntry[];

const nobody: Managers = new Map();

/**
 * Returns the ownership for a write other than an apply. `tree`: the object that the client sent, or the patched
 * object, before it is decoded.
 */
export function updateBy(call: Call, fieldManager: string, tree: Json): Ownership {
  const metadata = isJsonObject(tree) ? fieldOf(tree, 'metadata') : undefined;
  const given = isJsonObject(metadata) ? fieldOf(metadata, 'managedFields') : undefined;
  return {
    type: 'update',
    manager: managerName(call, fieldManager),
    subresource: call.request.subresource,
    isReset: given !== undefined && isReset(given),
  };
}

/** Returns the field manager. If the request names none, returns the product name of the user agent. */
export function managerName({ request: { userAgent } }: Call, fieldManager: string): string {
  if (fieldManager !== '') return fieldManager;
  const slash = userAgent.indexOf('/');
  const product = slash === -1 ? userAgent : userAgent.slice(0, slash);
  return product.replace(/\p{C}/gu, '').slice(0, fieldManagerBytesMax) || 'unknown';
}

/** Returns the writer and the tracked part of the object, as entries in managedFields name them. */
export function writerOf(
  environment: ObjectEnvironment,
  served: ServedResource,
  name: string,
  subresource: string,
  part: Part,
): Writer {
  const time = timestampSeconds(environment.stamp.wallMs);
  return {
    name,
    apiVersion: apiVersionOf(served.info),
    subresource,
    time,
    tracked: trackedOf(served, subresource, part),
  };
}

function trackedOf({ info, strategy }: ServedResource, subresource: string, part: Part): TrackedFields {
  if (part !== 'object') return statusOnly(strategy.keptByStatus, strategy.unownedStatus(part));
  if (strategy.hasUnownedSpec) return metadataOnly;
  // Kubernetes ignores no field of a write to these parts of a pod.
  const isPartOfPod = subresource === 'resize' || subresource === 'ephemeralcontainers';
  return hasStatus(info) && !isPartOfPod ? objectWithoutStatus : wholeObject;
}

/** Returns the versions of the object that entries in managedFields may refer to. */
export function versionsOf({ catalog, shapes }: ObjectEnvironment, served: ServedResource): Versions {
  if (served.stored.custom !== null) return customVersions(shapes, served.stored.custom);
  const own = apiVersionOf(served.info);
  const find = (apiVersion: string): ServedResource | undefined => {
    if (apiVersion === own) return served;
    const version = parseApiVersion(apiVersion);
    const found = version === undefined ? undefined : catalog.known({ ...version, resource: served.info.resource });
    return found?.stored === served.stored ? found : undefined;
  };
  return {
    dropsEmptyLists: true,
    shape: (apiVersion) => {
      const found = find(apiVersion);
      return found === undefined ? undefined : shapes.kind(found.info);
    },
    empty: (apiVersion) => shapes.empty((find(apiVersion) ?? served).info),
    convert: (object, apiVersion) => {
      const from = find(String(object['apiVersion'])) ?? served;
      const to = find(apiVersion) ?? served;
      return treeOf(relabelled(from, objectOf(cloneJson(object)), to));
    },
  };
}

/** Returns the entries of a new object. The object has its defaults, and is in the version in which it is validated. */
export function entriesOfNew(
  environment: ObjectEnvironment,
  served: ServedResource,
  object: AnyObject,
  ownership: Ownership,
): Entries {
  if (ownership.type === 'applied') return ownership.entries;
  const managers = ownership.isReset ? nobody : (parseManagers(object.metadata.managedFields ?? []) ?? nobody);
  const writer = writerOf(environment, served, ownership.manager, ownership.subresource, 'object');
  const change = { before: environment.shapes.empty(served.info), after: asServed(served, object) };
  return entriesOf(orNobody(() => updateManagers(managers, change, writer, versionsOf(environment, served))));
}

/**
 * Returns the entries of a changed object. `old` and `next` are in the version in which they are validated. `next` has
 * its defaults and the entries that the client sent. If neither has any entries, the result is empty.
 */
export function entriesAfter(
  environment: ObjectEnvironment,
  served: ServedResource,
  old: AnyObject,
  next: AnyObject,
  ownership: Ownership,
  part: Part,
): Entries {
  if (ownership.type === 'applied') return ownership.entries;
  const former = old.metadata.managedFields ?? [];
  const given = givenEntries(former, next.metadata.managedFields, ownership);
  const managers = given ?? managersOf(former);
  if (managers.size === 0) return [];
  const writer = writerOf(environment, served, ownership.manager, ownership.subresource, part);
  const change = { before: asServed(served, old), after: asServed(served, next) };
  const updated = orNobody(() => updateManagers(managers, change, writer, versionsOf(environment, served)));
  return updated === managers && given === undefined ? former : entriesOf(updated);
}

/** A write other than an apply succeeds even if its owners cannot be determined. The object then has none. */
function orNobody(update: () => Managers): Managers {
  try {
    return update();
  } catch (error: unknown) {
    if (error instanceof UnusableVersion) return nobody;
    throw error;
  }
}

/** Returns the entries that the client has changed; undefined if it has not changed them or they are malformed. */
function givenEntries(
  former: Entries,
  given: Entries | undefined,
  ownership: Ownership & { readonly type: 'update' },
): Managers | undefined {
  // A write of a subresource cannot set owners.
  if (ownership.subresource !== '') return undefined;
  if (ownership.isReset) return nobody;
  if (given === undefined || equalJson(former, given)) return undefined;
  const managers = parseManagers(given);
  return managers === undefined || managers.size === 0 ? undefined : managers;
}

function asServed(served: ServedResource, object: AnyObject): JsonObject {
  const isServed = !served.isConverted || served.custom !== null;
  return treeOf(isServed ? object : toServed(served, cloneJson(object)));
}

/**
 * Sets the entries of an object. They are always the last field of the metadata, so that equal objects have equal
 * bytes. Replaces the metadata instead of changing them, because the former version of the object may share them, and
 * is frozen.
 */
export function setManagedFields(object: AnyObject, entries: Entries): void {
  const metadata: Mutable<ObjectMeta> = { ...object.metadata };
  delete metadata.managedFields;
  if (entries.length > 0) metadata.managedFields = entries;
  (object as Mutable<AnyObject>).metadata = metadata;
}

/**
 * Sets the entries of a changed object. If only the times of the entries differ from `old`, keeps the old times. So a
 * write without changes creates no new version.
 */
export function updateManagedFields(next: AnyObject, old: AnyObject, entries: Entries): void {
  const former = old.metadata.managedFields ?? [];
  setManagedFields(next, entries);
  if (entries === former || !equalButForTimes(entries, former)) return;
  if (equalIgnoringManagedFields(next, old)) setManagedFields(next, former);
}

/**
 * Returns whether the sent object has a selfLink, and the write adds a timestamp to a managedFields entry that had
 * none. Kubernetes drops the selfLink only after counting it as a change, so such a write is not a no-op. Here this
 * happens at most once for each manager, so that it cannot keep a controller writing forever.
 */
export function givesFirstTime(sent: AnyObject, old: AnyObject, entries: Entries): boolean {
  const former = old.metadata.managedFields ?? [];
  const isFirst = former.some(({ time }, index) => time === undefined && entries[index]?.time !== undefined);
  return isFirst && 'selfLink' in sent.metadata;
}

function equalIgnoringManagedFields(
  { metadata, ...rest }: AnyObject,
  { metadata: oldMetadata, ...oldRest }: AnyObject,
): boolean {
  return equalJson(rest, oldRest) && equalJson(comparableMetadata(metadata), comparableMetadata(oldMetadata));
}

function equalButForTimes(left: Entries, right: Entries): boolean {
  if (left.length !== right.length) return false;
  return left.every((entry, index) => equalJson({ ...entry, time: undefined }, { ...right[index], time: undefined }));
}

function comparableMetadata(metadata: ObjectMeta): object {
  return { ...metadata, managedFields: undefined, resourceVersion: undefined };
}
