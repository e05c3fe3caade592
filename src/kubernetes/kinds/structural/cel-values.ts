/**
 * Converts custom resources to CEL values for their validation rules. Field names that are not valid identifiers are
 * escaped.
 * Models apiserver pkg/cel/{escaping,common/valuesunstructured}.go.
 */

import { decodeBase64 } from '../../../base/base64.ts';
import { parseLooseDuration, parseTime } from '../../api/cel/times.ts';
import {
  type CelValue,
  Duration,
  isMap,
  KeyedList,
  SchemaObject,
  Timestamp,
  Unreadable,
} from '../../api/cel/values.ts';
import { goType } from '../../api/json/go-values.ts';
import { isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import { fieldSchema, type StructuralSchema, structuralSchema } from './schema.ts';

/** Converts a JSON value to a CEL value. */
export function celValueOf(value: Json, schema: StructuralSchema | undefined): CelValue {
  const problem = schema === undefined ? undefined : typeProblem(value, schema);
  if (problem !== undefined) return new Unreadable(`invalid data, ${problem}`);
  if (typeof value === 'bigint') return schema?.type === 'number' ? Number(value) : value;
  if (typeof value === 'number') {
    return schema?.type !== 'number' && Number.isSafeInteger(value) ? BigInt(value) : value;
  }
  if (typeof value === 'string') return textValue(value, schema?.type === 'string' ? schema.checks.format : '');
  if (Array.isArray(value)) return listValue(value, schema);
  return isJsonObject(value) ? objectValue(value, schema) : value;
}

/**
 * Converts a JSON value without its schema. Kubernetes does this to an object or list in an optional `oldSelf`: times
 * stay texts, names have no escapes, null is a value, and the order of all lists matters.
 */
export function plainValueOf(value: Json): CelValue {
  if (Array.isArray(value)) return value.map(plainValueOf);
  if (!isJsonObject(value)) return celValueOf(value, undefined);
  return new Map(Object.entries(value).map(([name, inner]) => [name, plainValueOf(inner)]));
}

/** The names that errors have for scalar types, and the types of Go that fit them. */
const scalarTypes = {
  string: ['string', 'string'],
  boolean: ['bool', 'bool'],
  integer: ['int', 'int64'],
  number: ['float', 'int64', 'float64'],
} as const;

/** The validation lets a wrong type pass if the value is unchanged, and lists in place of strings with a format. */
function typeProblem(value: Json, { type, isNullable, isIntOrString }: StructuralSchema): string | undefined {
  if (value === null) return isNullable ? undefined : 'got null for schema with nullable=false';
  const actual = goType(value);
  if (isIntOrString) {
    const fits = actual === 'string' || actual === 'int64';
    return fits ? undefined : 'expected XIntOrString value to be either a string or integer';
  }
  if (type === undefined) return undefined;
  if (type === 'object' || type === 'array') {
    const [wanted, fits] = type === 'object' ? ['a map', isJsonObject(value)] : ['an array', Array.isArray(value)];
    return fits ? undefined : `expected ${wanted} for the provided schema with type=${type}`;
  }
  const [wanted, ...fitting] = scalarTypes[type];
  return fitting.some((each) => each === actual) ? undefined : `expected ${wanted}, got ${actual}`;
}

function listValue(list: readonly Json[], schema: StructuralSchema | undefined): CelValue {
  const items = list.map((item) => celValueOf(item, schema?.items));
  if (schema?.listType === 'set') {
    const isConverted = (item: CelValue): boolean =>
      item instanceof Timestamp || item instanceof Duration || Number.isSafeInteger(item);
    return new KeyedList(
      items,
      null,
      items.filter((item) => !isConverted(item)),
    );
  }
  if (schema?.listType !== 'map') return items;
  const names = schema.listMapKeys.map(escapedName);
  return new KeyedList(items, (item) => {
    const values = names.map((name) => (isMap(item) ? (item.get(name) ?? null) : item));
    return values.map((value) => `${typeof value} ${String(value)}`).join('\n');
  });
}

function objectValue(object: JsonObject, schema: StructuralSchema | undefined): CelValue {
  const fields = new SchemaObject();
  if (schema !== undefined) fields.declared = () => declaredFields(object, schema);
  for (const [name, inner] of Object.entries(object)) {
    const own = schema?.properties.get(name);
    const ownSchema = schema === undefined ? undefined : memberSchema(schema, name);
    fields.fieldCount += 1;
    // A field that is null counts as absent. In a map, null is a value.
    if (inner === null && (own !== undefined || !isOfMap(schema))) {
      if (own !== undefined) fields.nullNames = [...fields.nullNames, escapedName(name)];
      continue;
    }
    const value = celValueOf(inner, ownSchema);
    if (ownSchema === undefined && schema?.type === 'object') (fields.unknownNames ??= new Set()).add(name);
    const names = own === undefined ? [] : namesOf(name);
    // Fields whose names cannot be escaped are kept, too, because they matter in comparisons.
    for (const each of names.length === 0 ? [name] : names) fields.set(each, value);
  }
  return fields;
}

const anyText = { type: 'string' };
const ofEmbedded = structuralSchema({
  properties: {
    apiVersion: anyText,
    kind: anyText,
    metadata: { type: 'object', properties: { name: anyText, generateName: anyText } },
  },
});

function memberSchema(schema: StructuralSchema, name: string): StructuralSchema | undefined {
  return fieldSchema(schema, name) ?? (schema.isEmbeddedResource ? fieldSchema(ofEmbedded, name) : undefined);
}

function declaredFields(object: JsonObject, schema: StructuralSchema): ReadonlyMap<CelValue, CelValue> {
  const fields = new Map<CelValue, CelValue>();
  for (const [name, inner] of Object.entries(object)) {
    const own = memberSchema(schema, name);
    if (own !== undefined && (inner !== null || isOfMap(schema))) fields.set(name, celValueOf(inner, own));
  }
  return fields;
}

function textValue(text: string, format: string): CelValue {
  switch (format) {
    case 'byte':
      return decodeBase64(text);
    case 'duration':
      return parseLooseDuration(text) ?? text;
    case 'date':
      return parseTime(`${text}T00:00:00Z`) ?? text;
    case 'date-time':
      return parseTime(text) ?? text;
    default:
      return text;
  }
}

const keywords: ReadonlySet<string> = new Set(
  (
    'true false null in as break const continue else for function if import let loop package namespace return var ' +
    'void while'
  ).split(' '),
);

/**
 * Returns the names by which an expression can access a field. A reserved word can also be used without an escape,
 * after a dot.
 */
export function namesOf(name: string): readonly string[] {
  if (!/^[A-Za-z_.\-/][\w.\-/]*$/.test(name)) return [];
  return keywords.has(name) ? [escapedName(name), name] : [escapedName(name)];
}

function isOfMap(schema: StructuralSchema | undefined): boolean {
  return schema?.additionalProperties !== undefined;
}

function escapedName(name: string): string {
  if (keywords.has(name)) return `__${name}__`;
  return name
    .replace(/__/g, '__underscores__')
    .replace(/\./g, '__dot__')
    .replace(/-/g, '__dash__')
    .replace(/\//g, '__slash__');
}
