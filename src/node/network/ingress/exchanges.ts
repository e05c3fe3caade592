/**
 * Routes the HTTP requests of the built-in ingress controller. An *exchange* is one request with its response. For
 * each, this class picks an endpoint of the matching Service, tries the next one if that is unreachable, or answers 404
 * or 503.
 */
import type { IngressCommand, IngressEvent } from '../../../kubernetes/ports/ingress-port.ts';
import { routeKey, type SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { RouteTable } from '../route-table.ts';
import type { ServiceState } from '../service-table.ts';
import { portNumberOf } from './backends.ts';
import type { IngressRoutes } from './routes.ts';

type Requested = Extract<IngressEvent, { type: 'requested' }>;

export class IngressExchanges {
  readonly #table: RouteTable;
  readonly #stateOf: (key: string) => ServiceState;
  /** Endpoints that can still be tried for a request. */
  readonly #left = new Map<number, readonly SocketAddress[]>();
  #routes: IngressRoutes;

  /** `table` contains `backendRoutes`. `stateOf` returns a Service by `namespace/name`. */
  constructor(routes: IngressRoutes, table: RouteTable, stateOf: (key: string) => ServiceState) {
    this.#routes = routes;
    this.#table = table;
    this.#stateOf = stateOf;
  }

  /** Sets the routes for new requests. */
  follow(routes: IngressRoutes): void {
    this.#routes = routes;
  }

  /** Returns the next command for a request; null if there is none. */
  take(event: IngressEvent, nowMs: number): IngressCommand | null {
    switch (event.type) {
      case 'requested':
        return this.#requested(event, nowMs);
      case 'unreached':
        return this.#next(event.exchange, this.#left.get(event.exchange) ?? []);
      case 'closed':
        this.#left.delete(event.exchange);
        return null;
      default:
        return null;
    }
  }

  #requested({ exchange, host, path, client }: Requested, nowMs: number): IngressCommand {
    const target = this.#routes.find(host, path);
    if (target === null) return reply(exchange, 404, 'no Ingress has a rule for this host and path');
    const name = `${target.namespace}/${target.service}`;
    const state = this.#stateOf(name);
    const port = portNumberOf(target, state);
    if (port === undefined) return reply(exchange, 503, `Service ${name} has no port ${target.port}, or is not there`);
    const key = routeKey({ protocol: 'tcp', host: name, port });
    return this.#next(exchange, this.#table.choose(key, client, nowMs) ?? []);
  }

  #next(exchange: number, [endpoint, ...others]: readonly SocketAddress[]): IngressCommand {
    if (endpoint === undefined) return reply(exchange, 503, 'no pod behind this address takes requests');
    this.#left.set(exchange, others);
    const { host, port, isSimulated } = endpoint;
    return { type: 'forward', exchange, host, port, ...(isSimulated ? { isSimulated } : {}) };
  }
}

function reply(exchange: number, status: number, text: string): IngressCommand {
  return { type: 'answer', exchange, status, text: `${text}\n` };
}
