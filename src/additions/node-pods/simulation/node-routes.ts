/**
 * Decides where a connection from a pod of one node goes in a simulation. It uses the Service routes and the
 * NetworkPolicies that the node's proxy (its kube-proxy) has provided.
 */
import type { Random } from '../../../base/random.ts';
import { defaultServiceNetwork } from '../../../base/service-network.ts';
import { isPermitted, unlimited } from '../../../kubernetes/ports/connection-rules.ts';
import { type ConnectionLimits, type RouteChanges, routeKey } from '../../../kubernetes/ports/routes.ts';
import { RouteTable } from '../../../node/network/route-table.ts';
import type { LookupGuard, Router } from '../network/socket-stack.ts';

/** A pod that the API no longer has never gets its policies, so its queries are let through after this time. */
const policyWaitMs = 2_000;

export class NodeRoutes {
  readonly #table: RouteTable;
  readonly #nowMs: () => number;
  #limits: ConnectionLimits = null;
  /** The connections that wait for the first routes. */
  #waiting: (() => void)[] | null = [];
  /** The queries of new pods, whose policies have yet to be evaluated. */
  readonly #queries: (() => void)[] = [];
  /** By their addresses. */
  readonly #waitingSinceMs = new Map<string, number>();

  constructor(random: Random, nowMs: () => number) {
    this.#table = new RouteTable(random);
    this.#nowMs = nowMs;
  }

  apply(changes: RouteChanges): void {
    const waiting = this.#waiting ?? [];
    this.#table.apply(changes);
    if (changes.limits !== undefined) this.#limits = changes.limits;
    for (const retry of this.#queries.splice(0)) retry();
    if (!changes.isWhole) return;
    this.#waiting = null;
    for (const retry of waiting) retry();
  }

  mayLookUp(client: string, ...[found]: Parameters<LookupGuard>): void {
    const rules = this.#limits === null ? unlimited : this.#limits[client];
    if (rules !== undefined) {
      this.#waitingSinceMs.delete(client);
      return found(rules.isNameServerDenied !== true);
    }
    const sinceMs = this.#waitingSinceMs.get(client) ?? this.#nowMs();
    this.#waitingSinceMs.set(client, sinceMs);
    if (this.#nowMs() - sinceMs > policyWaitMs) found(true);
    else this.#queries.push(() => this.mayLookUp(client, found));
  }

  route(client: string, ...[protocol, to, found]: Parameters<Router>): void {
    if (this.#waiting !== null) return void this.#waiting.push(() => this.route(client, protocol, to, found));
    const direct = to.host.startsWith(`${defaultServiceNetwork}.`) ? [] : [to];
    const endpoints = this.#table.choose(routeKey({ protocol, ...to }), client, this.#nowMs()) ?? direct;
    const rules = this.#limits?.[client] ?? unlimited;
    const permitted = endpoints.filter(({ host, port }) => isPermitted(rules, protocol.toUpperCase(), host, port));
    found(permitted.length === 0 && endpoints.length > 0 ? null : permitted);
  }
}
