/**
 * Records which cluster IPs and node ports are allocated, with one store key for each, such as
 * `/threemaster/allocations/clusterips/10.96.0.10` or `/threemaster/allocations/nodeports/30080`. The transaction that
 * writes a Service creates its keys and fails if one exists, and the transaction that removes the Service deletes them.
 * So two API servers never allocate the same address.
 */

import { formatIpAddress, parseSloppyAddress } from '../../../../base/ip-address.ts';
import { type FieldError, invalid } from '../../../../kubernetes/api/field-error.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { internalError, invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import type { ServiceSpec } from '../../../../kubernetes/kinds/service/types.ts';
import type { StoredResource } from './stored-resource.ts';

export const allocationPrefix = '/threemaster/allocations/';
const addressPrefix = `${allocationPrefix}clusterips/`;
const nodePortPrefix = `${allocationPrefix}nodeports/`;

/** All spellings of an address have the same key. */
export function addressKey(text: string): string {
  const address = parseSloppyAddress(text);
  return addressPrefix + (address === undefined ? text : formatIpAddress(address));
}

export function nodePortKey(port: number): string {
  return nodePortPrefix + port;
}

/** Returns the address of a key, or null if it is the key of a node port. */
export function addressInKey(key: string): string | null {
  return key.startsWith(addressPrefix) ? key.slice(addressPrefix.length) : null;
}

/** Returns whether objects of the resource have addresses. */
export function usesPool(stored: StoredResource): boolean {
  return stored.info.group === '' && stored.info.resource === 'services';
}

/** Returns the keys of an object's addresses. Only Services have any. */
export function allocationsOf(stored: StoredResource, object: AnyObject): readonly string[] {
  if (!usesPool(stored)) return [];
  const spec = object.spec as ServiceSpec | undefined;
  if (spec === undefined || spec.type === 'ExternalName') return [];
  const addresses = [...(spec.clusterIPs ?? []), spec.clusterIP ?? ''].filter((each) => each !== '' && each !== 'None');
  const ports = [...(spec.ports ?? []).map(({ nodePort = 0 }) => nodePort), spec.healthCheckNodePort ?? 0];
  return [...new Set([...addresses.map(addressKey), ...ports.filter((port) => port > 0).map(nodePortKey)])];
}

/** Returns the error for an address or port that a Service cannot get. Without `reason`, another Service has it. */
export function refusedAllocation(object: AnyObject, key: string, reason?: string): Error {
  const { clusterIPs = [], ports = [] } = object.spec as ServiceSpec;
  const address = clusterIPs.find((each) => addressKey(each) === key);
  if (address !== undefined) {
    const detail = `failed to allocate IP ${address}: ${reason ?? 'provided IP is already allocated'}`;
    return refusal(object, [invalid('spec.clusterIPs', clusterIPs, detail)]);
  }
  const port = Number(key.slice(nodePortPrefix.length));
  const detail = reason ?? 'provided port is already allocated';
  const index = ports.findIndex(({ nodePort }) => nodePort === port);
  if (index === -1) return internalError(`failed to allocate requested HealthCheck NodePort ${port}: ${detail}`);
  return refusal(object, [invalid(`spec.ports[${index}].nodePort`, port, detail)]);
}

export function refusal(object: AnyObject, errors: readonly FieldError[]): Error {
  return invalidObject({ group: '', kind: 'Service' }, object.metadata.name ?? '', errors);
}
