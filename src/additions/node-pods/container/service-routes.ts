/**
 * The routing table in the thread of a `worker` container: for each Service address its endpoints, and the tunnels to
 * pods of other machines. It also has the pod's NetworkPolicy limits. The node sends all routes when the container
 * starts, or a moment later, and after that only changes.
 */
import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import type { MessagePort } from 'node:worker_threads';
import { isClusterAddress } from '../../../base/pod-network.ts';
import { Random } from '../../../base/random.ts';
import { isPermitted, unlimited } from '../../../kubernetes/ports/connection-rules.ts';
import type { ContainerStartup, Dial, FromContainer, ToContainer } from '../../../kubernetes/ports/container-thread.ts';
import { machineHost } from '../../../kubernetes/ports/pod-faults.ts';
import {
  noTunnels,
  type Route,
  type RouteChanges,
  routeKey,
  type SocketAddress,
  tunnelTo,
} from '../../../kubernetes/ports/routes.ts';
import { admits, RouteTable } from '../../../node/network/route-table.ts';

type Endpoints = readonly SocketAddress[];

/** How long a connection waits for the routes, or for the node's choice of an endpoint. */
const replyMs = 2_000;
/** The time after which Linux gives up a connection that gets no reply. */
export const connectTimeoutMs = 127_000;

export class ServiceRoutes {
  readonly #table = new RouteTable(new Random(randomInt(2 ** 32)));
  /** The address of the pod. */
  readonly address: string;
  readonly #port: MessagePort;
  readonly #hasOwnNetwork: boolean;
  readonly #apiRoute: string;
  readonly #servesEtcd: boolean;
  /**
   * The functions that wait for a reply of the node, by the number of the request. 0 stands for the routes and
   * NetworkPolicies.
   */
  readonly #waiting = new Map<number, ((endpoints: Endpoints | undefined) => void)[]>();
  #limits = unlimited;
  #tunnels = noTunnels;
  #relay: SocketAddress | null = null;
  #areRoutesKnown = false;
  /** If there are NetworkPolicies, the node first has to evaluate them for a new pod. */
  #areLimitsKnown = true;
  #lastRequest = 0;

  constructor(
    startup: Pick<ContainerStartup, 'address' | 'hasOwnNetwork' | 'routes' | 'apiService' | 'servesEtcd'>,
    port: MessagePort,
  ) {
    const { address, hasOwnNetwork, routes, apiService = '' } = startup;
    this.#apiRoute = routeKey({ protocol: 'tcp', host: apiService, port: 443 });
    this.#servesEtcd = startup.servesEtcd === true;
    this.address = address;
    this.#hasOwnNetwork = hasOwnNetwork;
    this.#port = port;
    if (routes !== null) this.#apply(routes);
    port.on('message', (message: ToContainer) => this.#handleMessage(message));
    port.unref();
  }

  get #isKnown(): boolean {
    return this.#areRoutesKnown && this.#areLimitsKnown;
  }

  /** Returns whether the NetworkPolicies allow this connection. */
  permits(protocol: 'TCP' | 'UDP', { host, port }: SocketAddress): boolean {
    return this.#limits === unlimited || isPermitted(this.#limits, protocol, host, port);
  }

  /** Finds out whether the NetworkPolicies let this pod reach the cluster's name server, at once if they are known. */
  mayLookUp(found: (isPermitted: boolean) => void): void {
    const reply = (): void => found(this.#limits.isNameServerDenied !== true);
    if (this.#isKnown) reply();
    else this.#wait(0, reply);
  }

  /** Returns whether the Service accepts connections from this pod at that address. */
  admits(route: Route): boolean {
    return admits(route, this.address);
  }

  get(key: string): Route | undefined {
    return this.#table.get(key);
  }

  /** Returns the endpoint for the next datagram or connection. */
  next(key: string): SocketAddress | undefined {
    return this.#table.choose(key, this.address, performance.now())?.[0];
  }

  /**
   * Returns the endpoints to try for a connection, in order. Returns null if the address does not belong to a Service,
   * and undefined if only the node can decide. Use `ask` then.
   */
  choose(key: string): Endpoints | null | undefined {
    if (!this.#isKnown) return undefined;
    const route = this.#table.get(key);
    if (route === undefined) return null;
    return route.affinityMs > 0 ? undefined : this.#table.choose(key, this.address, 0);
  }

  /**
   * Does the same as `choose`, with the reply of the node. So the containers and commands of a pod use the same
   * endpoint if the Service has session affinity.
   */
  ask(key: string, take: (endpoints: Endpoints | null) => void): void {
    if (!this.#isKnown) {
      return this.#wait(0, () => {
        const endpoints = this.choose(key);
        if (endpoints === undefined) this.ask(key, take);
        else take(endpoints);
      });
    }
    const id = this.#nextRequest();
    this.#port.postMessage({ type: 'wantEndpoints', id, route: key } satisfies FromContainer);
    return this.#wait(id, (endpoints) =>
      take(endpoints ?? this.#table.choose(key, this.address, performance.now()) ?? []),
    );
  }

  /** Returns where this thread sends datagrams for an address; null if that is the address itself. */
  relayFor(host: string): SocketAddress | null {
    return this.isDistant(host) ? this.#relay : null;
  }

  /** Returns whether an address is that of the relay, which passes on the replies. */
  isRelay({ host, port }: SocketAddress): boolean {
    return this.#relay?.port === port && this.#relay.host === host;
  }

  /** Returns whether an address belongs to a pod of another machine. */
  isDistant(host: string): boolean {
    return tunnelTo(host, this.#tunnels) !== undefined;
  }

  isOwn(host: string): boolean {
    return host === this.address;
  }

  /** Returns whether an address belongs to the cluster, but not to this pod: to another pod, a node or a Service. */
  isPeer(host: string): boolean {
    return !this.isOwn(host) && (isClusterAddress(host) || this.isDistant(host));
  }

  /** Returns whether an address leads to the API. Each master can have an address at the port of the endpoint. */
  isApi({ host, port }: SocketAddress): boolean {
    const isAt = (endpoint: SocketAddress): boolean =>
      endpoint.port === port && (endpoint.host === host || host.startsWith('127.0.'));
    return this.#table.get(this.#apiRoute)?.endpoints.some(isAt) === true;
  }

  /** Returns whether a host can have etcd's API. A node that is cut off would not learn the ports of new masters. */
  mayBeEtcd(host: string): boolean {
    return this.#servesEtcd && host === machineHost;
  }

  /**
   * Lets the node connect to a peer. Passes on an address of this machine for that one connection, null if it is
   * refused, or undefined after a timeout. Returns the function to call if the program will not connect to it.
   */
  dial(dial: Dial, take: (address: SocketAddress | null | undefined) => void): () => void {
    const id = this.#nextRequest();
    let isCancelled = false;
    this.#port.postMessage({ type: 'dial', id, dial } satisfies FromContainer);
    this.#wait(id, (endpoints) => isCancelled || take(endpoints && (endpoints[0] ?? null)), connectTimeoutMs);
    return () => {
      isCancelled = true;
      this.#onReply(id, undefined);
      this.#port.postMessage({ type: 'cancelDial', id } satisfies FromContainer);
    };
  }

  #nextRequest(): number {
    this.#lastRequest += 1;
    return this.#lastRequest;
  }

  /**
   * Calls `go` with the reply, or with undefined after the time limit. The timer keeps the thread alive until then.
   */
  #wait(request: number, go: (endpoints: Endpoints | undefined) => void, waitMs = replyMs): void {
    const timer = setTimeout(() => this.#onReply(request, undefined), waitMs);
    const waiting = this.#waiting.get(request) ?? [];
    this.#waiting.set(request, waiting);
    waiting.push((endpoints) => {
      clearTimeout(timer);
      go(endpoints);
    });
  }

  #onReply(request: number, endpoints: Endpoints | undefined): void {
    if (request === 0) {
      this.#areRoutesKnown = true;
      this.#areLimitsKnown = true;
    }
    const waiting = this.#waiting.get(request) ?? [];
    this.#waiting.delete(request);
    for (const go of waiting) go(endpoints);
  }

  #apply(changes: RouteChanges): void {
    this.#table.apply(changes);
    this.#tunnels = changes.tunnels ?? this.#tunnels;
    this.#relay = changes.relay ?? this.#relay;
    this.#areRoutesKnown ||= changes.isWhole;
    const { limits } = changes;
    if (limits === undefined || !this.#hasOwnNetwork) return;
    const own = limits === null ? unlimited : limits[this.address];
    this.#areLimitsKnown = own !== undefined;
    this.#limits = own ?? unlimited;
  }

  #handleMessage(message: ToContainer): void {
    if (message.type === 'endpoints') this.#onReply(message.id, message.endpoints);
    if (message.type !== 'routes') return;
    this.#apply(message.changes);
    if (this.#isKnown) this.#onReply(0, undefined);
  }
}
