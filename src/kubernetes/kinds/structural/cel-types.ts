/**
 * The CEL types and maximum sizes of a custom resource's fields. The types are used to check validation rules, and the
 * sizes to estimate their costs. If a schema sets no limit, it is the maximum size of a request, divided by the minimum
 * size of an item in JSON.
 * Models apiserver pkg/cel/common/schemas.go and pkg/cel/limits.go.
 */
import { bool, dyn, int, listOf, mapOf, objectOf, type StaticType, simpleType, string } from '../../api/cel/types.ts';
import { namesOf } from './cel-values.ts';
import type { StructuralSchema } from './schema.ts';

/** The request size that Kubernetes assumes here. It does not depend on the limit of the server. */
export const requestBytesMax = 3 * 1024 * 1024;
const textSizeMax = requestBytesMax - 2;

interface TextFormat {
  readonly type: string;
  readonly bytesMin: number;
  /** Undefined if the format does not limit the length. */
  readonly sizeMax?: number;
}

const plainText: TextFormat = { type: 'string', bytesMin: 2 };
const textFormats: Readonly<Record<string, TextFormat>> = {
  byte: { type: 'bytes', bytesMin: 2 },
  duration: { type: 'google.protobuf.Duration', bytesMin: 3, sizeMax: 32 },
  date: { type: 'google.protobuf.Timestamp', bytesMin: 12, sizeMax: 12 },
  'date-time': { type: 'google.protobuf.Timestamp', bytesMin: 21, sizeMax: 32 },
};
const simpleTypes: Readonly<Record<string, SizedType>> = {
  boolean: { ...bool, bytesMin: 4 },
  integer: { ...int, bytesMin: 1 },
  number: { ...simpleType('double'), bytesMin: 1 },
};
const unboundedText: SizedType = { ...string, sizeMax: textSizeMax, bytesMin: 2 };
const metadataType = objectOf(
  new Map([
    ['name', unboundedText],
    ['generateName', unboundedText],
  ]),
);

export interface SizedType extends StaticType {
  /** The minimum size of a value in JSON. */
  readonly bytesMin: number;
}

/**
 * Returns the type of a value. Returns undefined if the schema does not define it completely, so that rules cannot use
 * the value. `isRoot` is true for a whole object.
 */
export function celTypeOf(schema: StructuralSchema, isRoot: boolean): SizedType | undefined {
  const { type, items, additionalProperties, checks } = schema;
  if (schema.isIntOrString) return { ...dyn, sizeMax: lengthMax(schema) ?? textSizeMax, bytesMin: 1 };
  if (type === 'array') {
    const item = items === undefined ? undefined : celTypeOf(items, items.isEmbeddedResource);
    if (item === undefined) return undefined;
    const sizeMax = bound(checks.maxItems) ?? Math.floor(textSizeMax / (item.bytesMin + 1));
    return { ...listOf(item), sizeMax, bytesMin: 2 };
  }
  if (type === 'object' || isRoot) {
    if (typeof additionalProperties !== 'object') return objectTypeOf(schema, isRoot);
    const value = celTypeOf(additionalProperties, additionalProperties.isEmbeddedResource);
    if (value === undefined) return undefined;
    // Each entry needs two quotes, a colon, a comma, and at least two characters for the key.
    const sizeMax = bound(checks.maxProperties) ?? Math.floor(textSizeMax / (value.bytesMin + 6));
    return { ...mapOf(string, value), sizeMax, bytesMin: 2 };
  }
  if (type === 'string') return textTypeOf(schema);
  return type === undefined ? undefined : simpleTypes[type];
}

/** Returns whether `celTypeOf` has a result, without visiting the fields of objects. */
export function hasCelType({ type, items, additionalProperties, isIntOrString }: StructuralSchema): boolean {
  if (isIntOrString) return true;
  if (type === 'array') return items !== undefined && hasCelType(items);
  if (type === 'object') return typeof additionalProperties !== 'object' || hasCelType(additionalProperties);
  return type === 'string' || Object.hasOwn(simpleTypes, type ?? '');
}

function objectTypeOf(schema: StructuralSchema, isRoot: boolean): SizedType {
  const fields = new Map<string, StaticType>();
  let bytes = 2;
  for (const [name, property] of schema.properties) {
    const own = celTypeOf(property, property.isEmbeddedResource);
    if (own === undefined) continue;
    for (const each of namesOf(name)) fields.set(each, own);
    // A client can omit a field with a default.
    const isSent = schema.checks.required.includes(name) && property.default === undefined;
    if (isSent) bytes += name.length + own.bytesMin + 4;
  }
  const all = isRoot ? new Map([...fields, ...rootTypesOf(schema, fields)]) : fields;
  return { ...objectOf(all), bytesMin: bytes };
}

/**
 * Returns the types of apiVersion, kind and metadata, which every object has. Types from the schema are used only if it
 * defines both `name` and `generateName` in the metadata.
 */
function rootTypesOf(
  { properties }: StructuralSchema,
  fields: ReadonlyMap<string, StaticType>,
): readonly (readonly [string, StaticType])[] {
  const own = properties.get('metadata');
  const isKnown = own?.properties.has('name') === true && own.properties.has('generateName');
  const known = (name: string): StaticType | undefined => (isKnown ? fields.get(name) : undefined);
  return [
    ['apiVersion', known('apiVersion') ?? unboundedText],
    ['kind', known('kind') ?? unboundedText],
    ['metadata', known('metadata') ?? metadataType],
  ];
}

function textTypeOf({ checks }: StructuralSchema): SizedType {
  const { enum: choices, maxLength, format } = checks;
  const { type, bytesMin, sizeMax } =
    (Object.hasOwn(textFormats, format) ? textFormats[format] : undefined) ?? plainText;
  if (sizeMax !== undefined) return { ...simpleType(type), sizeMax, bytesMin };
  // The limit for bytes is used directly. For strings it is multiplied by four, because a character can have four
  // bytes.
  if (type === 'bytes') return { ...simpleType(type), sizeMax: bound(maxLength) ?? textSizeMax, bytesMin };
  const longest = choices?.map((choice) => (typeof choice === 'string' ? choice.length : 0));
  const otherwise = longest === undefined ? textSizeMax : Math.max(...longest);
  return { ...string, sizeMax: lengthMax({ checks }) ?? otherwise, bytesMin };
}

function lengthMax({ checks }: Pick<StructuralSchema, 'checks'>): number | undefined {
  const length = bound(checks.maxLength);
  return length === undefined ? undefined : length * 4;
}

function bound(value: number | undefined): number | undefined {
  return value === undefined ? undefined : Math.max(0, value);
}
