/**
 * Chooses the IP address on this machine at which a pod's programs listen and are reached: the pod's own IP where that
 * is usable, and otherwise 127.0.0.1.
 */

import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { isMapped } from '../../nodejs/sockets/port-mapping.ts';
import { system } from '../../system/system.ts';

const own = '127.0.0.1';
/** The addresses of pods in version 0.1.0. The machine does not have them, unless a CNI plugin uses them. */
const virtualNetwork = '10.244.';

/**
 * Returns the address for the programs of a pod: the pod's own address if the machine has it or reaches it, otherwise
 * an address of the machine. Linux has all of 127.0.0.0/8, and CNI plugins add others. On other systems, the
 * threads of a cluster translate the addresses of pods.
 */
export function boundAddress(address: string | null): string {
  if (address === null) return own;
  if (isMapped(address)) return address;
  if (system.hasLoopbackNetwork && (!address.startsWith(virtualNetwork) || hasRoute(address))) return address;
  const known = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  return known.some((found) => found.address === address) ? address : own;
}

/** Returns whether Linux has a route to the address, apart from the default route. */
function hasRoute(address: string): boolean {
  const bytes = address.split('.').map(Number);
  const number = Buffer.from(bytes).readUInt32LE();
  const [, ...routes] = readFileSync('/proc/net/route', 'utf8').trim().split('\n');
  return routes.some((line) => {
    const fields = line.split('\t');
    const [destination = 0, mask = 0] = [fields[1], fields[7]].map((field) => Number.parseInt(field ?? '0', 16));
    return mask !== 0 && (number & mask) === (destination & mask);
  });
}
