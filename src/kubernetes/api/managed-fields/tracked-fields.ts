/**
 * Decides which fields of an object can have owners in `managedFields` after a write. Fields that only the server sets
 * have no owners. A write to the object does not make the writer an owner of status fields, and a write to the status
 * not one of the spec.
 * Models apimachinery pkg/util/managedfields/internal/stripmeta.go and the GetResetFields of the strategies.
 */

import { type FieldSet, isEmptySet } from './field-set.ts';
import { fieldElement, fieldNameOf, selfMark } from './path-element.ts';

export interface TrackedFields {
  /** Returns whether a top-level field can have owners. */
  includes(name: string): boolean;
  /** Returns whether a field of the metadata can have owners. */
  readonly includesMetadata: (name: string) => boolean;
  /** A field of the status that cannot have owners. */
  readonly unownedStatus?: string | undefined;
}

const ofTheServer: ReadonlySet<string> = new Set([
  'name',
  'namespace',
  'creationTimestamp',
  'selfLink',
  'uid',
  'clusterName',
  'generation',
  'managedFields',
  'resourceVersion',
]);

/** The metadata itself, and its fields that only the server sets. */
export const serverMetadata: FieldSet = {
  'f:metadata': Object.fromEntries([selfMark, ...[...ofTheServer].map(fieldElement)].map((element) => [element, {}])),
};

function isTrackedMetadata(name: string): boolean {
  return !ofTheServer.has(name);
}

/** For kinds without a status subresource. */
export const wholeObject: TrackedFields = {
  includes: (name) => name !== 'apiVersion' && name !== 'kind',
  includesMetadata: isTrackedMetadata,
};

/** For kinds with a status subresource. */
export const objectWithoutStatus: TrackedFields = {
  includes: (name) => name !== 'status' && wholeObject.includes(name),
  includesMetadata: isTrackedMetadata,
};

export const metadataOnly: TrackedFields = {
  includes: (name) => name === 'metadata',
  includesMetadata: isTrackedMetadata,
};

/**
 * For writes to the status. `kept` are the metadata fields that such a write does not change. If the finalizers are
 * among them, it owns no metadata at all.
 */
export function statusOnly(kept: readonly string[], unownedStatus?: string): TrackedFields {
  return {
    unownedStatus,
    includes: (name) => name !== 'spec' && wholeObject.includes(name),
    includesMetadata: (name) => !kept.includes('finalizers') && !kept.includes(name) && isTrackedMetadata(name),
  };
}

/** Returns the part of a set that is tracked. */
export function trackedPart(set: FieldSet, tracked: TrackedFields): FieldSet {
  const kept: Record<string, FieldSet> = {};
  for (const [element, branch] of Object.entries(set)) {
    const name = fieldNameOf(element) ?? '';
    if (!tracked.includes(name)) continue;
    if (name === 'status' && tracked.unownedStatus !== undefined) {
      const rest = { ...branch };
      delete rest[fieldElement(tracked.unownedStatus)];
      if (isEmptySet(branch) || !isEmptySet(rest)) kept[element] = rest;
    } else if (name !== 'metadata') kept[element] = branch;
    else if (!isEmptySet(branch)) Object.assign(kept, trackedMetadata(element, branch, tracked));
  }
  return kept;
}

/** Returns the metadata with its tracked fields, or nothing if there are none. The metadata itself has no owner. */
function trackedMetadata(element: string, metadata: FieldSet, tracked: TrackedFields): Record<string, FieldSet> {
  const kept = Object.entries(metadata).filter(([each]) => tracked.includesMetadata(fieldNameOf(each) ?? 'name'));
  return kept.length === 0 ? {} : { [element]: Object.fromEntries(kept) };
}
