/**
 * Helpers for the IP addresses in the simulated pod network. A pod has one IPv4 address, and the loopback addresses of
 * IPv4 and IPv6.
 */
import { inUsualNotation } from '../../../kubernetes/ports/connection-rules.ts';

const mappedPrefix = '::ffff:';

const loopbackV4 = '127.0.0.1';
const loopbackV6 = '::1';

export function isIpv6(address: string): boolean {
  return address.includes(':');
}

/** Returns the shortest spelling of the special addresses of IPv6, and the IPv4 address within a mapped one. */
export function canonical(address: string): string {
  if (!isIpv6(address)) return address;
  if (/^[0:]+$/.test(address)) return '::';
  if (/^[0:]+:0*1$/.test(address)) return loopbackV6;
  return inUsualNotation(address) ?? address;
}

export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

export function isLoopback(address: string): boolean {
  return address === loopbackV6 || address.startsWith('127.');
}

/** Returns where a packet for `address` goes. Linux sends one for a wildcard to the loopback address. */
export function destinationOf(address: string): string {
  const plain = canonical(address);
  if (!isWildcard(plain)) return plain;
  return isIpv6(plain) ? loopbackV6 : loopbackV4;
}

/** Returns the address from which a host sends to `destination`, unless its socket is bound to one. */
export function sourceFor(destination: string, own: string): string {
  if (!isLoopback(destination)) return own;
  return isIpv6(destination) ? loopbackV6 : loopbackV4;
}

/** Returns `address` as a socket that is bound or connected to `own` shows it. One of IPv6 maps those of IPv4. */
export function shownBy(own: string, address: string): string {
  return isIpv6(own) && !isIpv6(address) ? mappedPrefix + address : address;
}
