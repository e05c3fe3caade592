/**
 * Validates the requests and limits of a container. Models kubernetes pkg/apis/core/validation
 * ValidateContainerResourceRequirements.
 */

import { at, child, type FieldError, forbiddenField, invalid, required } from '../../api/field-error.ts';
import { compareQuantities, parseQuantity, type Quantity, valueOf } from '../../api/quantity.ts';
import {
  checkedContainerResourceName,
  checkedResourceAmount,
  hugePagePrefix,
  isOvercommittable,
} from '../resource-checks.ts';
import type { ResourceRequirements } from './types.ts';

/** Returns the errors in the name of a resource. */
type ResourceNameCheck = (path: string, name: string) => readonly FieldError[];

export function validateResources(
  { limits = {}, requests = {} }: ResourceRequirements,
  path: string,
  checkName: ResourceNameCheck = checkedContainerResourceName,
): FieldError[] {
  const errors: FieldError[] = [];
  const limitPath = child(path, 'limits');
  const requestPath = child(path, 'requests');
  for (const [name, text] of Object.entries(limits)) {
    errors.push(...checkName(at(limitPath, name), name), ...validateAmount(name, text, at(limitPath, name)));
  }
  for (const [name, text] of Object.entries(requests)) {
    errors.push(...checkName(at(requestPath, name), name), ...validateAmount(name, text, at(requestPath, name)));
    errors.push(...validateRequest(name, text, limits[name], requestPath, limitPath));
  }
  const names = [...Object.keys(limits), ...Object.keys(requests)];
  const asksForPages = names.some((name) => name.startsWith(hugePagePrefix));
  if (asksForPages && !names.includes('cpu') && !names.includes('memory')) {
    errors.push(forbiddenField(path, 'HugePages require cpu or memory'));
  }
  return errors;
}

function validateAmount(name: string, text: string, path: string): FieldError[] {
  const errors = checkedResourceAmount(path, name, text);
  if (!name.startsWith(hugePagePrefix)) return errors;
  const [amount, page] = [text, name.slice(hugePagePrefix.length)].map(parseQuantity);
  const isWhole =
    amount !== undefined && page !== undefined && page.nanos > 0n && valueOf(amount) % valueOf(page) === 0;
  return isWhole ? errors : [...errors, invalid(path, text, `${text} is not positive integer multiple of ${name}`)];
}

function validateRequest(
  name: string,
  text: string,
  limit: string | undefined,
  requestPath: string,
  limitPath: string,
): FieldError[] {
  const asked = parseQuantity(text);
  const allowed: Quantity | undefined = limit === undefined ? undefined : parseQuantity(limit);
  const isElastic = isOvercommittable(name);
  if (asked === undefined) return [];
  if (allowed === undefined) {
    return isElastic ? [] : [required(limitPath, 'Limit must be set for non overcommitable resources')];
  }
  const order = compareQuantities(asked, allowed);
  if (!isElastic && order !== 0) {
    return [invalid(requestPath, text, `must be equal to ${name} limit of ${limit as string}`)];
  }
  if (order <= 0) return [];
  return [invalid(requestPath, text, `must be less than or equal to ${name} limit of ${limit as string}`)];
}
