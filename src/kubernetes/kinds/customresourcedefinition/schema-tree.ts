/**
 * Helpers that walk the OpenAPI schema (JSONSchemaProps) of a CustomResourceDefinition before it is known to be valid.
 * A *junctor* is one of `allOf`, `anyOf`, `oneOf` and `not`.
 */
import { at, child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { entriesOf, fieldOf, isJsonObject, itemsOf, type Json, type JsonObject } from '../../api/json/json.ts';

export interface Subschema {
  readonly tree: JsonObject;
  readonly path: string;
  /** The keyword under which it stands. */
  readonly keyword: string;
  /** The name of a property, or the index in a junctor; otherwise empty. */
  readonly name: string;
}

/** The names that every object has. */
export const rootFields: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

/** Keywords for which `false` differs from absence. */
const optionalFlags: ReadonlySet<string> = new Set([
  'additionalItems',
  'additionalProperties',
  'default',
  'x-kubernetes-preserve-unknown-fields',
]);

/** Returns whether a keyword has an effect. */
export function isSet(tree: JsonObject, keyword: string): boolean {
  const value = fieldOf(tree, keyword) ?? null;
  if (value === null || optionalFlags.has(keyword)) return value !== null;
  if (keyword === 'items' || keyword === 'not') return true;
  return typeof value === 'object' ? Object.keys(value).length > 0 : value !== '' && value !== false;
}

/** Returns the schemas of the fields and items of a value. */
export function memberSchemas(tree: JsonObject, path: string): readonly Subschema[] {
  const properties = entriesOf(tree['properties']).flatMap(([name, inner]) =>
    subschema(inner, path, 'properties', name),
  );
  return [
    ...properties,
    ...['items', 'additionalProperties'].flatMap((keyword) => subschema(tree[keyword], path, keyword)),
  ];
}

/** Returns the schemas in allOf, anyOf, oneOf and not. */
export function junctorSchemas(tree: JsonObject, path: string): readonly Subschema[] {
  const lists = ['allOf', 'anyOf', 'oneOf'].flatMap((keyword) =>
    itemsOf(tree[keyword]).flatMap((inner, index) => subschema(inner, path, keyword, String(index))),
  );
  return [...lists, ...subschema(tree['not'], path, 'not')];
}

export function propertySchema(tree: JsonObject, name: string): JsonObject | undefined {
  const { properties } = tree;
  const found = isJsonObject(properties) ? fieldOf(properties, name) : undefined;
  return isJsonObject(found) ? found : undefined;
}

/** Returns an error unless a keyword has the value `wanted`. */
export function requireKeyword(
  tree: JsonObject,
  path: string,
  keyword: string,
  wanted: string,
  detail: string,
): FieldError[] {
  const value = tree[keyword] ?? '';
  if (value === wanted) return [];
  return [value === '' ? required(child(path, keyword), detail) : invalid(child(path, keyword), value, detail)];
}

function subschema(tree: Json | undefined, parent: string, keyword: string, name?: string): readonly Subschema[] {
  if (!isJsonObject(tree)) return [];
  const path = child(parent, keyword);
  return [{ tree, keyword, name: name ?? '', path: name === undefined ? path : at(path, name) }];
}
