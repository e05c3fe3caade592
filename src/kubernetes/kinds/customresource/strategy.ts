/**
 * The rules for creating and changing custom resources.
 * Models apiextensions-apiserver pkg/registry/customresource strategy.go and status_strategy.go.
 */

import { type FieldError, invalid } from '../../api/field-error.ts';
import { fieldOf, type JsonObject, type Mutable } from '../../api/json/json.ts';
import type { AnyObject } from '../../api/object-meta.ts';
import { objectOf, treeOf } from '../../api/object-tree.ts';
import { validateMetadata } from '../object-meta-rules.ts';
import { allMetadata, type RestStrategy } from '../rest-strategy.ts';
import { validateEmbedded } from '../structural/embedded.ts';
import { validateListTypes } from '../structural/list-types.ts';
import { validateValue } from '../structural/validate-value.ts';
import { validateScaleFields } from './scale-fields.ts';
import type { CustomVersion } from './version.ts';

export function customStrategy(version: CustomVersion): RestStrategy<AnyObject> {
  return {
    hasGeneration: true,
    needsVersion: true,
    keptByStatus: allMetadata,
    allowsAnyFinalizer: true,
    comparesValues: true,
    hasFreeForm: true,
    allowsCreateOnUpdate: false,
    keepsStatusOnCreate: true,
    fieldLabels: version.selectable.map(({ label }) => label),
    selectableFields: (object) => version.fieldsOf(object),
    prepareForCreate(object) {
      if (version.hasStatus) delete (object as Mutable<AnyObject>).status;
    },
    validateCreate: (object) => validateAgainst(version, object),
    validateUpdate: (object, old, _features, warnings) => validateAgainst(version, object, old, warnings),
    validateStatusUpdate: (object, old, { warnings }) => validateStatus(version, object, old, warnings),
  };
}

/**
 * Validates an object against its schema. The metadata is validated as for every kind, but the schema can restrict the
 * name.
 */
function validateAgainst(
  version: CustomVersion,
  object: AnyObject,
  old?: AnyObject,
  warnings?: Set<string>,
): FieldError[] {
  const { schema, scale } = version;
  const tree = treeOf(object);
  const former = old === undefined ? undefined : treeOf(old);
  const errors = [
    ...validateValue(tree, schema, '', former),
    ...validateScaleFields(scale, 'object', tree, former),
    ...validateEmbedded(tree, schema, ''),
  ];
  return withListsAndRules(errors, version, tree, former, warnings);
}

function validateStatus(
  version: CustomVersion,
  object: AnyObject,
  old: AnyObject,
  warnings?: Set<string>,
): FieldError[] {
  const tree = treeOf(object);
  const former = treeOf(old);
  const status = fieldOf(tree, 'status');
  const schema = version.schema.properties.get('status');
  // An applied null is no change of an absent status.
  const before = former['status'] ?? null;
  const errors = [
    ...(status === undefined || schema === undefined ? [] : validateValue(status, schema, 'status', before)),
    ...validateScaleFields(version.scale, 'status', tree, former),
  ];
  return withListsAndRules(errors, version, tree, former, warnings);
}

/** An object that already has duplicates in any list can have more of them. */
function withListsAndRules(
  found: readonly FieldError[],
  { info, schema, rules }: CustomVersion,
  tree: JsonObject,
  former: JsonObject | undefined,
  warnings: Set<string> | undefined,
): FieldError[] {
  const duplicates = validateListTypes(tree, schema);
  const isKnown = duplicates.length > 0 && former !== undefined && validateListTypes(former, schema).length > 0;
  const errors = found.concat(isKnown ? [] : duplicates);
  if (!schema.hasRules) return errors;
  const ofMetadata = validateMetadata(objectOf(tree), info.isNamespaced, () => []);
  if ([...errors, ...ofMetadata].some(({ reason }) => structural.has(reason)))
    return [...errors, invalid('<nil>', null, unchecked)];
  return errors.concat(rules.check(tree, schema, former, '', { warnings }));
}

/** Rules are not evaluated if the object has one of these faults, because they rely on its structure. */
const structural: ReadonlySet<FieldError['reason']> = new Set([
  'FieldValueNotSupported',
  'FieldValueRequired',
  'FieldValueTooLong',
  'FieldValueTooMany',
  'FieldValueTypeInvalid',
]);
const unchecked =
  'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation';
