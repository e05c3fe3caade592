/**
 * Refuses keywords of JSON Schema that CustomResourceDefinitions cannot use, and invalid values of other keywords.
 * These rules apply everywhere in a schema, also in allOf, anyOf, oneOf and not.
 * Models apiextensions-apiserver pkg/apis/apiextensions/validation ValidateCustomResourceDefinitionOpenAPISchema.
 */
import { child, type FieldError, forbiddenField, invalid, notSupported } from '../../api/field-error.ts';
import type { JsonObject } from '../../api/json/json.ts';
import { isSet, junctorSchemas, memberSchemas, rootFields } from './schema-tree.ts';
import { validateListType } from './validate-list-type.ts';
import { validateRules } from './validate-rules.ts';

const unsupported: readonly string[] = [
  'id',
  'additionalItems',
  'patternProperties',
  'definitions',
  'dependencies',
  '$ref',
];
const knownTypes: readonly string[] = ['array', 'boolean', 'integer', 'number', 'object', 'string'];
const embedded = 'x-kubernetes-embedded-resource';
const preserving = 'x-kubernetes-preserve-unknown-fields';

interface Context {
  readonly isRoot?: boolean;
  /** True in the apiVersion, kind or metadata of an object. */
  readonly isInMetadata?: boolean;
  /** Why there can be no default here. */
  readonly withoutDefaults?: string | undefined;
}

export function validateKeywords(tree: JsonObject, path: string, context: Context = { isRoot: true }): FieldError[] {
  const { isRoot = false, ...inherited } = context;
  const inner = [...memberSchemas(tree, path), ...junctorSchemas(tree, path)].flatMap(({ keyword, name, ...own }) => {
    const isMetadata = keyword === 'properties' && rootFields.has(name) && (isRoot || tree[embedded] === true);
    const isMetadataMap = keyword === 'additionalProperties' && context.isInMetadata === true;
    return validateKeywords(own.tree, own.path, {
      ...inherited,
      ...(isMetadata ? { isInMetadata: true } : {}),
      ...(isMetadata && isRoot ? { withoutDefaults: `in top-level ${name}` } : {}),
      ...(isMetadataMap ? { withoutDefaults: 'inside additionalProperties applying to object metadata' } : {}),
    });
  });
  const rules = validateRules(tree, path, () => unsupportedKeyword(tree) === undefined);
  return validateNode(tree, path, context).concat(inner, validateListType(tree, path), rules);
}

/** Returns a keyword with which the schema cannot be read as a structural one; undefined if there is none. */
export function unsupportedKeyword(tree: JsonObject): string | undefined {
  if (Array.isArray(tree['items']) && tree['items'].length > 0) return 'items';
  if (tree[preserving] === false) return preserving;
  if (isSet(tree, '$schema')) return 'schema';
  const inner = [...memberSchemas(tree, ''), ...junctorSchemas(tree, '')].map((own) => unsupportedKeyword(own.tree));
  return unsupported.find((name) => isSet(tree, name)) ?? inner.find((name) => name !== undefined);
}

function validateNode(tree: JsonObject, path: string, { isInMetadata, withoutDefaults }: Context): FieldError[] {
  const errors: FieldError[] = [];
  const forbid = (keyword: string, detail: string): number => errors.push(forbiddenField(child(path, keyword), detail));
  const { type = '', items, additionalProperties } = tree;
  if (type !== '' && !knownTypes.includes(String(type)))
    errors.push(notSupported(child(path, 'type'), type, knownTypes));
  if (withoutDefaults !== undefined && isSet(tree, 'default')) forbid('default', `must not be set ${withoutDefaults}`);
  for (const name of unsupported) if (isSet(tree, name)) forbid(name, `${name} is not supported`);
  if (type === 'null') forbid('type', 'type cannot be set to null, use nullable as an alternative');
  if (Array.isArray(items) && items.length > 0) forbid('items', 'items must be a schema object and not an array');
  if (isInMetadata === true && tree[embedded] === true) forbid(embedded, 'must not be used inside of resource meta');
  if (tree['uniqueItems'] === true) {
    forbid('uniqueItems', 'uniqueItems cannot be set to true since the runtime complexity becomes quadratic');
  }
  if (isSet(tree, 'additionalProperties') && additionalProperties !== true && isSet(tree, 'properties')) {
    forbid('additionalProperties', 'additionalProperties and properties are mutual exclusive');
  }
  if (tree[preserving] === false) errors.push(invalid(child(path, preserving), false, 'must be true or undefined'));
  return errors;
}
