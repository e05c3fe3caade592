/**
 * Reads and writes `metadata.managedFields`, which records who owns each field for server-side apply. Each entry is one
 * manager. A manager is identified by name, operation (Apply or Update), subresource, and for updates the API version.
 * Models apimachinery pkg/util/managedfields/internal/{managedfields,capmanagers}.go.
 */
import type { Json, Mutable } from '../json/json.ts';
import type { ManagedFieldsEntry } from '../object-meta.ts';
import { type FieldSet, isEmptySet, noFields, parseFieldSet, unionOf } from './field-set.ts';

type ManagerOperation = 'Apply' | 'Update';

export interface FieldManager {
  readonly name: string;
  readonly operation: ManagerOperation;
  /** The API version in which the paths in `fields` are written. */
  readonly apiVersion: string;
  /** Empty for writes to the object itself. */
  readonly subresource: string;
  /** A time in RFC 3339 with whole seconds. Undefined if it is unknown. */
  readonly time: string | undefined;
  readonly fields: FieldSet;
}

/** Managers by `managerId`. */
export type Managers = ReadonlyMap<string, FieldManager>;

/** If there are more managers with the operation Update, the oldest ones are combined. */
const updateManagersMax = 10;
const ancientManager = 'ancient-changes';

/** Returns the key of a manager. For appliers it does not depend on the API version. */
export function managerId(manager: Omit<FieldManager, 'time' | 'fields'>): string {
  const { name, operation, apiVersion, subresource } = manager;
  return `${name}\u0000${operation}\u0000${operation === 'Apply' ? '' : apiVersion}\u0000${subresource}`;
}

/** Reads the entries of a stored object. They must be valid. */
export function managersOf(entries: readonly ManagedFieldsEntry[]): Managers {
  return byId(entries.map((entry) => managerOf(entry, (entry.fieldsV1 ?? noFields) as FieldSet)));
}

/** Parses entries from a client. Returns undefined if one of them is invalid. */
export function parseManagers(entries: readonly ManagedFieldsEntry[]): Managers | undefined {
  const managers: FieldManager[] = [];
  for (const entry of entries) {
    const { operation, apiVersion = '', fieldsType } = entry;
    const fields = parseFieldSet(entry.fieldsV1);
    const isKnown = operation === 'Apply' || operation === 'Update';
    if (!isKnown || apiVersion === '' || fieldsType !== 'FieldsV1' || fields === undefined) return undefined;
    managers.push(managerOf(entry, fields));
  }
  return byId(managers);
}

/** Returns the entries to store. As in Kubernetes, appliers come first, and then the order is by time. */
export function entriesOf(managers: Managers): readonly ManagedFieldsEntry[] {
  return [...managers.values()].sort(compareManagers).map(entryOf);
}

/**
 * Returns whether a client wants to remove all managers. It does this by sending an empty list, or a list with one
 * empty entry.
 */
export function isReset(managedFields: Json | undefined): boolean {
  if (!Array.isArray(managedFields) || managedFields.length > 1) return false;
  const [entry] = managedFields;
  return entry === undefined || (typeof entry === 'object' && entry !== null && Object.keys(entry).length === 0);
}

/** Combines the oldest managers with the operation Update, one for each API version, until the limit is met. */
export function capManagers(managers: Managers): Managers {
  const updaters = [...managers].filter(([, { operation }]) => operation === 'Update');
  let count = updaters.length;
  if (count <= updateManagersMax) return managers;
  const result = new Map(managers);
  const firstOf = new Map<string, string>();
  updaters.sort(
    ([leftId, left], [rightId, right]) =>
      compareTexts(left.time ?? '', right.time ?? '') || compareTexts(leftId, rightId),
  );
  for (const [id, manager] of updaters) {
    if (count <= updateManagersMax) break;
    const { apiVersion } = manager;
    const first = firstOf.get(apiVersion);
    if (first === undefined) {
      firstOf.set(apiVersion, id);
      continue;
    }
    const bucket = { name: ancientManager, operation: 'Update' as const, apiVersion, subresource: '' };
    const bucketId = managerId(bucket);
    const older = result.get(bucketId) ?? (result.get(first) as FieldManager);
    if (first !== bucketId) result.delete(first);
    result.delete(id);
    result.set(bucketId, {
      ...bucket,
      time: manager.time,
      fields: unionOf(older.fields, manager.fields),
    });
    firstOf.set(apiVersion, bucketId);
    count -= 1;
  }
  return result;
}

function byId(managers: readonly FieldManager[]): Managers {
  return new Map(managers.map((manager) => [managerId(manager), manager]));
}

function managerOf(entry: ManagedFieldsEntry, fields: FieldSet): FieldManager {
  const { manager = '', operation = 'Update', apiVersion = '', subresource = '', time } = entry;
  return { name: manager, operation, apiVersion, subresource, time, fields };
}

/** Returns an entry with its fields in the order of Kubernetes. Fields without a value are omitted. */
function entryOf(manager: FieldManager): ManagedFieldsEntry {
  const { name, operation, apiVersion, subresource, time, fields } = manager;
  const entry: Mutable<ManagedFieldsEntry> = {};
  if (name !== '') entry.manager = name;
  entry.operation = operation;
  entry.apiVersion = apiVersion;
  if (time !== undefined) entry.time = time;
  entry.fieldsType = 'FieldsV1';
  entry.fieldsV1 = fields;
  if (subresource !== '') entry.subresource = subresource;
  return entry;
}

function compareManagers(left: FieldManager, right: FieldManager): number {
  return (
    compareTexts(left.operation, right.operation) ||
    compareTexts(left.time ?? '', right.time ?? '') ||
    compareTexts(left.name, right.name) ||
    compareTexts(left.apiVersion, right.apiVersion) ||
    compareTexts(left.subresource, right.subresource)
  );
}

function compareTexts(left: string, right: string): number {
  return left < right ? -1 : Number(left > right);
}

/** Returns only the managers that own fields. */
export function withoutIdle(managers: Managers): Managers {
  for (const { fields } of managers.values()) {
    if (!isEmptySet(fields)) continue;
    return new Map([...managers].filter(([, each]) => !isEmptySet(each.fields)));
  }
  return managers;
}
