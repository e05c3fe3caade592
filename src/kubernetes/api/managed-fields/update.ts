/**
 * Finds the managed fields after a write that is not an apply. The writer becomes the only owner of the fields that
 * it adds or changes. Removed fields have no owner.
 * Models structured-merge-diff merge/update.go Update and apimachinery
 * pkg/util/managedfields/internal/managedfieldsupdater.go.
 */
import type { JsonObject } from '../json/json.ts';
import { type Comparison, compareObjects } from './compare.ts';
import { covers, differenceOf, type FieldSet, intersects, isEmptySet, noFields, unionOf } from './field-set.ts';
import { capManagers, type FieldManager, type Managers, managerId, withoutIdle } from './managers.ts';
import type { TrackedFields } from './tracked-fields.ts';
import type { TypeShape } from './type-shape.ts';

/** Converts one object between API versions. Managers can own fields in a version that differs from the writer's. */
export interface Versions {
  /**
   * Returns the shape of the object's kind in a version. Returns undefined if the kind is not served in that version.
   */
  shape(apiVersion: string): TypeShape | undefined;
  /** Returns an empty object of the kind. The kind must be served in that version. */
  empty(apiVersion: string): JsonObject;
  /** Converts an object to another version, in which the kind must be served. Must not change `object`. */
  convert(object: JsonObject, apiVersion: string): JsonObject;
  /** The fields that a write takes from managers in other versions. Default: those that the writer tracks. */
  readonly trackedElsewhere?: TrackedFields;
  /** True if Kubernetes stores the kind as a struct, in which an empty list is the same as none. */
  readonly dropsEmptyLists?: boolean;
}

/** The writer, and the part of the object that it writes. */
export interface Writer {
  readonly name: string;
  /** The API version in which the object is written. */
  readonly apiVersion: string;
  readonly subresource: string;
  /** A time in RFC 3339 with whole seconds. Kubernetes records none for the subresource scale. */
  readonly time: string | undefined;
  readonly tracked: TrackedFields;
}

/** An object before and after a write, both in the writer's version. */
export interface Change {
  readonly before: JsonObject;
  readonly after: JsonObject;
}

/** Returns the managers after a write. Returns `managers` itself if no tracked field has changed. */
export function updateManagers(managers: Managers, change: Change, writer: Writer, versions: Versions): Managers {
  const comparison = comparisonIn(versions, writer.apiVersion, change, writer.tracked);
  if (comparison === undefined) return managers;
  if (isSame(comparison) && !tracksMoreElsewhere(managers, writer, versions)) return managers;
  const touched = touchedBy(comparison);
  const rest = new Map(withoutTouched(managers, change, writer, versions, comparison));
  if (!isEmptySet(touched)) {
    const { name, apiVersion, subresource, time } = writer;
    const self: FieldManager = { name, operation: 'Update', apiVersion, subresource, time, fields: noFields };
    const id = managerId(self);
    const owned = managers.get(id)?.fields ?? noFields;
    rest.set(id, { ...self, fields: ownedAfter(owned, touched, comparison.removed) });
  }
  return capManagers(withoutIdle(rest));
}

/**
 * Removes the fields that another writer has changed from all managers. Removes managers whose version is no longer
 * served.
 */
export function withoutTouched(
  managers: Managers,
  change: Change,
  writer: Writer,
  versions: Versions,
  own: Comparison,
): Managers {
  const comparisons = comparisonsBy(change, writer, versions, own);
  const result = new Map<string, FieldManager>();
  for (const [id, manager] of managers) {
    const comparison = comparisons(manager.apiVersion);
    if (comparison === undefined) continue;
    const kept = differenceOf(differenceOf(manager.fields, touchedBy(comparison)), comparison.removed);
    result.set(id, kept === manager.fields ? manager : { ...manager, fields: kept });
  }
  return result;
}

/**
 * Returns a function that compares the object before and after a write in any version. Each comparison is made once.
 * The function returns undefined for a version that is not served.
 */
export function comparisonsBy(
  change: Change,
  writer: Writer,
  versions: Versions,
  own: Comparison,
): (apiVersion: string) => Comparison | undefined {
  const known = new Map<string, Comparison | undefined>([[writer.apiVersion, own]]);
  return (apiVersion) => {
    if (!known.has(apiVersion)) known.set(apiVersion, converted(versions, apiVersion, change, writer.tracked));
    return known.get(apiVersion);
  };
}

/** Returns the fields that are new or have a different value. */
export function touchedBy({ added, modified }: Comparison): FieldSet {
  return unionOf(modified, added);
}

function comparisonIn(
  versions: Versions,
  apiVersion: string,
  { before, after }: Change,
  tracked: TrackedFields,
): Comparison | undefined {
  const shape = versions.shape(apiVersion);
  return shape === undefined ? undefined : compareObjects(shape, before, after, tracked);
}

function converted(
  versions: Versions,
  apiVersion: string,
  { before, after }: Change,
  tracked: TrackedFields,
): Comparison | undefined {
  if (versions.shape(apiVersion) === undefined) return undefined;
  const change = { before: versions.convert(before, apiVersion), after: versions.convert(after, apiVersion) };
  return comparisonIn(versions, apiVersion, change, versions.trackedElsewhere ?? tracked);
}

function tracksMoreElsewhere(managers: Managers, writer: Writer, { trackedElsewhere }: Versions): boolean {
  if (trackedElsewhere === undefined) return false;
  return [...managers.values()].some(({ apiVersion }) => apiVersion !== writer.apiVersion);
}

function isSame({ added, modified, removed }: Comparison): boolean {
  return isEmptySet(added) && isEmptySet(modified) && isEmptySet(removed);
}

/**
 * Returns the writer's fields after the write. Returns the same set if the writer has only changed values of its own
 * fields.
 */
function ownedAfter(owned: FieldSet, touched: FieldSet, removed: FieldSet): FieldSet {
  if (covers(owned, touched) && !intersects(owned, removed)) return owned;
  return unionOf(differenceOf(owned, removed), touched);
}
