/**
 * Converts between IP addresses and the names in reverse DNS (PTR) queries: `1.2.3.4` is `4.3.2.1.in-addr.arpa`, and an
 * IPv6 address is its 32 hex digits in reverse order under `ip6.arpa`.
 */
import { formatIpAddress, isAddressV4, parseIpAddress } from '../../../base/ip-address.ts';

/** Returns the address in a lower-case reverse name; undefined for any other name. */
export function addressOfReverseName(name: string): string | undefined {
  if (name.endsWith('.in-addr.arpa')) {
    const address = name.slice(0, -'.in-addr.arpa'.length).split('.').reverse().join('.');
    return isAddressV4(address) ? address : undefined;
  }
  const digits = /^((?:[0-9a-f]\.){32})ip6\.arpa$/.exec(name)?.[1];
  if (digits === undefined) return undefined;
  const value = BigInt(`0x${digits.split('.').reverse().join('')}`);
  return formatIpAddress({ bits: 128, value });
}

/** Returns the reverse name of an address; null if `text` is none. */
export function reverseNameOf(text: string): string | null {
  const address = parseIpAddress(text);
  if (address === undefined) return null;
  if (address.bits === 32) return `${text.split('.').reverse().join('.')}.in-addr.arpa`;
  return `${[...address.value.toString(16).padStart(32, '0')].reverse().join('.')}.ip6.arpa`;
}
