/**
 * The ranges from which Services get their addresses and node ports. Models kubernetes
 * pkg/registry/core/service/ipallocator and portallocator.
 */
import { must } from '../../../../base/assert.ts';
import { type Cidr, formatIpAddress, networkOf, parseCidr } from '../../../../base/ip-address.ts';
import { balancerOffsetMin, defaultServiceNetwork } from '../../../../base/service-network.ts';
import type { ApiServerSettings } from '../settings.ts';

/**
 * A range of address offsets or ports, from `min` to `max`. Values below `preferredMin` are kept for Services that
 * request them, and are only assigned automatically when the rest is full.
 */
export interface Band {
  readonly min: number;
  readonly preferredMin: number;
  readonly max: number;
}

type RangeSettings = Pick<ApiServerSettings, 'serviceNetwork' | 'flags'>;

/** Of a larger CIDR, only this many addresses at its beginning are allocated. */
const offsetMax = 2 ** 24;
const addressesMin = 8;
const reservedAddressesMax = 256;

/** Returns the ranges of the settings, the primary one first. */
export function configuredRanges({ flags, serviceNetwork = defaultServiceNetwork }: RangeSettings): readonly Cidr[] {
  return (flags?.serviceRanges ?? [`${serviceNetwork}.0.0/16`]).map((text) => must(parseCidr(text), `range ${text}`));
}

/** Returns what is wrong with the setting `serviceRanges`, or null. */
export function checkServiceRanges(texts: readonly string[] | undefined): string | null {
  if (texts === undefined) return null;
  const wrong = texts.find((text) => parseCidr(text) === undefined);
  if (wrong !== undefined) return `the service cluster IP range must be a CIDR such as 10.0.0.0/24, not ${wrong}`;
  const ranges = texts.flatMap((text) => parseCidr(text) ?? []);
  if (ranges.length === 0 || new Set(ranges.map(({ address }) => address.bits)).size < ranges.length) {
    return `the service cluster IP ranges must be one range, or one for each IP family, not [${texts.join(', ')}]`;
  }
  const isSmall = ranges.some(({ address, length }) => 2 ** (address.bits - length) < addressesMin);
  return isSmall ? `the service cluster IP range must be at least ${addressesMin} IP addresses` : null;
}

/** Returns the address at an offset from the beginning of a range. */
export function addressInRange({ address, length }: Cidr, offset: number): string {
  return formatIpAddress({ bits: address.bits, value: networkOf(address, length).value + BigInt(offset) });
}

/** Returns the offsets of the addresses that Services can get. */
export function addressBand(range: Cidr, { flags, serviceNetwork = defaultServiceNetwork }: RangeSettings): Band {
  const { address, length } = range;
  const size = Math.min(2 ** (address.bits - length), offsetMax);
  // IPv4 has a broadcast address.
  const last = size - (address.bits === 32 ? 2 : 1);
  const hasBalancers = flags?.isAlone !== true && addressInRange(range, 0) === `${serviceNetwork}.0.0`;
  const reserved = size <= 16 ? 0 : Math.min(Math.max(16, size / 16), reservedAddressesMax);
  return { min: 1, preferredMin: reserved + 1, max: hasBalancers ? Math.min(last, balancerOffsetMin - 1) : last };
}

export function nodePortBand({ flags }: RangeSettings): Band {
  const [min, max] = flags?.nodePortRange ?? [30_000, 32_767];
  // As in Kubernetes, the lowest ports are left for Services that ask for them, while others are free.
  const size = max - min + 1;
  const reserved = size < 16 ? 0 : Math.min(Math.max(16, Math.floor(size / 32)), 128);
  return { min, preferredMin: min + reserved, max };
}
