/** The network between simulated pods: who has which address and port, and when a packet arrives. */
import type { Random } from '../../base/random.ts';
import type { NameAnswer, Question } from '../../kubernetes/ports/name-server-port.ts';
import { type RouteProtocol, routeKey, type SocketAddress } from '../../kubernetes/ports/routes.ts';
import { datagramDelayMs, segmentDelayMs } from '../../node/network/packet-times.ts';
import { healthyLink, type Link, linkBetween, type PacketRule } from '../../runtime/ports/pod-faults.ts';

/** One owner of an address: a pod, a gateway, a kubelet or a client of a test. */
export interface NetworkHost {
  readonly address: string;
  /** Its path in fault rules. Null if no fault reaches it, as with the probes of a kubelet. */
  readonly end: string | null;
  /** Its name in traces. Null if its traffic is left out. */
  readonly name: string | null;
  /** The API that a master serves at this address. */
  readonly serves?: 'kubernetes' | 'etcd';
  /** Set when its kernel has ended, with the pod or the node. What that has not sent yet is lost. */
  isGone?: boolean;
}

/** What the lab does to a write. */
export interface Delivery {
  readonly isLost: boolean;
  readonly delayMs: number;
  /** Is called when the write has reached the other side. */
  readonly arrived?: () => void;
}

/** Sees the traffic of one connection. */
export interface TrafficObserver {
  /** `isHeld` says that a partition keeps the bytes back. */
  wrote(from: NetworkHost, to: NetworkHost, bytes: Uint8Array, isHeld: boolean): Delivery;
  /** `how` is `close`, or the code of the error that `to` gets. */
  ended(from: NetworkHost, to: NetworkHost, how: string): void;
}

export interface NetworkWorld {
  readonly random: Random;
  readonly nowMs: () => number;
  readonly schedule: (delayMs: number, run: () => void) => void;
  readonly latencyMs: (from: string, to: string) => number;
  readonly observe: () => TrafficObserver;
  /** Passes a question to the name server, which may never reply. */
  readonly resolve: (question: Question, reply: (answer: NameAnswer) => void) => void;
}

const ephemeralPorts = { first: 32_768, last: 60_999 };

/** `Binding` is what a bound port leads to. */
export class Network<Binding = unknown> {
  readonly world: NetworkWorld;
  /** The last owner of each address. It stays after its end, because a partition does. */
  readonly hosts = new Map<string, NetworkHost>();
  readonly #bindings = new Map<string, Binding>();
  readonly #lastPorts = new Map<string, number>();
  #rules: readonly PacketRule[] = [];
  #held: (() => void)[] = [];

  constructor(world: NetworkWorld) {
    this.world = world;
  }

  setRules(rules: readonly PacketRule[]): void {
    this.#rules = rules;
    for (const retry of this.#held.splice(0)) retry();
  }

  link({ end: from }: Pick<NetworkHost, 'end'>, { end: to }: Pick<NetworkHost, 'end'>): Link {
    return from === null || to === null || this.#rules.length === 0 ? healthyLink : linkBetween(this.#rules, from, to);
  }

  /** Returns the function that frees the port, or null if it is taken. */
  bind(protocol: RouteProtocol, at: SocketAddress, binding: Binding): (() => void) | null {
    const key = routeKey({ protocol, ...at });
    if (this.#bindings.has(key)) return null;
    this.#bindings.set(key, binding);
    return () => this.#bindings.get(key) === binding && this.#bindings.delete(key);
  }

  boundAt(protocol: RouteProtocol, at: SocketAddress): Binding | undefined {
    return this.#bindings.get(routeKey({ protocol, ...at }));
  }

  ephemeralPort(address: string): number {
    const last = this.#lastPorts.get(address) ?? ephemeralPorts.last;
    const port = last === ephemeralPorts.last ? ephemeralPorts.first : last + 1;
    this.#lastPorts.set(address, port);
    return port;
  }

  /** Calls `send` with the travel time of a TCP segment, as soon as its direction is not cut. */
  whenOpen(from: NetworkHost, to: NetworkHost, send: (delayMs: number) => void): void {
    const fault = this.link(from, to).out;
    if (fault.drop === 1) this.#held.push(() => this.whenOpen(from, to, send));
    else send(this.#latencyMs(from, to) + segmentDelayMs(fault, this.world.random));
  }

  sendSegment(from: NetworkHost, to: NetworkHost, arrive: () => void): void {
    this.whenOpen(from, to, (delayMs) => this.world.schedule(delayMs, arrive));
  }

  sendDatagram(from: Pick<NetworkHost, 'end'>, to: Pick<NetworkHost, 'end'>, arrive: () => void, extraMs = 0): void {
    const delayMs = datagramDelayMs(this.link(from, to).out, this.world.random);
    if (delayMs !== null) this.world.schedule(this.#latencyMs(from, to) + delayMs + extraMs, arrive);
  }

  #latencyMs(from: Pick<NetworkHost, 'end'>, to: Pick<NetworkHost, 'end'>): number {
    return this.world.latencyMs(from.end ?? '', to.end ?? '');
  }
}
