/**
 * The IPAddress objects that show which Service has an address. They are written and deleted in the transaction of
 * their Service. Models kubernetes pkg/registry/core/service/ipallocator/ipallocator.go.
 */
import { timestampSeconds } from '../../../../base/time.ts';
import { type AnyObject, labelsOf } from '../../../../kubernetes/api/object-meta.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { newUid } from '../identity.ts';
import { addressInKey } from './allocation.ts';
import { storedBytes } from './stored-bytes.ts';
import { storageKey } from './stored-resource.ts';

const resource = { group: 'networking.k8s.io', version: 'v1', resource: 'ipaddresses' };
const managerLabel = 'ipaddress.kubernetes.io/managed-by';
const manager = 'ipallocator.k8s.io';

/** Returns the store key of the IPAddress for the key of an allocation; null for a node port. */
export function ipAddressKey({ catalog }: ObjectEnvironment, allocation: string): string | null {
  const address = addressInKey(allocation);
  return address === null ? null : storageKey(catalog.mustServe(resource).stored, '', address);
}

/** Returns the IPAddress for the key of an address that a Service gets. */
export function ipAddressBytes(environment: ObjectEnvironment, allocation: string, service: AnyObject): Uint8Array {
  const address = addressInKey(allocation) ?? '';
  const { namespace = '', name = '' } = service.metadata;
  const metadata = {
    name: address,
    uid: newUid(environment.random),
    creationTimestamp: timestampSeconds(environment.stamp.wallMs),
    labels: { 'ipaddress.kubernetes.io/ip-family': address.includes(':') ? 'IPv6' : 'IPv4', [managerLabel]: manager },
  };
  const spec = { parentRef: { resource: 'services', namespace, name } };
  return storedBytes({ kind: 'IPAddress', apiVersion: 'networking.k8s.io/v1', metadata, spec } as AnyObject);
}

/** Returns whether somebody else has created an IPAddress, which keeps Services away from this address. */
export function isReservedByUser({ catalog, cache }: ObjectEnvironment, address: string): boolean {
  const entry = cache.get(catalog.mustServe(resource).stored, '', address);
  return entry !== undefined && labelsOf(entry.object)[managerLabel] !== manager;
}
