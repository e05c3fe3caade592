/**
 * Turns Service changes into incremental route updates for one consumer of a node's proxy (its kube-proxy). A *route*
 * maps one address, such as `tcp 10.96.0.10:53`, to its endpoints. Unchanged routes are not sent again.
 */

import { assert } from '../../base/assert.ts';
import { isInDefaultPodNetwork } from '../../base/pod-network.ts';
import { equalJson } from '../../kubernetes/api/json/json.ts';
import { type RouteChanges, routeKey, type SocketAddress } from '../../kubernetes/ports/routes.ts';
import type { ServiceEndpoint } from './service-endpoint.ts';
import type { ProxyLocation, ServiceRoute } from './service-routes.ts';

const loopback = '127.0.0.1';

/** `State` is the state of a Service, or of anything else that can have addresses. */
export class RouteFeed<State extends { readonly key: string }> {
  readonly #routesOf: (state: State) => readonly ServiceRoute[];
  /** The addresses of each Service, by routeKey. */
  readonly #keys = new Map<string, readonly string[]>();
  /** The routes of all Services that claim an address, by Service. The first one has the address. */
  readonly #claims = new Map<string, Map<string, ServiceRoute>>();
  readonly #reported = new Map<string, ServiceRoute>();
  #hasReported = false;

  constructor(routesOf: (state: State) => readonly ServiceRoute[]) {
    this.#routesOf = routesOf;
  }

  /**
   * Returns the changes of routes for these Services; null if there are none. The first call has to contain all
   * Services, and returns all routes.
   */
  take(states: readonly State[]): RouteChanges<ServiceEndpoint> | null {
    const touched = new Set(states.flatMap((state) => this.#claim(state)));
    const set: ServiceRoute[] = [];
    const removed: string[] = [];
    for (const key of touched) {
      const route: ServiceRoute | undefined = this.#claims.get(key)?.values().next().value;
      const previous = this.#reported.get(key);
      if (route === undefined) {
        if (this.#reported.delete(key)) removed.push(key);
      } else if (!equalJson(previous, route)) {
        this.#reported.set(key, route);
        set.push(route);
      }
    }
    const claimed = this.#claims.size;
    const previous = this.#reported.size;
    assert(claimed === previous, 'each address that a Service claims has one route', { claimed, previous });
    const isWhole = !this.#hasReported;
    this.#hasReported = true;
    return set.length + removed.length === 0 && !isWhole ? null : { isWhole, set, removed };
  }

  /** Returns the addresses that the Service has or had. */
  #claim(state: State): readonly string[] {
    const routes = new Map(this.#routesOf(state).map((route) => [routeKey(route), route]));
    const former = this.#keys.get(state.key) ?? [];
    for (const key of former) {
      if (routes.has(key)) continue;
      const claims = this.#claims.get(key);
      claims?.delete(state.key);
      if (claims?.size === 0) this.#claims.delete(key);
    }
    for (const [key, route] of routes) {
      const claims = this.#claims.get(key) ?? new Map<string, ServiceRoute>();
      this.#claims.set(key, claims.set(state.key, route));
    }
    if (routes.size === 0) this.#keys.delete(state.key);
    else this.#keys.set(state.key, [...routes.keys()]);
    return [...former, ...routes.keys()];
  }
}

/**
 * Reduces each endpoint to the socket address to connect to. If the machine cannot bind pod IPs, addresses in the
 * default pod network are kept, because worker threads translate them. Pods outside of it are reached at 127.0.0.1.
 */
export function plainChanges(
  changes: RouteChanges<ServiceEndpoint>,
  { hasAddresses }: Pick<ProxyLocation, 'hasAddresses'>,
): RouteChanges {
  const plain = ({ host, port, pod, via, isSimulated }: ServiceEndpoint): SocketAddress => ({
    host: pod === null || hasAddresses || isInDefaultPodNetwork(host) ? host : loopback,
    port,
    ...(via === undefined ? {} : { via }),
    ...(isSimulated ? { isSimulated } : {}),
  });
  return { ...changes, set: changes.set.map((route) => ({ ...route, endpoints: route.endpoints.map(plain) })) };
}
