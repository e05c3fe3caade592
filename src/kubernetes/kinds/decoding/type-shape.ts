/**
 * Derives the server-side apply schemas (*shapes*) of built-in kinds from the schema table. A list is atomic unless its
 * Go type defines how items are identified or merged. Shapes are created when they are first needed and then cached,
 * because structs can contain themselves.
 * Models kube-openapi pkg/schemaconv.
 */

import { must } from '../../../base/assert.ts';
import type { GroupVersionKind } from '../../api/group-version.ts';
import { type Json, type JsonObject, setField } from '../../api/json/json.ts';
import {
  deducedShape,
  type ListShape,
  type MapShape,
  type ScalarKind,
  type TypeShape,
} from '../../api/managed-fields/type-shape.ts';
import { zeroOf } from './decode.ts';
import type { FieldSchema, FieldType, ScalarType, Schemas, StructSchema } from './schema.ts';

/** Structs that are always atomic, because their Go source has `+structType=atomic`. */
const atomicStructs: ReadonlySet<string> = new Set([
  'admissionregistration.v1.MatchResources',
  'admissionregistration.v1.NamedRuleWithOperations',
  'admissionregistration.v1.ParamKind',
  'admissionregistration.v1.ParamRef',
  'admissionregistration.v1.Variable',
  'autoscaling.v1.CrossVersionObjectReference',
  'core.v1.ConfigMapKeySelector',
  'core.v1.EndpointAddress',
  'core.v1.EndpointPort',
  'core.v1.FileKeySelector',
  'core.v1.LocalObjectReference',
  'core.v1.NodeSelector',
  'core.v1.NodeSelectorTerm',
  'core.v1.ObjectFieldSelector',
  'core.v1.ObjectReference',
  'core.v1.ResourceFieldSelector',
  'core.v1.ScopeSelector',
  'core.v1.SecretKeySelector',
  'core.v1.SecretReference',
  'core.v1.TopologySelectorTerm',
  'core.v1.TypedLocalObjectReference',
  'discovery.v1.EndpointPort',
  'meta.v1.LabelSelector',
  'meta.v1.OwnerReference',
  'networking.v1.ServiceBackendPort',
  'rbac.v1.RoleRef',
  'rbac.v1.Subject',
]);

const scalarKinds: Readonly<Record<Exclude<ScalarType, 'json'>, ScalarKind>> = {
  string: 'string',
  bool: 'boolean',
  int32: 'numeric',
  int64: 'numeric',
  number: 'numeric',
  bytes: 'string',
  quantity: 'any',
  time: 'any',
  microTime: 'any',
  duration: 'string',
  // Its schema has no type, so conflicts are reported before a wrong value is.
  intOrString: 'json',
};

/** Free-form JSON of a built-in kind has one owner. */
const rawShape: TypeShape = { type: 'scalar', kind: 'json' };

/** The shapes of all served kinds. */
export interface KindShapes {
  /** Returns the shape of a kind's objects. */
  kind(kind: GroupVersionKind): MapShape;
  /**
   * Returns an object of a kind without any set fields, as Go would write it. Structs that are not pointers are
   * present, and lists and maps that are always written are null. A write that adds values to them does not make the
   * writer an owner of the list or map itself. The object must not be changed.
   */
  empty(kind: GroupVersionKind): JsonObject;
}

/** Shapes of the structs of one table. */
export class TypeShapes implements KindShapes {
  readonly #schemas: Schemas;
  readonly #structs = new Map<string, MapShape>();
  readonly #empty = new Map<string, JsonObject>();

  readonly #schemaless: MapShape;

  constructor(schemas: Schemas) {
    this.#schemas = schemas;
    this.#schemaless = this.object({ type: 'map', isAtomic: false, field: () => undefined, others: deducedShape });
  }

  /**
   * Returns the shape of a kind. If the kind has no schema, the shape contains the metadata, and other fields are
   * deduced from the values.
   */
  kind(kind: GroupVersionKind): MapShape {
    const struct = this.#schemas.kind(kind);
    return struct === undefined ? this.#schemaless : this.#struct(struct.name, false);
  }

  /** Returns the shape of a kind with the fields of `own`, and with apiVersion, kind and metadata. */
  object(own: MapShape): MapShape {
    const metadata = this.#struct('meta.v1.ObjectMeta', false);
    const common: ReadonlyMap<string, TypeShape> = new Map<string, TypeShape>([
      ['apiVersion', { type: 'scalar', kind: 'string' }],
      ['kind', { type: 'scalar', kind: 'string' }],
      ['metadata', metadata],
    ]);
    return { ...own, isAtomic: false, field: (name) => common.get(name) ?? own.field(name) };
  }

  empty(kind: GroupVersionKind): JsonObject {
    const struct = this.#schemas.kind(kind);
    if (struct === undefined) return { metadata: {} };
    const known = this.#empty.get(struct.name);
    if (known !== undefined) return known;
    const object = this.#emptyStruct(struct);
    this.#empty.set(struct.name, object);
    return object;
  }

  #emptyStruct(struct: StructSchema): JsonObject {
    const object: JsonObject = {};
    for (const { name, type, isPointer, omitsEmpty } of struct.fields) {
      if (isPointer) continue;
      if (type.type === 'struct') setField(object, name, this.#emptyStruct(this.#schemaOf(type.name)));
      else if (!omitsEmpty) setField(object, name, zeroOf(type) ?? null);
    }
    return object;
  }

  #struct(name: string, isAtomic: boolean): MapShape {
    const key = isAtomic ? `${name} atomic` : name;
    const known = this.#structs.get(key);
    if (known !== undefined) return known;
    const { byName, fields: all } = this.#schemaOf(name);
    const fields = new Map<string, TypeShape>();
    const shape: MapShape = {
      type: 'map',
      isAtomic,
      others: undefined,
      isNeverEmpty: all.some(isAlwaysWritten),
      field: (each) => {
        const made = fields.get(each);
        const schema = made === undefined ? byName.get(each) : undefined;
        if (schema === undefined) return made;
        const fresh = this.#field(schema);
        fields.set(each, fresh);
        return fresh;
      },
    };
    this.#structs.set(key, shape);
    return shape;
  }

  #field(field: FieldSchema): TypeShape {
    const { type } = field;
    if (type.type === 'list') return this.#list(field, type.item);
    if (type.type === 'map') return this.#map(type.value, field.mapType === 'atomic');
    return type.type === 'struct' ? this.#struct(type.name, isAtomicStruct(type.name, field)) : this.#type(type);
  }

  #type(type: FieldType): TypeShape {
    switch (type.type) {
      case 'struct':
        return this.#struct(type.name, isAtomicStruct(type.name));
      case 'list':
        return { type: 'list', merge: 'atomic', keys: [], item: this.#type(type.item) };
      case 'map':
        return this.#map(type.value, false);
      case 'json':
        return rawShape;
      case 'either':
        return deducedShape;
      default:
        return { type: 'scalar', kind: scalarKinds[type.type] };
    }
  }

  #map(value: FieldType, isAtomic: boolean): MapShape {
    return { type: 'map', isAtomic, field: () => undefined, others: this.#type(value) };
  }

  #list(field: FieldSchema, item: FieldType): ListShape {
    const { merge, names } = listMergeOf(field);
    const struct = item.type === 'struct' ? this.#schemaOf(item.name) : undefined;
    const keys = names.toSorted().map((name) => ({ name, default: keyDefault(struct?.byName.get(name)) }));
    return { type: 'list', merge, keys, item: this.#type(item) };
  }

  #schemaOf(name: string): StructSchema {
    return must(this.#schemas.struct(name), `struct ${name}`);
  }
}

/**
 * Returns how items of a list are merged. The list type takes precedence over the strategy for strategic merge patches.
 */
function listMergeOf(field: FieldSchema): { readonly merge: ListShape['merge']; readonly names: readonly string[] } {
  if (field.listType !== undefined) return { merge: field.listType, names: field.listMapKeys };
  if (!field.strategies.includes('merge')) return { merge: 'atomic', names: [] };
  return field.mergeKey === undefined ? { merge: 'set', names: [] } : { merge: 'map', names: [field.mergeKey] };
}

/** The mark of a field takes precedence over that of its struct. */
function isAtomicStruct(name: string, field?: FieldSchema): boolean {
  return field?.mapType === undefined ? atomicStructs.has(name) : field.mapType === 'atomic';
}

/** Go writes null for an unset time, even with `omitempty`. Only the time of creation has `omitzero`. */
function isAlwaysWritten({ name, type, omitsEmpty, isPointer }: FieldSchema): boolean {
  if (name === 'creationTimestamp') return false;
  return !omitsEmpty || (!isPointer && (type.type === 'time' || type.type === 'microTime'));
}

/** Returns the value of a key that an item omits. A field that Go always writes has its zero. */
function keyDefault(field: FieldSchema | undefined): Json | undefined {
  if (field === undefined || field.default !== undefined) return field?.default;
  return field.isPointer || field.omitsEmpty ? undefined : zeroOf(field.type);
}
