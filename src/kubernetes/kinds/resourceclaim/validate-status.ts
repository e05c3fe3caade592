/**
 * Validates changes of a claim's status. The allocation of devices cannot change while they are reserved for a pod.
 * Models kubernetes pkg/apis/resource/validation/validation.go validateResourceClaimStatusUpdate.
 */
import { child, type FieldError, forbiddenField, invalid, required, tooLong, tooMany } from '../../api/field-error.ts';
import { equalJson } from '../../api/json/json.ts';
import { checkRange } from '../../api/names.ts';
import { isBeingDeleted } from '../../api/object-meta.ts';
import { checkedConditions } from '../condition-checks.ts';
import {
  checkedBinding,
  checkedConfiguration,
  checkedDeviceName,
  checkedDriver,
  checkedItems,
  checkedLabel,
  checkedParameters,
  checkedPool,
  checkedSet,
  checkedTolerations,
  configurationsMax,
  parametersBytesMax,
} from '../devices/checks.ts';
import { type DeviceAddress, shareKey } from '../devices/device-key.ts';
import { checkedChoice, checkedImmutable } from '../field-checks.ts';
import { validateNodeSelector } from '../pod/validate-scheduling.ts';
import { consumersMax } from './pod-claim.ts';
import type { AllocatedDevice, AllocatedDeviceStatus, Allocation, ClaimConsumer, ResourceClaim } from './types.ts';
import { checkedReference, type RequestNames, requestNamesOf, requestsMax } from './validate.ts';

export const resultsMax = 32;
const conditionsMax = 8;
const addressesMax = 16;
const interfaceBytesMax = 256;
const hardwareBytesMax = 128;
const sources = ['FromClaim', 'FromClass'];
const uidPattern = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export function validateClaimStatus(claim: ResourceClaim, old: ResourceClaim): FieldError[] {
  const { allocation, reservedFor = [], devices } = claim.status ?? {};
  const former = old.status?.allocation;
  const path = 'status.reservedFor';
  const errors = checkedSet(path, reservedFor, consumersMax, checkedConsumer, ({ uid }) => uid);
  const allocated = new Set((allocation?.devices?.results ?? []).map(shareKey));
  errors.push(
    ...checkedSet(
      'status.devices',
      devices,
      Number.MAX_SAFE_INTEGER,
      (device, fieldPath) => checkedDeviceStatus(device, fieldPath, allocated),
      shareKey,
    ),
  );
  if (reservedFor.length > 0 && allocation === undefined) {
    errors.push(forbiddenField(path, 'may not be specified when `allocated` is not set'));
  } else if (isBeingDeleted(claim) && reservedFor.some((consumer) => isNewConsumer(consumer, old))) {
    const detail = 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set';
    errors.push(forbiddenField(path, detail));
  }
  if (allocation === undefined) return errors;
  return errors.concat(
    former === undefined
      ? validateAllocation(allocation, 'status.allocation', requestNamesOf(claim.spec))
      : checkedImmutable('status.allocation', allocation, former),
  );
}

function isNewConsumer(consumer: ClaimConsumer, { status }: ResourceClaim): boolean {
  return !(status?.reservedFor ?? []).some((former) => equalJson(former, consumer));
}

function checkedConsumer(consumer: ClaimConsumer, path: string): FieldError[] {
  return (['resource', 'name', 'uid'] as const)
    .filter((name) => (consumer[name] ?? '') === '')
    .map((name) => required(child(path, name)));
}

function validateAllocation({ devices, nodeSelector }: Allocation, path: string, names: RequestNames): FieldError[] {
  const fieldPath = child(path, 'devices');
  return [
    ...checkedItems(child(fieldPath, 'results'), devices?.results, resultsMax, (result, at) =>
      checkedResult(result, at, names),
    ),
    ...checkedItems(child(fieldPath, 'config'), devices?.config, 2 * configurationsMax, (configuration, at) => {
      const { source = '', requests } = configuration;
      const sourcePath = child(at, 'source');
      return [
        ...(source === '' ? [required(sourcePath)] : checkedChoice(sourcePath, source, sources)),
        ...checkedSet(
          child(at, 'requests'),
          requests,
          requestsMax,
          (name, each) => checkedReference(each, name, names),
          String,
        ),
        ...checkedConfiguration(at, configuration),
      ];
    }),
    ...(nodeSelector === undefined ? [] : validateNodeSelector(nodeSelector, child(path, 'nodeSelector'))),
  ];
}

function checkedResult(result: AllocatedDevice, path: string, names: RequestNames): FieldError[] {
  const amounts = child(path, 'consumedCapacity');
  return [
    ...checkedReference(child(path, 'request'), result.request ?? '', names),
    ...validateDeviceAddress(result, path),
    ...checkedBinding(path, result),
    ...checkedTolerations(child(path, 'tolerations'), result.tolerations),
    ...Object.keys(result.consumedCapacity ?? {}).flatMap((name) => checkedDeviceName(amounts, name)),
  ];
}

function validateDeviceAddress(device: DeviceAddress & { readonly shareID?: string }, path: string): FieldError[] {
  const { shareID } = device;
  const errors = [
    ...checkedDriver(child(path, 'driver'), device.driver),
    ...checkedPool(child(path, 'pool'), device.pool),
    ...checkedLabel(child(path, 'device'), device.device),
  ];
  if (shareID === undefined || uidPattern.test(shareID)) return errors;
  const form = '`xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx`';
  const detail = `uid must be in RFC 4122 normalized form, ${form} with lowercase hexadecimal characters`;
  return [...errors, invalid(child(path, 'shareID'), shareID, detail)];
}

function checkedDeviceStatus(
  device: AllocatedDeviceStatus,
  path: string,
  allocated: ReadonlySet<string>,
): FieldError[] {
  const { conditions = [], data, networkData } = device;
  const errors = validateDeviceAddress(device, path);
  const key = shareKey(device);
  if (!allocated.has(key)) errors.push(invalid(path, key, 'must be an allocated device in the claim'));
  if (conditions.length > conditionsMax) {
    errors.push(tooMany(child(path, 'conditions'), conditions.length, conditionsMax));
  }
  errors.push(...checkedConditions(child(path, 'conditions'), conditions));
  if (data !== undefined) errors.push(...checkedParameters(child(path, 'data'), data, parametersBytesMax));
  const { interfaceName = '', hardwareAddress = '', ips } = networkData ?? {};
  const network = child(path, 'networkData');
  if (interfaceName.length > interfaceBytesMax)
    errors.push(tooLong(child(network, 'interfaceName'), interfaceBytesMax));
  if (hardwareAddress.length > hardwareBytesMax) {
    errors.push(tooLong(child(network, 'hardwareAddress'), hardwareBytesMax));
  }
  return errors.concat(checkedSet(child(network, 'ips'), ips, addressesMax, checkedInterfaceAddress, String));
}

/** Validates an address with a prefix length. */
function checkedInterfaceAddress(address: string, path: string): FieldError[] {
  return checkRange(address).length === 0
    ? []
    : [invalid(path, address, 'must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)')];
}
