/**
 * Validates the pod failure policy and the success policy of a Job.
 * Models kubernetes pkg/apis/batch/validation/validation.go validatePodFailurePolicy and validateSuccessPolicy.
 */

import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  duplicate,
  type FieldError,
  invalid,
  invalidWhole,
  notSupported,
  required,
  tooMany,
} from '../../api/field-error.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { checkedName, checkedNonNegative } from '../field-checks.ts';
import { countIndexes, indexesProblem, parseIndexes } from './indexes.ts';
import type { JobSpec, PodFailurePolicyRule } from './types.ts';

const rulesMax = 20;
const exitCodesMax = 255;
const conditionsMax = 20;
const actions = ['Count', 'FailIndex', 'FailJob', 'Ignore'];

export function validateFailurePolicy(spec: JobSpec, path: string): FieldError[] {
  const rules = spec.podFailurePolicy?.rules ?? [];
  const errors = rules.length > rulesMax ? [tooMany(`${path}.rules`, rules.length, rulesMax)] : [];
  for (const [index, rule] of rules.entries()) {
    const fieldPath = at(`${path}.rules`, index);
    errors.push(...validateAction(rule, spec, `${fieldPath}.action`));
    if (rule.onExitCodes !== undefined) {
      errors.push(...validateExitCodes(rule.onExitCodes, spec, `${fieldPath}.onExitCodes`));
    }
    errors.push(...validateConditions(rule, `${fieldPath}.onPodConditions`));
    const hasConditions = (rule.onPodConditions ?? []).length > 0;
    if (rule.onExitCodes !== undefined && hasConditions) {
      errors.push(invalidWhole(fieldPath, 'specifying both OnExitCodes and OnPodConditions is not supported'));
    } else if (rule.onExitCodes === undefined && !hasConditions) {
      errors.push(invalidWhole(fieldPath, 'specifying one of OnExitCodes and OnPodConditions is required'));
    }
  }
  return errors;
}

function validateAction({ action }: PodFailurePolicyRule, spec: JobSpec, path: string): FieldError[] {
  if (!action) return [required(path, `valid values: [${actions.map((each) => `"${each}"`).join(' ')}]`)];
  if (!actions.includes(action)) return [notSupported(path, action, actions)];
  if (action === 'FailIndex' && spec.backoffLimitPerIndex === undefined) {
    return [invalid(path, action, 'requires the backoffLimitPerIndex to be set')];
  }
  return [];
}

function validateExitCodes(
  { containerName, operator, values = [] }: NonNullable<PodFailurePolicyRule['onExitCodes']>,
  { template }: JobSpec,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (!operator) errors.push(required(`${path}.operator`, 'valid values: ["In" "NotIn"]'));
  else if (operator !== 'In' && operator !== 'NotIn') {
    errors.push(notSupported(`${path}.operator`, operator, ['In', 'NotIn']));
  }
  const containers = [...(template.spec.containers ?? []), ...(template.spec.initContainers ?? [])];
  if (containerName !== undefined && !containers.some(({ name }) => name === containerName)) {
    const detail = 'must be one of the container or initContainer names in the pod template';
    errors.push(invalid(`${path}.containerName`, containerName, detail));
  }
  if (values.length === 0) errors.push(invalid(`${path}.values`, values, 'at least one value is required'));
  else if (values.length > exitCodesMax) errors.push(tooMany(`${path}.values`, values.length, exitCodesMax));
  const repeated = duplicatesIn(values);
  for (const [index, code] of values.entries()) {
    const fieldPath = at(`${path}.values`, index);
    if (operator === 'In' && code === 0) errors.push(invalid(fieldPath, code, 'must not be 0 for the In operator'));
    if (repeated.has(index)) errors.push(duplicate(fieldPath, code));
  }
  if (values.some((code, index) => index > 0 && code < (values[index - 1] ?? 0))) {
    errors.push(invalid(`${path}.values`, values, 'must be ordered'));
  }
  return errors;
}

function validateConditions({ onPodConditions = [] }: PodFailurePolicyRule, path: string): FieldError[] {
  const errors = onPodConditions.length > conditionsMax ? [tooMany(path, onPodConditions.length, conditionsMax)] : [];
  const statuses = ['False', 'True', 'Unknown'];
  for (const [index, { type, status = '' }] of onPodConditions.entries()) {
    errors.push(...checkedName(`${at(path, index)}.type`, type, checkQualifiedName));
    const fieldPath = `${at(path, index)}.status`;
    if (status === '') errors.push(required(fieldPath, 'valid values: ["False" "True" "Unknown"]'));
    else if (!statuses.includes(status)) errors.push(notSupported(fieldPath, status, statuses));
  }
  return errors;
}

export function validateSuccessPolicy(spec: JobSpec, path: string): FieldError[] {
  const { successPolicy, completionMode, completions = 0 } = spec;
  if (successPolicy === undefined) return [];
  if (completionMode !== 'Indexed') return [invalid(path, successPolicy, 'requires indexed completion mode')];
  const rules = successPolicy.rules ?? [];
  if (rules.length === 0)
    return [required(`${path}.rules`, 'at least one rules must be specified when the successPolicy is specified')];
  const errors = rules.length > rulesMax ? [tooMany(`${path}.rules`, rules.length, rulesMax)] : [];
  for (const [index, { succeededIndexes, succeededCount }] of rules.entries()) {
    const fieldPath = at(`${path}.rules`, index);
    if (succeededIndexes === undefined && succeededCount === undefined) {
      errors.push(required(fieldPath, 'at least one of succeededCount or succeededIndexes must be specified'));
    }
    const problem = indexesProblem(succeededIndexes ?? '', completions);
    if (problem !== null) {
      errors.push(
        invalid(`${fieldPath}.succeededIndexes`, succeededIndexes, `error parsing succeededIndexes: ${problem}`),
      );
    }
    if (succeededCount === undefined) continue;
    errors.push(...checkedNonNegative(`${fieldPath}.succeededCount`, succeededCount));
    const limits: (readonly [number, string])[] = [[completions, 'specified completions']];
    if (succeededIndexes !== undefined) {
      const count = problem === null ? countIndexes(parseIndexes(succeededIndexes, completions)) : 0;
      limits.push([count, 'indexes in the specified succeededIndexes field']);
    }
    for (const [max, what] of limits.filter(([each]) => succeededCount > each)) {
      errors.push(
        invalid(
          `${fieldPath}.succeededCount`,
          succeededCount,
          `must be less than or equal to ${max} (the number of ${what})`,
        ),
      );
    }
  }
  return errors;
}
