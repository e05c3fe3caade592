/**
 * Removes fields that a structural schema does not define. Also removes null values where null is not allowed, unless a
 * default replaces them. It is idempotent. In whole objects, including embedded ones, apiVersion, kind and metadata are
 * always kept, and the content of the metadata is not checked.
 * Models apiextensions-apiserver pkg/apiserver/schema/pruning/algorithm.go and defaulting/prunenulls.go.
 */
import { fieldOf, isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import { type StructuralSchema, structuralSchema } from './schema.ts';

/** Kubernetes names all removed fields. Their paths can be far longer than the object. */
const pathsLengthMax = 1_000_000;
const noSchema = structuralSchema({});
const rootFields: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

export interface Pruned {
  /** The paths of the removed fields, up to `pathsLengthMax` characters. */
  readonly unknown: string[];
  isChanged: boolean;
}

interface Pruning extends Pruned {
  readonly isStored: boolean;
  pathsLength: number;
}

/**
 * Prunes an object that the caller owns. `additionalProperties: true` keeps fields, but not the fields inside of them,
 * except in a stored object.
 */
export function pruneObject(object: JsonObject, schema: StructuralSchema, isStored = false): Readonly<Pruned> {
  const pruning: Pruning = { unknown: [], isChanged: false, isStored, pathsLength: 0 };
  pruneFields(object, schema, '', pruning, { isRoot: true, preserves: schema.preservesUnknownFields });
  return { unknown: pruning.unknown.sort(), isChanged: pruning.isChanged };
}

/** Does the same as `pruneObject` for a value that is not a whole object, such as a default. */
export function pruneDefault(value: Json, schema: StructuralSchema): readonly string[] {
  const pruning: Pruning = { unknown: [], isChanged: false, isStored: false, pathsLength: 0 };
  pruneValue(value, schema, '', pruning);
  return pruning.unknown;
}

/** A list passes `x-kubernetes-preserve-unknown-fields` on to its items. */
function pruneValue(value: Json, schema: StructuralSchema, path: string, pruning: Pruning, inherited = false): void {
  const preserves = inherited || schema.preservesUnknownFields;
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) {
      pruneValue(item, schema.items ?? noSchema, `${path}[${index}]`, pruning, preserves);
    }
  } else if (isJsonObject(value)) {
    pruneFields(value, schema, path, pruning, { isRoot: schema.isEmbeddedResource, preserves });
  }
}

function pruneFields(
  object: JsonObject,
  schema: StructuralSchema,
  path: string,
  pruning: Pruning,
  { isRoot, preserves }: { readonly isRoot: boolean; readonly preserves: boolean },
): void {
  for (const name of Object.keys(object)) {
    if (isRoot && rootFields.has(name)) continue;
    const inner = path === '' ? name : `${path}.${name}`;
    const known = schema.properties.get(name) ?? schema.additionalProperties;
    const value = fieldOf(object, name) as Json;
    if (typeof known === 'boolean') {
      if (!pruning.isStored) pruneValue(value, noSchema, inner, pruning);
      continue;
    }
    if (known === undefined) {
      if (preserves) continue;
      if (pruning.pathsLength < pathsLengthMax) pruning.unknown.push(inner);
      pruning.pathsLength += inner.length;
    } else if (value !== null || known.isNullable || known.default !== undefined) {
      pruneValue(value, known, inner, pruning);
      continue;
    }
    delete object[name];
    pruning.isChanged = true;
  }
}
