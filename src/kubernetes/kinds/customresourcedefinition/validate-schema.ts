/**
 * Validates the OpenAPI schema of one version of a CustomResourceDefinition. The functions walk the JSONSchemaProps
 * tree as the client sent it. Defaults are checked only in a structural schema, and expressions only if the defaults
 * are valid, too.
 * Models apiextensions-apiserver pkg/apis/apiextensions/validation validateCustomResourceDefinitionValidation.
 */

import type { Sliced } from '../../../base/slices.ts';
import { child, type FieldError, forbiddenField, invalid } from '../../api/field-error.ts';
import type { JsonObject } from '../../api/json/json.ts';
import { jsonText } from '../../api/json/json-text.ts';
import { isSet } from './schema-tree.ts';
import { validateDefaults } from './validate-default.ts';
import { validateExpressions } from './validate-expressions.ts';
import { unsupportedKeyword, validateKeywords } from './validate-keywords.ts';
import { validateStructure } from './validate-structure.ts';

/** The keywords that the root can have if the status is a subresource, with their names in the message. */
const rootKeywords =
  'Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern ' +
  'MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields ' +
  'XValidations';

/**
 * Returns all errors in the schema at `path`, which must be the schema of a whole object. `stored` has the expressions
 * of the definition before an update.
 */
export function* validateSchema(
  tree: JsonObject,
  path: string,
  hasStatus = false,
  stored: ReadonlySet<string> = new Set(),
): Sliced<FieldError[]> {
  // The size of the schema is reported as the work done by each walk over it, so that the caller can pause in between.
  const { length } = jsonText(tree);
  const root = hasStatus ? validateRootWithStatus(tree, path) : [];
  if (tree['nullable'] === true)
    root.push(forbiddenField(child(path, 'nullable'), 'nullable cannot be true at the root'));
  const keywords = validateKeywords(tree, path);
  yield length;
  const unsupported = unsupportedKeyword(tree);
  if (unsupported !== undefined) {
    const errors = [...root, ...keywords];
    return errors.length > 0 ? errors : [invalid(path, '', `OpenAPIV3Schema '${unsupported}' is not supported`)];
  }
  const structure = validateStructure(tree, path);
  yield length;
  const basics = structure.length > 0 ? structure : validateDefaults(tree, path);
  yield length;
  const expressions = basics.length > 0 ? [] : yield* validateExpressions(tree, path, keywords, stored);
  return [...root, ...basics, ...keywords, ...expressions];
}

/** A write to the status is validated against its own schema alone, so nothing else may restrict the status. */
function validateRootWithStatus(tree: JsonObject, path: string): FieldError[] {
  const condition = 'at the root of the schema if the status subresource is enabled';
  const { type = 'object' } = tree;
  if (type !== 'object')
    return [invalid(child(path, 'type'), type, `only "object" is allowed as the type ${condition}`)];
  const allowed = rootKeywords.toLowerCase().split(' ');
  const isAllowed = (name: string): boolean => allowed.includes(name.replaceAll(/kubernetes|-/g, '').toLowerCase());
  if (Object.keys(tree).every((name) => isAllowed(name) || !isSet(tree, name))) return [];
  return [invalid(path, tree, `only [${rootKeywords}] fields are allowed ${condition}`)];
}
