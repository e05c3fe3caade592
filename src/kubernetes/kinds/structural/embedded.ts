/**
 * Whole objects inside custom resources (`x-kubernetes-embedded-resource`). Their apiVersion, kind and metadata have
 * the types that they have in every object, independent of the schema. A client must send the right types. In stored
 * objects, parts with wrong types are removed.
 * Models apiextensions-apiserver pkg/apiserver/schema/objectmeta.
 */

import { must } from '../../../base/assert.ts';
import { child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { parseApiVersion } from '../../api/group-version.ts';
import {
  equalJson,
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  jsonTypeOf,
  setField,
} from '../../api/json/json.ts';
import { checkDns1035Label } from '../../api/names.ts';
import type { ObjectMeta } from '../../api/object-meta.ts';
import { decodePart } from '../decoding/decode.ts';
import { builtInSchemas, type Schemas } from '../decoding/schema.ts';
import { validateMetadata, validateNamesInPath } from '../object-meta-rules.ts';
import { membersOf, type StructuralSchema } from './schema.ts';

export interface Coerced {
  /** Texts for warnings about unknown fields, as from decodePart. */
  readonly unknown: readonly string[];
  /**
   * The first type error. If it is set, the value must not be used. Never set if parts with wrong types are removed.
   */
  readonly problem: FieldError | undefined;
  readonly isChanged: boolean;
}

export interface CoerceOptions {
  readonly schemas: Schemas;
  readonly dropsMalformed: boolean;
  /** True if the value itself is a whole object, independent of its schema. Default: false. */
  readonly isRoot?: boolean;
}

const nothing: Coerced = Object.freeze({ unknown: Object.freeze([]), problem: undefined, isChanged: false });

/** Converts the metadata of all embedded objects to the type ObjectMeta. The caller must own `value`. */
export function coerceEmbedded(value: Json, schema: StructuralSchema, path: string, options: CoerceOptions): Coerced {
  if (!schema.hasEmbedded && options.isRoot !== true) return nothing;
  const walk = new Walk(options);
  walk.visit(value, schema, path, options.isRoot === true);
  return walk;
}

class Walk implements Coerced {
  readonly unknown: string[] = [];
  problem: FieldError | undefined;
  isChanged = false;
  readonly #options: CoerceOptions;

  constructor(options: CoerceOptions) {
    this.#options = options;
  }

  visit(value: Json, schema: StructuralSchema, path: string, isRoot: boolean): void {
    if (isJsonObject(value) && (isRoot || schema.isEmbeddedResource)) this.#coerce(value, path);
    for (const [inner, own, fieldPath] of membersOf(value, schema, path)) {
      if (own.hasEmbedded) this.visit(inner, own, fieldPath, false);
    }
  }

  #coerce(object: JsonObject, path: string): void {
    for (const name of ['apiVersion', 'kind']) {
      const value = fieldOf(object, name);
      if (value === undefined || typeof value === 'string') continue;
      if (this.#options.dropsMalformed) this.#drop(object, name);
      else this.problem ??= invalid(child(path, name), value, 'must be a string');
    }
    const metadata = fieldOf(object, 'metadata');
    if (metadata === undefined) return;
    const fieldPath = child(path, 'metadata');
    const { known, problem } = this.#metadataOf(metadata, fieldPath);
    if (problem !== undefined) this.problem ??= invalid(fieldPath, metadata, problem);
    else if (!equalJson(known, metadata)) {
      setField(object, 'metadata', known);
      this.isChanged = true;
    }
  }

  #drop(object: JsonObject, name: string): void {
    delete object[name];
    this.isChanged = true;
  }

  #metadataOf(raw: Json, path: string): { readonly known: Json; readonly problem?: string } {
    const { schemas, dropsMalformed } = this.#options;
    if (raw === null) return { known: {} };
    // If the metadata is not an object, there are no valid parts to keep, so the value stays unchanged.
    if (!isJsonObject(raw)) return dropsMalformed ? { known: raw } : { known: raw, problem: mismatch(raw) };
    const struct = must(schemas.struct('meta.v1.ObjectMeta'), 'the struct of metadata');
    const whole = decodePart(raw, struct, path, schemas);
    if (whole.problem === undefined) {
      this.unknown.push(...whole.unknown);
      return { known: whole.object };
    }
    if (!dropsMalformed) return { known: raw, problem: whole.problem };
    const known: JsonObject = {};
    for (const [name, value] of Object.entries(raw)) {
      const part = decodePart({ [name]: value }, struct, path, schemas);
      if (part.problem === undefined) Object.assign(known, part.object);
    }
    return { known };
  }
}

/** Returns the errors in the embedded objects of `value`. The rules are the same for new and for changed objects. */
export function validateEmbedded(value: Json, schema: StructuralSchema, path: string, isRoot = false): FieldError[] {
  if (!schema.hasEmbedded && !isRoot) return [];
  const errors = isJsonObject(value) && (isRoot || schema.isEmbeddedResource) ? validateObject(value, path) : [];
  for (const [inner, own, fieldPath] of membersOf(value, schema, path))
    errors.push(...validateEmbedded(inner, own, fieldPath));
  return errors;
}

function validateObject(object: JsonObject, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const name of ['apiVersion', 'kind'] as const) {
    const value = fieldOf(object, name);
    const fieldPath = child(path, name);
    if (value === undefined) errors.push(required(fieldPath));
    else if (typeof value !== 'string') errors.push(invalid(fieldPath, value, 'must be a string'));
    else if (value === '') errors.push(invalid(fieldPath, value, 'must not be empty'));
    else errors.push(...(name === 'kind' ? validateKind(value, fieldPath) : validateVersion(value, fieldPath)));
  }
  const metadata = fieldOf(object, 'metadata');
  if (metadata === undefined || metadata === null) return errors;
  const fieldPath = child(path, 'metadata');
  if (!isJsonObject(metadata)) return [...errors, invalid(fieldPath, metadata, mismatch(metadata))];
  // The metadata of an applied object is not converted yet, and can have nulls.
  const struct = must(builtInSchemas.struct('meta.v1.ObjectMeta'), 'the struct of metadata');
  const { object: decoded, problem } = decodePart(metadata, struct, fieldPath, builtInSchemas);
  if (problem !== undefined) return [...errors, invalid(fieldPath, metadata, problem)];
  const own = decoded as ObjectMeta;
  // An embedded object can be a template, which has no name yet.
  const named = { ...own, name: (own.name ?? '') === '' ? 'unnamed' : own.name } as ObjectMeta;
  const isNamespaced = (own.namespace ?? '') !== '';
  const ofNames = validateNamesInPath(own, fieldPath);
  return [...errors, ...ofNames, ...validateMetadata({ metadata: named }, isNamespaced, () => [], fieldPath)];
}

function validateVersion(version: string, path: string): FieldError[] {
  if (parseApiVersion(version) !== undefined) return [];
  return [invalid(path, version, `unexpected GroupVersion string: ${version}`)];
}

function validateKind(kind: string, path: string): FieldError[] {
  const problems = checkDns1035Label(kind.toLowerCase());
  if (problems.length === 0) return [];
  return [invalid(path, kind, `may have mixed case, but should otherwise match: ${problems.join(',')}`)];
}

function mismatch(value: Json): string {
  return `json: cannot unmarshal ${jsonTypeOf(value)} into Go value of type v1.ObjectMeta`;
}
