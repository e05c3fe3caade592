/** Parses and formats IPv4 and IPv6 addresses and networks. The canonical form is that of RFC 5952. */

export interface IpAddress {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

/** Parses an address strictly: no leading zeros in IPv4, and no zone. Returns undefined for any other string. */
export function parseIpAddress(text: string): IpAddress | undefined {
  const bits = text.includes(':') ? 128 : 32;
  const value = bits === 32 ? parseV4(text) : parseV6(text);
  return value === undefined ? undefined : { bits, value };
}

export function isAddressV4(text: string): boolean {
  return parseV4(text) !== undefined;
}

export function isAddressV6(text: string): boolean {
  return parseIpAddress(text)?.bits === 128;
}

export function formatIpAddress({ bits, value }: IpAddress): string {
  return bits === 32 ? formatV4(value) : formatV6(value);
}

/** Returns the first address of the network that contains the address. `length` is the prefix length in bits. */
export function networkOf({ bits, value }: IpAddress, length: number): IpAddress {
  const rest = BigInt(bits - length);
  return { bits, value: (value >> rest) << rest };
}

function parseV4(text: string): bigint | undefined {
  const parts = text.split('.');
  const isValid = parts.length === 4 && parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256);
  return isValid ? BigInt(parts.reduce((sum, part) => sum * 256 + Number(part), 0)) : undefined;
}

function parseV6(text: string): bigint | undefined {
  const lastStart = text.lastIndexOf(':') + 1;
  // The last two groups can be written as an IPv4 address.
  const embedded = parseV4(text.slice(lastStart));
  const plain = embedded === undefined ? text : `${text.slice(0, lastStart)}0:0`;
  const halves = plain.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const [head = [], tail = []] = halves;
  const omitted = 8 - head.length - tail.length;
  if (halves.length > 2 || (halves.length === 1 ? omitted !== 0 : omitted < 1)) return undefined;
  const groups = [...head, ...new Array<string>(omitted).fill('0'), ...tail];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return groups.reduce((sum, group) => (sum << 16n) + BigInt(`0x${group}`), 0n) + (embedded ?? 0n);
}

function formatV4(value: bigint): string {
  return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 0xffn).join('.');
}

/**
 * Formats an IPv6 address. The longest run of zeros becomes `::`; if several are equally long, the first. A single zero
 * remains.
 */
function formatV6(value: bigint): string {
  const groups = Array.from({ length: 8 }, (_, index) => ((value >> BigInt(112 - index * 16)) & 0xffffn).toString(16));
  let start = 0;
  let length = 1;
  for (let index = 0; index < groups.length; index += 1) {
    let end = index;
    while (groups[end] === '0') end += 1;
    if (end - index > length) [start, length] = [index, end - index];
  }
  if (length === 1) return groups.join(':');
  return `${groups.slice(0, start).join(':')}::${groups.slice(start + length).join(':')}`;
}

/** A network, or an address with the prefix length of its network. */
export interface Cidr {
  readonly address: IpAddress;
  readonly length: number;
}

/**
 * Reads an address as older fields of Kubernetes do: numbers can have leading zeros, and an IPv4-mapped address is an
 * IPv4 address. Models ParseIPSloppy of k8s.io/utils.
 */
export function parseSloppyAddress(text: string): IpAddress | undefined {
  const address = parseIpAddress(withoutLeadingZeros(text));
  return address !== undefined && isMapped(address) ? { bits: 32, value: address.value & 0xffffffffn } : address;
}

/** Returns whether an IPv6 address stands for an IPv4 address, such as `::ffff:1.2.3.4`. */
export function isMapped({ bits, value }: IpAddress): boolean {
  return bits === 128 && value >> 32n === 0xffffn;
}

/** Returns undefined if the text is not an address with a prefix length. */
export function parseCidr(text: string): Cidr | undefined {
  const [, first = '', length] = /^(.*)\/(0|[1-9]\d{0,2})$/.exec(text) ?? [];
  const address = parseIpAddress(first);
  return address === undefined || Number(length) > address.bits ? undefined : { address, length: Number(length) };
}

/** Reads a network as `parseSloppyAddress` reads an address. */
export function parseSloppyCidr(text: string): Cidr | undefined {
  const cidr = parseCidr(withoutLeadingZeros(text));
  if (cidr === undefined || !isMapped(cidr.address) || cidr.length < 96) return cidr;
  return { address: { bits: 32, value: cidr.address.value & 0xffffffffn }, length: cidr.length - 96 };
}

/** Returns the canonical text of the network: `10.0.0.0/8` for `10.1.2.3/8`. */
export function formatNetwork({ address, length }: Cidr): string {
  return `${formatIpAddress(networkOf(address, length))}/${length}`;
}

export function hasHostBits({ address, length }: Cidr): boolean {
  return networkOf(address, length).value !== address.value;
}

export function contains({ address, length }: Cidr, other: IpAddress): boolean {
  return address.bits === other.bits && networkOf(address, length).value === networkOf(other, length).value;
}

export function ipFamily({ bits }: IpAddress): 'IPv4' | 'IPv6' {
  return bits === 32 ? 'IPv4' : 'IPv6';
}

function withoutLeadingZeros(text: string): string {
  return text.replace(/(^|[.:/])0+(?=[0-9a-f])/gi, '$1');
}
