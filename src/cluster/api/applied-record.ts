/**
 * Records in an annotation which fields `apply` has set on an object, so that the next `apply` knows which fields to
 * remove. The record is normally kubectl's last-applied annotation, with a copy of the manifest. Many CRDs are too
 * large for that, so they get an outline instead, which has the field names without the values.
 */
import { utf8 } from '../../base/bytes.ts';
import { isJsonObject, type Json, type JsonObject, sortedJson } from '../../kubernetes/api/json/json.ts';
import {
  annotationBytesMax,
  asLastApplied,
  lastApplied,
  lastAppliedAnnotation,
} from '../../kubernetes/api/managed-fields/last-applied.ts';
import type { PatchField, PatchShape } from '../../kubernetes/api/patch/strategic-merge-patch.ts';

const outlineAnnotation = 'threemaster.dev/last-applied-fields';

/** Returns the manifest with the fullest record that fits into its annotations. */
export function withRecord(manifest: JsonObject, shape: PatchShape | null): JsonObject {
  const copied = asLastApplied(manifest);
  if (fits(copied)) return copied;
  const outlined = annotated(manifest, { [outlineAnnotation]: sortedJson(outline(manifest, shape)) });
  return fits(outlined) ? outlined : annotated(manifest, { [outlineAnnotation]: '{}' });
}

/**
 * Returns the fields that the last apply has set. They include the annotation of its record, so that this is removed if
 * the next record uses the other annotation.
 */
export function recordIn(live: JsonObject): JsonObject {
  for (const annotation of [lastAppliedAnnotation, outlineAnnotation]) {
    const fields = lastApplied(live, annotation);
    if (fields !== undefined) return annotated(fields, { [annotation]: '' });
  }
  return {};
}

/** Keeps the names of the fields, and what identifies the items of merged lists. Other values become 0. */
function outline(object: JsonObject, shape: PatchShape | null | undefined, mergeKey?: string): JsonObject {
  const shortened = (value: Json, field: PatchField | undefined): Json => {
    if (isJsonObject(value)) return outline(value, field?.shape);
    if (!Array.isArray(value) || field?.strategies.includes('merge') !== true) return value === null ? null : 0;
    return value.map((item) => (isJsonObject(item) ? outline(item, field.shape, field.mergeKey) : item));
  };
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [
      name,
      name === mergeKey ? value : shortened(value, shape?.field(name)),
    ]),
  );
}

function fits(object: JsonObject): boolean {
  return utf8(Object.entries(annotationsOf(object)).flat().join('')).length <= annotationBytesMax;
}

function annotationsOf({ metadata }: JsonObject): JsonObject {
  return isJsonObject(metadata) && isJsonObject(metadata['annotations']) ? metadata['annotations'] : {};
}

function annotated(object: JsonObject, more: JsonObject): JsonObject {
  const annotations = { ...annotationsOf(object), ...more };
  return { ...object, metadata: { ...(object['metadata'] as JsonObject), annotations } };
}
