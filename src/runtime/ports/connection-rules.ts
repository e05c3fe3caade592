/**
 * The connections that a pod can open, compiled from NetworkPolicies. This is small, plain data for the code that opens
 * connections.
 */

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
  if (!address.includes(':')) return null;
  const bytes = bytesOf(address);
  return bytes?.length === bytesV4 ? bytes.join('.') : null;
}

/** `block` is an address, or a block in the form `10.0.0.0/8`. */
export function isWithin(address: string, block: string): boolean {
  const [base = '', bits] = block.split('/');
  if (base === address) return true;
  const own = bytesOf(address);
  const other = bytesOf(base);
  if (own === null || other === null || own.length !== other.length) return false;
  const length = bits === undefined ? own.length * bitsPerByte : Number(bits);
  return own.every((byte, index) => {
    const rest = 2 ** Math.min(bitsPerByte, Math.max(0, bitsPerByte * (index + 1) - length));
    return Math.floor(byte / rest) === Math.floor((other[index] ?? 0) / rest);
  });
}

const bitsPerByte = 8;
const bytesV4 = 4;
const groupsV6 = 8;

/** Returns the 4 bytes of an IPv4 address, also in IPv6 notation, or the 16 of an IPv6 address. Null for others. */
function bytesOf(address: string): readonly number[] | null {
  const [, before, last = ''] = /^(.*:)?(\d+\.\d+\.\d+\.\d+)$/.exec(address) ?? [];
  const end = last === '' ? [] : last.split('.').map(Number);
  if (end.some((part) => part > 255)) return null;
  if (before === undefined) return end.length === 0 && address.includes(':') ? bytesV6(address, []) : nonEmpty(end);
  return bytesV6(before.replace(/([^:]):$/, '$1'), end);
}

function bytesV6(text: string, end: readonly number[]): readonly number[] | null {
  const halves = text.split('::').map((half) => half.split(':').filter((group) => group !== ''));
  const [head = [], tail = []] = halves;
  const missing = groupsV6 - end.length / 2 - head.length - tail.length;
  const isValid = [...head, ...tail].every((group) => /^[\da-f]{1,4}$/i.test(group));
  if (!isValid || halves.length > 2 || missing < 0 || (halves.length === 1 && missing > 0)) return null;
  const groups = [...head, ...new Array<string>(missing).fill('0'), ...tail].map((group) => Number.parseInt(group, 16));
  const bytes = [...groups.flatMap((group) => [group >> bitsPerByte, group & 0xff]), ...end];
  const isMapped = bytes.slice(0, 12).every((byte, index) => byte === (index < 10 ? 0 : 0xff));
  return isMapped ? bytes.slice(12) : bytes;
}

function nonEmpty(bytes: readonly number[]): readonly number[] | null {
  return bytes.length === 0 ? null : bytes;
}
