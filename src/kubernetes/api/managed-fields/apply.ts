/**
 * Server-side apply. Merges a configuration into an object, and makes the applier the owner of its fields. Fields that
 * were in the applier's last configuration but are not in this one are removed, unless another manager owns them.
 * Changing a field of another manager is a conflict.
 * Models structured-merge-diff merge/update.go Apply and apimachinery
 * pkg/util/managedfields/internal/{skipnonapplied,lastapplied}.go.
 */

import { equalJson, isJsonObject, type Json, type JsonObject } from '../json/json.ts';
import { compareObjects } from './compare.ts';
import { differenceOf, type FieldSet, intersectionOf, isEmptySet, noFields, pathsOf, unionOf } from './field-set.ts';
import { type FieldManager, type Managers, managerId, withoutIdle } from './managers.ts';
import { mergeConfiguration } from './merge.ts';
import { appliedFields } from './present-fields.ts';
import { type Remainder, removeFields, withNamedFields } from './remove.ts';
import { serverMetadata, trackedPart } from './tracked-fields.ts';
import type { TypeShape } from './type-shape.ts';
import { comparisonsBy, touchedBy, updateManagers, type Versions, type Writer, withoutTouched } from './update.ts';

export interface Application {
  /** The current object in the writer's version, without managedFields. Null if it does not exist. */
  readonly live: JsonObject | null;
  /** The configuration in the writer's version. It must be checked against the type. */
  readonly configuration: JsonObject;
  readonly managers: Managers;
  /** Changes fields of other managers and takes over their ownership, instead of reporting conflicts. */
  readonly isForced: boolean;
  /** Fields whose ownership is taken over without a conflict. */
  readonly conceded?: FieldSet;
  /**
   * What a list or object becomes when pruning removes its last member but not the container itself. Default: `empty`.
   */
  readonly remainder?: Remainder;
}

/** A field that another manager owns. */
export interface FieldConflict {
  readonly manager: FieldManager;
  readonly path: readonly string[];
}

export type Applied =
  | { readonly type: 'applied'; readonly object: JsonObject; readonly managers: Managers }
  /** Sorted by manager, then by path. */
  | { readonly type: 'conflict'; readonly conflicts: readonly FieldConflict[] };

const beforeFirstApply = 'before-first-apply';

/** Applies a configuration. The result shares branches with the arguments. */
export function applyConfiguration(
  application: Application,
  shape: TypeShape,
  writer: Writer,
  versions: Versions,
): Applied {
  const { live, configuration, isForced, conceded = noFields, remainder = 'empty' } = application;
  const managers = withBeforeFirstApplyManager(application, shape, writer, versions);
  const { name, apiVersion, subresource } = writer;
  const identity = { name, operation: 'Apply' as const, apiVersion, subresource };
  const id = managerId(identity);
  const last = managers.get(id);
  const all = appliedFields(shape, configuration);
  const fields = trackedPart(all, writer.tracked);
  // Identity fields such as `metadata.name` have no owner, but count as sent, so that pruning keeps `metadata`.
  const sent = unionOf(fields, intersectionOf(all, serverMetadata));
  const merged = mergeConfiguration(shape, live ?? {}, configuration) as JsonObject;
  const object =
    last === undefined
      ? merged
      : prune(
          merged,
          last,
          new Map(managers).set(id, { ...last, apiVersion, fields: sent }),
          { apiVersion, remainder },
          versions,
        );
  const change = { before: live ?? {}, after: object };
  const comparison = compareObjects(shape, change.before, object, writer.tracked);
  const others = new Map(managers);
  others.delete(id);
  const conflicts = conflictsOf(others, comparisonsBy(change, writer, versions, comparison), conceded);
  if (conflicts.length > 0 && !isForced) return { type: 'conflict', conflicts };
  const isUnchanged = live !== null && equalJson(live, object);
  const rest = new Map(withoutTouched(others, change, writer, versions, comparison));
  rest.set(id, { ...identity, time: isUnchanged ? last?.time : writer.time, fields });
  return { type: 'applied', object, managers: withoutIdle(rest) };
}

/** If an object has no managers yet, adds one for all earlier writers, which owns the current fields. */
function withBeforeFirstApplyManager(
  { live, managers }: Application,
  shape: TypeShape,
  writer: Writer,
  versions: Versions,
): Managers {
  if (live === null || managers.size > 0 || shape.type !== 'map') return managers;
  const before = versions.empty(writer.apiVersion);
  const after = versions.dropsEmptyLists === true ? withoutEmptyLists(live) : live;
  return updateManagers(managers, { before, after }, { ...writer, name: beforeFirstApply }, versions);
}

function withoutEmptyLists(object: JsonObject): JsonObject {
  const kept = Object.entries(object).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return Object.fromEntries(
    kept.map(([name, value]) => [name, isJsonObject(value) ? withoutEmptyLists(value) : value]),
  );
}

function conflictsOf(
  managers: Managers,
  comparisons: ReturnType<typeof comparisonsBy>,
  conceded: FieldSet,
): readonly FieldConflict[] {
  const found: FieldConflict[] = [];
  for (const [, manager] of [...managers].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const comparison = comparisons(manager.apiVersion);
    if (comparison === undefined) continue;
    const taken = differenceOf(intersectionOf(manager.fields, touchedBy(comparison)), conceded);
    found.push(...pathsOf(taken).map((path) => ({ manager, path })));
  }
  return found;
}

/**
 * Removes the fields of the applier's last configuration that are not in this one and have no other owner. Intermediate
 * steps turn emptied containers into null, because an empty list does not appear in a field set, and would be dropped
 * even though it has an owner.
 */
function prune(
  merged: JsonObject,
  last: FieldManager,
  claimed: Managers,
  { apiVersion, remainder }: { readonly apiVersion: string; readonly remainder: Remainder },
  versions: Versions,
): JsonObject {
  const shape = versions.shape(last.apiVersion);
  if (shape === undefined || isEmptySet(last.fields)) return merged;
  const isConverted = last.apiVersion !== apiVersion;
  const base = isConverted ? versions.convert(merged, last.apiVersion) : merged;
  const lastFields = withNamedFields(shape, last.fields);
  let pruned = removeFields(shape, base, lastFields, 'null') as JsonObject;
  for (const [version, owned] of ownedByVersion(claimed, last.apiVersion)) {
    pruned = withOwned(base, pruned, last.apiVersion, version, owned, versions);
  }
  const lost = differenceOf(allFields(shape, base), allFields(shape, pruned));
  const result = removeFields(shape, base, intersectionOf(lost, lastFields), remainder) as JsonObject;
  return isConverted ? versions.convert(result, apiVersion) : result;
}

/**
 * Returns the owned fields by version. The version of the pruned object comes first, because its fields must be
 * restored before it can be converted.
 */
function ownedByVersion(managers: Managers, first: string): ReadonlyMap<string, FieldSet> {
  const owned = new Map<string, FieldSet>([[first, noFields]]);
  for (const { apiVersion, fields } of managers.values()) {
    owned.set(apiVersion, unionOf(owned.get(apiVersion) ?? noFields, fields));
  }
  return owned;
}

/** Restores the fields that managers with `version` own. Both objects are in `prunedVersion`. */
function withOwned(
  base: JsonObject,
  pruned: JsonObject,
  prunedVersion: string,
  version: string,
  owned: FieldSet,
  versions: Versions,
): JsonObject {
  const shape = versions.shape(version);
  if (shape === undefined) return pruned;
  const isConverted = version !== prunedVersion;
  const whole = isConverted ? versions.convert(base, version) : base;
  const part = isConverted ? versions.convert(pruned, version) : pruned;
  const kept = unionOf(allFields(shape, part), withNamedFields(shape, owned));
  const result = removeFields(shape, whole, differenceOf(allFields(shape, whole), kept), 'null') as JsonObject;
  return isConverted ? versions.convert(result, prunedVersion) : result;
}

function allFields(shape: TypeShape, object: Json): FieldSet {
  return withNamedFields(shape, appliedFields(shape, object));
}
