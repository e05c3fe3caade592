/**
 * Writes addresses for nftables. All of them come from objects that users write, so each one is parsed first, and
 * nothing else reaches the rules. The containers have IPv4 only.
 */
import { formatIpAddress, networkOf, parseIpAddress } from '../../../base/ip-address.ts';

const bitsV4 = 32;

/** Returns an IPv4 address in its usual form, or null for every other text. */
export function addressV4(text: string): string | null {
  const parsed = parseIpAddress(text);
  return parsed?.bits === bitsV4 ? formatIpAddress(parsed) : null;
}

/** Returns an IPv4 address or block without its host bits, or null for every other text. */
export function blockV4(text: string): string | null {
  const [address = '', length = String(bitsV4), ...rest] = text.split('/');
  const parsed = parseIpAddress(address);
  const isLength = /^\d{1,2}$/.test(length) && Number(length) <= bitsV4;
  if (parsed?.bits !== bitsV4 || !isLength || rest.length > 0) return null;
  const start = formatIpAddress(networkOf(parsed, Number(length)));
  return Number(length) === bitsV4 ? start : `${start}/${Number(length)}`;
}

/**
 * Returns the other address of a pod, with which its packets leave the machine, or the other block of addresses. Null
 * if there is none.
 */
function secondAddress(address: string): string | null {
  return address.startsWith('127.') ? address.replace('127.', '240.') : null;
}

/** Returns an address or block of pods with its second form. */
export function bothAddresses(address: string): readonly string[] {
  const second = secondAddress(address);
  return second === null ? [address] : [address, second];
}
