/**
 * Validates the spec of a ResourceSlice. Models kubernetes pkg/apis/resource/validation/validation.go
 * validateResourceSliceSpec.
 */
import { at, child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { checkSubdomain } from '../../api/names.ts';
import { checkedDriver, checkedLabel, checkedPool, checkedSet, checkedTruth } from '../devices/checks.ts';
import type { CounterSet, Device, NodeReach } from '../devices/types.ts';
import { checkedName } from '../field-checks.ts';
import { validateNodeSelector } from '../pod/validate-scheduling.ts';
import type { ResourceSliceSpec } from './types.ts';
import { validateCounters, validateDevice } from './validate-device.ts';

const devicesMax = 128;
/** The maximum number of devices if any of them has taints or uses shared counters. */
const intricateDevicesMax = 64;
const counterSetsMax = 8;
const fieldNames = '`nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection`';
const devicePlaces =
  'exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true in the ResourceSlice spec';
const misplaced =
  '`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec';

/** `former` is the stored spec. Unchanged devices are not validated again. */
export function validateSlice(spec: Partial<ResourceSliceSpec>, former?: ResourceSliceSpec): FieldError[] {
  const { driver, devices, sharedCounters, perDeviceNodeSelection } = spec;
  const errors = [...checkedDriver('spec.driver', driver), ...validatePool(spec.pool)];
  errors.push(
    ...validateReach(spec, 'spec', 'must be either unset or set to a non-empty string'),
    ...checkedTruth('spec.perDeviceNodeSelection', perDeviceNodeSelection),
  );
  const reach = [...reachOf(spec), ...(perDeviceNodeSelection === true ? ['`perDeviceNodeSelection`'] : [])];
  const choice = `exactly one of ${fieldNames} is required`;
  if (reach.length === 0) errors.push(required('spec', choice));
  if (reach.length > 1) errors.push(invalid('spec', `{${reach.join(', ')}}`, `${choice}, but multiple fields are set`));
  if (sharedCounters !== undefined && devices !== undefined) {
    errors.push(invalid('spec', '', 'only one of `sharedCounters` or `devices` is allowed'));
  }
  const isSame = former !== undefined && equalSemantic(devices, former.devices);
  if (!isSame) {
    const countMax = (devices ?? []).some(isIntricate) ? intricateDevicesMax : devicesMax;
    errors.push(...checkedSet('spec.devices', devices, countMax, validateDevice, ({ name }) => name));
  }
  if (!isSame || perDeviceNodeSelection !== former.perDeviceNodeSelection) {
    const isChosenApart = perDeviceNodeSelection === true;
    errors.push(
      ...(devices ?? []).flatMap((device, index) =>
        validateDeviceNodes(device, at('spec.devices', index), isChosenApart),
      ),
    );
  }
  const nameOf = ({ name }: CounterSet): string => name;
  return errors.concat(checkedSet('spec.sharedCounters', sharedCounters, counterSetsMax, validateCounterSet, nameOf));
}

function validatePool(pool: ResourceSliceSpec['pool'] | undefined): FieldError[] {
  const { name, resourceSliceCount = 0, generation = 0 } = pool ?? {};
  const errors = checkedPool('spec.pool.name', name);
  if (resourceSliceCount <= 0) {
    errors.push(invalid('spec.pool.resourceSliceCount', resourceSliceCount, 'must be greater than zero'));
  }
  if (generation < 0) {
    errors.push(invalid('spec.pool.generation', generation, 'must be greater than or equal to zero'));
  }
  return errors;
}

/** Validates each of the fields that select nodes. */
function validateReach(
  { nodeName, nodeSelector, allNodes }: NodeReach,
  path: string,
  emptyName = 'must not be empty',
): FieldError[] {
  const errors = checkedTruth(child(path, 'allNodes'), allNodes);
  const namePath = child(path, 'nodeName');
  if (nodeName === '') errors.push(invalid(namePath, '', emptyName));
  else if (nodeName !== undefined) errors.push(...checkedName(namePath, nodeName, checkSubdomain));
  if (nodeSelector === undefined) return errors;
  const selectorPath = child(path, 'nodeSelector');
  const { nodeSelectorTerms: terms = [] } = nodeSelector;
  errors.push(...validateNodeSelector(nodeSelector, selectorPath));
  if (terms.length === 1) return errors;
  return [
    ...errors,
    invalid(child(selectorPath, 'nodeSelectorTerms'), terms, 'must have exactly one node selector term'),
  ];
}

function reachOf({ nodeName = '', nodeSelector, allNodes }: NodeReach): readonly string[] {
  return [
    ...(nodeName === '' ? [] : ['`nodeName`']),
    ...(nodeSelector === undefined ? [] : ['`nodeSelector`']),
    ...(allNodes === true ? ['`allNodes`'] : []),
  ];
}

function validateDeviceNodes(device: Device, path: string, isChosenApart: boolean): FieldError[] {
  const { nodeName, nodeSelector, allNodes } = device;
  if (!isChosenApart) {
    const isPlaced = nodeName !== undefined || nodeSelector !== undefined || allNodes !== undefined;
    return isPlaced ? [invalid(path, null, misplaced)] : [];
  }
  const errors = validateReach(device, path);
  const reach = reachOf(device);
  if (reach.length === 0) errors.push(required(path, devicePlaces));
  if (reach.length > 1) errors.push(invalid(path, `{${reach.join(', ')}}`, devicePlaces));
  return errors;
}

function isIntricate({ taints = [], consumesCounters = [] }: Device): boolean {
  return taints.length > 0 || consumesCounters.length > 0;
}

function validateCounterSet({ name = '', counters }: CounterSet, path: string): FieldError[] {
  const namePath = child(path, 'name');
  return [
    ...(name === '' ? [required(namePath)] : checkedLabel(namePath, name)),
    ...validateCounters(counters, child(path, 'counters')),
  ];
}
