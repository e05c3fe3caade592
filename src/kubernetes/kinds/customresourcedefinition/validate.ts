/**
 * Validates CustomResourceDefinitions with the error messages of Kubernetes.
 * Models apiextensions-apiserver pkg/apis/apiextensions/validation/validation.go ValidateCustomResourceDefinition and
 * ValidateCustomResourceDefinitionUpdate.
 */
import type { Sliced } from '../../../base/slices.ts';
import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { checkDns1035Label, checkSubdomain } from '../../api/names.ts';
import { annotationsOf, nameOf } from '../../api/object-meta.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import { structuralSchema } from '../structural/schema.ts';
import { validateClientConfig } from '../webhookconfiguration/validate-client.ts';
import { approvalAnnotation, approvalCondition } from './approval.ts';
import {
  type CustomResourceDefinition,
  type DefinitionConversion,
  type DefinitionNames,
  type DefinitionSpec,
  hasCondition,
} from './types.ts';
import { validateLabel, validateVersions } from './validate-version.ts';

const conversionStrategies: readonly string[] = ['None', 'Webhook'];
const reviewVersions: readonly string[] = ['v1', 'v1beta1'];

/** `old` is the definition before an update. Schemas that it already has remain valid. */
export function* validateDefinition(
  definition: CustomResourceDefinition,
  old?: CustomResourceDefinition,
): Sliced<FieldError[]> {
  const { spec } = definition;
  const errors = yield* validateSpec(spec, old?.spec);
  const wanted = `${spec.names.plural}.${spec.group}`;
  if (nameOf(definition) !== wanted && nameOf(definition) !== '') {
    errors.unshift(invalid('metadata.name', nameOf(definition), 'must be spec.names.plural+"."+spec.group'));
  }
  return errors.concat(
    validateStoredVersions(definition),
    validateApproval(definition),
    old === undefined ? [] : validateImmutable(definition, old),
  );
}

function validateImmutable(definition: CustomResourceDefinition, old: CustomResourceDefinition): FieldError[] {
  const errors = [
    ...checkedImmutable('spec.group', definition.spec.group, old.spec.group),
    ...checkedImmutable('spec.names.plural', definition.spec.names.plural, old.spec.names.plural),
  ];
  if (hasCondition(old, 'Established')) {
    errors.push(...checkedImmutable('spec.scope', definition.spec.scope, old.spec.scope));
    errors.push(...checkedImmutable('spec.names.kind', definition.spec.names.kind, old.spec.names.kind));
  }
  return errors;
}

/** Validates that the spec still has every version in which objects may be stored. */
function validateStoredVersions({ spec, status }: CustomResourceDefinition): FieldError[] {
  const path = 'status.storedVersions';
  const stored = status?.storedVersions ?? [];
  if (stored.length === 0) return [invalid(path, null, 'must have at least one stored version')];
  const names = new Set(spec.versions.map(({ name }) => name));
  const errors = stored.flatMap((name, index) =>
    names.has(name) ? [] : [invalid(at(path, index), name, stillStored(name))],
  );
  // Of several versions with one name, only the first counts as stored.
  const unseen = new Set(stored);
  const missing = spec.versions.filter(({ name, storage }) => !unseen.delete(name) && storage);
  return errors.concat(missing.map(({ name }) => invalid(path, stored, `must have the storage version ${name}`)));
}

function stillStored(name: string): string {
  return (
    `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a ` +
    `storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`
  );
}

function* validateSpec(spec: DefinitionSpec, old: DefinitionSpec | undefined): Sliced<FieldError[]> {
  const errors: FieldError[] = [];
  const { group, scope, names } = spec;
  if (group === '') errors.push(required('spec.group'));
  else if (checkSubdomain(group).length > 0) errors.push(invalid('spec.group', group, checkSubdomain(group).join(',')));
  else if (!group.includes('.')) errors.push(invalid('spec.group', group, 'should be a domain with at least one dot'));
  if ((scope as string) === '') errors.push(required('spec.scope'));
  else if (scope !== 'Cluster' && scope !== 'Namespaced') {
    errors.push(notSupported('spec.scope', scope, ['Cluster', 'Namespaced']));
  }
  errors.push(...(yield* validateVersions(spec, old)));
  for (const field of ['plural', 'singular', 'kind', 'listKind'] as const) {
    if ((names[field] ?? '') === '') errors.push(required(`spec.names.${field}`));
  }
  errors.push(...validateNames(names));
  errors.push(...validateConversion(spec.conversion));
  if (spec.preserveUnknownFields === true) {
    const detail =
      'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
    errors.push(invalid('spec.preserveUnknownFields', true, detail));
    if (spec.versions.some(({ schema }) => structuralSchema(schema?.openAPIV3Schema ?? {}).hasDefaults)) {
      errors.push(invalid('spec.preserveUnknownFields', true, 'must be false in order to use defaults in the schema'));
    }
    const { strategy = 'None' } = spec.conversion ?? {};
    if (strategy !== 'None') {
      errors.push(invalid('spec.conversion.strategy', strategy, 'must be None if spec.preserveUnknownFields is true'));
    }
  }
  return errors;
}

function validateNames(names: DefinitionNames): FieldError[] {
  const path = 'spec.names';
  const errors: FieldError[] = [];
  const { plural, singular = '', kind, listKind = '' } = names;
  for (const [field, text] of [
    ['plural', plural],
    ['singular', singular],
  ] as const) {
    if (text !== '') errors.push(...validateLabel(child(path, field), text));
  }
  for (const [field, text] of [
    ['kind', kind],
    ['listKind', listKind],
  ] as const) {
    const problems = text === '' ? [] : checkDns1035Label(text.toLowerCase());
    if (problems.length > 0) {
      errors.push(
        invalid(child(path, field), text, `may have mixed case, but should otherwise match: ${problems.join(',')}`),
      );
    }
  }
  for (const field of ['shortNames', 'categories'] as const) {
    for (const [index, text] of (names[field] ?? []).entries()) {
      errors.push(...validateLabel(at(child(path, field), index), text));
    }
  }
  if (listKind !== '' && listKind === kind) {
    errors.push(invalid(child(path, 'listKind'), listKind, 'kind and listKind may not be the same'));
  }
  return errors;
}

/** The messages use the field names of the internal version of Kubernetes. */
function validateConversion(conversion: DefinitionConversion | undefined): FieldError[] {
  if (conversion === undefined) return [];
  const { strategy, webhook: { clientConfig, conversionReviewVersions: versions = [] } = {} } = conversion;
  const [path, clientPath, versionsPath] = ['strategy', 'webhookClientConfig', 'conversionReviewVersions'].map(
    (name) => `spec.conversion.${name}`,
  ) as [string, string, string];
  if (strategy === 'Webhook') {
    const errors =
      clientConfig === undefined
        ? [required(clientPath, 'required when strategy is set to Webhook')]
        : validateClientConfig(clientConfig, clientPath);
    return errors.concat(validateReviewVersions(versions, versionsPath));
  }
  const unused = 'should not be set when strategy is not set to Webhook';
  return [
    ...(strategy === 'None'
      ? []
      : [strategy === '' ? required(path) : notSupported(path, strategy, conversionStrategies)]),
    ...(clientConfig === undefined ? [] : [forbiddenField(clientPath, unused)]),
    ...(versions.length === 0 ? [] : [forbiddenField(versionsPath, unused)]),
  ];
}

function validateReviewVersions(versions: readonly string[], path: string): FieldError[] {
  if (versions.length === 0) return [required(path)];
  const errors = versions.flatMap((version, index) =>
    versions.indexOf(version) < index
      ? [invalid(at(path, index), version, 'duplicate version')]
      : checkedName(at(path, index), version, checkDns1035Label),
  );
  if (versions.some((version) => reviewVersions.includes(version))) return errors;
  return [...errors, invalid(path, versions, `must include at least one of ${reviewVersions.join(', ')}`)];
}

function validateApproval(definition: CustomResourceDefinition): FieldError[] {
  const { reason, message = '' } = approvalCondition(definition) ?? {};
  const path = `metadata.annotations[${approvalAnnotation}]`;
  if (reason === 'MissingAnnotation') return [required(path, message)];
  return reason === 'InvalidAnnotation' ? [invalid(path, annotationsOf(definition)[approvalAnnotation], message)] : [];
}
