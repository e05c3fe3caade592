/**
 * The Forward port listens on the addresses of Services for the proxy actor, and forwards each connection to an
 * endpoint, without reading its bytes. It listens on an address only while there are endpoints. Open connections
 * continue when their endpoint or Service is removed.
 *
 * A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */
import type { RouteChanges, SocketAddress } from './routes.ts';

/** An HTTP server that reports to load balancers whether a node has endpoints of a Service. */
export interface HealthCheck extends SocketAddress {
  readonly namespace: string;
  readonly name: string;
  readonly localEndpoints: number;
}

export type ForwardCommand =
  | { readonly type: 'setRoutes'; readonly changes: RouteChanges }
  /** Replaces all health checks. */
  | { readonly type: 'setChecks'; readonly checks: readonly HealthCheck[] }
  /** Tries again to listen on addresses that have failed. */
  | { readonly type: 'retry' };

export type ForwardEvent =
  /**
   * `address` has the form of routeKey or healthAddress. `code` is the system's error code, such as EADDRINUSE, or
   * LIMIT if there are too many addresses.
   */
  | { readonly type: 'failed'; readonly address: string; readonly code: string }
  | { readonly type: 'listening'; readonly address: string };

/** Returns the name of a health check's address, which differs from all route keys. */
export function healthAddress({ host, port }: SocketAddress): string {
  return `http ${host}:${port}`;
}
