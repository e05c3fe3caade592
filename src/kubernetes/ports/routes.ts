/**
 * The routes of connections to Services. The proxy of a node sends them to the programs of its node, and to ports that
 * listen for Services.
 */

import type { ConnectionRules } from './connection-rules.ts';
import { rangeOf } from './pod-faults.ts';

export type RouteProtocol = 'tcp' | 'udp';

/** An address and a port. */
export interface SocketAddress {
  readonly host: string;
  readonly port: number;
  /** The tunnel of the machine that has the address. Absent for an address of this machine. */
  readonly via?: SocketAddress;
  /** The address is expected to belong to a fake pod, which is reached through the dialer. */
  readonly isSimulated?: true;
}

/** A connection to this address is forwarded to one of the endpoints. */
export interface Route<Endpoint extends SocketAddress = SocketAddress> extends SocketAddress {
  readonly protocol: RouteProtocol;
  /** Without endpoints, the connection is refused. */
  readonly endpoints: readonly Endpoint[];
  /**
   * A client keeps its endpoint until it has opened no connection for this time. With 0, each connection uses the next
   * endpoint.
   */
  readonly affinityMs: number;
  /** If an endpoint refuses a connection, no other one is tried. */
  readonly triesOneEndpoint?: true;
  /** Addresses and blocks such as `10.0.0.0/8` from which clients can connect. Absent if all clients can. */
  readonly sources?: readonly string[];
}

/** The allowed connections of each pod of a node, by the address of the pod. Null if there are no NetworkPolicies. */
export type ConnectionLimits = Readonly<Record<string, ConnectionRules>> | null;

/** The tunnels of other machines, by the addresses that they lead to. */
export interface Tunnels {
  /** By the range of the pods of each node, such as `127.70.3.0/24`. All ranges have this size. */
  readonly pods: Readonly<Record<string, SocketAddress>>;
  /** By the address of each node. Its pods with `hostNetwork` have this address, too. */
  readonly nodes: Readonly<Record<string, SocketAddress>>;
}

/** The tunnels in a cluster on one machine. */
export const noTunnels: Tunnels = { pods: {}, nodes: {} };

export interface RouteChanges<Endpoint extends SocketAddress = SocketAddress> {
  /** True if `set` has all routes, and replaces the earlier ones. */
  readonly isWhole: boolean;
  /** New routes, and routes that replace one with the same address. */
  readonly set: readonly Route<Endpoint>[];
  /** Removed routes, by their `routeKey`. */
  readonly removed: readonly string[];
  /** True if this only completes an earlier change, and so says nothing about how current the proxy is. */
  readonly isLate?: true;
  /** Absent if unchanged. */
  readonly limits?: ConnectionLimits;
  /** Absent if unchanged. */
  readonly tunnels?: Tunnels;
  /**
   * Where programs send datagrams for other machines (`src/node/network/relayed-datagram.ts`). Each node sets this for
   * its own programs. Absent if unchanged.
   */
  readonly relay?: SocketAddress;
}

/** Returns the tunnel to a pod or node; undefined if the address does not belong to another machine. */
export function tunnelTo(host: string, tunnels: Tunnels): SocketAddress | undefined {
  return Object.hasOwn(tunnels.nodes, host) ? tunnels.nodes[host] : tunnelToPod(host, tunnels);
}

/** Returns the tunnel to a pod with an address of its own; undefined if the address is none of another machine. */
export function tunnelToPod(host: string, { pods }: Tunnels): SocketAddress | undefined {
  const range = rangeOf(host);
  return Object.hasOwn(pods, range) ? pods[range] : undefined;
}

/**
 * Returns the ways to connect to an endpoint, in the order in which to try them. Only its node knows whether a pod is
 * simulated, so both are tried. The expected one is first, because a real pod should not wait for the dialer, and the
 * address of a fake one leads to any program of the machine that listens at 0.0.0.0.
 */
export function waysTo({ host, port, isSimulated }: SocketAddress): readonly [SocketAddress, SocketAddress] {
  const direct = { host, port };
  const dialed = { host, port, isSimulated: true } as const;
  return isSimulated ? [dialed, direct] : [direct, dialed];
}

/** Returns a key for the address of a route. Equal addresses have equal keys. */
export function routeKey({ protocol, host, port }: Pick<Route, 'protocol' | 'host' | 'port'>): string {
  return `${protocol} ${host}:${port}`;
}
