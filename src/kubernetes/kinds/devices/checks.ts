/**
 * Checks for ResourceClaims, DeviceClasses and ResourceSlices. Models kubernetes
 * pkg/apis/resource/validation/validation.go.
 */

import { utf8 } from '../../../base/bytes.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  invalid,
  notSupported,
  required,
  tooLong,
  tooMany,
} from '../../api/field-error.ts';
import { equalSemantic, isJsonObject, type Json } from '../../api/json/json.ts';
import { jsonText } from '../../api/json/json-text.ts';
import { checkLabel, checkLabelValue, checkQualifiedName, checkSubdomain } from '../../api/names.ts';
import { checkedName } from '../field-checks.ts';
import { compileSelector, selectorCost, selectorCostMax } from './selector.ts';
import type { DeviceConfiguration, DeviceSelector, DeviceTaintEffect, DeviceToleration } from './types.ts';

const domainBytesMax = 63;
const identifierBytesMax = 32;
const poolBytesMax = 253;
const expressionBytesMax = 10 * 1024;
export const parametersBytesMax = 10 * 1024;
const selectorsMax = 32;
export const configurationsMax = 32;
const conditionsMax = 4;
const tolerationsMax = 16;

export const taintEffects: readonly DeviceTaintEffect[] = ['NoExecute', 'NoSchedule', 'None'];
const identifierProblem =
  "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' " +
  "(e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')";

type ItemCheck<T> = (item: T, path: string) => readonly FieldError[];

/** Checks each item of a list. If the list is too long, only its length is reported. */
export function checkedItems<T>(
  path: string,
  items: readonly T[] | undefined,
  countMax: number,
  check: ItemCheck<T>,
): FieldError[] {
  if (items === undefined) return [];
  if (items.length > countMax) return [tooMany(path, items.length, countMax)];
  return items.flatMap((item, index) => check(item, at(path, index)));
}

/** Does the same as `checkedItems`, and also checks that the keys of the items are different. */
export function checkedSet<T>(
  path: string,
  items: readonly T[] | undefined,
  countMax: number,
  check: ItemCheck<T>,
  keyOf: (item: T) => string,
): FieldError[] {
  const errors = checkedItems(path, items, countMax, check);
  if (items === undefined || items.length > countMax) return errors;
  const known = new Set<string>();
  for (const [index, item] of items.entries()) {
    const key = keyOf(item);
    if (known.has(key)) errors.push(duplicate(at(path, index), key));
    known.add(key);
  }
  return errors;
}

export function checkedDriver(path: string, driver = ''): FieldError[] {
  if (driver === '') return [required(path)];
  const errors = utf8(driver).length > domainBytesMax ? [tooLong(path, domainBytesMax)] : [];
  return errors.concat(checkSubdomain(driver.toLowerCase()).map((problem) => invalid(path, driver, problem)));
}

/** Checks the name of a pool. It consists of DNS subdomains, which are separated by slashes. */
export function checkedPool(path: string, pool = ''): FieldError[] {
  if (pool === '') return [required(path)];
  const errors = utf8(pool).length > poolBytesMax ? [tooLong(path, poolBytesMax)] : [];
  return errors.concat(pool.split('/').flatMap((part) => checkedName(path, part, checkSubdomain)));
}

export function checkedLabel(path: string, name = ''): FieldError[] {
  return checkedName(path, name, checkLabel);
}

/** Checks the name of an attribute or a capacity, with or without a domain. */
export function checkedDeviceName(path: string, name: string): FieldError[] {
  const [domain = '', identifier, ...rest] = name.split('/');
  if (identifier === undefined) return checkedIdentifier(path, domain);
  if (rest.length > 0) return [invalid(path, name, 'must not contain more than one slash')];
  return [
    ...(domain === '' ? [invalid(path, '', 'the domain must not be empty')] : checkedDriver(path, domain)),
    ...(identifier === '' ? [invalid(path, '', 'the name must not be empty')] : checkedIdentifier(path, identifier)),
  ];
}

export function checkedFullName(path: string, name: string): FieldError[] {
  const errors = checkedDeviceName(path, name);
  if (name.includes('/')) return errors;
  return [...errors, invalid(path, name, 'a fully qualified name must be a domain and a name separated by a slash')];
}

function checkedIdentifier(path: string, name: string): FieldError[] {
  const errors = utf8(name).length > identifierBytesMax ? [tooLong(path, identifierBytesMax)] : [];
  return /^[A-Za-z_]\w*$/.test(name) ? errors : [...errors, invalid(path, name, identifierProblem)];
}

/**
 * `former` contains the stored selectors. If they are equal, they are not compiled again, so that selectors which were
 * valid before remain valid.
 */
export function checkedSelectors(
  path: string,
  selectors: readonly DeviceSelector[] | undefined,
  former?: readonly DeviceSelector[],
): FieldError[] {
  const isStored = former !== undefined && equalSemantic(selectors, former);
  return checkedItems(path, selectors, selectorsMax, ({ cel }, fieldPath) => {
    if (cel === undefined) return [required(child(fieldPath, 'cel'))];
    return isStored ? [] : checkedExpression(child(child(fieldPath, 'cel'), 'expression'), cel.expression);
  });
}

function checkedExpression(path: string, expression: string): FieldError[] {
  if (utf8(expression).length > expressionBytesMax) return [tooLong(path, expressionBytesMax)];
  const compiled = compileSelector(expression);
  if (compiled.type === 'malformed') return [invalid(path, expression, compiled.message)];
  return selectorCost(compiled.program) > selectorCostMax
    ? [forbiddenField(path, 'too complex, exceeds cost limit')]
    : [];
}

export function checkedConfiguration(path: string, { opaque }: DeviceConfiguration): FieldError[] {
  const fieldPath = child(path, 'opaque');
  if (opaque === undefined) return [required(fieldPath)];
  return [
    ...checkedDriver(child(fieldPath, 'driver'), opaque.driver),
    ...checkedParameters(child(fieldPath, 'parameters'), opaque.parameters, parametersBytesMax),
  ];
}

/** Checks parameters that only the driver understands. They must be an object of limited size. */
export function checkedParameters(path: string, parameters: Json | undefined, bytesMax: number): FieldError[] {
  if (parameters === undefined || parameters === null) return [required(path)];
  if (utf8(jsonText(parameters)).length > bytesMax) return [tooLong(path, bytesMax)];
  return isJsonObject(parameters) ? [] : [invalid(path, '<value omitted>', 'must be a valid JSON object')];
}

export function checkedTolerations(path: string, tolerations: readonly DeviceToleration[] | undefined): FieldError[] {
  return checkedItems(path, tolerations, tolerationsMax, checkedToleration);
}

function checkedToleration(toleration: DeviceToleration, path: string): FieldError[] {
  const { key = '', operator = '', value = '', effect } = toleration;
  const errors = key === '' ? [] : checkedName(child(path, 'key'), key, checkQualifiedName);
  const operatorPath = child(path, 'operator');
  const valuePath = child(path, 'value');
  if (operator === 'Exists') {
    if (value !== '') errors.push(invalid(valuePath, value, 'must be empty for operator `Exists`'));
  } else if (operator === 'Equal') errors.push(...checkedName(valuePath, value, checkLabelValue));
  else
    errors.push(operator === '' ? required(operatorPath) : notSupported(operatorPath, operator, ['Equal', 'Exists']));
  if (effect !== undefined && !taintEffects.includes(effect)) {
    errors.push(notSupported(child(path, 'effect'), effect, taintEffects));
  }
  return errors;
}

interface Binding {
  readonly bindingConditions?: readonly string[];
  readonly bindingFailureConditions?: readonly string[];
}

/**
 * Checks the conditions that a driver reports before a pod can use a device. Conditions for success and for failure
 * must both be present or both be absent, and they must differ.
 */
export function checkedBinding(path: string, binding: Binding): FieldError[] {
  const { bindingConditions: awaited = [], bindingFailureConditions: feared = [] } = binding;
  const awaitedPath = child(path, 'bindingConditions');
  const fearedPath = child(path, 'bindingFailureConditions');
  const check: ItemCheck<string> = (name, fieldPath) => checkedName(fieldPath, name, checkQualifiedName);
  const errors = [
    ...checkedSet(awaitedPath, awaited, conditionsMax, check, String),
    ...checkedSet(fearedPath, feared, conditionsMax, check, String),
  ];
  for (const [index, name] of feared.entries()) {
    if (!awaited.includes(name)) continue;
    errors.push(
      invalid(at(fearedPath, index), name, 'bindingFailureConditions must not overlap with bindingConditions'),
    );
  }
  if (awaited.length === 0 && feared.length > 0) {
    errors.push(invalid(awaitedPath, awaited, 'bindingConditions are required to use bindingFailureConditions'));
  }
  if (feared.length === 0 && awaited.length > 0) {
    errors.push(invalid(fearedPath, feared, 'bindingFailureConditions are required to use bindingConditions'));
  }
  return errors;
}

/** Checks a field that must be true or absent. */
export function checkedTruth(path: string, value: boolean | undefined): FieldError[] {
  return value === false ? [invalid(path, value, 'must be either unset or set to true')] : [];
}
