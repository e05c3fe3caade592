/**
 * Checks of IP addresses and networks. Models apimachinery pkg/util/validation/ip.go and kubernetes
 * pkg/apis/core/validation ValidateEndpointIP.
 */

import {
  type Cidr,
  contains,
  formatIpAddress,
  formatNetwork,
  hasHostBits,
  isMapped,
  parseCidr,
  parseIpAddress,
  parseSloppyAddress,
  parseSloppyCidr,
} from '../../base/ip-address.ts';
import { type FieldError, invalid } from '../api/field-error.ts';
import type { Features } from './features/features.ts';

/** Checks an address in a field that has accepted ambiguous forms before StrictIPCIDRValidation. */
export function checkedLegacyAddress(path: string, text: string, features: Features): FieldError[] {
  return asErrors(path, text, addressProblem(text, features.isEnabled('StrictIPCIDRValidation')));
}

/** Checks a network in a field that has accepted ambiguous forms before StrictIPCIDRValidation. */
export function checkedLegacyCidr(path: string, text: string, features: Features): FieldError[] {
  return asErrors(path, text, cidrProblem(text, features.isEnabled('StrictIPCIDRValidation')));
}

/** Checks an address that must be in canonical form. */
export function checkCanonicalAddress(text: string): readonly string[] {
  const address = parseIpAddress(text);
  const problem = addressProblem(text, true) ?? (address && formProblem(text, formatIpAddress(address)));
  return problem ? [problem] : [];
}

/** Checks a network that must be in canonical form. */
export function checkCanonicalCidr(text: string): readonly string[] {
  const cidr = parseCidr(text);
  const problem = cidrProblem(text, true) ?? (cidr && formProblem(text, formatNetwork(cidr)));
  return problem ? [problem] : [];
}

/** Ranges that cannot be reached from other machines, with their names in messages. */
const specialRanges: readonly (readonly [string, readonly Cidr[]])[] = [
  specialRange('loopback', '127.0.0.0/8', '::1/128'),
  specialRange('link-local', '169.254.0.0/16', 'fe80::/10'),
  // The message names a wider range of IPv6 than the check has.
  ['link-local multicast range (224.0.0.0/24, ff02::/10)', cidrs('224.0.0.0/24', 'ff02::/16')],
];

/**
 * Checks the address of an endpoint, or an external address of a Service. Kubernetes refuses loopback addresses here.
 * They are allowed from 127.1.0.0 on, because nodes and real programs of pods have such addresses on this machine.
 * Deviates: see docs/reference/differences.md (test: validation.test.ts).
 */
export function checkedEndpointAddress(path: string, text: string): FieldError[] {
  const address = parseSloppyAddress(text);
  if (address === undefined) return [invalid(path, text, 'must be a valid IP address')];
  if (address.value === 0n) return [invalid(path, text, `may not be unspecified (${text})`)];
  if (/^127\.[1-9]/.test(text)) return [];
  const found = specialRanges.find(([, ranges]) => ranges.some((range) => contains(range, address)));
  return found === undefined ? [] : [invalid(path, text, `may not be in the ${found[0]}`)];
}

function addressProblem(text: string, isStrict: boolean): string | null {
  if (parseSloppyAddress(text) === undefined) return 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
  if (!isStrict) return null;
  const address = parseIpAddress(text);
  if (address === undefined) return 'must not have leading 0s';
  return isMapped(address) ? 'must not be an IPv4-mapped IPv6 address' : null;
}

function cidrProblem(text: string, isStrict: boolean): string | null {
  if (parseSloppyCidr(text) === undefined) return 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';
  if (!isStrict) return null;
  const cidr = parseCidr(text);
  if (cidr === undefined) return 'must not have leading 0s in IP or prefix length';
  if (isMapped(cidr.address)) return 'must not have an IPv4-mapped IPv6 address';
  return hasHostBits(cidr) ? 'must not have bits set beyond the prefix length' : null;
}

function formProblem(text: string, canonical: string): string | null {
  return text === canonical ? null : `must be in canonical form ("${canonical}")`;
}

function asErrors(path: string, text: string, problem: string | null): FieldError[] {
  return problem === null ? [] : [invalid(path, text, problem)];
}

function specialRange(name: string, ...ranges: readonly string[]): readonly [string, readonly Cidr[]] {
  return [`${name} range (${ranges.join(', ')})`, cidrs(...ranges)];
}

function cidrs(...texts: readonly string[]): readonly Cidr[] {
  return texts.flatMap((text) => parseCidr(text) ?? []);
}

/** Returns whether there is at most one address or range, or one for IPv4 and one for IPv6. */
export function isOneForEachFamily(texts: readonly string[]): boolean {
  if (texts.length <= 1) return true;
  const sizes = new Set(texts.map((text) => parseSloppyAddress(text.split('/')[0] as string)?.bits));
  return texts.length === 2 && sizes.has(32) && sizes.has(128);
}
