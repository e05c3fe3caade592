/**
 * Derives the server-side apply schema (the *shape*) of a custom resource from its structural schema. A list is atomic
 * unless the schema defines how its items are identified.
 * Models kube-openapi pkg/schemaconv and the x-kubernetes-* extensions.
 */
import { deducedShape, type ListShape, type MapShape, type TypeShape } from '../../api/managed-fields/type-shape.ts';
import type { StructuralSchema } from '../structural/schema.ts';

const scalarKinds = { string: 'string', boolean: 'boolean', integer: 'numeric', number: 'numeric' } as const;

/** Adds the fields that all objects have. */
type AsObject = (own: MapShape) => MapShape;

/**
 * Returns the shape of the fields in the schema of an object. Metadata is not included, except for that of embedded
 * objects. `isOpen` is true below a schema that preserves unknown fields: an apply can send them at any depth.
 */
export function customShape(schema: StructuralSchema, asObject: AsObject, isOpen = false): MapShape {
  const fields = new Map<string, TypeShape>();
  const { properties, additionalProperties } = schema;
  const inner = (own: StructuralSchema): TypeShape => shapeOf(own, asObject, isOpen || schema.preservesUnknownFields);
  const others = additionalProperties ?? (isOpen || schema.preservesUnknownFields);
  return {
    type: 'map',
    isAtomic: schema.mapType === 'atomic',
    others: typeof others === 'object' ? inner(others) : others ? deducedShape : undefined,
    // Created when it is first needed, because definitions are large and most of their fields are never set.
    field: (name) => {
      const made = fields.get(name);
      const property = made === undefined ? properties.get(name) : undefined;
      if (property === undefined) return made;
      const fresh = inner(property);
      fields.set(name, fresh);
      return fresh;
    },
  };
}

function shapeOf(schema: StructuralSchema, asObject: AsObject, isOpen: boolean): TypeShape {
  switch (schema.type) {
    case 'object':
      if (schema.isEmbeddedResource) return asObject(customShape(schema, asObject, isOpen));
      return customShape(
        schema,
        asObject,
        isOpen || (schema.properties.size === 0 && schema.additionalProperties === undefined),
      );
    case 'array':
      return listShape(schema, asObject, isOpen || schema.preservesUnknownFields);
    case undefined:
      return deducedShape;
    default:
      return {
        type: 'scalar',
        kind:
          schema.type !== 'string' || /^(byte)?$/.test(schema.checks.declaredFormat) ? scalarKinds[schema.type] : 'any',
      };
  }
}

function listShape(
  { listType = 'atomic', listMapKeys, items }: StructuralSchema,
  asObject: AsObject,
  isOpen: boolean,
): ListShape {
  const keys = listMapKeys.toSorted().map((name) => ({ name, default: items?.properties.get(name)?.default }));
  return {
    type: 'list',
    merge: listType,
    keys,
    item: items === undefined ? deducedShape : shapeOf(items, asObject, isOpen),
  };
}
