/**
 * Decodes the JSON tree of a client to an object as Kubernetes stores it. It has only known fields, in canonical order
 * and with the right JSON types. Quantities and times are in their canonical form.
 *
 * The result is the same as decoding and encoding in Go, because clients can see the difference. Null and empty values
 * are removed if the field is omitempty. Other fields keep a zero value. A struct that is not a pointer is always
 * present (`resources: {}`). Unknown fields are removed and reported by path. A value of the wrong type causes a
 * StatusError BadRequest.
 */

import { must } from '../../../base/assert.ts';
import { apiVersionOf, type GroupVersionKind } from '../../api/group-version.ts';
import {
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  jsonTypeOf,
  quoted,
  setField,
} from '../../api/json/json.ts';
import { jsonText } from '../../api/json/json-text.ts';
import type { AnyObject } from '../../api/object-meta.ts';
import { objectOf } from '../../api/object-tree.ts';
import type { FieldValidationMode } from '../../api/request.ts';
import { badRequest, unusable } from '../../api/status-errors.ts';
import { decodeScalar, type ScalarProblem } from './decode-scalar.ts';
import type { FieldSchema, FieldType, Schemas, StructSchema } from './schema.ts';

export interface Decoded<T> {
  readonly object: T;
  /**
   * Texts for Warning headers, such as `unknown field "spec.foo"`. Empty with the field validation Ignore. With Strict,
   * only contains the fields that Kubernetes tolerates.
   */
  readonly warnings: readonly string[];
}

const unknownFieldsMax = 100;

/** Lists and maps that stay if they are empty, because the validation refuses them then. So they are never stored. */
const refusedIfEmpty: ReadonlySet<string> = new Set([
  'EphemeralContainer.ports',
  'EphemeralContainer.resizePolicy',
  'EphemeralContainer.restartPolicyRules',
  'HPAScalingRules.policies',
  'VolumeResourceRequirements.requests',
]);

/**
 * Decodes a request body as an object of `kind`. If apiVersion or kind is absent, it is added. A body of another kind
 * is refused. The result shares nothing mutable with `tree`. `fractions` contains numbers that are written as decimals,
 * by path. They are invalid for integer fields.
 */
export function decodeObject(
  tree: Json,
  kind: GroupVersionKind,
  schemas: Schemas,
  validation: FieldValidationMode,
  fractions: ReadonlyMap<string, string> = new Map(),
): Decoded<AnyObject> {
  const schema = must(schemas.kind(kind), `schema of ${kind.kind}`);
  if (!isJsonObject(tree)) {
    throw unusable(kind, `json: cannot unmarshal ${jsonTypeOf(tree)} into Go value of type ${schema.name}`);
  }
  checkType(tree, kind);
  const walk = new Walk(schemas, fractions);
  const object: JsonObject = { kind: kind.kind, apiVersion: apiVersionOf(kind), ...walk.struct(tree, schema, '') };
  if (walk.problem !== undefined) throw unusable(kind, walk.problem);
  if (validation === 'Strict' && walk.unknown.length > 0) {
    throw unusable(kind, `strict decoding error: ${walk.unknown.join(', ')}`);
  }
  return {
    object: objectOf(object),
    warnings: validation === 'Ignore' ? [] : [...walk.unknown, ...walk.tolerated],
  };
}

/** Decodes a tree that is not a whole object, such as DeleteOptions. Unknown fields are removed. */
export function decodeStruct(tree: Json, struct: StructSchema, schemas: Schemas): JsonObject {
  const walk = new Walk(schemas);
  if (!isJsonObject(tree)) {
    throw badRequest(`json: cannot unmarshal ${jsonTypeOf(tree)} into Go value of type ${localName(struct)}`);
  }
  const result = walk.struct(tree, struct, '');
  if (walk.problem !== undefined) throw badRequest(walk.problem);
  return result;
}

/**
 * The result for a part of a tree. `unknown` contains texts for warnings. If `problem` is set, the object must not be
 * used.
 */
export interface DecodedPart {
  readonly object: JsonObject;
  readonly unknown: readonly string[];
  readonly problem: string | undefined;
}

/** Decodes the part at `path` of an object that has no schema of its own, such as the metadata of a custom resource. */
export function decodePart(tree: JsonObject, struct: StructSchema, path: string, schemas: Schemas): DecodedPart {
  const walk = new Walk(schemas);
  const object = walk.struct(tree, struct, path);
  return { object, unknown: walk.unknown, problem: walk.problem };
}

/** Names the first malformed value of an object, such as a quantity, because the message of Kubernetes does not. */
export function malformedValueIn(tree: JsonObject, struct: StructSchema, schemas: Schemas): string | null {
  const walk = new Walk(schemas);
  walk.struct(tree, struct, '');
  return walk.malformed ?? null;
}

/** Throws StatusError BadRequest if the tree has another kind or version. */
export function checkType(tree: JsonObject, kind: GroupVersionKind): void {
  const actualKind = fieldOf(tree, 'kind') ?? '';
  const actualVersion = fieldOf(tree, 'apiVersion') ?? '';
  const wantedVersion = apiVersionOf(kind);
  if (typeof actualKind !== 'string' || typeof actualVersion !== 'string') return;
  if (actualKind !== '' && actualKind !== kind.kind) {
    throw badRequest(
      `${actualKind} in version ${quoted(actualVersion)} cannot be handled as a ${kind.kind}: ` +
        `converting (${actualVersion}.${actualKind}) to (${wantedVersion}.${kind.kind}): unknown conversion`,
    );
  }
  if (actualVersion !== '' && actualVersion !== wantedVersion) {
    throw badRequest(
      `the API version in the data (${actualVersion}) does not match the expected API version (${wantedVersion})`,
    );
  }
}

/**
 * Decodes one tree. Collects unknown fields and the first type error. After such an error, the result must not be used.
 */
class Walk {
  readonly unknown: string[] = [];
  /**
   * Unknown fields that Kubernetes removes without an error, even with Strict. They are inside fields that can be a
   * struct or another type.
   */
  readonly tolerated: string[] = [];
  problem: string | undefined;
  /** The path and the value of the first scalar that has the right type, but cannot be parsed. */
  malformed: string | undefined;
  readonly #schemas: Schemas;
  readonly #fractions: ReadonlyMap<string, string>;

  constructor(schemas: Schemas, fractions: ReadonlyMap<string, string> = new Map()) {
    this.#schemas = schemas;
    this.#fractions = fractions;
  }

  struct(tree: JsonObject, schema: StructSchema, path: string): JsonObject {
    const result: JsonObject = {};
    const count = Object.keys(tree).length;
    let knownCount = 0;
    for (const field of schema.fields) {
      const raw = knownCount < count ? fieldOf(tree, field.name) : undefined;
      if (raw !== undefined) knownCount += 1;
      const value = this.#field(raw, field, schema, path);
      if (value !== undefined) result[field.name] = value;
    }
    if (knownCount < count) this.#reportUnknown(tree, schema, path);
    return result;
  }

  #reportUnknown(tree: JsonObject, schema: StructSchema, path: string): void {
    for (const name of Object.keys(tree)) {
      if (schema.byName.has(name) || this.unknown.length >= unknownFieldsMax) continue;
      this.unknown.push(`unknown field ${quoted(join(path, name))}`);
    }
  }

  #field(raw: Json | undefined, field: FieldSchema, owner: StructSchema, path: string): Json | undefined {
    if (raw === undefined || raw === null) return this.#absent(field, path);
    // Most fields are strings. They cannot be wrong, so their path is not needed.
    if (typeof raw === 'string' && raw !== '' && field.type.type === 'string') return raw;
    const value = this.#value(raw, field.type, { owner, path: join(path, field.name) });
    const isDropped =
      (field.omitsEmpty && !field.isPointer && isEmpty(value, field.type)) ||
      (field.type.type === 'either' && value === null);
    if (!isDropped) return value;
    return typeof value === 'object' && refusedIfEmpty.has(`${localName(owner)}.${field.name}`) ? value : undefined;
  }

  /** Returns the value that Go writes for an absent field. */
  #absent(field: FieldSchema, path: string): Json | undefined {
    if (field.isPointer) return undefined;
    if (field.type.type === 'struct') return this.struct({}, this.#structOf(field.type.name), join(path, field.name));
    return field.omitsEmpty && field.type.type !== 'quantity' ? undefined : zeroOf(field.type);
  }

  #value(raw: Json, type: FieldType, position: FieldPosition): Json {
    switch (type.type) {
      case 'struct':
        if (!isJsonObject(raw)) return this.#mismatch(raw, localTypeName(type.name), position);
        return this.struct(raw, this.#structOf(type.name), position.path);
      case 'list':
        if (!Array.isArray(raw)) return this.#mismatch(raw, goName(type), position);
        return raw.map((item, index) =>
          this.#item(item, type.item, { ...position, path: `${position.path}[${index}]` }),
        );
      case 'map':
        if (!isJsonObject(raw)) return this.#mismatch(raw, goName(type), position);
        return this.#map(raw, type.value, position);
      case 'either':
        return this.#either(raw, type, position);
      default: {
        const isWhole = type.type === 'int32' || type.type === 'int64';
        if (isWhole && this.#fractions.size > 0 && this.#fractions.has(position.path))
          return this.#mismatch(raw, type.type, position);
        const decoded = decodeScalar(raw, type.type);
        return decoded.type === 'value' ? decoded.value : this.#scalarProblem(raw, decoded, position);
      }
    }
  }

  /**
   * Decodes a value that is either a struct or another type. If a list is expected and the value is not one, the result
   * is null.
   * Models apiextensions-apiserver pkg/apis/apiextensions/v1/marshal.go.
   */
  #either(raw: Json, { struct, other }: FieldType & { readonly type: 'either' }, position: FieldPosition): Json {
    const isStruct = isJsonObject(raw);
    if (!isStruct && other.type !== 'list' && typeof raw !== 'boolean') {
      this.problem ??= 'boolean or JSON schema expected';
      return null;
    }
    if (!isStruct && other.type === 'list' && !(Array.isArray(raw) && raw.length > 0)) return null;
    const walk = new Walk(this.#schemas);
    const value = walk.#value(raw, isStruct ? { type: 'struct', name: struct } : other, position);
    this.problem ??= walk.problem;
    this.tolerated.push(...[...walk.unknown, ...walk.tolerated].slice(0, unknownFieldsMax - this.tolerated.length));
    return value;
  }

  #map(raw: JsonObject, type: FieldType, position: FieldPosition): JsonObject {
    const result: JsonObject = {};
    for (const key of Object.keys(raw).sort()) {
      setField(
        result,
        key,
        this.#item(raw[key] as Json, type, { field: position.path, ...position, path: join(position.path, key) }),
      );
    }
    return result;
  }

  #item(raw: Json, type: FieldType, position: FieldPosition): Json {
    if (raw !== null) return this.#value(raw, type, position);
    return type.type === 'struct'
      ? this.struct({}, this.#structOf(type.name), position.path)
      : (zeroOf(type) ?? (type.type === 'bytes' ? '' : null));
  }

  #mismatch(raw: Json, goType: string, position: FieldPosition): Json {
    const path = (position.field ?? position.path).replace(/\[\d+\]/g, '');
    const isNumber = typeof raw === 'number' && /^(?:int|float)\d/.test(goType);
    const written = isNumber ? `number ${this.#fractions.get(position.path) ?? raw}` : jsonTypeOf(raw);
    this.problem ??= `json: cannot unmarshal ${written} into Go struct field ${localName(position.owner)}.${path} of type ${goType}`;
    return null;
  }

  #scalarProblem(raw: Json, problem: ScalarProblem, position: FieldPosition): Json {
    if (problem.type === 'wrongType') return this.#mismatch(raw, problem.goType, position);
    this.problem ??= problem.message;
    this.malformed ??= `${position.path} is ${jsonText(raw)}`;
    return null;
  }

  #structOf(name: string): StructSchema {
    return must(this.#schemas.struct(name), `struct ${name}`);
  }
}

interface FieldPosition {
  /** The struct that contains the field, for messages. */
  readonly owner: StructSchema;
  /** The path of the field, if `path` goes on with the key of a map. */
  readonly field?: string;
  readonly path: string;
}

function join(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

function isEmpty(value: Json, type: FieldType): boolean {
  if (type.type === 'struct' || type.type === 'json' || type.type === 'either') return false;
  // Null stands for a value of the wrong type, which was reported already.
  if (value === null) return true;
  if (Array.isArray(value)) return value.length === 0;
  if (type.type === 'map') return Object.keys(value).length === 0;
  // Quantities and number-or-string values are structs in Go, which omitempty does not remove.
  if (type.type === 'quantity' || type.type === 'intOrString') return false;
  return value === '' || value === 0 || value === false;
}

/** Returns what Go writes for an unset scalar that is no pointer. Undefined stands for null. */
export function zeroOf(type: FieldType): Json | undefined {
  switch (type.type) {
    case 'quantity':
      return '0';
    case 'string':
      return '';
    case 'bool':
      return false;
    case 'int32':
    case 'int64':
    case 'number':
    case 'intOrString':
      return 0;
    default:
      return undefined;
  }
}

function localName(struct: StructSchema): string {
  return struct.name.slice(struct.name.lastIndexOf('.') + 1);
}

function localTypeName(name: string): string {
  return name.split('.').slice(-2).join('.');
}

function goName(type: FieldType): string {
  switch (type.type) {
    case 'list':
      return `[]${goName(type.item)}`;
    case 'map':
      return `map[string]${goName(type.value)}`;
    case 'struct':
      return localTypeName(type.name);
    case 'bytes':
      return '[]uint8';
    case 'quantity':
      return 'resource.Quantity';
    default:
      return type.type;
  }
}
