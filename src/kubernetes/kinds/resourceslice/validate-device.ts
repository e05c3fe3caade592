/**
 * Validates a device in a ResourceSlice. Models kubernetes pkg/apis/resource/validation/validation.go validateDevice.
 */

import { utf8 } from '../../../base/bytes.ts';
import {
  at,
  child,
  type FieldError,
  forbiddenField,
  invalid,
  notSupported,
  required,
  tooLong,
  tooMany,
} from '../../api/field-error.ts';
import { checkLabelValue, checkQualifiedName } from '../../api/names.ts';
import {
  checkedBinding,
  checkedDeviceName,
  checkedItems,
  checkedLabel,
  checkedSet,
  taintEffects,
} from '../devices/checks.ts';
import type { Counters, Device, DeviceAttribute, DeviceTaint } from '../devices/types.ts';
import { checkedName, isSemanticVersion } from '../field-checks.ts';
import { validateRequestPolicy } from './validate-request-policy.ts';

const factsMax = 32;
const valueBytesMax = 64;
const taintsMax = 16;
const consumptionsMax = 2;
const countersMax = 32;

export function validateDevice(device: Device, path: string): FieldError[] {
  const { name, attributes = {}, capacity = {}, taints, consumesCounters, allowMultipleAllocations } = device;
  const errors = checkedLabel(child(path, 'name'), name);
  const factCount = Object.keys(attributes).length + Object.keys(capacity).length;
  if (factCount > factsMax) {
    const detail = `the total number of attributes and capacities must not exceed ${factsMax}`;
    errors.push(invalid(path, factCount, detail));
  }
  for (const [key, attribute] of Object.entries(attributes)) {
    const fieldPath = child(path, 'attributes');
    errors.push(...checkedDeviceName(fieldPath, key), ...validateAttribute(attribute, at(fieldPath, key)));
  }
  for (const [key, { value, requestPolicy }] of Object.entries(capacity)) {
    const fieldPath = child(path, 'capacity');
    const policyPath = child(at(fieldPath, key), 'requestPolicy');
    errors.push(...checkedDeviceName(fieldPath, key));
    if (requestPolicy === undefined) continue;
    if (allowMultipleAllocations === true) errors.push(...validateRequestPolicy(requestPolicy, value, policyPath));
    else errors.push(forbiddenField(policyPath, 'allowMultipleAllocations must be true'));
  }
  errors.push(...checkedItems(child(path, 'taints'), taints, taintsMax, validateTaint));
  const consumptionPath = child(path, 'consumesCounters');
  errors.push(
    ...checkedSet(
      consumptionPath,
      consumesCounters,
      consumptionsMax,
      validateConsumption,
      ({ counterSet }) => counterSet,
    ),
  );
  return errors.concat(checkedBinding(path, device));
}

function validateAttribute(attribute: DeviceAttribute, path: string): FieldError[] {
  const { string, version } = attribute;
  const errors: FieldError[] = [];
  const versionPath = child(path, 'version');
  if (version !== undefined && !isSemanticVersion(version)) {
    errors.push(invalid(versionPath, version, 'must be a string compatible with semver.org spec 2.0.0'));
  }
  if (version !== undefined && utf8(version).length > valueBytesMax) errors.push(tooLong(versionPath, valueBytesMax));
  if (string !== undefined && utf8(string).length > valueBytesMax) {
    errors.push(tooLong(child(path, 'string'), valueBytesMax));
  }
  const count = Object.keys(attribute).length;
  if (count === 1) return errors;
  return [...errors, invalid(path, count === 0 ? '' : attribute, 'exactly one value must be specified')];
}

export function validateTaint({ key = '', value = '', effect }: Partial<DeviceTaint>, path: string): FieldError[] {
  const effectPath = child(path, 'effect');
  const errors = checkedName(child(path, 'key'), key, checkQualifiedName);
  if (value !== '') errors.push(...checkedName(child(path, 'value'), value, checkLabelValue));
  if (effect === undefined || (effect as string) === '') errors.push(required(effectPath));
  else if (!taintEffects.includes(effect)) errors.push(notSupported(effectPath, effect, taintEffects));
  return errors;
}

interface Consumption {
  readonly counterSet: string;
  readonly counters?: Counters;
}

function validateConsumption({ counterSet = '', counters }: Consumption, path: string): FieldError[] {
  const setPath = child(path, 'counterSet');
  return [
    ...(counterSet === '' ? [required(setPath)] : checkedLabel(setPath, counterSet)),
    ...validateCounters(counters, child(path, 'counters')),
  ];
}

export function validateCounters(counters: Counters = {}, path: string): FieldError[] {
  const names = Object.keys(counters);
  if (names.length === 0) return [required(path)];
  if (names.length > countersMax) return [tooMany(path, names.length, countersMax)];
  return names.flatMap((name) => checkedLabel(path, name));
}
