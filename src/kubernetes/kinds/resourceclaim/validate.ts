/**
 * Validates the spec of a ResourceClaim. Models kubernetes pkg/apis/resource/validation/validation.go
 * validateDeviceClaim.
 */
import { child, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import {
  checkedConfiguration,
  checkedDeviceName,
  checkedFullName,
  checkedItems,
  checkedLabel,
  checkedSelectors,
  checkedSet,
  checkedTolerations,
  configurationsMax,
} from '../devices/checks.ts';
import type { DeviceDemand } from '../devices/types.ts';
import { checkedName } from '../field-checks.ts';
import type { DeviceConstraint, DeviceRequest, ResourceClaimSpec } from './types.ts';

export const requestsMax = 32;
const constraintsMax = 32;
const alternativesMax = 8;
const choice = 'exactly one of `exactly` or `firstAvailable` is required';

/** The names of the requests, each with the names of its alternatives. */
export type RequestNames = ReadonlyMap<string, readonly string[]>;

export function requestNamesOf({ devices }: ResourceClaimSpec): RequestNames {
  return new Map(
    (devices?.requests ?? []).map(({ name, firstAvailable = [] }) => [name, firstAvailable.map((each) => each.name)]),
  );
}

export function validateClaimSpec(spec: ResourceClaimSpec, path: string): FieldError[] {
  const { requests, constraints, config } = spec.devices ?? {};
  const fieldPath = child(path, 'devices');
  const names = requestNamesOf(spec);
  return [
    ...checkedSet(child(fieldPath, 'requests'), requests, requestsMax, validateRequest, ({ name }) => name),
    ...checkedItems(child(fieldPath, 'constraints'), constraints, constraintsMax, (constraint, at) =>
      validateConstraint(constraint, at, names),
    ),
    ...checkedItems(child(fieldPath, 'config'), config, configurationsMax, (configuration, at) => [
      ...checkedReferences(at, configuration.requests, names),
      ...checkedConfiguration(at, configuration),
    ]),
  ];
}

function validateRequest({ name, exactly, firstAvailable = [] }: DeviceRequest, path: string): FieldError[] {
  const errors = checkedLabel(child(path, 'name'), name);
  if (exactly !== undefined && firstAvailable.length > 0) {
    return [...errors, invalid(path, null, `${choice}, but multiple fields are set`)];
  }
  if (exactly !== undefined) return errors.concat(validateDemand(exactly, child(path, 'exactly')));
  if (firstAvailable.length === 0) return [...errors, required(path, choice)];
  const alternatives = checkedSet(
    child(path, 'firstAvailable'),
    firstAvailable,
    alternativesMax,
    (alternative, fieldPath) => [
      ...checkedLabel(child(fieldPath, 'name'), alternative.name),
      ...validateDemand(alternative, fieldPath),
    ],
    (alternative) => alternative.name,
  );
  return errors.concat(alternatives);
}

function validateDemand(demand: DeviceDemand, path: string): FieldError[] {
  const { deviceClassName = '', selectors, allocationMode = '', count = 0, tolerations, capacity } = demand;
  const classPath = child(path, 'deviceClassName');
  const errors =
    deviceClassName === '' ? [required(classPath)] : checkedName(classPath, deviceClassName, checkSubdomain);
  errors.push(...checkedSelectors(child(path, 'selectors'), selectors));
  if (allocationMode === 'All') {
    if (count !== 0) {
      errors.push(invalid(child(path, 'count'), count, "must not be specified when allocationMode is 'All'"));
    }
  } else if (allocationMode === 'ExactCount') {
    if (count <= 0) errors.push(invalid(child(path, 'count'), count, 'must be greater than zero'));
  } else errors.push(notSupported(child(path, 'allocationMode'), allocationMode, ['All', 'ExactCount']));
  errors.push(...checkedTolerations(child(path, 'tolerations'), tolerations));
  const amounts = child(child(path, 'capacity'), 'requests');
  return errors.concat(Object.keys(capacity?.requests ?? {}).flatMap((name) => checkedDeviceName(amounts, name)));
}

function validateConstraint(constraint: DeviceConstraint, path: string, names: RequestNames): FieldError[] {
  const { requests, matchAttribute, distinctAttribute } = constraint;
  const errors = checkedReferences(path, requests, names);
  if (matchAttribute !== undefined) errors.push(...checkedFullName(child(path, 'matchAttribute'), matchAttribute));
  else if (distinctAttribute !== undefined) {
    errors.push(...checkedFullName(child(path, 'distinctAttribute'), distinctAttribute));
  } else {
    // Kubernetes uses this message also if no field is set.
    const detail = 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set';
    errors.push(required(path, detail));
  }
  return errors;
}

function checkedReferences(path: string, requests: readonly string[] | undefined, names: RequestNames): FieldError[] {
  const check = (name: string, fieldPath: string): FieldError[] => checkedReference(fieldPath, name, names);
  return checkedSet(child(path, 'requests'), requests, requestsMax, check, String);
}

/** Validates the name of a request, or `request/alternative`. */
export function checkedReference(path: string, reference: string, names: RequestNames): FieldError[] {
  const detail =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
  const [request = '', alternative, ...rest] = reference.split('/');
  if (rest.length > 0) return [invalid(path, reference, detail)];
  const errors = [request, ...(alternative === undefined ? [] : [alternative])].flatMap((name) =>
    checkedName(path, name, checkLabel),
  );
  const alternatives = names.get(request);
  const isKnown = alternatives !== undefined && (alternative === undefined || alternatives.includes(alternative));
  return isKnown ? errors : [...errors, invalid(path, reference, detail)];
}
