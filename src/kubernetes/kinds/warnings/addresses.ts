/**
 * Warnings about IP addresses and networks that are not in canonical form, or that are ambiguous.
 * Models apimachinery pkg/util/validation/ip.go.
 */
import {
  formatIpAddress,
  formatNetwork,
  hasHostBits,
  isMapped,
  parseCidr,
  parseIpAddress,
  parseSloppyAddress,
  parseSloppyCidr,
} from '../../../base/ip-address.ts';

const soonInvalid = 'will be considered invalid in a future Kubernetes release';

export function addressWarnings(path: string, text = ''): readonly string[] {
  const address = parseSloppyAddress(text);
  const canonical = address === undefined ? text : formatIpAddress(address);
  if (canonical === text) return [];
  const strict = parseIpAddress(text);
  return strict === undefined || isMapped(strict)
    ? [`${path}: non-standard IP address "${text}" ${soonInvalid}: use "${canonical}"`]
    : [`${path}: IPv6 address "${text}" should be in RFC 5952 canonical format ("${canonical}")`];
}

export function networkWarnings(path: string, text = ''): readonly string[] {
  const cidr = parseSloppyCidr(text);
  if (cidr === undefined) return [];
  const network = formatNetwork(cidr);
  const warnings: string[] = [];
  if (hasHostBits(cidr)) {
    const meant = `"${network}" or "${formatIpAddress(cidr.address)}/${cidr.address.bits}"`;
    warnings.push(`${path}: CIDR value "${text}" is ambiguous in this context (should be ${meant}?)`);
  }
  const strict = parseCidr(text);
  if (strict === undefined || isMapped(strict.address)) {
    warnings.push(`${path}: non-standard CIDR value "${text}" ${soonInvalid}: use "${network}"`);
  }
  if (warnings.length > 0 || network === text) return warnings;
  return [`${path}: IPv6 CIDR value "${text}" should be in RFC 5952 canonical format ("${network}")`];
}
