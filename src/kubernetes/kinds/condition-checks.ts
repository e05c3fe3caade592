/**
 * Validates conditions of the type metav1.Condition. Models apimachinery pkg/apis/meta/v1/validation
 * ValidateConditions.
 */

import { utf8 } from '../../base/bytes.ts';
import { at, child, duplicate, type FieldError, invalid, notSupported, required, tooLong } from '../api/field-error.ts';
import { checkQualifiedName } from '../api/names.ts';
import type { Condition } from './condition.ts';
import { checkedName } from './field-checks.ts';

const reasonBytesMax = 1024;
const messageBytesMax = 32 * 1024;
const statuses = ['False', 'True', 'Unknown'];
const reasonPattern = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/;
const reasonProblem =
  "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an " +
  "alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is " +
  "'[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?')";

export function checkedConditions(path: string, conditions: readonly Condition[]): FieldError[] {
  const known = new Set<string>();
  return conditions.flatMap((condition, index) => {
    const fieldPath = at(path, index);
    const errors = known.has(condition.type) ? [duplicate(child(fieldPath, 'type'), condition.type)] : [];
    known.add(condition.type);
    return errors.concat(checkedCondition(condition, fieldPath));
  });
}

function checkedCondition(condition: Partial<Condition>, path: string): FieldError[] {
  const { type = '', status = '', observedGeneration = 0, lastTransitionTime, reason = '', message = '' } = condition;
  const errors = checkedName(child(path, 'type'), type, checkQualifiedName);
  if (!statuses.includes(status)) errors.push(notSupported(child(path, 'status'), status, statuses));
  if (observedGeneration < 0) {
    const detail = 'must be greater than or equal to zero';
    errors.push(invalid(child(path, 'observedGeneration'), observedGeneration, detail));
  }
  if ((lastTransitionTime ?? '') === '') errors.push(required(child(path, 'lastTransitionTime')));
  const reasonPath = child(path, 'reason');
  if (reason === '') errors.push(required(reasonPath));
  else if (!reasonPattern.test(reason)) errors.push(invalid(reasonPath, reason, reasonProblem));
  if (utf8(reason).length > reasonBytesMax) errors.push(tooLong(reasonPath, reasonBytesMax));
  if (utf8(message).length > messageBytesMax) errors.push(tooLong(child(path, 'message'), messageBytesMax));
  return errors;
}
