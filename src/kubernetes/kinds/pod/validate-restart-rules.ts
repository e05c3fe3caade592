/** Validates the restart rules of containers. Models kubernetes pkg/apis/core/validation of restartPolicyRules. */

import { at, child, type FieldError, notSupported, required, tooMany } from '../../api/field-error.ts';
import { checkedChoice } from '../field-checks.ts';
import type { Container, ContainerRestartRule } from './types.ts';

const rulesMax = 20;
const exitCodesMax = 255;
const actions = ['Restart', 'RestartAllContainers'];
const operators = ['In', 'NotIn'];
const restartPolicies = ['Always', 'Never', 'OnFailure'];

/** Validates restart rules. They are exceptions to the restart policy, so the container must also have one. */
export function validateRestartRules(container: Container, path: string): FieldError[] {
  const rules = container.restartPolicyRules ?? [];
  const errors = checkedChoice(child(path, 'restartPolicy'), container.restartPolicy, restartPolicies);
  if (rules.length === 0) return errors;
  const fieldPath = child(path, 'restartPolicyRules');
  if (container.restartPolicy === undefined) {
    errors.push(required(child(path, 'restartPolicy'), 'must specify restartPolicy when restart rules are used'));
  }
  if (rules.length > rulesMax) errors.push(tooMany(fieldPath, rules.length, rulesMax));
  return errors.concat(rules.flatMap((rule, index) => validateRule(rule, at(fieldPath, index))));
}

function validateRule({ action = '', exitCodes }: ContainerRestartRule, path: string): FieldError[] {
  const fieldPath = child(path, 'exitCodes');
  const errors = actions.includes(action) ? [] : [notSupported(child(path, 'action'), action, actions)];
  if (exitCodes === undefined) return [...errors, required(fieldPath, 'must be specified')];
  const { operator = '', values = [] } = exitCodes;
  if (!operators.includes(operator)) errors.push(notSupported(child(fieldPath, 'operator'), operator, operators));
  if (values.length > exitCodesMax) errors.push(tooMany(child(fieldPath, 'values'), values.length, exitCodesMax));
  return errors;
}
