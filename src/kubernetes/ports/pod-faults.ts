/**
 * Injected faults for pods that run real programs. These pods communicate through sockets and not through actor
 * messages, so nodes and the load balancer get the fault rules in the form that this file defines, and apply them to
 * sockets. The faults of both directions are applied at the pod that opens a connection, because the receiver often
 * cannot tell where a connection comes from.
 *
 * In rules, a pod is the path `NODE/pods/ADDRESS`. So a rule for a node also applies to its pods.
 */
import { isWithin, memberOf } from '../../runtime/actor/address.ts';

/** What happens to the packets in one direction. */
export interface PacketFault {
  /** The probability that a packet is lost. With 1, the direction is cut. */
  readonly drop: number;
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
}

/** A fault rule. Each end is a path, a member or `*`. */
export interface PacketRule extends Partial<PacketFault> {
  readonly from: string;
  readonly to: string;
  /** Members and paths that are excluded from `*`. */
  readonly except?: readonly string[];
}

export interface PodFaults {
  readonly rules: readonly PacketRule[];
  /** The nodes that rules name, by their addresses and by the `rangeOf` their pods. */
  readonly nodes: Readonly<Record<string, string>>;
  /** The paths of all API servers. */
  readonly apiServers: readonly string[];
  /** The paths of the replicas that serve etcd's API, by their ports on the machine's loopback address. */
  readonly etcdServers: Readonly<Record<number, string>>;
  /** The names of paused nodes, and the uids of paused pods. */
  readonly paused: readonly string[];
}

export const noPodFaults: PodFaults = { rules: [], nodes: {}, apiServers: [], etcdServers: {}, paused: [] };

/** Why a type of fault reaches only a part of a pod. Such a fault is injected, and reports the miss. */
export interface PartialMisses {
  readonly links?: string;
  readonly pause?: string;
}

/** A pod with a real program, as its node reports it once the faults are in force. */
export interface RealPod {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
  readonly runtime: 'worker' | 'process' | 'containers';
  /** Null if it uses the network of its node. */
  readonly address: string | null;
  /** Why no network fault reaches it, and what to use instead. Null if they do. */
  readonly networkBlocker: string | null;
  /** Why it runs although it is paused. Null if it does not. */
  readonly pauseBlocker: string | null;
  readonly partialMisses?: PartialMisses;
  /** Set in simulation, where the clock faults of its node reach it. */
  readonly hasClockOfNode?: true;
}

/** The faults between a pod and a peer: those of the packets that the pod sends, and of those that it receives. */
export interface Link {
  readonly out: PacketFault;
  readonly back: PacketFault;
}

const noFault: PacketFault = { drop: 0, delayMinMs: 0, delayMaxMs: 0 };
const cut: PacketFault = { ...noFault, drop: 1 };
export const healthyLink: Link = { out: noFault, back: noFault };
export const cutLink: Link = { out: cut, back: cut };

/** Where the masters listen. */
export const machineHost = '127.0.0.1';

export const nameServerEnd = 'machine/dns';

/** Returns the path of a pod in rules. */
export function podEnd(node: string, address: string): string {
  return `${node}/pods/${address}`;
}

/** Returns the address in the path of a pod, or null for any other end of a rule. */
export function addressOfEnd(end: string): string | null {
  return /^[^/]+\/pods\/(.+)$/.exec(end)?.[1] ?? null;
}

/** Returns the range of the pods of a node, from the address of one of them. All ranges have this size. */
export function rangeOf(address: string): string {
  return `${address.slice(0, address.lastIndexOf('.'))}.0/24`;
}

export function isHealthy({ out, back }: Link): boolean {
  return out.drop + back.drop + out.delayMaxMs + back.delayMaxMs === 0;
}

/** Returns whether a direction is cut, so that no connection can be opened. */
export function isBroken({ out, back }: Link): boolean {
  return out.drop === 1 || back.drop === 1;
}

/** Returns the link between two ends. */
export function linkBetween(rules: readonly PacketRule[], pod: string, peer: string): Link {
  return pod === peer ? healthyLink : { out: faultOf(rules, pod, peer), back: faultOf(rules, peer, pod) };
}

function faultOf(rules: readonly PacketRule[], sender: string, receiver: string): PacketFault {
  let fault = noFault;
  for (const rule of rules) {
    if (!applies(rule, sender, receiver)) continue;
    const { drop = 0, delayMinMs = 0, delayMaxMs = delayMinMs } = rule;
    fault = {
      drop: 1 - (1 - fault.drop) * (1 - drop),
      delayMinMs: fault.delayMinMs + delayMinMs,
      delayMaxMs: fault.delayMaxMs + delayMaxMs,
    };
  }
  return fault;
}

function applies({ from, to, except = [] }: PacketRule, sender: string, receiver: string): boolean {
  if (from === '*' && to === '*' && memberOf(sender) === memberOf(receiver)) return false;
  const matchesEnd = (end: string, path: string): boolean =>
    end === '*' ? !except.some((scope) => isWithin(path, scope)) : isWithin(path, end);
  return matchesEnd(from, sender) && matchesEnd(to, receiver);
}

/** Where a pod runs. */
export interface PodLocation {
  readonly address: string;
  /** Absent if only the address is known. */
  readonly node?: { readonly name: string; readonly address: string };
}

/** The links of one pod. */
export class PodLinks {
  readonly #faults: PodFaults;
  readonly #location: PodLocation;
  readonly #end: string;

  constructor(faults: PodFaults, location: PodLocation) {
    this.#faults = faults;
    this.#location = location;
    this.#end = this.endAt(location.address);
  }

  /** Returns the path in rules for the address of a pod or a node. */
  endAt(address: string): string {
    const { nodes } = this.#faults;
    const { node, address: own } = this.#location;
    const range = rangeOf(address);
    const isOfOwnNode = address === node?.address || (own !== node?.address && range === rangeOf(own));
    // Only `*` applies to a node that no rule names, so its range can stand for it.
    return podEnd((isOfOwnNode ? node?.name : undefined) ?? nodes[address] ?? nodes[range] ?? range, address);
  }

  to(end: string): Link {
    return this.#faults.rules.length === 0 ? healthyLink : linkBetween(this.#faults.rules, this.#end, end);
  }

  toAddress(address: string): Link {
    return this.#faults.rules.length === 0 ? healthyLink : this.to(this.endAt(address));
  }

  isEtcd({ host, port }: { readonly host: string; readonly port: number }): boolean {
    return host === machineHost && this.#faults.etcdServers[port] !== undefined;
  }

  /** Returns the link of a TCP connection. Faults leave pods connected to the other programs of the machine. */
  toPeer({ host, port }: { readonly host: string; readonly port: number }): Link {
    if (host !== machineHost) return this.toAddress(host);
    const replica = this.#faults.etcdServers[port];
    return replica === undefined ? healthyLink : this.to(replica);
  }

  /**
   * Returns the link to the endpoint of the API. With several API servers, only the balancer knows which one has a
   * connection, so it applies their faults, and this link is only cut when all of theirs are.
   */
  toApi(): Link {
    const [first = healthyLink, ...others] = this.#faults.apiServers.map((server) => this.to(server));
    if (others.length === 0) return first;
    const common = (direction: keyof Link): PacketFault =>
      [first, ...others].every((link) => link[direction].drop === 1) ? cut : noFault;
    return { out: common('out'), back: common('back') };
  }
}
