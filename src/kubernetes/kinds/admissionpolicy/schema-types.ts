/**
 * The CEL types of built-in kinds, for type-checking the expressions of admission policies. Models apiserver
 * pkg/cel/common/schemas.go SchemaDeclType.
 */

import { dyn, listOf, mapOf, objectOf, type StaticType, simpleType, string } from '../../api/cel/types.ts';
import type { GroupVersionKind } from '../../api/group-version.ts';
import { builtInSchemas, type FieldType, type ScalarType, type StructSchema } from '../decoding/schema.ts';

const time = simpleType('google.protobuf.Timestamp');
const scalars: Readonly<Record<ScalarType, StaticType>> = {
  string,
  bool: simpleType('bool'),
  int32: simpleType('int'),
  int64: simpleType('int'),
  number: simpleType('double'),
  bytes: simpleType('bytes'),
  quantity: dyn,
  time,
  microTime: time,
  duration: string,
  intOrString: dyn,
  json: dyn,
};

/** Returns the type of a built-in kind, or undefined for other kinds. */
export function typeOfKind(kind: GroupVersionKind): StaticType | undefined {
  const struct = builtInSchemas.kind(kind);
  return struct === undefined ? undefined : typeOfStruct(struct, new Map());
}

/** `known` contains the types of structs that are not complete yet, because a struct can contain itself. */
function typeOfStruct(struct: StructSchema, known: Map<string, StaticType>): StaticType {
  const made = known.get(struct.name);
  if (made !== undefined) return made;
  const fields = new Map<string, StaticType>();
  const type = objectOf(fields);
  known.set(struct.name, type);
  for (const field of struct.fields) fields.set(field.name, typeOfField(field.type, known));
  return type;
}

function typeOfField(type: FieldType, known: Map<string, StaticType>): StaticType {
  switch (type.type) {
    case 'list':
      return listOf(typeOfField(type.item, known));
    case 'map':
      return mapOf(string, typeOfField(type.value, known));
    case 'struct': {
      const struct = builtInSchemas.struct(type.name);
      return struct === undefined ? dyn : typeOfStruct(struct, known);
    }
    case 'either':
      return dyn;
    default:
      return scalars[type.type];
  }
}
