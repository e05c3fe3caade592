/**
 * Label selectors: the compiled form, the text form, and the type LabelSelector in objects. label-selector-parser.ts
 * parses the text form.
 * Models apimachinery pkg/labels/selector.go and pkg/apis/meta/v1/helpers.go LabelSelectorAsSelector.
 */

import { at, child, type FieldError, forbiddenField, invalid, required } from '../field-error.ts';
import { checkLabelValue, checkQualifiedName } from '../names.ts';
import type { StringMap } from '../object-meta.ts';

export type LabelOperator = 'in' | 'notin' | '=' | '!=' | 'exists' | '!' | 'gt' | 'lt';

export interface LabelRequirement {
  readonly key: string;
  readonly operator: LabelOperator;
  /** Distinct values in ascending order. There is one for `=`, `!=`, `gt`, `lt`, and none for `exists` and `!`. */
  readonly values: readonly string[];
}

/** A selector matches if all requirements are met. They are sorted by key. An empty selector matches everything. */
export interface LabelSelector {
  readonly requirements: readonly LabelRequirement[];
}

/** The type LabelSelector in objects. */
export interface LabelSelectorSpec {
  readonly matchLabels?: StringMap;
  readonly matchExpressions?: readonly LabelSelectorExpression[];
}

export interface LabelSelectorExpression {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values?: readonly string[];
}

/**
 * A selector that matches nothing, for objects without a selector. It requires the key `''`, which no object can have.
 */
export const nothing: LabelSelector = { requirements: [{ key: '', operator: 'exists', values: [] }] };

/**
 * Returns the value of a label, or undefined. Only own properties count, because a label can have a key such as
 * `constructor`.
 */
export function labelOf(labels: StringMap, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

/** Returns whether `labels` meet all requirements. */
export function matchesLabels(selector: LabelSelector, labels: StringMap): boolean {
  // Labels that are not validated yet can have the empty key.
  return selector !== nothing && selector.requirements.every((requirement) => meetsRequirement(requirement, labels));
}

function meetsRequirement(requirement: LabelRequirement, labels: StringMap): boolean {
  const { key, operator, values } = requirement;
  const value = labelOf(labels, key);
  switch (operator) {
    case 'exists':
      return value !== undefined;
    case '!':
      return value === undefined;
    case 'in':
    case '=':
      return value !== undefined && values.includes(value);
    case 'notin':
    case '!=':
      return value === undefined || !values.includes(value);
    case 'gt':
    case 'lt': {
      if (value === undefined || !isInteger(value)) return false;
      const bound = BigInt(values[0] as string);
      return operator === 'gt' ? BigInt(value) > bound : BigInt(value) < bound;
    }
  }
}

/** Returns whether `text` is an integer that the operators `gt` and `lt` accept. */
export function isInteger(text: string): boolean {
  return /^-?\d+$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
}

/** Makes a selector from requirements in any order. */
export function labelSelector(requirements: readonly LabelRequirement[]): LabelSelector {
  return inOrder(requirements.map((requirement) => ({ ...requirement, values: [...new Set(requirement.values)] })));
}

function inOrder(requirements: readonly LabelRequirement[]): LabelSelector {
  const normal = requirements.map((requirement) => ({ ...requirement, values: requirement.values.toSorted() }));
  return { requirements: normal.sort((left, right) => (left.key < right.key ? -1 : Number(left.key > right.key))) };
}

/** Formats a selector, so that parsing the text gives an equal selector. */
export function formatLabelSelector(selector: LabelSelector): string {
  return selector.requirements.map(formatRequirement).join(',');
}

function formatRequirement({ key, operator, values }: LabelRequirement): string {
  switch (operator) {
    case 'exists':
      return key;
    case '!':
      return `!${key}`;
    case 'in':
    case 'notin':
      // `()` would be an empty set, which is invalid. `(,)` is the set with the empty value.
      return `${key} ${operator} (${values.length === 1 && values[0] === '' ? ',' : values.join(',')})`;
    case 'gt':
      return `${key}>${values[0] as string}`;
    case 'lt':
      return `${key}<${values[0] as string}`;
    default:
      return `${key}${operator}${values[0] as string}`;
  }
}

/** Makes a selector from `key=value` pairs, as in spec.selector of a Service. */
export function labelSelectorOfMap(labels: StringMap): LabelSelector {
  return labelSelector(Object.entries(labels).map(([key, value]) => ({ key, operator: '=', values: [value] })));
}

/**
 * Compiles a LabelSelector of an object. Without a selector, nothing matches; an empty selector matches everything.
 * `spec` must be valid.
 */
export function compileLabelSelector(spec: LabelSelectorSpec | undefined): LabelSelector {
  if (spec === undefined) return nothing;
  const operators = { In: 'in', NotIn: 'notin', Exists: 'exists', DoesNotExist: '!' } as const;
  const requirements = Object.entries(spec.matchLabels ?? {}).map(
    ([key, value]): LabelRequirement => ({ key, operator: '=', values: [value] }),
  );
  for (const { key, operator, values } of spec.matchExpressions ?? []) {
    requirements.push({ key, operator: operators[operator], values: values ?? [] });
  }
  return inOrder(requirements);
}

/** Validates the LabelSelector at `path`. */
export function validateLabelSelector(spec: LabelSelectorSpec, path: string): FieldError[] {
  const errors = validateLabels(spec.matchLabels ?? {}, child(path, 'matchLabels'));
  for (const [index, expression] of (spec.matchExpressions ?? []).entries()) {
    errors.push(...validateRequirement(expression, at(child(path, 'matchExpressions'), index)));
  }
  return errors;
}

/** Validates the keys and values of the labels at `path`. */
export function validateLabels(labels: StringMap, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [key, value] of Object.entries(labels)) {
    errors.push(...checkQualifiedName(key).map((problem) => invalid(path, key, problem)));
    errors.push(...checkLabelValue(value).map((problem) => invalid(path, value, problem)));
  }
  return errors;
}

export function validateRequirement(expression: LabelSelectorExpression, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const values = expression.values ?? [];
  switch (expression.operator) {
    case 'In':
    case 'NotIn':
      if (values.length === 0) {
        errors.push(required(child(path, 'values'), "must be specified when `operator` is 'In' or 'NotIn'"));
      }
      break;
    case 'Exists':
    case 'DoesNotExist':
      if (values.length > 0) {
        const detail = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
        errors.push(forbiddenField(child(path, 'values'), detail));
      }
      break;
    default:
      errors.push(invalid(child(path, 'operator'), expression.operator, 'not a valid selector operator'));
  }
  const key = expression.key ?? '';
  errors.push(...checkQualifiedName(key).map((problem) => invalid(child(path, 'key'), key, problem)));
  for (const [index, value] of values.entries()) {
    const fieldPath = at(child(path, 'values'), index);
    errors.push(...checkLabelValue(value).map((problem) => invalid(fieldPath, value, problem)));
  }
  return errors;
}
