/** Validates the three kinds of access reviews. Models kubernetes pkg/apis/authorization/validation. */

import { at, child, type FieldError, invalid, required } from '../../api/field-error.ts';
import type { ObjectMeta } from '../../api/object-meta.ts';
import { parseFieldSelector } from '../../api/selectors/field-selector.ts';
import { type LabelSelectorExpression, validateRequirement } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/label-selector-parser.ts';
import { isBadRequest } from '../../api/status-errors.ts';

export interface AccessReviewSpec {
  readonly user?: string;
  readonly uid?: string;
  readonly groups?: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
  readonly resourceAttributes?: ReviewedResource;
  readonly nonResourceAttributes?: { readonly path?: string; readonly verb?: string };
}

export interface ReviewedResource {
  readonly verb?: string;
  readonly group?: string;
  readonly resource?: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly fieldSelector?: SelectorAttributes;
  readonly labelSelector?: SelectorAttributes;
}

interface SelectorAttributes {
  readonly rawSelector?: string;
  readonly requirements?: readonly LabelSelectorExpression[];
}

/** `metadata` has the namespace of the request, and none of the fields that only a server sets. */
export function validateAccessReview(kind: string, metadata: ObjectMeta, spec: AccessReviewSpec): FieldError[] {
  const { user = '', groups = [], resourceAttributes, nonResourceAttributes } = spec;
  const { namespace } = metadata;
  const isLocal = kind === 'LocalSubjectAccessReview';
  const errors = validateAttributes(spec);
  if (kind !== 'SelfSubjectAccessReview' && user === '' && groups.length === 0) {
    errors.push(invalid('spec.user', user, 'at least one of user or group must be specified'));
  }
  if (Object.keys(metadata).some((name) => name !== 'namespace' && name !== 'managedFields')) {
    errors.push(invalid('metadata', metadata, isLocal ? 'must be empty except for namespace' : 'must be empty'));
  }
  if (isLocal && resourceAttributes !== undefined && resourceAttributes.namespace !== namespace) {
    const asked = resourceAttributes.namespace ?? '';
    errors.push(invalid('spec.resourceAttributes.namespace', asked, 'must match metadata.namespace'));
  }
  if (isLocal && nonResourceAttributes !== undefined) {
    errors.push(invalid('spec.nonResourceAttributes', nonResourceAttributes, 'disallowed on this kind of request'));
  }
  return errors;
}

function validateAttributes({ resourceAttributes, nonResourceAttributes }: AccessReviewSpec): FieldError[] {
  if (resourceAttributes === undefined) {
    const detail = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
    return nonResourceAttributes === undefined ? [invalid('spec.resourceAttributes', undefined, detail)] : [];
  }
  const detail = 'cannot be specified in combination with resourceAttributes';
  return [
    ...(nonResourceAttributes === undefined
      ? []
      : [invalid('spec.nonResourceAttributes', nonResourceAttributes, detail)]),
    ...validateSelector(resourceAttributes, 'fieldSelector'),
    ...validateSelector(resourceAttributes, 'labelSelector'),
  ];
}

function validateSelector(attributes: ReviewedResource, name: 'fieldSelector' | 'labelSelector'): FieldError[] {
  if (attributes[name] === undefined) return [];
  const { rawSelector = '', requirements = [] } = attributes[name];
  const path = child('spec.resourceAttributes', name);
  const errors: FieldError[] = [];
  if (rawSelector !== '' && requirements.length > 0) {
    errors.push(invalid(child(path, 'rawSelector'), rawSelector, 'may not specified at the same time as requirements'));
  }
  if (rawSelector === '' && requirements.length === 0) {
    errors.push(
      required(child(path, 'requirements'), `when ${path} is specified, requirements or rawSelector is required`),
    );
  }
  for (const [index, requirement] of requirements.entries()) {
    const fieldPath = at(child(path, 'requirements'), index);
    if (name === 'fieldSelector' && requirement.key === '')
      errors.push(required(child(fieldPath, 'key'), 'must be specified'));
    // A newer client may send an operator that this server does not know. Fields and their values can be any text.
    const counts = ({ field }: FieldError): boolean =>
      name === 'labelSelector' ? field !== child(fieldPath, 'operator') : field === child(fieldPath, 'values');
    errors.push(...validateRequirement(requirement, fieldPath).filter(counts));
  }
  return errors;
}

/** Returns a message for each selector of a valid review that cannot restrict it, because it is not understood. */
export function ignoredSelectors({ fieldSelector = {}, labelSelector = {} }: ReviewedResource): readonly string[] {
  const isOfValue = (operator: string): boolean => operator === 'In' || operator === 'NotIn';
  const understood = {
    fieldSelector: [
      ...(isParsed(parseFieldSelector, fieldSelector) ? [] : [false]),
      ...(fieldSelector.requirements ?? []).map(({ operator, values }) => isOfValue(operator) && values?.length === 1),
    ],
    labelSelector: [
      ...(isParsed(parseLabelSelector, labelSelector) ? [] : [false]),
      ...(labelSelector.requirements ?? []).map(({ operator }) => /^(In|NotIn|Exists|DoesNotExist)$/.test(operator)),
    ],
  };
  return Object.entries(understood)
    .filter(([, parts]) => parts.includes(false))
    .map(
      ([name, parts]) =>
        `spec.resourceAttributes.${name} ${parts.includes(true) ? 'partially ' : ''}ignored due to parse error`,
    );
}

function isParsed(parse: (text: string) => unknown, { rawSelector = '' }: SelectorAttributes): boolean {
  try {
    parse(rawSelector);
    return true;
  } catch (error: unknown) {
    if (isBadRequest(error)) return false;
    throw error;
  }
}
