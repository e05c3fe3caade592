/**
 * A structural schema: the schema of a CustomResourceDefinition, in the form that is used for pruning, defaults,
 * validation and merges. It is made from a JSONSchemaProps tree and then immutable.
 *
 * The members of allOf, anyOf, oneOf and not have the same form, but only contain restrictions of values.
 * Models apiextensions-apiserver pkg/apiserver/schema/structural.go.
 */
import { at, child } from '../../api/field-error.ts';
import { goPattern, type Pattern } from '../../api/go-pattern.ts';
import { fieldOf, isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import { isKnownFormat } from './formats.ts';

type StructuralType = 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean';

/** One rule of x-kubernetes-validations. */
export interface ValidationRule {
  readonly rule: string;
  readonly message: string;
  readonly messageExpression: string;
  readonly reason: string;
  readonly fieldPath: string;
  readonly optionalOldSelf: boolean;
}

export interface StructuralSchema {
  /** Undefined if any type is allowed, or an integer and a string with `isIntOrString`. */
  readonly type: StructuralType | undefined;
  readonly isNullable: boolean;
  readonly isIntOrString: boolean;
  readonly isEmbeddedResource: boolean;
  /** True if this value, or any value inside of it, is an embedded resource. */
  readonly hasEmbedded: boolean;
  readonly preservesUnknownFields: boolean;
  readonly properties: ReadonlyMap<string, StructuralSchema>;
  /** The schema of values with any other name. `true` allows every value, and `false` none. */
  readonly additionalProperties: StructuralSchema | boolean | undefined;
  readonly items: StructuralSchema | undefined;
  readonly default: Json | undefined;
  /** True if this schema, or any schema inside of it, has a default. */
  readonly hasDefaults: boolean;
  readonly listType: 'atomic' | 'set' | 'map' | undefined;
  /** True if this value, or any value inside of it, is a list of the type `set` or `map`. */
  readonly hasUniqueItems: boolean;
  readonly listMapKeys: readonly string[];
  readonly mapType: 'atomic' | 'granular' | undefined;
  readonly rules: readonly ValidationRule[];
  /** True if this schema, or any schema inside of it, has rules. */
  readonly hasRules: boolean;
  readonly checks: ValueChecks;
}

/** The restrictions of a value. The limits for numbers are inclusive, unless `exclusive…` is set. */
interface ValueChecks {
  /** Empty if the format has no effect. */
  readonly format: string;
  /** The format as the schema has it, known or not. */
  readonly declaredFormat: string;
  readonly maximum: number | undefined;
  readonly exclusiveMaximum: boolean;
  readonly minimum: number | undefined;
  readonly exclusiveMinimum: boolean;
  readonly multipleOf: number | undefined;
  readonly maxLength: number | undefined;
  readonly minLength: number | undefined;
  readonly pattern: string;
  /** Undefined if there is no pattern, or if it cannot be compiled. */
  readonly compiledPattern: Pattern | undefined;
  readonly maxItems: number | undefined;
  readonly minItems: number | undefined;
  readonly maxProperties: number | undefined;
  readonly minProperties: number | undefined;
  readonly required: readonly string[];
  readonly enum: readonly Json[] | undefined;
  readonly allOf: readonly StructuralSchema[];
  readonly anyOf: readonly StructuralSchema[];
  readonly oneOf: readonly StructuralSchema[];
  readonly not: StructuralSchema | undefined;
}

/** Reads a valid JSONSchemaProps tree. Invalid parts are ignored. */
export function structuralSchema(tree: JsonObject): StructuralSchema {
  const properties = mapOf(tree, 'properties');
  const additional = fieldOf(tree, 'additionalProperties');
  const additionalProperties = typeof additional === 'boolean' ? additional : schemaOf(additional);
  const items = schemaOf(fieldOf(tree, 'items'));
  const own = fieldOf(tree, 'default') ?? undefined;
  const listType: StructuralSchema['listType'] = choiceOf(tree, 'x-kubernetes-list-type');
  const rules = listOf(tree, 'x-kubernetes-validations').filter(isJsonObject).map(ruleOf);
  const inner = [
    ...properties.values(),
    items,
    typeof additionalProperties === 'boolean' ? undefined : additionalProperties,
  ];
  const isIntOrString = fieldOf(tree, 'x-kubernetes-int-or-string') === true;
  const isEmbeddedResource = fieldOf(tree, 'x-kubernetes-embedded-resource') === true;
  return {
    // With `isIntOrString`, the field `type` is ignored.
    type: isIntOrString ? undefined : choiceOf(tree, 'type'),
    isNullable: fieldOf(tree, 'nullable') === true,
    isIntOrString,
    isEmbeddedResource,
    hasEmbedded: isEmbeddedResource || inner.some((each) => each?.hasEmbedded === true),
    preservesUnknownFields: fieldOf(tree, 'x-kubernetes-preserve-unknown-fields') === true,
    properties,
    additionalProperties,
    items,
    default: own,
    hasDefaults: own !== undefined || inner.some((each) => each?.hasDefaults === true),
    listType,
    hasUniqueItems: listType === 'set' || listType === 'map' || inner.some((each) => each?.hasUniqueItems === true),
    listMapKeys: textsOf(tree, 'x-kubernetes-list-map-keys'),
    mapType: choiceOf(tree, 'x-kubernetes-map-type'),
    rules,
    hasRules: rules.length > 0 || inner.some((each) => each?.hasRules === true),
    checks: checksOf(tree),
  };
}

/** Returns the schema of a field; undefined if there is none. */
export function fieldSchema(
  { properties, additionalProperties }: StructuralSchema,
  name: string,
): StructuralSchema | undefined {
  return properties.get(name) ?? (typeof additionalProperties === 'boolean' ? undefined : additionalProperties);
}

/** Returns the direct members of a value that have a schema, each with its schema and path. */
export function* membersOf(
  value: Json,
  schema: StructuralSchema,
  path: string,
): Generator<[Json, StructuralSchema, string]> {
  const { items, properties } = schema;
  if (Array.isArray(value) && items !== undefined) {
    for (const [index, item] of value.entries()) yield [item, items, at(path, index)];
  }
  for (const [name, inner] of isJsonObject(value) ? Object.entries(value) : []) {
    const own = fieldSchema(schema, name);
    if (own !== undefined) yield [inner, own, properties.has(name) ? child(path, name) : at(path, name)];
  }
}

const noChecks: ValueChecks = Object.freeze({
  format: '',
  declaredFormat: '',
  maximum: undefined,
  exclusiveMaximum: false,
  minimum: undefined,
  exclusiveMinimum: false,
  multipleOf: undefined,
  maxLength: undefined,
  minLength: undefined,
  pattern: '',
  compiledPattern: undefined,
  maxItems: undefined,
  minItems: undefined,
  maxProperties: undefined,
  minProperties: undefined,
  required: Object.freeze([]),
  enum: undefined,
  allOf: Object.freeze([]),
  anyOf: Object.freeze([]),
  oneOf: Object.freeze([]),
  not: undefined,
});
const checkNames = Object.keys(noChecks).filter((name) => name !== 'compiledPattern');

/** Returns the restrictions. Most schemas have none, and share one empty value. */
function checksOf(tree: JsonObject): ValueChecks {
  if (!checkNames.some((name) => Object.hasOwn(tree, name))) return noChecks;
  const format = textOf(tree, 'format');
  const pattern = textOf(tree, 'pattern');
  const choices = fieldOf(tree, 'enum');
  return {
    format: isKnownFormat(format, choiceOf(tree, 'type')) ? format : '',
    declaredFormat: format,
    maximum: numberOf(tree, 'maximum'),
    exclusiveMaximum: fieldOf(tree, 'exclusiveMaximum') === true,
    minimum: numberOf(tree, 'minimum'),
    exclusiveMinimum: fieldOf(tree, 'exclusiveMinimum') === true,
    multipleOf: numberOf(tree, 'multipleOf'),
    maxLength: numberOf(tree, 'maxLength'),
    minLength: numberOf(tree, 'minLength'),
    pattern,
    compiledPattern: pattern === '' ? undefined : goPattern(pattern),
    maxItems: numberOf(tree, 'maxItems'),
    minItems: numberOf(tree, 'minItems'),
    maxProperties: numberOf(tree, 'maxProperties'),
    minProperties: numberOf(tree, 'minProperties'),
    required: textsOf(tree, 'required'),
    enum: Array.isArray(choices) && choices.length > 0 ? choices : undefined,
    allOf: schemasOf(tree, 'allOf'),
    anyOf: schemasOf(tree, 'anyOf'),
    oneOf: schemasOf(tree, 'oneOf'),
    not: schemaOf(fieldOf(tree, 'not')),
  };
}

function ruleOf(tree: JsonObject): ValidationRule {
  return {
    rule: textOf(tree, 'rule'),
    message: textOf(tree, 'message'),
    messageExpression: textOf(tree, 'messageExpression'),
    reason: textOf(tree, 'reason'),
    fieldPath: textOf(tree, 'fieldPath'),
    optionalOldSelf: fieldOf(tree, 'optionalOldSelf') === true,
  };
}

function schemaOf(tree: Json | undefined): StructuralSchema | undefined {
  return isJsonObject(tree) ? structuralSchema(tree) : undefined;
}

function schemasOf(tree: JsonObject, name: string): readonly StructuralSchema[] {
  return listOf(tree, name).filter(isJsonObject).map(structuralSchema);
}

function mapOf(tree: JsonObject, name: string): ReadonlyMap<string, StructuralSchema> {
  const map = fieldOf(tree, name);
  const found = new Map<string, StructuralSchema>();
  if (!isJsonObject(map)) return found;
  for (const [key, value] of Object.entries(map)) if (isJsonObject(value)) found.set(key, structuralSchema(value));
  return found;
}

function listOf(tree: JsonObject, name: string): readonly Json[] {
  const list = fieldOf(tree, name);
  return Array.isArray(list) ? list : [];
}

function textsOf(tree: JsonObject, name: string): readonly string[] {
  return listOf(tree, name).filter((item) => typeof item === 'string');
}

function textOf(tree: JsonObject, name: string): string {
  const text = fieldOf(tree, name);
  return typeof text === 'string' ? text : '';
}

function numberOf(tree: JsonObject, name: string): number | undefined {
  const value = fieldOf(tree, name);
  // Limits are doubles, as in Kubernetes.
  return typeof value === 'number' || typeof value === 'bigint' ? Number(value) : undefined;
}

function choiceOf<Choice extends string>(tree: JsonObject, name: string): Choice | undefined {
  const text = textOf(tree, name);
  return text === '' ? undefined : (text as Choice);
}
