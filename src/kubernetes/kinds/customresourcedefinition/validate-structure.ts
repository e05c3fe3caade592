/**
 * Validates that the schema of a CustomResourceDefinition is structural: every field has a type, and allOf, anyOf,
 * oneOf and not only restrict values.
 * Models apiextensions-apiserver pkg/apiserver/schema/validation.go.
 */
import { at, child, type FieldError, forbiddenField, invalid, required } from '../../api/field-error.ts';
import { entriesOf, type JsonObject } from '../../api/json/json.ts';
import { isSet, memberSchemas, propertySchema, requireKeyword } from './schema-tree.ts';
import { validateCompleteness, validateValueChecks } from './validate-junctors.ts';

const embedded = 'x-kubernetes-embedded-resource';
const preserving = 'x-kubernetes-preserve-unknown-fields';
const intOrString = 'x-kubernetes-int-or-string';

export function validateStructure(tree: JsonObject, path: string): FieldError[] {
  const errors = [
    ...validateRoot(tree, path),
    ...validateNode(tree, path, 'at the root'),
    ...validateCompleteness(tree, path),
  ];
  return errors.sort((left, right) => (`${left.field}: ${left.body}` < `${right.field}: ${right.body}` ? -1 : 1));
}

function validateRoot(tree: JsonObject, path: string): FieldError[] {
  const errors = tree[embedded] === true ? [] : validateRootFields(tree, path);
  const { type = 'object' } = tree;
  if (type !== 'object') errors.push(invalid(child(path, 'type'), type, 'must be object at the root'));
  if (isSet(tree, 'additionalProperties')) {
    errors.push(forbiddenField(child(path, 'additionalProperties'), 'must not be used at the root'));
  }
  const metadata = propertySchema(tree, 'metadata') ?? {};
  const restrictsMore =
    Object.keys(metadata).some(
      (name) => !/^(type|properties|default|example|externalDocs)$/.test(name) && isSet(metadata, name),
    ) || entriesOf(metadata['properties']).some(([name]) => name !== 'name' && name !== 'generateName');
  if (restrictsMore) {
    const detail = 'must not specify anything other than name and generateName, but metadata is implicitly specified';
    errors.push(forbiddenField(at(child(path, 'properties'), 'metadata'), detail));
  }
  return errors;
}

/** `where` names the place in the message about a missing type. */
function validateNode(tree: JsonObject, path: string, where: string): FieldError[] {
  const errors = validateValueChecks(tree, path);
  if (tree['type'] === 'array' && !isSet(tree, 'items'))
    errors.push(required(child(path, 'items'), 'must be specified'));
  for (const name of tree[intOrString] === true ? [preserving, embedded] : []) {
    if (tree[name] === true) errors.push(invalid(child(path, name), true, `must be false if ${intOrString} is true`));
  }
  if (tree[embedded] === true) errors.push(...validateEmbedded(tree, path));
  else if (!['type', intOrString, preserving].some((name) => isSet(tree, name))) {
    errors.push(required(child(path, 'type'), `must not be empty ${where}`));
  }
  const inner = memberSchemas(tree, path).flatMap((member) =>
    validateNode(
      member.tree,
      member.path,
      `for specified ${member.keyword === 'items' ? 'array items' : 'object fields'}`,
    ),
  );
  return errors.concat(inner);
}

function validateEmbedded(tree: JsonObject, path: string): FieldError[] {
  const errors = [
    ...requireKeyword(tree, path, 'type', 'object', `must be object if ${embedded} is true`),
    ...validateRootFields(tree, path),
  ];
  if (isSet(tree, 'additionalProperties')) {
    errors.push(forbiddenField(child(path, 'additionalProperties'), `must not be used if ${embedded} is set`));
  }
  if (tree[preserving] !== true && !isSet(tree, 'properties')) {
    errors.push(required(child(path, 'properties'), `must not be empty if ${embedded} is true without ${preserving}`));
  }
  return errors;
}

function validateRootFields(tree: JsonObject, path: string): FieldError[] {
  return Object.entries({ kind: 'string', apiVersion: 'string', metadata: 'object' }).flatMap(([name, wanted]) => {
    const { type = '' } = propertySchema(tree, name) ?? { type: wanted };
    return type === wanted
      ? []
      : [invalid(child(at(child(path, 'properties'), name), 'type'), type, `must be ${wanted}`)];
  });
}
