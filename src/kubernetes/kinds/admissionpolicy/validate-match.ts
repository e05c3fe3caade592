/**
 * Validates the rules that select requests for a webhook or a policy.
 * Models kubernetes pkg/apis/admissionregistration/validation/validation.go.
 */

import { duplicatesIn } from '../../../base/repeats.ts';
import type { Variables } from '../../api/cel/check.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  invalid,
  notSupported,
  required,
  tooMany,
} from '../../api/field-error.ts';
import { checkPathSegment, checkQualifiedName } from '../../api/names.ts';
import { validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { checkedName } from '../field-checks.ts';
import { compileAdmission } from './expressions.ts';
import type { MatchCondition, MatchResources, RuleWithOperations } from './match-types.ts';

const operations = ['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'];
export const matchPolicies = ['Equivalent', 'Exact'];
export const failurePolicies = ['Fail', 'Ignore'];
export const reinvocationPolicies = ['IfNeeded', 'Never'];
const scopes = ['*', 'Cluster', 'Namespaced'];
const conditionsMax = 64;

export function validateMatchResources(match: MatchResources, path: string): FieldError[] {
  const { matchPolicy, namespaceSelector, objectSelector, resourceRules = [], excludeResourceRules = [] } = match;
  const errors: FieldError[] = [];
  if (matchPolicy === undefined) errors.push(required(child(path, 'matchPolicy')));
  else if (!matchPolicies.includes(matchPolicy)) {
    errors.push(notSupported(child(path, 'matchPolicy'), matchPolicy, matchPolicies));
  }
  for (const [name, selector] of Object.entries({ namespaceSelector, objectSelector })) {
    if (selector === undefined) errors.push(required(child(path, name)));
    else errors.push(...validateLabelSelector(selector, child(path, name)));
  }
  for (const [name, rules] of Object.entries({ resourceRules, excludeResourceRules })) {
    errors.push(...rules.flatMap((rule, index) => validateNamedRule(rule, at(child(path, name), index))));
  }
  return errors;
}

function validateNamedRule(rule: RuleWithOperations, path: string): FieldError[] {
  const names = rule.resourceNames ?? [];
  const repeated = duplicatesIn(names);
  const errors = names.flatMap((name, index) => {
    const fieldPath = at(child(path, 'resourceNames'), index);
    const own = checkedName(fieldPath, name, checkPathSegment);
    return repeated.has(index) ? [...own, duplicate(fieldPath, name)] : own;
  });
  return [...errors, ...validateRule(rule, path)];
}

export function validateRule(rule: RuleWithOperations, path: string): FieldError[] {
  const { apiVersions = [], scope } = rule;
  const errors = validateList(rule.operations, child(path, 'operations'), 'operations');
  for (const [index, operation] of (rule.operations ?? []).entries()) {
    if (!operations.includes(operation)) {
      errors.push(notSupported(at(child(path, 'operations'), index), operation, operations));
    }
  }
  errors.push(...validateList(rule.apiGroups, child(path, 'apiGroups'), 'API groups'));
  errors.push(...validateList(apiVersions, child(path, 'apiVersions'), 'API versions'));
  for (const [index, version] of apiVersions.entries()) {
    if (version === '') errors.push(required(at(child(path, 'apiVersions'), index)));
  }
  errors.push(...validateResources(rule.resources ?? [], child(path, 'resources')));
  if (scope !== undefined && !scopes.includes(scope)) errors.push(notSupported(child(path, 'scope'), scope, scopes));
  return errors;
}

/** Validates a list of names. A star matches everything, so it must be the only item. */
function validateList(values: readonly string[] = [], path: string, what: string): FieldError[] {
  if (values.length === 0) return [required(path)];
  if (values.length === 1 || !values.includes('*')) return [];
  return [invalid(path, values, `if '*' is present, must not specify other ${what}`)];
}

function validateResources(resources: readonly string[], path: string): FieldError[] {
  if (resources.length === 0) return [required(path)];
  const errors = resources.flatMap((each, index) => {
    if (each === '') return [required(at(path, index))];
    const [resource, subresource] = each.split('/');
    if (subresource === undefined) return [];
    const before = new Set(resources.slice(0, index));
    return [`${resource}/*`, `*/${subresource}`]
      .filter((wide) => before.has(wide))
      .map((wide) => invalid(at(path, index), each, `if '${wide}' is present, must not specify ${each}`));
  });
  if (resources.length > 1 && resources.includes('*/*')) {
    errors.push(invalid(path, resources, "if '*/*' is present, must not specify other resources"));
  }
  // Kubernetes only looks at the last resource that has no subresource.
  if (resources.includes('*') && resources.findLast((each) => each !== '' && !each.includes('/')) !== '*') {
    const detail = "if '*' is present, must not specify other resources without subresources";
    errors.push(invalid(path, resources, detail));
  }
  return errors;
}

/** `known` contains the variables that the expressions can use. */
export function validateMatchConditions(
  conditions: readonly MatchCondition[],
  path: string,
  known: Variables,
): FieldError[] {
  const errors = conditions.length > conditionsMax ? [tooMany(path, conditions.length, conditionsMax)] : [];
  const names = new Set<string>();
  for (const [index, { name = '', expression = '' }] of conditions.entries()) {
    const fieldPath = at(path, index);
    errors.push(...validateExpression(expression.trim(), child(fieldPath, 'expression'), known, ['bool']));
    if (name === '') errors.push(required(child(fieldPath, 'name')));
    else errors.push(...checkedName(child(fieldPath, 'name'), name, checkQualifiedName));
    if (names.has(name)) errors.push(duplicate(child(fieldPath, 'name'), name));
    if (name !== '') names.add(name);
  }
  return errors;
}

/** `wanted` contains the allowed types of the result. If it is empty, any type is allowed. */
export function validateExpression(
  expression: string,
  path: string,
  known: Variables,
  wanted: readonly string[],
  problem = '',
): FieldError[] {
  if (expression.trim() === '') return [required(path, problem)];
  const compiled = compileAdmission(expression, known, wanted);
  return compiled.type === 'program' ? [] : [invalid(path, expression, compiled.message)];
}
