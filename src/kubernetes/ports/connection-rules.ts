/**
 * The connections that a pod can open, compiled from NetworkPolicies. This is small, plain data for the code that opens
 * connections.
 */
import { contains, formatIpAddress, parseSloppyAddress, parseSloppyCidr } from '../../base/ip-address.ts';

export interface PortRange {
  readonly protocol: string;
  readonly first: number;
  readonly last: number;
}

/** Null means all ports. */
export type AllowedPorts = readonly PortRange[] | null;

/** The addresses that a rule allows: one pod, or a block with exceptions. */
export interface AllowedPeer {
  /** An address, or a block in the form `10.0.0.0/8`. */
  readonly block: string;
  readonly except: readonly string[];
  readonly ports: AllowedPorts;
}

export interface ConnectionRules {
  /** Null if no policy limits the connections from this pod. */
  readonly egress: readonly AllowedPeer[] | null;
  /** Pods whose incoming connections are limited by a policy, by address, with the ports that this pod can use. */
  readonly guarded: Readonly<Record<string, AllowedPorts>>;
  /** Set if the policies keep this pod from the cluster's name server, which has no address of a pod. */
  readonly isNameServerDenied?: true;
}

export const unlimited: ConnectionRules = { egress: null, guarded: {} };

/**
 * Returns whether a connection is allowed. `host` is an address of the pod, not of the Service. The second address of a
 * Linux container and the IPv6 notation of an address count as the usual one.
 */
export function isPermitted(rules: ConnectionRules, protocol: string, host: string, port: number): boolean {
  const { egress, guarded } = rules;
  const address = (inUsualNotation(host) ?? host).replace(/^240\./, '127.');
  const isAllowed = (ports: AllowedPorts): boolean =>
    ports === null || ports.some((each) => each.protocol === protocol && each.first <= port && port <= each.last);
  const covers = ({ block, except }: AllowedPeer): boolean =>
    isWithin(address, block) && !except.some((each) => isWithin(address, each));
  if (Object.hasOwn(guarded, address) && !isAllowed(guarded[address] ?? null)) return false;
  return egress === null || egress.some((peer) => isAllowed(peer.ports) && covers(peer));
}

/** Returns the IPv4 address that an IPv6 address such as `::ffff:127.0.0.1` stands for, or null. */
export function inUsualNotation(address: string): string | null {
  const parsed = address.includes(':') ? parseSloppyAddress(address) : undefined;
  return parsed?.bits === 32 ? formatIpAddress(parsed) : null;
}

/** `block` is an address, or a block in the form `10.0.0.0/8`. */
export function isWithin(address: string, block: string): boolean {
  if (block === address) return true;
  const own = parseSloppyAddress(address);
  const network = own && parseSloppyCidr(block.includes('/') ? block : `${block}/${block.includes(':') ? 128 : 32}`);
  return own !== undefined && network !== undefined && contains(network, own);
}
