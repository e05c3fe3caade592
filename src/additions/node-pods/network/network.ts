/**
 * The simulated network between pods: it knows which host has which address, and decides whether and when a packet
 * arrives under the active faults. The model is in docs/reference/simulated-os.md.
 */
import type { Random } from '../../../base/random.ts';
import type { NameAnswer, Question } from '../../../kubernetes/ports/name-server-port.ts';
import { healthyLink, type Link, linkBetween, type PacketRule } from '../../../kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { datagramDelayMs, segmentDelayMs } from '../../../node/network/packet-times.ts';
import { PortTable } from './port-table.ts';

/**
 * One owner of an address: a pod, a gateway, a kubelet or a client of a test. A host that is down stays down: after a
 * reboot, its address belongs to a new one, which knows none of its connections.
 */
export interface NetworkHost {
  readonly address: string;
  /** Its path in fault rules. Null if no fault reaches it, as with the probes of a kubelet. */
  readonly end: string | null;
  /** Its name in traces. Null if its traffic is left out. */
  readonly name: string | null;
  /** The API that a master serves at this address. */
  readonly serves?: 'kubernetes' | 'etcd';
  /** Why it no longer sends or receives: its machine has lost power, or its pod has been removed. */
  down?: 'powerLoss' | 'removal' | undefined;
}

/** The fault that the lab injects into one write, if any. */
export interface Delivery {
  readonly isLost: boolean;
  readonly delayMs: number;
  /** Is called when the write has reached the other side. */
  readonly arrived?: () => void;
}

/** Sees the traffic of one connection. */
export interface TrafficObserver {
  /** `isHeld` says that their link delays the bytes, or that they cannot arrive before a retransmission. */
  wrote(from: NetworkHost, to: NetworkHost, bytes: Uint8Array, isHeld: boolean): Delivery;
  /** `how` is `close`, or the code of the error that `to` gets. */
  ended(from: NetworkHost, to: NetworkHost, how: string): void;
}

export interface NetworkWorld {
  readonly random: Random;
  readonly nowMs: () => number;
  readonly schedule: (delayMs: number, run: () => void) => void;
  readonly latencyMs: (from: string, to: string) => number;
  /** `client` is the address from which a connection is opened. */
  readonly observe: (client?: SocketAddress) => TrafficObserver;
  /** Passes a question to the name server, which may never reply. */
  readonly resolve: (question: Question, reply: (answer: NameAnswer) => void) => void;
}

/** `Owner` is what a bound port leads to. */
export class Network<Owner = unknown> {
  readonly world: NetworkWorld;
  /** The last owner of each address. It stays after it has gone down, because a partition outlives it. */
  readonly hosts = new Map<string, NetworkHost>();
  readonly #ports = new Map<string, PortTable<Owner>>();
  #rules: readonly PacketRule[] = [];

  constructor(world: NetworkWorld) {
    this.world = world;
  }

  setRules(rules: readonly PacketRule[]): void {
    this.#rules = rules;
  }

  link({ end: from }: Pick<NetworkHost, 'end'>, { end: to }: Pick<NetworkHost, 'end'>): Link {
    return from === null || to === null || this.#rules.length === 0 ? healthyLink : linkBetween(this.#rules, from, to);
  }

  /** Returns the ports at an address. Pods in the network of their node share them. */
  portsAt(address: string): PortTable<Owner> {
    const ports = this.#ports.get(address) ?? new PortTable<Owner>(address);
    this.#ports.set(address, ports);
    return ports;
  }

  /** Returns the host that gets the packets for `host`: itself, its successor after a reboot, or none. */
  receiverFor(host: NetworkHost): NetworkHost | undefined {
    const owner = host.down === undefined ? host : this.hosts.get(host.address);
    return owner?.down === undefined ? owner : undefined;
  }

  /** Returns whether all packets in this direction are lost. */
  isCut(from: NetworkHost, to: NetworkHost): boolean {
    return from.down !== undefined || this.link(from, to).out.drop === 1;
  }

  /** Returns the travel time of a TCP segment, or null if its direction is cut. Random loss counts as delay. */
  travelMs(from: NetworkHost, to: NetworkHost): number | null {
    if (this.isCut(from, to)) return null;
    return this.#latencyMs(from, to) + segmentDelayMs(this.link(from, to).out, this.world.random);
  }

  /** Sends one segment without a place in a stream, such as a SYN. */
  sendSegment(from: NetworkHost, to: NetworkHost, onArrival: () => void, onLoss?: () => void): void {
    const travelMs = this.travelMs(from, to);
    if (travelMs === null) onLoss?.();
    else this.world.schedule(travelMs, onArrival);
  }

  sendDatagram(from: Pick<NetworkHost, 'end'>, to: Pick<NetworkHost, 'end'>, arrive: () => void, extraMs = 0): void {
    const delayMs = datagramDelayMs(this.link(from, to).out, this.world.random);
    if (delayMs !== null) this.world.schedule(this.#latencyMs(from, to) + delayMs + extraMs, arrive);
  }

  #latencyMs(from: Pick<NetworkHost, 'end'>, to: Pick<NetworkHost, 'end'>): number {
    return this.world.latencyMs(from.end ?? '', to.end ?? '');
  }
}
