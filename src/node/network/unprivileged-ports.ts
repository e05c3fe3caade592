/**
 * Fallback ports for Services when the cluster's process may not bind ports below 1024. Programs on the host then reach
 * port 80 of a Service at 8080, for example.
 */
import { routeKey } from '../../kubernetes/ports/routes.ts';
import type { ServiceRoute } from './service-routes.ts';

const firstUnprivilegedPort = 1_024;
/** 80 becomes 8080 and 443 becomes 8443, as for Ingresses. */
const offset = 8_000;

/**
 * Returns the port that stands in for a privileged one, or null. Only addresses that belong to one Service have such
 * ports, unlike 127.0.0.1 and the interfaces of the machine.
 */
export function substitutePort(host: string, port: number): number | null {
  const isOwn = host.startsWith('127.') && !host.startsWith('127.0.');
  return isOwn && port < firstUnprivilegedPort ? port + offset : null;
}

/** Adds the substitutes for the privileged ports of a Service, unless the Service itself uses those ports. */
export function withSubstitutes(routes: readonly ServiceRoute[]): readonly ServiceRoute[] {
  const taken = new Set(routes.map(routeKey));
  const substitutes = routes.flatMap((route) => {
    const port = substitutePort(route.host, route.port);
    return port === null ? [] : [{ ...route, port }];
  });
  return [...routes, ...substitutes.filter((route) => !taken.has(routeKey(route)))];
}
