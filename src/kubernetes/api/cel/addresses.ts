/** CEL functions for IP addresses and networks. Models apiserver pkg/cel/library/{ip,cidr}.go over Go's net/netip. */

import {
  contains,
  formatIpAddress,
  type IpAddress,
  isAddressV6,
  isMapped,
  networkOf,
  parseCidr,
  parseIpAddress,
} from '../../../base/ip-address.ts';
import type { FunctionTable } from './function-table.ts';
import { EvaluationError, noOverload, OpaqueValue } from './values.ts';

const ipType = 'net.IP';
const cidrType = 'net.CIDR';

class Address extends OpaqueValue {
  readonly type = ipType;
  /** The length of the address in bits: 32 or 128. */
  readonly bits: IpAddress['bits'];
  readonly value: bigint;
  constructor({ bits, value }: IpAddress) {
    super();
    this.bits = bits;
    this.value = value;
  }
  get identity(): string {
    return formatIpAddress(this);
  }
}

class Network extends OpaqueValue {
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

/** Returns the address or an error message. Zones and IPv4-mapped IPv6 addresses are not allowed. */
function parseAddress(text: string): Address | string {
  if (text.includes('%') && isAddressV6(text.slice(0, text.indexOf('%')))) {
    return `IP address ${JSON.stringify(text)} with zone value is not allowed`;
  }
  const address = parseIpAddress(text);
  if (address === undefined) {
    return `IP Address ${JSON.stringify(text)} parse error during conversion from string: ParseAddr(${JSON.stringify(text)}): unable to parse IP`;
  }
  if (isMapped(address)) return `IPv4-mapped IPv6 address ${JSON.stringify(text)} is not allowed`;
  return new Address(address);
}

function parseNetwork(text: string): Network | string {
  const slash = text.lastIndexOf('/');
  const address = parseAddress(text.slice(0, Math.max(0, slash)));
  const cidr = parseCidr(text);
  if (typeof address !== 'string' && cidr !== undefined) return new Network(address, cidr.length);
  const problem =
    typeof address === 'string' && slash !== -1 ? address : `netip.ParsePrefix(${JSON.stringify(text)}): bad prefix`;
  return `network address parse error during conversion from string: ${problem}`;
}

function must<T extends OpaqueValue>(parsed: T | string): T {
  if (typeof parsed === 'string') throw new EvaluationError(parsed);
  return parsed;
}

function networkBits({ bits, value }: Address, length: number): bigint {
  return value >> BigInt(bits - length);
}

function masked({ address, length }: Network): Network {
  return new Network(new Address(networkOf(address, length)), length);
}

function containsNetwork(network: Network, other: Network): boolean {
  return network.length <= other.length && contains(network, other.address);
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
        return contains(network, address);
      },
    ],
    [`${cidrType}.(${ipType}) bool`, contains],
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
