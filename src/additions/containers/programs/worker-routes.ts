/**
 * Keeps the routes by which the `worker` pods of a node reach Services and pods on other machines. Each worker thread
 * gets its own copy of the routes, but the endpoints of clients with session affinity are remembered here.
 */
import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { Random } from '../../../base/random.ts';
import { noTunnels, type RouteChanges, type SocketAddress, tunnelTo } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { RouteTable } from '../../../node/network/route-table.ts';
import { DatagramRelay } from '../../../platform/io/forwarding/datagram-relay.ts';

export interface WorkerRoutesOptions {
  /** True if a proxy will send the routes. */
  readonly areExpected: boolean;
  /** Without them, no other machine can be reached. */
  readonly credentials: TunnelCredentials | null;
  /** Called with the changes that the node itself makes. The callee has to apply them. */
  readonly changed: (changes: RouteChanges) => void;
}

export class WorkerRoutes {
  readonly #table = new RouteTable(new Random(randomInt(2 ** 32)));
  readonly #options: WorkerRoutesOptions;
  /** The last change, with the fields that earlier ones have set. */
  #last: RouteChanges = { isWhole: false, set: [], removed: [] };
  #relay: DatagramRelay | undefined;
  #isKnown: boolean;

  constructor(options: WorkerRoutesOptions) {
    this.#options = options;
    this.#isKnown = !options.areExpected;
  }

  apply(changes: RouteChanges): void {
    this.#table.apply(changes);
    this.#last = { ...this.#last, ...changes };
    this.#isKnown ||= changes.isWhole;
    this.#openRelay();
  }

  /** Returns all routes for a new worker, or null if they are not known yet. */
  whole(): RouteChanges | null {
    return this.#isKnown ? { ...this.#last, isWhole: true, set: this.#table.routes(), removed: [] } : null;
  }

  /** Returns the endpoints to try for the next connection of a client, in order. */
  endpoints(route: string, client: string): readonly SocketAddress[] {
    return this.#table.choose(route, client, performance.now()) ?? [];
  }

  /** Returns a peer with the tunnel that leads to it, if it is on another machine. */
  withTunnel(peer: SocketAddress): SocketAddress {
    const via = this.#tunnelTo(peer.host);
    return via === undefined ? peer : { ...peer, via };
  }

  close(): void {
    this.#relay?.close();
  }

  #tunnelTo(host: string): SocketAddress | undefined {
    return tunnelTo(host, this.#last.tunnels ?? noTunnels);
  }

  /** Opens the relay for datagrams when there is another machine. */
  #openRelay(): void {
    const { credentials, changed } = this.#options;
    const { nodes } = this.#last.tunnels ?? noTunnels;
    if (this.#relay !== undefined || credentials === null || Object.keys(nodes).length === 0) return;
    this.#relay = new DatagramRelay({
      credentials,
      tunnelTo: (host) => this.#tunnelTo(host),
      listening: (relay) => changed({ isWhole: false, set: [], removed: [], relay }),
      failed: () => (this.#relay = undefined),
    });
  }
}
