/**
 * Validates which amounts of a capacity claims can request: single values, or a range with steps.
 * Models kubernetes pkg/apis/resource/validation/validation.go validateRequestPolicy.
 */

import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  invalid,
  required,
  tooMany,
} from '../../api/field-error.ts';
import { compareQuantities, formatQuantity, parseQuantity, type Quantity } from '../../api/quantity.ts';
import type { CapacityRequestPolicy } from '../devices/types.ts';

const valuesMax = 10;

export function validateRequestPolicy(policy: CapacityRequestPolicy, capacity: string, path: string): FieldError[] {
  const { validValues = [], validRange } = policy;
  if (validValues.length > 0 && validRange !== undefined) {
    const both = 'cannot specify "validValues" and "validRange" at the same time';
    return [forbiddenField(path, `exactly one policy can be specified, ${both}`)];
  }
  const name = validRange === undefined ? 'validValues' : 'validRange';
  if (validValues.length === 0 && validRange === undefined) return [];
  if (policy.default === undefined) return [required(child(path, 'default'), `required when ${name} is defined`)];
  const usual = quantityOf(policy.default);
  const most = quantityOf(capacity);
  const fieldPath = child(path, name);
  return validRange === undefined
    ? validateValues(validValues, usual, most, fieldPath)
    : validateRange(validRange, usual, most, fieldPath);
}

function validateValues(values: readonly string[], usual: Quantity, most: Quantity, path: string): FieldError[] {
  if (values.length > valuesMax) return [tooMany(path, values.length, valuesMax)];
  const errors: FieldError[] = [];
  const amounts = values.map(quantityOf);
  const repeated = duplicatesIn(amounts.map(({ nanos }) => nanos));
  for (const [index, amount] of amounts.entries()) {
    const before = amounts[index - 1];
    const fieldPath = at(path, index);
    if (before !== undefined && compareQuantities(before, amount) > 0) {
      errors.push(invalid(fieldPath, formatQuantity(amount), 'values must be sorted in ascending order'));
    }
    if (compareQuantities(amount, most) > 0) {
      const detail = `option is larger than capacity value: ${formatQuantity(most)}`;
      errors.push(invalid(fieldPath, formatQuantity(amount), detail));
    }
    if (repeated.has(index)) {
      errors.push(duplicate(fieldPath, formatQuantity(amount)));
    }
  }
  if (amounts.some(({ nanos }) => nanos === usual.nanos)) return errors;
  return [...errors, invalid(path, formatQuantity(usual), 'default value is not valid according to the requestPolicy')];
}

function validateRange(
  range: NonNullable<CapacityRequestPolicy['validRange']>,
  usual: Quantity,
  capacity: Quantity,
  path: string,
): FieldError[] {
  if (range.min === undefined) return [required(child(path, 'min'), 'required when validRange is defined')];
  const errors: FieldError[] = [];
  const refuse = (isWrong: boolean, name: string, amount: Quantity, detail: string, bound: Quantity): void => {
    if (isWrong) errors.push(invalid(child(path, name), formatQuantity(amount), `${detail}: ${formatQuantity(bound)}`));
  };
  const min = quantityOf(range.min);
  refuse(compareQuantities(min, capacity) > 0, 'min', min, 'min is larger than capacity value', capacity);
  refuse(compareQuantities(usual, min) < 0, 'default', usual, 'default is less than min', min);
  const max = range.max === undefined ? undefined : quantityOf(range.max);
  if (max !== undefined) {
    refuse(compareQuantities(min, max) > 0, 'max', min, 'min is larger than max', max);
    refuse(compareQuantities(max, capacity) > 0, 'max', max, 'max is larger than capacity value', capacity);
    refuse(compareQuantities(usual, max) > 0, 'default', usual, 'default is more than max', max);
  }
  if (range.step === undefined) return errors;
  const step = quantityOf(range.step);
  return errors.concat(
    validateStep(step, min, capacity, max === undefined ? [usual] : [usual, max], child(path, 'step')),
  );
}

function validateStep(
  step: Quantity,
  min: Quantity,
  capacity: Quantity,
  amounts: readonly Quantity[],
  path: string,
): FieldError[] {
  const text = formatQuantity(step);
  if (step.nanos <= 0n) return [invalid(path, text, 'must be greater than zero')];
  const errors: FieldError[] = [];
  const first = { ...min, nanos: min.nanos + step.nanos };
  if (compareQuantities(first, capacity) > 0) {
    const detail = `one step ${formatQuantity(first)} is larger than capacity value: ${formatQuantity(capacity)}`;
    errors.push(invalid(path, text, detail));
  }
  for (const amount of amounts) {
    if ((amount.nanos - min.nanos) % step.nanos === 0n) continue;
    const detail = `value is not a multiple of a given step (${text}) from (${formatQuantity(min)})`;
    errors.push(invalid(path, formatQuantity(amount), detail));
  }
  return errors;
}

/** Returns a quantity. The text is valid, because decoding has checked it. */
function quantityOf(text: string): Quantity {
  return parseQuantity(text) ?? { nanos: 0n, format: 'decimal' };
}
