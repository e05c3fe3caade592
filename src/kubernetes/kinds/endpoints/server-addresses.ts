/**
 * The addresses of API servers in the endpoints of the Service `kubernetes`. All API servers of a machine are behind
 * one port, where 127.0.0.1 is the cluster's endpoint. At the same port, each master can have its own address in
 * 127.0.0.0/16. Proxies lead all of these to the cluster's endpoint, which knows the masters that are ready.
 */
import type { ObjectMeta } from '../../api/object-meta.ts';

export const apiServerService = { name: 'kubernetes', namespace: 'default' } as const;
export const endpointHost = '127.0.0.1';

/** Returns 127.0.0.2 for `master-0`, 127.0.0.3 for `master-1`, and so on. */
export function addressOfMaster(master: string): string {
  const number = Number(/\d+$/.exec(master)?.[0] ?? 0) + 2;
  return `127.0.${(number >> 8) & 255}.${number & 255}`;
}

export function isAddressOfMaster(address: string): boolean {
  return address.startsWith('127.0.');
}

/** Returns the host that gets the connections to an address of an EndpointSlice. */
export function hostBehind({ name, namespace }: ObjectMeta, address: string): string {
  const isOfServers = name === apiServerService.name && namespace === apiServerService.namespace;
  return isOfServers && isAddressOfMaster(address) ? endpointHost : address;
}
