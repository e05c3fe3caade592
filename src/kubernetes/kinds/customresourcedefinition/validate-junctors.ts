/**
 * Validates the *junctors* (allOf, anyOf, oneOf and not) in the schema of a CustomResourceDefinition. They can restrict
 * values, but not define the structure of objects. An `x-kubernetes-int-or-string` field may list its two types there,
 * because many generators write this.
 * Models apiextensions-apiserver pkg/apiserver/schema/{validation,complete}.go.
 */
import { at, child, type FieldError, forbiddenField, invalid, required } from '../../api/field-error.ts';
import { patternError } from '../../api/go-pattern.ts';
import { equalJson, isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import { isSet, junctorSchemas, memberSchemas, propertySchema } from './schema-tree.ts';

/** The keywords that define a structure, and what they must be instead. */
const shaping: Readonly<Record<string, string>> = {
  type: 'empty',
  title: 'empty',
  description: 'empty',
  default: 'undefined',
  nullable: 'false',
  additionalProperties: 'undefined',
  'x-kubernetes-preserve-unknown-fields': 'false',
  'x-kubernetes-embedded-resource': 'false',
  'x-kubernetes-int-or-string': 'false',
  'x-kubernetes-list-type': 'undefined',
  'x-kubernetes-list-map-keys': 'empty',
  'x-kubernetes-map-type': 'undefined',
  'x-kubernetes-validations': 'empty',
};
const bothTypes: Json = [{ type: 'integer' }, { type: 'string' }];

/** Checks the pattern and the junctors of one node. `level` is how far below a structural node both types may stand. */
export function validateValueChecks(
  tree: JsonObject,
  path: string,
  level: 'own' | 'allOf' | 'deeper' = 'own',
): FieldError[] {
  const namesTypes = level !== 'deeper' && equalJson(tree['anyOf'], bothTypes);
  const errors = junctorSchemas(tree, path).flatMap(({ keyword, name, ...inner }) => {
    const isFirst = level === 'own' && keyword === 'allOf' && name === '0';
    return keyword === 'anyOf' && namesTypes
      ? []
      : validateMember(inner.tree, inner.path, isFirst ? 'allOf' : 'deeper');
  });
  const { pattern } = tree;
  const problem = typeof pattern === 'string' ? patternError(pattern) : undefined;
  if (problem === undefined) return errors;
  return [
    ...errors,
    invalid(child(path, 'pattern'), pattern, `must be a valid regular expression, but isn't: ${problem}`),
  ];
}

function validateMember(tree: JsonObject, path: string, level: 'allOf' | 'deeper'): FieldError[] {
  const errors = validateValueChecks(tree, path, level);
  for (const [name, wanted] of Object.entries(shaping)) {
    if (isSet(tree, name)) errors.push(forbiddenField(child(path, name), `must be ${wanted} to be structural`));
  }
  if (propertySchema(tree, 'metadata') !== undefined) {
    errors.push(forbiddenField(at(child(path, 'properties'), 'metadata'), 'must not be specified in a nested context'));
  }
  const members = memberSchemas(tree, path).filter(({ keyword }) => keyword !== 'additionalProperties');
  return errors.concat(members.flatMap((inner) => validateMember(inner.tree, inner.path, 'deeper')));
}

/** Checks that the fields which the junctors of the root restrict are also defined outside of them. */
export function validateCompleteness(root: JsonObject, path: string): FieldError[] {
  return junctorSchemas(root, path).flatMap((member) => undefinedFields(member.tree, member.path, root, path));
}

function undefinedFields(tree: JsonObject, path: string, outside: JsonObject, outsidePath: string): FieldError[] {
  const nested = junctorSchemas(tree, path).flatMap((inner) =>
    undefinedFields(inner.tree, inner.path, outside, outsidePath),
  );
  const members = memberSchemas(tree, path).flatMap(({ keyword, name, ...inner }) => {
    if (keyword === 'additionalProperties') return [];
    const own = keyword === 'items' ? outside['items'] : propertySchema(outside, name);
    const fieldPath = outsidePath + inner.path.slice(path.length);
    if (isJsonObject(own)) return undefinedFields(inner.tree, inner.path, own, fieldPath);
    return [required(fieldPath, `because it is defined in ${inner.path}`)];
  });
  return [...nested, ...members];
}
