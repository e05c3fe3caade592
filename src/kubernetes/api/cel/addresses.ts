/** Functions for IP addresses and networks. Models apiserver pkg/cel/library/{ip,cidr}.go over Go's net/netip. */

import type { FunctionTable } from './function-table.ts';
import { EvaluationError, noOverload, Thing } from './values.ts';

const ipType = 'net.IP';
const cidrType = 'net.CIDR';

class Address extends Thing {
  readonly type = ipType;
  /** The length of the address in bits: 32 or 128. */
  readonly bits: number;
  readonly value: bigint;
  constructor(bits: number, value: bigint) {
    super();
    this.bits = bits;
    this.value = value;
  }
  get identity(): string {
    return this.bits === 32 ? formatV4(this.value) : formatV6(this.value);
  }
}

class Network extends Thing {
  readonly type = cidrType;
  readonly address: Address;
  readonly length: number;
  constructor(address: Address, length: number) {
    super();
    this.address = address;
    this.length = length;
  }
  get identity(): string {
    return `${this.address.identity}/${this.length}`;
  }
}

function formatV4(value: bigint): string {
  return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 0xffn).join('.');
}

/**
 * Formats an IPv6 address. The longest run of zeros becomes `::`; if several are equally long, the first (RFC 5952).
 */
function formatV6(value: bigint): string {
  const groups = Array.from({ length: 8 }, (_, index) => ((value >> BigInt(112 - index * 16)) & 0xffffn).toString(16));
  const text = groups.join(':');
  const [longest = ''] = [...text.matchAll(/\b0(?::0)+\b/g)]
    .map(([run]) => run)
    .sort((left, right) => right.length - left.length);
  if (longest === '') return text;
  const start = text.search(new RegExp(`\\b${longest}\\b`));
  return `${text.slice(0, start).replace(/:$/, '')}::${text.slice(start + longest.length).replace(/^:/, '')}`;
}

/** Parses four decimal numbers without leading zeros. */
function parseV4(text: string): bigint | undefined {
  const parts = text.split('.');
  if (parts.length !== 4 || !parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256))
    return undefined;
  return parts.reduce((sum, part) => sum * 256n + BigInt(part), 0n);
}

function parseV6(text: string): bigint | undefined {
  const [, head = text, tail] = /^(.*:)([\d.]+\.[\d.]+)$/.exec(text) ?? [];
  const low = tail === undefined ? undefined : parseV4(tail);
  if (tail !== undefined && low === undefined) return undefined;
  const full = low === undefined ? text : `${head}${(low >> 16n).toString(16)}:${(low & 0xffffn).toString(16)}`;
  const halves = full.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const [before = [], after] = halves;
  const count = before.length + (after?.length ?? 0);
  if (halves.length > 2 || (after === undefined ? count !== 8 : count > 7)) return undefined;
  const groups = [...before, ...Array.from({ length: 8 - count }, () => '0'), ...(after ?? [])];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return groups.reduce((sum, group) => sum * 65_536n + BigInt(`0x${group}`), 0n);
}

/** Returns the address or an error message. Zones and IPv4-mapped IPv6 addresses are not allowed. */
function parseAddress(text: string): Address | string {
  if (text.includes('%') && parseV6(text.slice(0, text.indexOf('%'))) !== undefined) {
    return `IP address ${JSON.stringify(text)} with zone value is not allowed`;
  }
  const isV6 = text.includes(':');
  const value = isV6 ? parseV6(text) : parseV4(text);
  if (value === undefined) {
    return `IP Address ${JSON.stringify(text)} parse error during conversion from string: ParseAddr(${JSON.stringify(text)}): unable to parse IP`;
  }
  if (isV6 && value >> 32n === 0xffffn) return `IPv4-mapped IPv6 address ${JSON.stringify(text)} is not allowed`;
  return new Address(isV6 ? 128 : 32, value);
}

function parseNetwork(text: string): Network | string {
  const slash = text.lastIndexOf('/');
  const address = parseAddress(text.slice(0, Math.max(0, slash)));
  const length = text.slice(slash + 1);
  const isGood = typeof address !== 'string' && /^(?:0|[1-9]\d{0,2})$/.test(length) && Number(length) <= address.bits;
  if (isGood) return new Network(address, Number(length));
  const problem =
    typeof address === 'string' && slash !== -1 ? address : `netip.ParsePrefix(${JSON.stringify(text)}): bad prefix`;
  return `network address parse error during conversion from string: ${problem}`;
}

function must<T extends Thing>(parsed: T | string): T {
  if (typeof parsed === 'string') throw new EvaluationError(parsed);
  return parsed;
}

function networkBits({ bits, value }: Address, length: number): bigint {
  return value >> BigInt(bits - length);
}

function masked({ address, length }: Network): Network {
  const rest = BigInt(address.bits - length);
  return new Network(new Address(address.bits, (address.value >> rest) << rest), length);
}

function containsAddress({ address, length }: Network, other: Address): boolean {
  return address.bits === other.bits && networkBits(address, length) === networkBits(other, length);
}

function containsNetwork(network: Network, other: Network): boolean {
  return network.length <= other.length && containsAddress(network, other.address);
}

/** Returns a test for the first bits of an address, which differ for IPv4 and IPv6. */
function begins(v4: readonly [bits: number, value: bigint], v6: readonly [bits: number, value: bigint]) {
  return (address: Address): boolean => {
    const [length, value] = address.bits === 32 ? v4 : v6;
    return networkBits(address, length) === value;
  };
}

const isUnspecified = begins([32, 0n], [128, 0n]);
const isLoopback = begins([8, 127n], [128, 1n]);
const isMulticast = begins([4, 14n], [8, 0xffn]);
const isLinkLocalUnicast = begins([16, 0xa9fen], [10, 0x3fan]);
const isBroadcast = begins([32, 0xffffffffn], [0, 1n]);
/** The scope of an IPv6 multicast address is in the second half of its second byte. */
const isLinkLocalMulticast = (address: Address): boolean =>
  address.bits === 32 ? networkBits(address, 24) === 0xe00000n : (networkBits(address, 16) & 0xff0fn) === 0xff02n;

function isGlobalUnicast(address: Address): boolean {
  return ![isUnspecified, isLoopback, isMulticast, isLinkLocalUnicast, isBroadcast].some((test) => test(address));
}

export const addressFunctions: FunctionTable = {
  ip: [
    [`(string) ${ipType}`, (text: string) => must(parseAddress(text))],
    [`${cidrType}.() ${ipType}`, ({ address }: Network) => address],
  ],
  isIP: [['(string) bool', (text: string) => typeof parseAddress(text) !== 'string']],
  'ip.isCanonical': [['(string) bool', (text: string) => must(parseAddress(text)).identity === text]],
  family: [[`${ipType}.() int`, ({ bits }: Address) => (bits === 32 ? 4n : 6n)]],
  isUnspecified: [[`${ipType}.() bool`, isUnspecified]],
  isLoopback: [[`${ipType}.() bool`, isLoopback]],
  isLinkLocalMulticast: [[`${ipType}.() bool`, isLinkLocalMulticast]],
  isLinkLocalUnicast: [[`${ipType}.() bool`, isLinkLocalUnicast]],
  isGlobalUnicast: [[`${ipType}.() bool`, isGlobalUnicast]],
  cidr: [[`(string) ${cidrType}`, (text: string) => must(parseNetwork(text))]],
  isCIDR: [['(string) bool', (text: string) => typeof parseNetwork(text) !== 'string']],
  containsIP: [
    [
      `${cidrType}.(string) bool`,
      (network: Network, text: string) => {
        const address = parseAddress(text);
        // Kubernetes loses the error of the parser here.
        if (typeof address === 'string') throw noOverload();
        return containsAddress(network, address);
      },
    ],
    [`${cidrType}.(${ipType}) bool`, containsAddress],
  ],
  containsCIDR: [
    [
      `${cidrType}.(string) bool`,
      (network: Network, text: string) => containsNetwork(network, must(parseNetwork(text))),
    ],
    [`${cidrType}.(${cidrType}) bool`, containsNetwork],
  ],
  prefixLength: [[`${cidrType}.() int`, ({ length }: Network) => BigInt(length)]],
  masked: [[`${cidrType}.() ${cidrType}`, masked]],
  string: [
    [`(${ipType}) string`, ({ identity }: Address) => identity],
    [`(${cidrType}) string`, ({ identity }: Network) => identity],
  ],
};
