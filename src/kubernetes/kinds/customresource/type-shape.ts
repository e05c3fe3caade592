/**
 * The shape of a custom kind for field ownership, made from its structural schema. A list is atomic unless the schema
 * defines how its items are identified.
 * Models kube-openapi pkg/schemaconv and the x-kubernetes-* extensions.
 */
import { deducedShape, type ListShape, type MapShape, type TypeShape } from '../../api/managed-fields/type-shape.ts';
import type { StructuralSchema } from '../structural/schema.ts';

const scalarKinds = { string: 'string', boolean: 'boolean', integer: 'numeric', number: 'numeric' } as const;

/** Adds the fields that all objects have. */
type AsObject = (own: MapShape) => MapShape;

/**
 * Returns the shape of the fields in the schema of an object. Metadata is not included, except for that of embedded
 * objects.
 */
export function customShape(schema: StructuralSchema, asObject: AsObject): MapShape {
  const fields = new Map<string, TypeShape>();
  return {
    type: 'map',
    isAtomic: schema.mapType === 'atomic',
    others: othersOf(schema, asObject),
    // Created when it is first needed, because definitions are large and most of their fields are never set.
    field: (name) => {
      const made = fields.get(name);
      const property = made === undefined ? schema.properties.get(name) : undefined;
      if (property === undefined) return made;
      const fresh = shapeOf(property, asObject);
      fields.set(name, fresh);
      return fresh;
    },
  };
}

function othersOf(
  { additionalProperties, preservesUnknownFields }: StructuralSchema,
  asObject: AsObject,
): TypeShape | undefined {
  if (additionalProperties === true) return deducedShape;
  if (typeof additionalProperties === 'object') return shapeOf(additionalProperties, asObject);
  return preservesUnknownFields ? deducedShape : undefined;
}

function shapeOf(schema: StructuralSchema, asObject: AsObject): TypeShape {
  switch (schema.type) {
    case 'object':
      if (schema.isEmbeddedResource) return asObject(customShape(schema, asObject));
      return isUnknown(schema) ? deducedShape : customShape(schema, asObject);
    case 'array':
      return listShape(schema, asObject);
    case undefined:
      return schema.isIntOrString ? { type: 'scalar', kind: 'any' } : deducedShape;
    default:
      return { type: 'scalar', kind: scalarKinds[schema.type] };
  }
}

/** Returns whether the schema says nothing about the fields of a value. */
function isUnknown({ properties, additionalProperties, preservesUnknownFields }: StructuralSchema): boolean {
  return preservesUnknownFields && properties.size === 0 && additionalProperties === undefined;
}

function listShape({ listType = 'atomic', listMapKeys, items }: StructuralSchema, asObject: AsObject): ListShape {
  const keys = listMapKeys.toSorted().map((name) => ({ name, default: items?.properties.get(name)?.default }));
  return { type: 'list', merge: listType, keys, item: items === undefined ? deducedShape : shapeOf(items, asObject) };
}
