/**
 * The annotation in which client-side apply stores the last configuration. It also lets users of kubectl change to
 * server-side apply without conflicts: the ownership of fields that still have these values can be taken over.
 * Models apimachinery pkg/util/managedfields/internal/{lastapplied,lastappliedupdater}.go.
 */
import { fieldOf, isJsonObject, type Json, type JsonObject, sortedJson } from '../json/json.ts';
import { readJson } from '../json/json-text.ts';
import { compareValues } from './compare.ts';
import { differenceOf, type FieldSet, noFields } from './field-set.ts';
import { appliedFields } from './present-fields.ts';
import type { TypeShape } from './type-shape.ts';

/** The manager that can take over these fields. The annotation is updated only for this manager. */
export const upgradingManager = 'kubectl';
export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';
/** The maximum size of all annotations of an object. */
export const annotationBytesMax = 256 * 1024;

/** Returns the configuration of the last client-side apply, or undefined if the object has none that can be read. */
export function lastApplied(live: JsonObject, annotation = lastAppliedAnnotation): JsonObject | undefined {
  const text = noteOf(live, annotation);
  const applied = text === undefined ? undefined : parsed(text);
  return isJsonObject(applied) ? applied : undefined;
}

/** Returns a configuration with the annotation that records it. The text is that of kubectl, byte for byte. */
export function asLastApplied(configuration: JsonObject): JsonObject {
  const metadata = withoutNote(configuration)['metadata'] as JsonObject;
  const annotated = (more: JsonObject): JsonObject => ({
    ...configuration,
    metadata: { ...metadata, annotations: { ...(metadata['annotations'] as JsonObject), ...more } },
  });
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return annotated({ [lastAppliedAnnotation]: `${sortedJson(annotated({})).replace(/[<>&\u2028\u2029]/g, escape)}\n` });
}

/** Returns the fields that still have the values of the last client-side apply. */
export function fieldsLastApplied(shape: TypeShape, live: JsonObject, apiVersion: string): FieldSet {
  const applied = lastApplied(live);
  if (applied === undefined || applied['apiVersion'] !== apiVersion) return noFields;
  const { added, modified, removed } = compareValues(shape, applied, live);
  return [modified, added, removed].reduce(differenceOf, appliedFields(shape, applied));
}

/** Returns `object` with an updated annotation. Returns it unchanged if it does not have the annotation. */
export function withNote(object: JsonObject, configuration: JsonObject): JsonObject {
  if (noteOf(object) === undefined) return object;
  const metadata = object['metadata'] as JsonObject;
  const annotations = { ...(metadata['annotations'] as JsonObject) };
  const text = `${sortedJson(withoutNote(configuration))}\n`;
  if (text.length > annotationBytesMax) delete annotations[lastAppliedAnnotation];
  else annotations[lastAppliedAnnotation] = text;
  return { ...object, metadata: { ...metadata, annotations } };
}

function noteOf(object: JsonObject, annotation = lastAppliedAnnotation): string | undefined {
  const metadata = fieldOf(object, 'metadata');
  const annotations = isJsonObject(metadata) ? fieldOf(metadata, 'annotations') : undefined;
  const text = isJsonObject(annotations) ? fieldOf(annotations, annotation) : undefined;
  return typeof text === 'string' && text !== '' ? text : undefined;
}

/** Returns the configuration without the annotation itself. */
function withoutNote(configuration: JsonObject): JsonObject {
  const metadata = fieldOf(configuration, 'metadata');
  if (!isJsonObject(metadata)) return configuration;
  const annotations = fieldOf(metadata, 'annotations');
  if (!isJsonObject(annotations)) return configuration;
  const rest = { ...annotations };
  delete rest[lastAppliedAnnotation];
  return { ...configuration, metadata: { ...metadata, annotations: rest } };
}

function parsed(text: string): Json | undefined {
  try {
    return readJson(text);
  } catch {
    return undefined;
  }
}
