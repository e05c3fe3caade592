/**
 * Simulates kube-proxy's sync delay: a pod that has left its Service stays in the routes (Service address to endpoints)
 * until the caller removes it, so clients see the same connection errors as in a real cluster. New endpoints take
 * effect at once, because delaying them would not expose any failure.
 */

import type { Random } from '../../base/random.ts';
import { type Route, type RouteChanges, routeKey } from '../../kubernetes/ports/routes.ts';
import { minSyncPeriodMs, ruleWriteMs } from './limits.ts';
import type { ServiceEndpoint } from './service-endpoint.ts';

type Changes = RouteChanges<ServiceEndpoint>;

export interface StaleEndpoint {
  /** The `routeKey` of its route. */
  readonly key: string;
  readonly endpoint: ServiceEndpoint;
}

interface Entry {
  readonly route: Route<ServiceEndpoint>;
  readonly stale: readonly StaleEndpoint[];
}

export class StaleEndpoints {
  readonly #entries = new Map<string, Entry>();

  /** Returns the changes that take effect now, and the endpoints that stay until they are passed to `remove`. */
  take(changes: Changes): { readonly now: Changes; readonly kept: readonly StaleEndpoint[] } {
    if (changes.isWhole) this.#entries.clear();
    for (const key of changes.removed) this.#entries.delete(key);
    const kept: StaleEndpoint[] = [];
    const set = changes.set.map((route) => {
      const key = routeKey(route);
      const former = this.#entries.get(key);
      const addresses = new Set(route.endpoints.map(addressOf));
      const hasLeft = (endpoint: ServiceEndpoint): boolean =>
        endpoint.pod !== null && !addresses.has(addressOf(endpoint));
      const left = (former?.route.endpoints ?? []).filter(hasLeft).map((endpoint) => ({ key, endpoint }));
      const earlier = (former?.stale ?? []).filter(({ endpoint }) => hasLeft(endpoint));
      kept.push(...left);
      return this.#set(key, { route, stale: [...earlier, ...left] });
    });
    return { now: { ...changes, set }, kept };
  }

  /** Returns null if all of them have returned to their routes, or the routes are gone. */
  remove(kept: readonly StaleEndpoint[]): Changes | null {
    const due = new Set(kept);
    const set = [...new Set(kept.map(({ key }) => key))].flatMap((key) => {
      const entry = this.#entries.get(key);
      if (!entry?.stale.some((each) => due.has(each))) return [];
      return [this.#set(key, { route: entry.route, stale: entry.stale.filter((each) => !due.has(each)) })];
    });
    return set.length === 0 ? null : { isWhole: false, set, removed: [], isLate: true };
  }

  #set(key: string, entry: Entry): Route<ServiceEndpoint> {
    const { route, stale } = entry;
    this.#entries.set(key, entry);
    return { ...route, endpoints: [...route.endpoints, ...stale.map(({ endpoint }) => endpoint)] };
  }
}

/**
 * Returns how long a node still routes to a pod that has left its Service, `sinceChangeMs` after the previous change of
 * its routes. That change began a sync period, whose end the removal must wait for. In a rollout this is nearly the
 * whole period, because the old pod is deleted as soon as the new one was added. Otherwise the delay is random, since
 * the other Services of a production cluster begin periods at any time.
 */
export function removalDelayMs(sinceChangeMs: number, random: Random): number {
  return Math.max(minSyncPeriodMs - sinceChangeMs, random.integer(ruleWriteMs, minSyncPeriodMs));
}

function addressOf({ host, port }: ServiceEndpoint): string {
  return `${host}:${port}`;
}
