/**
 * Lets users of kubectl change from client-side to server-side apply without conflicts. Client-side apply stores the
 * last configuration in an annotation. The ownership of fields that still have these values can be taken over.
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
const annotation = 'kubectl.kubernetes.io/last-applied-configuration';
/** The maximum size of all annotations of an object. */
const annotationBytesMax = 256 * 1024;

/** Returns the fields that still have the values of the last client-side apply. */
export function fieldsLastApplied(shape: TypeShape, live: JsonObject, apiVersion: string): FieldSet {
  const text = noteOf(live);
  const applied = text === undefined ? undefined : parsed(text);
  if (!isJsonObject(applied) || applied['apiVersion'] !== apiVersion) return noFields;
  const { added, modified, removed } = compareValues(shape, applied, live);
  return [modified, added, removed].reduce(differenceOf, appliedFields(shape, applied));
}

/** Returns `object` with an updated annotation. Returns it unchanged if it does not have the annotation. */
export function withNote(object: JsonObject, configuration: JsonObject): JsonObject {
  if (noteOf(object) === undefined) return object;
  const metadata = object['metadata'] as JsonObject;
  const annotations = { ...(metadata['annotations'] as JsonObject) };
  const text = `${sortedJson(withoutNote(configuration))}\n`;
  if (text.length > annotationBytesMax) delete annotations[annotation];
  else annotations[annotation] = text;
  return { ...object, metadata: { ...metadata, annotations } };
}

function noteOf(object: JsonObject): string | undefined {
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
  delete rest[annotation];
  return { ...configuration, metadata: { ...metadata, annotations: rest } };
}

function parsed(text: string): Json | undefined {
  try {
    return readJson(text);
  } catch {
    return undefined;
  }
}
