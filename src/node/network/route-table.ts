/**
 * Load-balances connections to Services, as kube-proxy does. A *route* maps one Service address to its endpoints, of
 * which each connection gets a random one. With session affinity, a client keeps its endpoint until the client has
 * been idle for too long or the endpoint is gone. The cost does not depend on the number of Services and endpoints.
 */

import { assert } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import { isWithin } from '../../kubernetes/ports/connection-rules.ts';
import { type Route, type RouteChanges, routeKey, type SocketAddress } from '../../kubernetes/ports/routes.ts';
import { affinityClientsMax, endpointAttemptsMax } from './limits.ts';

interface Entry<Endpoint extends SocketAddress> {
  route: Route<Endpoint>;
  /** The last endpoint of each client. The client with the oldest connection comes first. */
  readonly clients: Map<string, Client>;
}

interface Client {
  readonly endpoint: string;
  readonly lastMs: number;
}

export class RouteTable<Endpoint extends SocketAddress = SocketAddress> {
  readonly #entries = new Map<string, Entry<Endpoint>>();
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  apply({ isWhole, set, removed }: RouteChanges<Endpoint>): void {
    const gone = isWhole ? new Set(this.#entries.keys()) : new Set(removed);
    for (const route of set) {
      const key = routeKey(route);
      const entry = this.#entries.get(key);
      gone.delete(key);
      if (entry !== undefined) entry.route = route;
      else this.#entries.set(key, { route, clients: new Map() });
    }
    for (const key of gone) this.#entries.delete(key);
  }

  get(key: string): Route<Endpoint> | undefined {
    return this.#entries.get(key)?.route;
  }

  /** Returns all routes, in the order in which they were added. */
  routes(): Route<Endpoint>[] {
    return Array.from(this.#entries.values(), ({ route }) => route);
  }

  /**
   * Chooses the endpoint for a connection to the address `key`. The endpoints after the first are alternatives if the
   * connection is refused. Returns an empty list if the Service has no endpoints or does not allow the client, and
   * undefined if no Service has this address.
   */
  choose(key: string, client: string, nowMs: number): readonly Endpoint[] | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    const { endpoints, affinityMs } = entry.route;
    if (endpoints.length === 0 || !admits(entry.route, client)) return [];
    const known = affinityMs > 0 ? knownEndpoint(entry, client, nowMs) : -1;
    const first = known === -1 ? this.#random.integer(0, endpoints.length - 1) : known;
    if (affinityMs > 0) remember(entry, client, { endpoint: nameOf(endpoints[first]), lastMs: nowMs });
    return entry.route.triesOneEndpoint ? endpoints.slice(first, first + 1) : startingAt(endpoints, first);
  }
}

/** Tells whether a client may connect to the address of the route. */
export function admits({ sources }: Route, client: string): boolean {
  return sources === undefined || sources.some((source) => isWithin(client, source));
}

/** Chooses as `RouteTable.choose` does, for a caller that keeps no table. */
export function chooseOnce<Endpoint>(endpoints: readonly Endpoint[], random: Random): readonly Endpoint[] {
  return endpoints.length === 0 ? [] : startingAt(endpoints, random.integer(0, endpoints.length - 1));
}

function startingAt<Endpoint>(endpoints: readonly Endpoint[], first: number): readonly Endpoint[] {
  assert(first >= 0 && first < endpoints.length, 'a connection goes to an endpoint of its Service', {
    first,
    endpoints: endpoints.length,
  });
  const count = Math.min(endpoints.length, endpointAttemptsMax);
  return Array.from({ length: count }, (_, offset) => endpoints[(first + offset) % endpoints.length] as Endpoint);
}

/**
 * Returns the index of the client's last endpoint; -1 if it had none, the endpoint is gone, or the session affinity has
 * expired.
 */
function knownEndpoint(entry: Entry<SocketAddress>, client: string, nowMs: number): number {
  const { endpoints, affinityMs } = entry.route;
  const known = entry.clients.get(client);
  if (known === undefined || nowMs - known.lastMs >= affinityMs) return -1;
  return endpoints.findIndex((endpoint) => nameOf(endpoint) === known.endpoint);
}

function remember({ clients }: Entry<SocketAddress>, name: string, client: Client): void {
  clients.delete(name);
  clients.set(name, client);
  if (clients.size <= affinityClientsMax) return;
  const oldest = clients.keys().next().value;
  if (oldest !== undefined) clients.delete(oldest);
}

function nameOf(endpoint: SocketAddress | undefined): string {
  return `${endpoint?.host}:${endpoint?.port}`;
}
